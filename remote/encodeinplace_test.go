//go:build !purego

package remote

import (
	"testing"
	"testing/synctest"

	"google.golang.org/protobuf/types/known/wrapperspb"
)

// TestSendInPlaceRollsBackMutatedMessage: a message that another goroutine changes while it is
// sent has not the length that it was measured with. Nothing of it may stay.
func TestSendInPlaceRollsBackMutatedMessage(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		m := wrapperspb.String("text")
		a.tell(b.pid("box/1"), m, m) // the receiver and the type have their numbers
		p := a.r.ensurePeer("b:1")
		q := p.queueFor("box/1")
		synctest.Wait()   // the lane sleeps: what is left of the batch goes out alone
		before := q.bytes // not acknowledged yet
		changed, _ := a.r.codecs.protos.MatchLast(m)
		changed.Size = 100
		wake, ok := q.sendInPlace("box/1", changed)
		if ok || !wake || q.bytes != before {
			t.Errorf("got %v, wakeup %v and %d bytes, want the message refused, the lane woken and %d", ok, wake, q.bytes, before)
		}
		q.wakeLaneIf(wake)
		synctest.Wait()
		if p.sendInPlace(b.pid("box/1"), m) == nil {
			t.Error("got it refused as it is, want it sent")
		}
		a.tell(b.pid("box/1"), "after")
		synctest.Wait()
		if got := b.mails(); len(got) != 4 || got[2].msg.(*wrapperspb.StringValue).Value != "text" || got[3].msg != "after" {
			t.Errorf("got %v", got)
		}
	})
}
