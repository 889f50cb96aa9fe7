package consensus

import (
	"testing"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/seedjoin/member"
)

// acceptOf proposes v, under its own term, as the successor of firstView.
func acceptOf(v *memberstate.View) *message.Accept {
	return &message.Accept{Term: v.Term, Change: memberstate.Diff(firstView(), v)}
}

// withoutE returns the successor of firstView that removes node e.
func withoutE(t memberstate.Term, cause member.Cause) *memberstate.View {
	v := view(2, t, "abcd")
	v.Removed = []memberstate.Tombstone{{Node: node("e"), View: 2, Cause: cause}}
	return v
}

func TestVoterRefusesTermsBelowItsPromise(t *testing.T) {
	promised := term(3, "b")
	for _, lower := range []memberstate.Term{term(2, "a"), term(3, "a")} {
		for _, m := range []message.Body{&message.Prepare{Term: lower, Base: 1}, acceptOf(view(2, lower, "abcdef"))} {
			f := newFakeNode(t, "c")
			f.receive("b", &message.Prepare{Term: promised, Base: 1})
			if p := wantSent[*message.Promise](f, "b"); p.Term != promised || p.Acked != nil || p.Newer != 0 {
				t.Fatalf("got %+v, want an empty promise of %v", p, promised)
			}
			f.receive("a", m)
			if r := wantSent[*message.Refusal](f, "a"); r.Term != lower || r.Highest != promised {
				t.Errorf("%T: got %+v, want %v refused because of %v", m, r, lower, promised)
			}
			wantSent[*message.Promise](f, "")
			wantSent[*message.Ack](f, "")
			f.wantViews(1, 1, 1)
		}
	}
}

func TestVoterTreatsAcceptAsPromise(t *testing.T) {
	f := newFakeNode(t, "c")
	f.receive("b", acceptOf(view(2, term(3, "b"), "abcdef")))
	if a := wantSent[*message.Ack](f, "b"); a.Term != term(3, "b") || a.Number != 2 {
		t.Errorf("got %+v, want an acknowledgement of view 2 in term 3", a)
	}
	f.wantViews(2, 1, 1)
	f.receive("a", &message.Prepare{Term: term(2, "a"), Base: 1})
	wantSent[*message.Refusal](f, "a")
}

func TestVoterReportsLatestAcceptedViewInPromise(t *testing.T) {
	f := newFakeNode(t, "c")
	latest := view(2, term(3, "b"), "abcdeg")
	f.receive("a", acceptOf(view(2, term(2, "a"), "abcdef")))
	f.receive("b", acceptOf(latest))
	f.receive("d", &message.Prepare{Term: term(4, "d"), Base: 1})
	if p := wantSent[*message.Promise](f, "d"); p.Ballot != latest.Term || p.Acked == nil || !p.Acked.Names(latest) {
		t.Errorf("got %+v, want the view that was accepted in %v", p, latest.Term)
	}
}

func TestVoterSendsDecidedViewToStaleLeader(t *testing.T) {
	f := newFakeNode(t, "c")
	f.c.Learn(view(3, term(1, "a"), "abcde"))

	f.receive("b", &message.Prepare{Term: term(2, "b"), Base: 1})
	if p := wantSent[*message.Promise](f, "b"); p.Newer != 3 {
		t.Errorf("Promise.Newer = %d, want 3", p.Newer)
	}
	wantSent[*message.Commit](f, "b")

	f.receive("b", acceptOf(view(2, term(2, "b"), "abcdef")))
	wantSent[*message.Ack](f, "")
	if c := wantSent[*message.Commit](f, "b"); c.View.Number != 3 {
		t.Errorf("sent view %d, want 3", c.View.Number)
	}
}

func TestVoterDefersAcceptUntilItHasTheBaseView(t *testing.T) {
	for name, superseded := range map[string]bool{"same term": false, "higher term promised meanwhile": true} {
		t.Run(name, func(t *testing.T) {
			f := newFakeNode(t, "c")
			base, next := view(2, term(2, "a"), "abcdef"), view(3, term(2, "a"), "abcdefg")
			f.receive("a", &message.Accept{Term: next.Term, Change: memberstate.Diff(base, next)})
			if l := wantSent[*message.Lack](f, "a"); l.Number != 2 {
				t.Errorf("requested view %d, want 2", l.Number)
			}
			wantSent[*message.Ack](f, "")

			ackTo, acked := "a", uint64(3)
			if superseded {
				f.receive("b", &message.Prepare{Term: term(3, "b"), Base: 1})
				ackTo, acked = "", 2
			}
			f.receive("a", &message.Commit{View: base, Active: 1})
			wantSent[*message.Ack](f, ackTo)
			f.wantViews(acked, 2, 1)
		})
	}
}

func TestVoterRejectsViewThatMoreThanDoublesVoters(t *testing.T) {
	f := newFakeNode(t, "c")
	if _, err := f.c.Receive(node("a"), acceptOf(view(2, term(2, "a"), "abcdefghijk"))); err == nil {
		t.Error("adding six voters to five: got no error")
	}
	wantSent[*message.Ack](f, "")
	f.wantViews(1, 1, 1)
	f.receive("a", acceptOf(view(2, term(2, "a"), "abcdefghij")))
	wantSent[*message.Ack](f, "a")
}

func TestVoterIsQuietOnlyAfterFencingDelay(t *testing.T) {
	for _, want := range []bool{false, true} {
		f := newFakeNode(t, "c")
		f.Link(node("e")).LastEchoedAt = f.clock.Now()
		silence := f.lease.FencingDelay()
		if !want {
			silence--
		}
		f.advance(silence)
		f.receive("a", acceptOf(withoutE(term(2, "a"), member.CauseUnreachable)))
		if got := wantSent[*message.Ack](f, "a").Quiet; got != want {
			t.Errorf("%v after the last reply to the removed node: Quiet = %t, want %t", silence, got, want)
		}
	}
}

func TestVoterAdoptsPendingViewWithoutAcknowledging(t *testing.T) {
	f := newFakeNode(t, "c")
	pending := acceptOf(view(2, term(3, "b"), "abcdef"))
	f.receive("d", &message.Pending{Ballot: pending.Term, Change: pending.Change})
	f.wantViews(2, 1, 1)
	wantSent[*message.Ack](f, "")
	f.receive("a", acceptOf(view(2, term(2, "a"), "abcdeg")))
	wantSent[*message.Refusal](f, "a")
}
