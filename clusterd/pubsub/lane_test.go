package pubsub

import (
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/lanetest"
)

func TestTransportKnowsIDs(t *testing.T) {
	lanetest.Check(t, prefix+"1//news/", lanetest.Topics)
	lanetest.Check(t, releaseID, lanetest.Services)
	lanetest.Check(t, leaveID, lanetest.Services)
}
