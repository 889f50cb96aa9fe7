package homes

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/slots"
)

// transfer is a hand-over that has not been acknowledged: its tokens are in
// transit. Nothing runs here, and nobody else may be given them.
type transfer struct {
	id     uint64
	to     member.Node
	kind   *tokens
	plan   uint32
	epoch  Epoch
	slots  *slots.Set
	cargo  []Cargo
	packed []byte
	size   int        // of a part, in bytes
	count  int        // of parts
	next   int        // the first part that was not sent yet
	open   []openPart // oldest first
	window *window
	timer  timer
}

// openPart is a part that was sent and not acknowledged.
type openPart struct {
	index int
	sent  time.Time // for the first time
}

// handOver sends slots, which do not run, to their owners: one hand-over for
// each owner and epoch.
func (m *Machine) handOver(now time.Time, k *tokens, s *slots.Set, cargo []Cargo) {
	type lot struct {
		to    member.Node
		epoch Epoch
	}
	var order []lot
	lots := map[lot]*slots.Set{}
	for slot := range s.Slots() {
		to, ok := k.table.owner(slot)
		if !ok {
			panic("homes: hand-over of a slot without an owner")
		}
		k.epoch[slot] = k.epoch[slot].next(m.view.Number)
		l := lot{to, k.epoch[slot]}
		if lots[l] == nil {
			lots[l] = new(slots.Set)
			order = append(order, l)
		}
		lots[l].Add(slot)
	}
	for _, l := range order {
		m.nextID++
		t := &transfer{id: m.nextID, to: l.to, kind: k, plan: k.table.number, epoch: l.epoch, slots: lots[l], cargo: only(cargo, lots[l])}
		t.packed = pack(t.cargo)
		t.size = max(partSize, len(t.packed)/maxParts+1)
		t.count = max(1, (len(t.packed)+t.size-1)/t.size)
		t.window = m.windowTo(t.to)
		m.out = append(m.out, t)
		k.transit += t.slots.Len()
		for first, last := range t.slots.Ranges() {
			k.table.merge(Span{first, last, t.to, t.epoch}, &m.view) // on its way; the router hears of it with Pass
		}
	}
	m.sendParts(now)
}

// sendParts sends parts for the first time, as many as the windows allow, oldest hand-over first.
func (m *Machine) sendParts(now time.Time) {
	for _, t := range m.out {
		for t.maySend() {
			t.open = append(t.open, openPart{t.next, now})
			t.window.open += len(t.data(t.next))
			t.sendPart(m, t.next)
			t.next++
			t.timer.reset()
			t.await(now, m)
		}
	}
}

// maySend tells whether the next part may go. Tokens without cargo never wait. A hand-over that
// has begun may always have one part under way: a full receiver takes those of one alone.
func (t *transfer) maySend() bool {
	return t.next < t.count && (t.window.open < t.window.size || len(t.packed) == 0 || t.next > 0 && len(t.open) == 0)
}

// resend sends again what was sent and not acknowledged.
func (t *transfer) resend(now time.Time, m *Machine) {
	if t.next == 0 {
		return // it waits for the window
	}
	for _, p := range t.open {
		t.sendPart(m, p.index)
	}
	t.await(now, m)
	if m.adaptive && t.timer.wait >= 8*m.cfg.Retry && !t.window.silent {
		t.window.silent = true
		for _, k := range m.kinds {
			m.advance(k)
		}
	}
}

// await sets the time of the next repetition: not before the answer can be here.
func (t *transfer) await(now time.Time, m *Machine) {
	t.timer.sent(now, m.cfg.Retry)
	t.timer.at = now.Add(max(t.timer.wait, min(2*t.window.last, 16*m.cfg.Retry)))
}

func (t *transfer) sendPart(m *Machine, i int) {
	m.send(t.to, Part{
		ID: t.id, Kind: t.kind.name, Plan: t.plan, Epoch: t.epoch, Slots: t.slots,
		Index: uint32(i), Count: uint32(t.count), Data: t.data(i),
	})
}

// data returns the cargo of a part.
func (t *transfer) data(i int) []byte {
	return t.packed[i*t.size : min((i+1)*t.size, len(t.packed))]
}

// acknowledged takes note that the part at a place in open has arrived.
func (t *transfer) acknowledged(now time.Time, at int) {
	p := t.open[at]
	t.open = slices.Delete(t.open, at, at+1)
	t.window.acknowledged(len(t.data(p.index)), now.Sub(p.sent))
}

// got takes the receiver's acknowledgement. One of a hand-over that is not
// known any more was sent because our Done was lost.
func (m *Machine) got(now time.Time, from member.Node, b Got) error {
	i := slices.IndexFunc(m.out, func(t *transfer) bool { return t.id == b.ID })
	if i < 0 {
		if b.All {
			m.send(from, Done{ID: b.ID})
		}
		return nil
	}
	t := m.out[i]
	if t.to != from || int64(b.Index) >= int64(t.count) {
		return ErrStale
	}
	if !b.All {
		if at := slices.IndexFunc(t.open, func(p openPart) bool { return p.index == int(b.Index) }); at >= 0 {
			t.acknowledged(now, at)
			t.timer.reset()
			t.await(now, m)
			m.sendParts(now)
		}
		return nil
	}
	for len(t.open) > 0 {
		t.acknowledged(now, 0)
	}
	m.out = slices.Delete(m.out, i, i+1)
	t.kind.transit -= t.slots.Len()
	m.act(Route{Kind: t.kind.name, Slots: t.slots, To: t.to, Epoch: t.epoch})
	m.act(Pass{Kind: t.kind.name, Slots: t.slots, To: t.to})
	m.send(from, Done{ID: b.ID})
	m.sendParts(now)
	m.speedUp(t)
	m.advance(t.kind)
	return nil
}

// farAway is the round trip from which on it, and not the work, bounds how fast slots move.
const farAway = 10 * time.Millisecond

// speedUp lets more slots move at a time after a hand-over that was all waiting for the answer,
// and fewer while cargo fills the link. At 64 for each round trip of 100 ms, a node would take
// longer to leave than it may.
func (m *Machine) speedUp(t *transfer) {
	backlog := slices.ContainsFunc(m.out, func(o *transfer) bool { return o.next < o.count && !o.window.silent })
	switch k := t.kind; {
	case backlog || len(t.packed) > t.window.size:
		k.extra /= 2
	case m.adaptive && t.window.fastest >= farAway:
		k.extra = min(k.extra+t.slots.Len(), 15*k.pace)
	}
}

// takeBack ends the hand-overs to nodes that the view lacks, and returns them.
// What such a node got before, it ran, if at all, until its removal was active; it never
// handed it on, since it never had our Done.
func (m *Machine) takeBack() (back []*transfer) {
	m.out = slices.DeleteFunc(m.out, func(t *transfer) bool {
		if m.view.Find(t.to) != nil {
			return false
		}
		t.kind.transit -= t.slots.Len()
		back = append(back, t)
		// Until enter settles them they count as stopping: claims are taken first.
		t.kind.stopping.Union(t.slots)
		return true
	})
	return back
}
