package clustertest_test

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// TestIdleHour: tests may let hours pass. A cluster at rest sends heartbeats and
// little else; it changes nothing and keeps its connections.
func TestIdleHour(t *testing.T) {
	begun := time.Now()
	clustertest.Run(t, 3, nil, func(k *clustertest.Kit) {
		k.Settle()
		before, hour := k.Node(1).TransportStats(), time.Hour/time.Duration(longtest.Pick(60, 1))
		time.Sleep(hour)
		k.Settle()
		after := k.Node(1).TransportStats()
		if got := float64(after.Control-before.Control) / hour.Seconds(); got < 7.9 || got > 8.5 {
			k.T.Errorf("node 1 got %.1f packets a second, want 8 heartbeats and hardly anything else", got)
		}
		if got := after.Dialled - before.Dialled; got != 0 {
			k.T.Errorf("node 1 has connected %d times, want the connections kept", got)
		}
	})
	t.Logf("an idle hour takes %v", time.Since(begun))
}
