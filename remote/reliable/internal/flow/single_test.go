package flow

import (
	"testing"
	"time"

	"github.com/pando-go/pando/remote/reliable/internal/reliablepb"
)

// TestSingleAcceptsAckForPreviousIncarnation: the consumer may acknowledge at once what the former incarnation of the
// producer has sent it.
func TestSingleAcceptsAckForPreviousIncarnation(t *testing.T) {
	now := time.Unix(0, 0)
	p := NewSingle("p", "w", 1, 2, 5, Timing{Resend: time.Second, ResendMax: time.Second})
	for range 3 {
		p.Offer(now, nil)
	}
	p.MarkAllSent()
	if err := p.Ack(now, &reliablepb.Ack{Stream: 1, Epoch: 2, Session: 1, Received: 7, Confirmed: 7, UpTo: 9}); err != nil {
		t.Fatal(err)
	}
	if _, confirmed, _ := p.Ready(); p.ConfirmedUpTo() != 7 || confirmed != 3 {
		t.Errorf("got %d confirmed, up to %d, want 3 and 7", confirmed, p.ConfirmedUpTo())
	}
}
