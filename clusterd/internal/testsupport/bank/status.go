package bank

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// NoFindings returns an error if a node reports a problem. It is for tests in real time, so it ignores a slow
// database, which a busy machine can cause.
func NoFindings(node entity.Caller) error {
	for _, f := range health.Findings(node.System()) {
		if f.Condition != health.DatabaseDegraded {
			return fmt.Errorf("%s reports %s: %s", node.System().Address(), f.Condition.Code, f.Text)
		}
	}
	return nil
}
