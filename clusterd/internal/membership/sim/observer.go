package sim

import (
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/seedjoin/member"
)

// Sight is one observation for [Config.Seen]: a node's new snapshot, or an action of the simulator.
type Sight struct {
	At       time.Duration   // since the start of the world
	Node     int             // the observed node; 0 for an action of the simulator
	Snapshot engine.Snapshot // the node's new snapshot; zero if it has stopped
	Action   string          // the simulator's action, as in the transcript
}

func (s *Sim) observe(what Sight) {
	if s.cfg.Seen != nil {
		what.At = s.now
		s.cfg.Seen(what)
	}
}

// ID returns the node at an address, of either spelling; 0 = none.
func ID(address string) int { return idOf(address) }

// Describe changes the metadata of node id, which gossip then spreads. It returns the machine's
// error.
func (s *Sim) Describe(id int, info member.Info) error {
	s.recordAction("describe n%d", id)
	return s.step(s.node(id), membership.Describe{Info: info})
}

// Know counts the running nodes that see node id with this application version.
func (s *Sim) Know(id int, version string) (count int) {
	for _, n := range s.live(nil) {
		for _, m := range n.machine.Snapshot().Members {
			if m.Address == Address(id) && m.Info.Version == version {
				count++
			}
		}
	}
	return count
}
