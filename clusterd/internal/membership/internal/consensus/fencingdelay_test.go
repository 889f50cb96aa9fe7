package consensus

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/internal/externallease"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/seedjoin/member"
)

// removing returns a view with the members of the letters, which removes others as unreachable.
func removing(number uint64, letters, removed string) *memberstate.View {
	v := view(number, memberstate.Term{}, letters)
	for _, n := range nodes(removed) {
		v.Removed = append(v.Removed, memberstate.Tombstone{Node: n, View: number, Cause: member.CauseUnreachable})
	}
	return v
}

// wantActiveAfter checks that a view is decided, and becomes active after exactly d.
func (f *fakeNode) wantActiveAfter(number uint64, d time.Duration) {
	f.t.Helper()
	f.advance(d - 1)
	f.wantViews(number, number, number-1)
	f.advance(1)
	f.wantViews(number, number, number)
}

// A removed node that missed the previous view may still hold a lease from the voters before it.
func TestQuietRemovalWaitsFromPreviousDecision(t *testing.T) {
	f, own := proposing(t, withF())
	f.receive("bcdef", &message.Ack{Term: own, Number: 2})
	f.next = removing(3, "abcdf", "e")
	f.advance(time.Second)
	f.receive("bcdf", &message.Ack{Term: own, Number: 3, Quiet: true})
	f.wantActiveAfter(3, f.lease.FencingDelay()-time.Second)
}

// Nodes c, d and e are a quorum, so they can support each other's leases unless one of them is quiet.
func TestQuietRemovalWaitsUnlessQuietNodesAreQuorum(t *testing.T) {
	for _, quiet := range []bool{false, true} {
		f, own := proposing(t, removing(2, "ab", "cde"))
		f.receive("b", &message.Ack{Term: own, Number: 2, Quiet: true})
		f.receive("c", &message.Ack{Term: own, Number: 2, Quiet: quiet})
		if quiet {
			f.wantViews(2, 2, 2)
		} else {
			f.wantActiveAfter(2, f.lease.FencingDelay())
		}
	}
}

// The former holder of the external lease may have relayed a lease to the removed node.
func TestQuietRemovalWaitsFromGrantOfExternalLease(t *testing.T) {
	f, holder := newFakeNode(t, "a"), externallease.New("a", time.Hour, retryInterval)
	f.c.cfg.External = holder
	grantClaims := func() {
		for _, claim := range holder.Claims() {
			holder.Granted(f.clock.Now(), claim.Stamp, 1, "", externallease.Note{}, true)
		}
		f.drive()
	}
	holder.AcquireOrRenew(f.clock.Now(), f.clock.Stamp(), externallease.Note{})
	grantClaims()

	f.next = removing(2, "abcd", "e")
	f.advance(retryInterval)
	own := wantSent[*message.Accept](f, "bcde").Term
	f.receive("bcd", &message.Ack{Term: own, Number: 2, Quiet: true})
	grantClaims() // storing the proposal with the lease decides it
	f.wantActiveAfter(2, f.lease.FencingDelay()-retryInterval)
}
