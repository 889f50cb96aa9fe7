package client

import (
	"testing"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/clusterd/internal/testsupport/lanetest"
)

func TestTransportKnowsIDs(t *testing.T) {
	lanetest.Check(t, pingID, lanetest.Services)
	lanetest.Check(t, viaGateway(new(pa.PID), confirmRequest, "").Id, lanetest.Services)
	lanetest.Check(t, leavePrefix, lanetest.Services)
	lanetest.Check(t, deliveryPrefix+"route/actor", lanetest.Topics)
}
