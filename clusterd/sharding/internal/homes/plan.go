package homes

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/slots"
)

// A plan says where the slots of a kind ought to be in one view. Its coordinator made
// it from the claims of all, so it knows where they are as well, and both go to
// every member that routes. Nobody has to be told when to begin: each holder
// sends its slots off by itself, a few at a time, and whoever asks the wrong
// node meanwhile is sent on and corrected. A member that has entered a view and
// does not have its plan yet keeps what it has and routes as before.

// follow takes a plan from the coordinator of the active view, who asks with it how
// far this node is.
func (m *Machine) follow(coordinator member.Node, b Plan) error {
	if !m.view.sound(b) {
		return ErrStale
	}
	t := m.table(b.Kind)
	if t == nil {
		return ErrKind
	}
	m.adopt(t, b)
	if left := m.left(t); left > 0 {
		m.send(coordinator, Planned{Kind: t.name, Number: t.number, Left: uint32(left)})
	} else {
		t.told = false
		m.touch(t) // report tells it
	}
	return nil
}

// sound tells whether a plan names an owner that may be one for each slot, or,
// if there can be none, for no slot.
func (v *View) sound(b Plan) bool {
	if len(b.Target) == 0 {
		return !v.Hosted(b.Kind)
	}
	next := 0
	for _, r := range b.Target {
		m := v.Find(r.Node)
		if int(r.First) != next || r.Last < r.First || m == nil || !m.Hosts(b.Kind) {
			return false
		}
		next = int(r.Last) + 1
	}
	return next == slots.Count
}

// adopt makes a plan the one to follow, unless it is an old one.
func (m *Machine) adopt(t *table, b Plan) {
	if m.planned(t) && b.Number <= t.number {
		return
	}
	m.learn(t, b.Now)
	t.aim(m.view.Number, b.Number, b.Target, m.cfg.Self)
	m.touch(t)
	if k := m.kind(t.name); k != nil {
		if k.aheadOf <= b.Number {
			k.ahead.Clear()
		}
		m.advance(k)
	}
}

// learn merges rows and lets the router know what is new.
func (m *Machine) learn(t *table, runs []Span) {
	for _, r := range runs {
		if news := t.merge(r, &m.view); !news.Empty() {
			node := r.Node
			if m.view.Find(node) == nil {
				node.UID, node.Address = 0, ""
			}
			m.act(Route{Kind: t.name, Slots: news, To: node, Epoch: r.Epoch})
		}
	}
}

// planned tells whether the plan of the active view is here.
func (m *Machine) planned(t *table) bool { return t.view != 0 && t.view == m.view.Number }

// advance releases what this node holds of a kind and is to give away: as much at a time
// as the limit allows, so that an entity that moves waits for few others.
func (m *Machine) advance(k *tokens) {
	m.touch(k.table)
	if !m.planned(k.table) || m.view.Shutdown {
		return
	}
	stalled, silent := m.stalled(k)
	// If each acknowledgement released what it frees, hand-overs would split until each had one slot.
	room := k.pace + k.extra + stalled - k.moving()
	if k.transit > 0 && room < k.pace/4 {
		return
	}
	s := k.held.Clone()
	s.Subtract(&k.unconfirmed)
	s.Subtract(&k.ahead)
	s.Subtract(&k.table.mine)
	if stalled > 0 {
		for slot := range s.Clone().Slots() {
			if slices.Contains(silent, k.table.target[slot]) {
				s.Remove(slot)
			}
		}
	}
	if s = s.First(room); s.Empty() {
		return
	}
	k.held.Subtract(s)
	k.stopping.Union(s)
	m.act(Release{Kind: k.name, Slots: s.Clone()})
}

// stalled returns how many slots of a kind are on their way to silent members, and the table's
// numbers of those members. Such slots hold up no others, and no more follow them.
func (m *Machine) stalled(k *tokens) (n int, silent []uint16) {
	for _, t := range m.out {
		if t.kind == k && t.window.silent {
			n, silent = n+t.slots.Len(), append(silent, k.table.index[t.to])
		}
	}
	return n, silent
}

// Pace bounds how many slots of a kind are on their way from here at a time, to
// between 1 and Config.Moves: fewer where much runs in each.
func (m *Machine) Pace(kind string, moves int) {
	if k := m.kind(kind); k != nil {
		k.pace = min(max(moves, 1), m.cfg.Moves)
	}
}

// left returns how many slots of a kind are yet to come here or to go.
func (m *Machine) left(t *table) int {
	k := m.kind(t.name)
	if k == nil {
		return 0
	}
	missing, extra := t.mine.Clone(), k.held.Clone()
	missing.Subtract(&k.held)
	extra.Subtract(&t.mine)
	return missing.Len() + extra.Len() + k.moving()
}

// touch has report look at tables. An input looks at the few that it concerns: there may be
// a thousand kinds.
func (m *Machine) touch(tables ...*table) {
	for _, t := range tables {
		if !t.touched {
			t.touched = true
			m.touched = append(m.touched, t)
		}
	}
}

// report tells the shell about each step towards a plan, and the coordinator, once,
// that this node has what it ought to have.
func (m *Machine) report() {
	coordinator, ok := m.view.Coordinator()
	tables := m.touched
	m.touched = nil
	for _, t := range tables {
		t.touched = false
		if !m.planned(t) || !ok {
			continue
		}
		left := m.left(t)
		if k := m.kind(t.name); k != nil && left != k.left {
			k.left = left
			m.act(Progress{Kind: t.name, Plan: t.number, Left: left})
		}
		if left > 0 || t.told {
			continue
		}
		t.told = true
		p := Planned{Kind: t.name, Number: t.number}
		if k := m.kind(t.name); k != nil {
			p.Now = t.runs(&k.held)
		}
		if coordinator == m.cfg.Self {
			m.toSelf = append(m.toSelf, p)
		} else {
			m.send(coordinator, p)
		}
	}
}

// fetch asks for the plans of the view, if this node is one that routes and
// hosts nothing: those are not sent them unasked.
func (m *Machine) fetch(now time.Time) {
	coordinator, ok := m.view.Coordinator()
	lacks := slices.ContainsFunc(m.tables, func(t *table) bool { return !m.planned(t) })
	if len(m.kinds) > 0 || !ok || !lacks {
		m.fetching = timer{}
		return
	}
	m.send(coordinator, Fetch{})
	m.fetching.sent(now, m.cfg.Retry)
}

// correct takes the word of another node on where slots are.
func (m *Machine) correct(b Learn) error {
	t := m.table(b.Kind)
	if t == nil {
		return ErrKind
	}
	m.learn(t, b.Now)
	return nil
}

// Correction returns what to tell a node that asked here for slots of a kind
// under an old idea of where they are; false if nothing is known of them.
func (m *Machine) Correction(to member.Node, kind string, s *slots.Set) (Packet, bool) {
	t := m.table(kind)
	if t == nil {
		return Packet{}, false
	}
	now := t.runs(s)
	return Packet{to, Message{m.view.Number, Learn{kind, now}}}, len(now) > 0
}
