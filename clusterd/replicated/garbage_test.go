package replicated

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore"
)

// No process runs for as long as the retention, so only the size of the parts can start their takeover.
func TestTooManyPartsShortenTheRetention(t *testing.T) {
	const room = 20
	for former, wantRows := range map[int]int{room: room + 1, room + 1: 2} {
		c := &counters{t: t, rng: rand.New(rand.NewPCG(1, 2)), now: time.Unix(1_800_000_000, 0), nodes: make([]*counterNode, 1), uid: 100}
		n := c.newNode(0)
		n.machine = gossipstore.New(gossipstore.Config{Self: n.self, Rand: c.rng, GCGrace: 10 * time.Second, RetainedBytes: room * partBytes})
		c.nodes[0] = n
		c.decide()
		for i := range uint64(former + 1) {
			c.write(n, gossipstore.Write{Table: counterTable, Key: partKey(n.self.UID - i), Value: part{n: 1}.encode()})
		}
		c.compact(time.Minute, func() {
			n.machine.SetGarbage(n.sum.garbage(n.machine))
			c.all(int64(former + 1))()
		})
		if len(n.sum.parts) != wantRows {
			t.Errorf("with %d former parts: got %d rows, want %d", former, len(n.sum.parts), wantRows)
		}
		c.write(n, gossipstore.Write{Table: "map/m", Key: "k", Deleted: true})
		c.run(time.Minute, func() {})
		if tombstone, _ := n.machine.Get("map/m", "k"); tombstone == nil {
			t.Errorf("with %d former parts: the retention stays short", former)
		}
	}
}
