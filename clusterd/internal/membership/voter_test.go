package membership

import (
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// A voter that promised a term acknowledges no lower one, and shows what it
// acknowledged to whoever asks with a higher one (rules V2 and V3).
func TestVoterKeepsItsPromise(t *testing.T) {
	p := newPump(t, 1)
	p.cluster("a", "b", "c")
	p.drop = func(*Message) bool { return true }
	a, b, c := p.get("a").self, p.get("b").self, p.get("c")
	base := c.Inspect().Decided
	next := *base
	next.Number++
	answer := func(from member.Node, body Body) Body {
		t.Helper()
		if err := c.Step(p.now, &Message{From: from, To: c.self, Identity: c.id, Body: body}); err != nil {
			t.Fatalf("%T: %v", body, err)
		}
		for _, m := range c.Ready().Messages {
			if m.To == from {
				return m.Body
			}
		}
		t.Fatalf("%T: no answer", body)
		return nil
	}
	low, high := memberstate.Term{Counter: 8, Leader: a}, memberstate.Term{Counter: 9, Leader: b}

	if got, ok := answer(a, &Accept{Term: low, Change: memberstate.Diff(base, &next)}).(*Ack); !ok || got.Number != next.Number {
		t.Fatalf("got %v, want the first broadcast acknowledged", got)
	}
	got, ok := answer(b, &Prepare{Term: high, Base: base.Number}).(*Promise)
	if !ok || !got.Acked.Names(&next) || got.Ballot != low {
		t.Fatalf("got %+v, want a promise that shows the acknowledged view and its ballot %v", got, low)
	}
	other := next
	other.Open = !other.Open
	if got, ok := answer(a, &Accept{Term: low, Change: memberstate.Diff(base, &other)}).(*Refusal); !ok || got.Highest != high {
		t.Errorf("got %+v, want the lower broadcast refused for %v", got, high)
	}
	if got, ok := answer(a, &Prepare{Term: low, Base: base.Number}).(*Refusal); !ok || got.Highest != high {
		t.Errorf("got %+v, want the lower term refused for %v", got, high)
	}
	if in := c.Inspect(); in.Acked != &next || in.Promised != high {
		t.Errorf("got acked %v and promised %v, want both unchanged by what was refused", in.Acked, in.Promised)
	}
}

// An acknowledgement counts for its own broadcast alone.
func TestAnAckCountsForItsOwnBroadcast(t *testing.T) {
	p := newPump(t, 2)
	p.cluster("a", "b", "c")
	a := p.get("a")
	p.drop = func(*Message) bool { return true }
	p.must("a", Down{Address: "c:1"})
	v := a.Inspect()
	if v.Acked.Number != v.Decided.Number+1 {
		t.Fatalf("got %d acknowledged, want a proposal in flight", v.Acked.Number)
	}
	old := v.Promised
	old.Counter--
	for _, ack := range []*Ack{{Term: old, Number: v.Acked.Number}, {Term: v.Promised, Number: v.Decided.Number}} {
		p.must("a", &Message{From: p.get("b").self, To: a.self, Identity: a.id, Body: ack})
		if got := a.Inspect().Decided; got != v.Decided {
			t.Fatalf("decided by %+v", ack)
		}
	}
}

// A view that somebody acknowledged is proposed again only while nothing else
// has been decided in its place: n1 acknowledged its own view alone, asks for
// promises, and learns of the other one before they are there.
func TestLeaderForgetsAViewThatWasDecidedAgainst(t *testing.T) {
	p := newPump(t, 3)
	p.cluster("a", "b", "c")
	p.drop = func(*Message) bool { return true }
	a := p.get("a")
	p.must("a", Down{Address: "c:1"})
	mine := a.Inspect().Acked
	if mine.Number != a.Inspect().Decided.Number+1 {
		t.Fatalf("got view %d acknowledged, want a proposal in flight", mine.Number)
	}
	p.must("a", &Message{From: p.get("b").self, To: a.self, Identity: a.id, Body: &Refusal{
		Term: a.consensus.Inspect().Ballot.Term, Highest: memberstate.Term{Counter: a.consensus.Inspect().Ballot.Term.Counter + 1, Leader: p.get("b").self},
	}})
	if a.consensus.Inspect().Ballot.Unfinished() != mine {
		t.Fatalf("got %v to be finished, want the view of its own", a.consensus.Inspect().Ballot.Unfinished())
	}
	other := *mine
	other.Term = memberstate.Term{Counter: 50, Leader: p.get("b").self}
	p.must("a", &Message{From: p.get("b").self, To: a.self, Identity: a.id, Body: &Commit{View: &other}})
	p.must("a", &Message{From: p.get("b").self, To: a.self, Identity: a.id, Body: &Promise{Term: a.consensus.Inspect().Ballot.Term, Base: mine.Number - 1}})
	if in := a.Inspect(); in.Decided != &other || in.Acked != &other {
		t.Errorf("got %v acknowledged and %v decided, want the decided one for both", in.Acked, in.Decided)
	}
}

// TestRemovedByAViewOfAnUnknownBase: the last members of a cluster that shuts down end as soon as
// they have told of that. Whoever lacks the view before has nobody left to ask for it.
func TestRemovedByAViewOfAnUnknownBase(t *testing.T) {
	p := newPump(t, 3)
	p.cluster("a", "b", "c")
	a, b := p.get("a"), p.get("b")
	missed := *b.Inspect().Decided
	missed.Number++
	last := missed
	last.Number++
	last.Members = slices.DeleteFunc(slices.Clone(missed.Members), func(m member.Entry) bool { return m.Node == b.self })
	last.Removed = []memberstate.Tombstone{{Node: b.self, View: last.Number, Cause: member.CauseLeft}}
	p.drop = func(m *Message) bool {
		if _, asks := m.Body.(*Lack); asks {
			t.Error("b asks for a view that it needs no more")
		}
		return true
	}
	p.must("b", &Message{From: a.self, To: b.self, Identity: b.id, Body: &Commit{Change: memberstate.Diff(&missed, &last)}})
	if !b.removed {
		t.Error("b does not know that it was removed")
	}
}

// rival is a leader that a test plays. It has views decided behind the back of the real one.
type rival struct {
	*pump
	term memberstate.Term
}

// propose has some voters acknowledge the view after base, which removes some members.
func (r rival) propose(base *memberstate.View, voters []string, removed ...string) *memberstate.View {
	r.t.Helper()
	v := *base
	v.Number, v.Term = base.Number+1, r.term
	for _, name := range removed {
		n := r.get(name).self
		v.Members = slices.DeleteFunc(slices.Clone(v.Members), func(m member.Entry) bool { return m.Node == n })
		v.Removed = append(v.Removed, memberstate.Tombstone{Node: n, View: v.Number, Cause: member.CauseDown})
	}
	for _, name := range voters {
		b := r.get(name)
		r.must(name, &Message{From: r.term.Leader, To: b.self, Identity: b.id, Body: &Accept{Term: r.term, Change: memberstate.Diff(base, &v)}})
	}
	r.decided[v.Number] = &v // the pump fails the test on any other content
	return &v
}

// ofConsensus reports whether a message is neither gossip nor a heartbeat, by which a leader
// would learn that it is behind.
func ofConsensus(m *Message) bool {
	switch m.Body.(type) {
	case *Prepare, *Promise, *Accept, *Ack, *Refusal, *Commit:
		return true
	}
	return false
}

// A voter that is a view ahead of a prepare round shows nothing of what it acknowledged after
// that view. Its promise must not count once the leader has caught up.
func TestPromiseOfAVoterThatIsAhead(t *testing.T) {
	p := newPump(t, 4)
	p.cluster("a", "b", "c")
	p.run(time.Second)
	a, b := p.get("a"), rival{p, memberstate.Term{Counter: 50, Leader: p.get("b").self}}
	p.crash("b")
	first := b.propose(a.views.Decided, []string{"c"})
	second := b.propose(first, []string{"c"})
	p.drop = func(m *Message) bool { return !ofConsensus(m) }
	p.must("a", Down{Address: "b:1"})
	p.run(500 * time.Millisecond)
	p.heal()
	p.wantUp(10*time.Second, "a", "c")
	if got := a.views.Decided.Number; got != second.Number+1 {
		t.Errorf("got b removed by view %d, want %d", got, second.Number+1)
	}
}

// An acknowledgement counts as a promise for the next view, and shows nothing. So a voter that
// has acknowledged the next view gives none: it may be the only one left who knows of that view.
func TestAckOfAVoterThatIsAhead(t *testing.T) {
	for seed := range uint64(8) {
		p := newPump(t, seed)
		p.cluster("a", "b", "c", "d", "e")
		p.run(time.Second)
		a, d := p.get("a"), rival{p, memberstate.Term{Counter: 50, Leader: p.get("d").self}}
		p.crash("d")
		base := a.views.Decided
		first := d.propose(base, []string{"c", "e"}, "b", "e")
		second := d.propose(first, []string{"c"})
		p.drop = func(m *Message) bool { // a has its promises from b and e, and c does not tell it what is decided
			switch m.Body.(type) {
			case *Promise, *Commit:
				return m.From.Address == "c:1" && a.views.Decided == base
			}
			return !ofConsensus(m)
		}
		p.must("a", Down{Address: "d:1"})
		p.run(time.Second)
		p.heal()
		p.wantUp(20*time.Second, "a", "c")
		if got := a.views.Decided.Number; got != second.Number+1 {
			t.Errorf("seed %d: got d removed by view %d, want %d", seed, got, second.Number+1)
		}
	}
}

// A leader that catches up asks again under the same term. Its first question may come late, and
// must not wipe out what a relay has added up for the second.
func TestRelayKeepsItsSumAfterALatePrepare(t *testing.T) {
	p := newPump(t, 5)
	p.cluster("a", "b", "c")
	a, b, c := p.get("a").self, p.get("b").self, p.get("c")
	base := c.views.Decided
	next := *base
	next.Number++
	var sent Body
	p.drop = func(m *Message) bool { sent = m.Body; return true }
	tell := func(from member.Node, body Body) {
		p.must("c", &Message{From: from, To: c.self, Identity: c.id, Body: body})
	}
	term := memberstate.Term{Counter: 9, Leader: a}
	prepare := &Prepare{Term: term, Base: base.Number, Ticket: 7, Share: []member.Node{b}}
	tell(a, prepare)
	tell(b, &Promise{
		Term: term, Base: base.Number, Acked: memberstate.Diff(base, &next), Ballot: memberstate.Term{Counter: 8, Leader: b},
		Ticket: sent.(*Prepare).Ticket, Report: gossip.Final,
	})
	tell(a, &Prepare{Term: term, Base: base.Number - 1})
	tell(a, prepare)
	if got := sent.(*Promise); got.Report != gossip.Final || got.Acked == nil {
		t.Errorf("got %+v, want the promise of b with the view that it acknowledged", got)
	}
}

// Who was told of a view by somebody else leans on it for its lease, and may get the lease
// outside the cluster by it. A proposal of a lower term must not take its place.
func TestPendingViewBindsToItsBallot(t *testing.T) {
	p := newPump(t, 6)
	p.cluster("a", "b", "c")
	c := p.get("c")
	early, late := rival{p, memberstate.Term{Counter: 50, Leader: p.get("a").self}}, rival{p, memberstate.Term{Counter: 60, Leader: p.get("b").self}}
	base := c.views.Decided
	want := late.propose(base, nil, "a")
	p.must("c", &Message{From: late.term.Leader, To: c.self, Identity: c.id, Body: &Pending{Ballot: late.term, Change: memberstate.Diff(base, want)}})
	early.propose(base, []string{"c"}, "b")
	if got := c.views.Acked.Term; got != want.Term {
		t.Errorf("got the view of term %v, want that of %v", got, want.Term)
	}
}
