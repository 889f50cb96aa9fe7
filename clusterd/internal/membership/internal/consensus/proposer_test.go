package consensus

import (
	"testing"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/seedjoin/member"
)

// withF returns the successor of firstView that admits node f. The proposer sets its term.
func withF() *memberstate.View { return view(2, memberstate.Term{}, "abcdef") }

// preparing returns leader a after it has sent Prepare in order to propose next, and its term.
func preparing(t *testing.T, next *memberstate.View) (*fakeNode, memberstate.Term) {
	t.Helper()
	f := newFakeNode(t, "a")
	f.next = next
	f.drive()
	return f, wantSent[*message.Prepare](f, "bcde").Term
}

// proposing is like preparing, but continues until the leader has sent Accept.
func proposing(t *testing.T, next *memberstate.View) (*fakeNode, memberstate.Term) {
	t.Helper()
	f, own := preparing(t, next)
	f.receive("bc", &message.Promise{Term: own, Base: 1})
	f.wantViews(2, 1, 1)
	f.outbox = nil
	return f, own
}

func TestProposerNeedsChangeLeadershipAndLease(t *testing.T) {
	for name, prevent := range map[string]func(*fakeNode){
		"no change":  func(f *fakeNode) { f.next = nil },
		"not leader": func(f *fakeNode) { f.leader = node("b") },
		"no lease":   func(f *fakeNode) { f.lease.End() },
	} {
		f := newFakeNode(t, "a")
		f.next = withF()
		prevent(f)
		if f.drive(); len(f.outbox) != 0 {
			t.Errorf("%s: sent %d messages, want none", name, len(f.outbox))
		}
	}
}

func TestProposerWaitsForQuorumOfPromises(t *testing.T) {
	f, own := preparing(t, withF())
	f.receive("bbz", &message.Promise{Term: own, Base: 1}) // one vote, a duplicate and a non-member
	f.receive("d", &message.Promise{Term: term(1, "a"), Base: 1})
	f.receive("e", &message.Promise{Term: own, Base: 1, Newer: 2})
	wantSent[*message.Accept](f, "")

	f.receive("c", &message.Promise{Term: own, Base: 1})
	if a := wantSent[*message.Accept](f, "bcdef"); a.Term != own || a.Change.Head.Term != own {
		t.Errorf("proposed a view of %v in %v, want %v for both", a.Change.Head.Term, a.Term, own)
	}
}

func TestProposerFinishesViewWithHighestBallot(t *testing.T) {
	lower, higher := view(2, term(1, "b"), "abcdeg"), view(2, term(1, "c"), "abcdeh")
	for _, order := range [][2]*memberstate.View{{lower, higher}, {higher, lower}} {
		f, own := preparing(t, withF())
		for i, from := range []string{"b", "c"} {
			f.receive(from, &message.Promise{Term: own, Base: 1, Ballot: order[i].Term, Acked: memberstate.Diff(firstView(), order[i])})
		}
		if a := wantSent[*message.Accept](f, "bcdeh"); a.Term != own || !a.Change.Names(higher) {
			t.Errorf("proposed the view of %v in %v, want that of %v in %v", a.Change.Head.Term, a.Term, higher.Term, own)
		}
	}
}

func TestProposerFinishesOrphanedViewThatItAccepted(t *testing.T) {
	f := newFakeNode(t, "b")
	orphan := view(2, term(2, "a"), "abcdef")
	f.receive("a", acceptOf(orphan))
	f.leader = node("b")
	f.advance(2 * retryInterval)
	f.receive("cd", &message.Promise{Term: wantSent[*message.Prepare](f, "acde").Term, Base: 1})
	if a := wantSent[*message.Accept](f, "acdef"); a.Term != term(3, "b") || !a.Change.Names(orphan) {
		t.Errorf("proposed the view of %v in %v, want the orphaned view in term 3", a.Change.Head.Term, a.Term)
	}
}

func TestProposerDecidesWithQuorumOfPreviousVoters(t *testing.T) {
	f, own := proposing(t, withF())
	f.unreachable = nodes("de")                           // they still count toward the size of a quorum
	f.receive("bbfz", &message.Ack{Term: own, Number: 2}) // one vote, a duplicate, the joiner and a non-member
	f.receive("c", &message.Ack{Term: term(1, "a"), Number: 2})
	f.receive("c", &message.Ack{Term: own, Number: 1})
	f.wantViews(2, 1, 1)

	f.receive("c", &message.Ack{Term: own, Number: 2})
	f.wantViews(2, 2, 1)
}

func TestProposerActivatesOnceAllMembersKnowTheView(t *testing.T) {
	f, own := proposing(t, withF())
	f.receive("bcdf", &message.Ack{Term: own, Number: 2})
	f.advance(retryInterval)
	f.wantViews(2, 2, 1)
	wantSent[*message.Commit](f, "e")

	f.receive("b", &message.Vouch{View: 2, Nodes: nodes("e")})
	f.wantViews(2, 2, 2)
	if c := wantSent[*message.Commit](f, "bcde"); c.Active != 2 {
		t.Errorf("Commit.Active = %d, want 2", c.Active)
	}
}

func TestProposerSkipsPrepareForLaterViewsOfItsTerm(t *testing.T) {
	f, own := proposing(t, withF())
	f.receive("bcdef", &message.Ack{Term: own, Number: 2})
	f.next = view(3, memberstate.Term{}, "abcdefg")
	f.drive()
	wantSent[*message.Prepare](f, "")
	if a := wantSent[*message.Accept](f, "bcdefg"); a.Term != own {
		t.Errorf("proposed in %v, want %v", a.Term, own)
	}
}

func TestProposerWaitsForLeaseOfRemovedMember(t *testing.T) {
	for _, tt := range []struct {
		name         string
		cause        member.Cause
		quiet, waits bool
	}{
		{"may hold a lease", member.CauseDown, false, true},
		{"all voters are quiet", member.CauseUnreachable, true, false},
		{"left gracefully", member.CauseLeft, false, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			f, own := proposing(t, withoutE(memberstate.Term{}, tt.cause))
			f.receive("bcd", &message.Ack{Term: own, Number: 2, Quiet: tt.quiet})
			if tt.waits {
				f.advance(f.lease.FencingDelay() - 1)
				f.wantViews(2, 2, 1)
				f.advance(1)
			}
			f.wantViews(2, 2, 2)
		})
	}
}

func TestProposerRetriesFirstRefusalAndBacksOffAfterSecond(t *testing.T) {
	f, own := preparing(t, withF())
	f.receive("b", &message.Refusal{Term: own, Highest: term(7, "b")})
	if own = wantSent[*message.Prepare](f, "bcde").Term; own != term(8, "a") {
		t.Fatalf("retried in %v, want term 8", own)
	}

	f.receive("b", &message.Refusal{Term: own, Highest: term(9, "b")})
	wantSent[*message.Prepare](f, "")
	f.advance(retryInterval * 3 / 2)
	if own = wantSent[*message.Prepare](f, "bcde").Term; own != term(10, "a") {
		t.Errorf("retried in %v, want term 10", own)
	}
}

func TestProposerIgnoresAcksAfterPromisingHigherTerm(t *testing.T) {
	f, own := proposing(t, withF())
	f.receive("b", &message.Prepare{Term: term(5, "b"), Base: 1})
	f.receive("cdef", &message.Ack{Term: own, Number: 2})
	f.drive()
	f.wantViews(2, 1, 1)
}
