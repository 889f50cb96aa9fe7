package placement

import "github.com/pando-go/pando/clusterd/internal/sharding/slotset"

// Slots that have come with a hand-off stay until they have settled: no member uses their old routes any more,
// and the messages on those have arrived. Otherwise a message could still be under way by the home before the last,
// where no later one waits for it. The tokens are safe without this rule.

// Settle is an action: the shell has all members open their routes to the slots. It answers with [Settled].
type Settle struct {
	Kind  string
	Slots *slotset.Set
}

// Settled is an input: the slots of a [Settle] may move again.
type Settled Settle

func (Settle) action() {}
func (Settled) input() {}

// maybeSettle settles the slots that have arrived. That involves every member, so it waits until the plan brings
// no more, unless some have to move on.
func (m *Machine) maybeSettle(k *tokens) {
	if k.settling || k.unsettled.Empty() {
		return
	}
	missing, onward := k.table.owned, k.unsettled // copies
	missing.Subtract(&k.held)
	onward.Subtract(&k.table.owned)
	onward.Subtract(&k.early)
	if missing.Empty() || !onward.Empty() {
		k.settling = true
		m.emit(Settle{Kind: k.name, Slots: k.unsettled.Clone()})
	}
}

func (m *Machine) handleSettled(in Settled) error {
	k := m.kind(in.Kind)
	if k == nil {
		return ErrKind
	}
	k.settling = false
	k.unsettled.Subtract(in.Slots)
	m.releaseNext(k)
	return nil
}
