package entities

import (
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/lanetest"
)

func TestTransportKnowsIDs(t *testing.T) {
	lanetest.Check(t, listID, lanetest.Calls)
}
