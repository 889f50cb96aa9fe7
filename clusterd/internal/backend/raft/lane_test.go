package raft

import (
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/lanetest"
)

func TestTransportKnowsIDs(t *testing.T) {
	lanetest.Check(t, groupPrefix+"1/2", lanetest.Services)
}
