package membership

import (
	"errors"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestRemovalWithUnknownCauseIsAccepted: a member is removed for a cause that a later version may have.
func TestRemovalWithUnknownCauseIsAccepted(t *testing.T) {
	p := newPump(t, 7)
	p.cluster("a", "b", "c")
	in, c := p.get("b").Inspect(), p.get("c").self
	wanted := &Delta{Records: []*memberstate.Record{{Node: c, Accepted: 1, Wanted: 200}}}
	if err := p.get("b").Step(p.now, &Message{From: p.get("a").self, To: p.get("b").self, Identity: in.Identity, Body: wanted}); err != nil {
		t.Fatal(err)
	}
	p.collect(p.get("b"))
	p.wantUp(3*time.Second, "a", "b")
	p.run(time.Second)
	if got := told[engine.SelfRemoved](p.get("c")); len(got) != 1 || got[0].Cause != "cause(200)" {
		t.Errorf("got %v, want removed for cause 200", got)
	}
}

// TestViewWithUnknownStatusIsRefused: a view with a status that is not known here is refused, and the
// member goes on with the one that it has.
func TestViewWithUnknownStatusIsRefused(t *testing.T) {
	p := newPump(t, 7)
	p.cluster("a", "b", "c")
	b := p.get("b")
	in := b.Inspect()
	next := *in.Decided
	next.Number++
	next.Members = append([]member.Entry(nil), next.Members...)
	next.Members[2].Status = 200
	err := b.Step(p.now, &Message{From: p.get("a").self, To: b.self, Identity: in.Identity, Body: &Commit{View: &next}})
	if !errors.Is(err, ErrMalformed) {
		t.Errorf("got %v, want %v", err, ErrMalformed)
	}
	if got := b.Inspect().Decided.Number; got != in.Decided.Number {
		t.Errorf("decided view %d, want still %d", got, in.Decided.Number)
	}
	p.run(time.Second)
	p.wantUp(time.Second, "a", "b", "c")
}
