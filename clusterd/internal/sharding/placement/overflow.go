package placement

import (
	"math"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/seedjoin/member"
)

// A receiver refuses a hand-off whose states do not fit into its memory, and the tokens stay with the sender. A
// sender that is Up keeps the slots. One that leaves offers them to each other host, and at last gives up the states.

// Discard is an action: no host has memory for these states. The shell answers with [Discarded].
type Discard struct {
	Kind   string
	Slots  *slotset.Set
	States []SlotState
}

// Discarded is an input: the slots of a [Discard] may move. States holds the little that has to move with them.
type Discarded Discard

func (Discard) action()  {}
func (Discarded) input() {}

// offPlan is the plan number of a hand-off to a host that is not the owner. It is ahead of every plan, so that the
// receiver keeps the slots until the next view.
const offPlan = math.MaxUint32

// stateBytes returns about how large the states of a part's whole hand-off are.
func (p Part) stateBytes() int {
	if p.Count == 1 {
		return len(p.Data)
	}
	return int(p.Count) * max(len(p.Data), partSize)
}

// hasRoomFor reports whether this node accepts the hand-off that a part begins.
func (m *Machine) hasRoomFor(p Part) bool {
	if p.Required || p.stateBytes() == 0 || m.cfg.Fits == nil {
		return true
	}
	promised := 0
	for _, a := range m.incoming {
		if !a.complete {
			promised += a.stateBytes
		}
	}
	return m.cfg.Fits(p.stateBytes(), promised)
}

// refuse completes a hand-off without taking its tokens. It uses up the epoch, so that no late copy of a part can
// bring them after the sender has taken them back.
func (m *Machine) refuse(now time.Time, a *incomingHandOff) {
	for slot := range a.slots.Slots() {
		a.kind.epoch[slot] = max(a.kind.epoch[slot], a.epoch)
	}
	a.slots, a.parts, a.complete, a.refused = new(slotset.Set), nil, true, true
	a.sendAck(now, m)
}

// takeBack decides on the slots of a hand-off that has been refused.
func (m *Machine) takeBack(now time.Time, t *outgoingHandOff) {
	k := t.kind
	if !m.isLeaving() {
		m.resume(k, t.slots, t.states)
		m.pinAgainst(now, k, t.to)
		return
	}
	refusedBy := append(t.refusedBy, t.to)
	to, ok := m.view.nextHost(k.name, refusedBy)
	if !ok {
		k.stopping.Union(t.slots)
		m.emit(Discard{Kind: k.name, Slots: t.slots, States: t.states})
		return
	}
	epoch := t.epoch.next(m.view.Number)
	for slot := range t.slots.Slots() {
		k.epoch[slot] = epoch
	}
	m.addHandOff(&outgoingHandOff{to: to, kind: k, plan: offPlan, epoch: epoch, slots: t.slots, states: t.states, refusedBy: refusedBy})
}

// pinAgainst makes the coordinator plan no more moves from this node to a full one. It also pins the slots that are
// to stay, which would otherwise be sent as substitutes. The shell's next [Pins] replace these.
func (m *Machine) pinAgainst(now time.Time, k *tokens, full member.Node) {
	for slot := range k.held.Slots() {
		if owner, _ := k.table.owner(slot); owner == full || owner == m.cfg.Self {
			k.pinned.Add(slot)
		}
	}
	m.reportPins(now, k)
}

// nextHost returns the host of a kind that follows the last of refusedBy, and is not among them.
func (v *View) nextHost(kind string, refusedBy []member.Node) (member.Node, bool) {
	last := slices.IndexFunc(v.Members, func(m Member) bool { return m.Node == refusedBy[len(refusedBy)-1] })
	for i := range v.Members {
		m := v.Members[(last+1+i)%len(v.Members)]
		if m.Status == member.Up && m.Hosts(kind) && !slices.Contains(refusedBy, m.Node) {
			return m.Node, true
		}
	}
	return member.Node{}, false
}
