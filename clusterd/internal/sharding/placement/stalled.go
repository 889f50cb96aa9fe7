package placement

import (
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/slots"
)

// Stalled is an input: some slots of a [Release] have entities that are slow to stop. The shell
// repeats it until it reports the slots as [Stopped].
type Stalled struct {
	Kind  string
	Slots *slots.Set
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
		for _, host := range m.unconfirmedHosts(k) {
			m.send(host, DetachProbe{})
		}
		m.detachStalled(k)
	}
	m.releaseNext(k)
	return nil
}

// handleDetachProbeAck records that a member can take slots with detached entities.
func (m *Machine) handleDetachProbeAck(from member.Node) {
	if !m.isLeaving() || m.takesDetached[from] {
		return
	}
	m.takesDetached[from] = true
	for _, k := range m.kinds {
		m.detachStalled(k)
	}
}

// detachStalled emits [Detach] if all possible receivers support it. A node of an earlier release
// would start an entity that still runs here.
func (m *Machine) detachStalled(k *tokens) {
	if !k.stalled.Empty() && m.view.Hosted(k.name) && len(m.unconfirmedHosts(k)) == 0 {
		m.emit(Detach{Kind: k.name, Slots: k.stalled.Clone()})
	}
}

// unconfirmedHosts returns the possible owners of a kind that have not answered [DetachProbe].
func (m *Machine) unconfirmedHosts(k *tokens) (hosts []member.Node) {
	for _, o := range m.view.Members {
		if o.Status == member.Up && o.Hosts(k.name) && !m.takesDetached[o.Node] {
			hosts = append(hosts, o.Node)
		}
	}
	return hosts
}

// isLeaving reports whether this node is leaving a cluster that continues without it.
func (m *Machine) isLeaving() bool {
	self := m.view.Find(m.cfg.Self)
	return self != nil && self.Status == member.Leaving && !m.view.Shutdown
}
