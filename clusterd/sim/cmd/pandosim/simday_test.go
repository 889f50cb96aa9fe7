package main

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/sim"
)

func TestSimday(t *testing.T) {
	if err := simulateDay(sim.Day{Seed: 1, Nodes: 5, Length: 2 * time.Minute, Loss: 0.01}, time.Minute, t.Output()); err != nil {
		t.Error(err)
	}
}
