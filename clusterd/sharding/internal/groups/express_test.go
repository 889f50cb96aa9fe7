package groups

import (
	"testing"

	"github.com/pando-go/pando/clusterd/sharding/internal/groupspb"
)

// TestExpressHeartbeats: they keep a primary whose ordered links stand still, but not for ever.
func TestExpressHeartbeats(t *testing.T) {
	for name, stuck := range map[string]func(*groupspb.Packet) bool{
		"from the primary": func(p *groupspb.Packet) bool { return p.From == 1 },
		"to the primary":   func(p *groupspb.Packet) bool { return p.To == 1 },
	} {
		t.Run(name, func(t *testing.T) {
			tr := newTestCluster(t, 3, Config{Shards: 1})
			tr.create(0, 1, 2, 3)
			lease := tr.node(1).m.cfg.Timing.Lease
			tr.run(lease)
			tr.alter = func(data []byte) []byte {
				var p groupspb.Packet
				if decodePacket(data, &p) == nil && !p.Express && stuck(&p) {
					return nil
				}
				return data
			}
			for range expressLeases {
				if tr.run(lease); !tr.node(1).m.CanServe(0, tr.now) {
					t.Fatal("the primary has lost its lease")
				}
			}
			if tr.run(5 * lease); tr.primary(0) < 2 {
				t.Errorf("the primary is %d, want node 2 or 3", tr.primary(0))
			}
		})
	}
}
