package ring

import (
	"testing"

	"github.com/pando-go/pando/clusterd/internal/node/background"
	"github.com/pando-go/pando/clusterd/internal/testsupport/lanetest"
)

func TestTransportKnowsIDs(t *testing.T) {
	lanetest.Check(t, background.ID(serviceName), lanetest.Services)
}
