package admin

import (
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/lanetest"
)

func TestTransportKnowsIDs(t *testing.T) {
	lanetest.Check(t, actorName, lanetest.Calls)
}
