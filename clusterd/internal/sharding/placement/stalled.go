package placement

import (
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/seedjoin/member"
)

// Stalled is an input: some slots of a [Release] have entities that are slow to stop. The shell
// repeats it until it reports the slots as [Stopped].
type Stalled struct {
	Kind  string
	Slots *slotset.Set
	// AtBarrier means that the entities have stopped, but their last messages are slow to arrive. It is
	// reported only once.
	AtBarrier bool
}

func (Stalled) input() {}

// extraMovesPerStall raises the move limit of a leaving node for each slot that stalls. Even if all
// slots stall, the limit quadruples with each round, so all are released within four rounds.
const extraMovesPerStall = 3

// handleStalled stops counting the slots against the move limit, so that they delay no others.
func (m *Machine) handleStalled(in Stalled) error {
	k := m.kind(in.Kind)
	if k == nil {
		return ErrKind
	}
	if in.AtBarrier && !m.adaptive && !m.isLeaving() {
		return nil // Config.Moves is a fixed limit
	}
	before := k.stalled.Len()
	k.stalled.Union(in.Slots)
	k.stalled.Intersect(&k.stopping)
	if m.isLeaving() && !in.AtBarrier {
		if m.adaptive {
			k.stallMoves += extraMovesPerStall * (k.stalled.Len() - before)
		}
		if !k.stalled.Empty() && m.view.Hosted(k.name) {
			m.emit(Detach{Kind: k.name, Slots: k.stalled.Clone()})
		}
	}
	m.releaseNext(k)
	return nil
}

// isLeaving reports whether this node is leaving a cluster that continues without it.
func (m *Machine) isLeaving() bool {
	self := m.view.Find(m.cfg.Self)
	return self != nil && self.Status == member.Leaving && !m.view.Shutdown
}
