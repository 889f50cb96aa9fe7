package flow

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/pando-go/pando/remote/reliable/internal/reliablepb"
)

// This happens when their node is removed. Their unconfirmed messages are still sent first.
func TestPoolRemovesManyWorkersWithoutCopyingBacklog(t *testing.T) {
	const workers, messages = 200, 20_000
	now := time.Unix(0, 0)
	p := NewPool("p", 1, 1, Timing{Resend: time.Second, ResendMax: time.Second})
	for i := range workers {
		p.Add(now, fmt.Sprint(i))
	}
	for i := range messages {
		p.Offer(now, fmt.Append(nil, i))
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for i := range workers {
		p.Remove(now, fmt.Sprint((i+workers/2)%workers))
	}
	runtime.ReadMemStats(&after)
	if each := (after.TotalAlloc - before.TotalAlloc) / messages; each > 200 {
		t.Errorf("removing %d workers allocates %d bytes for each of %d messages", workers, each, messages)
	}
	for i := range workers + 1 {
		p.Add(now, fmt.Sprint(i))
		if out, _, _ := p.Ready(); len(out) != 1 || string(out[0].Letter.Message) != fmt.Sprint(i) {
			t.Fatalf("a new worker gets %v, want message %d", out, i)
		}
	}
}

// BenchmarkPool: a message and its ack cost about the same with few workers and with many. All
// workers are busy, and each has its own time to be sent to again.
func BenchmarkPool(b *testing.B) {
	for _, workers := range []int{40, 4000} {
		b.Run(fmt.Sprint(workers), func(b *testing.B) {
			now := time.Unix(0, 0)
			p := NewPool("p", 1, 1, Timing{Resend: time.Hour, ResendMax: time.Hour})
			for i := range workers {
				p.Add(now, fmt.Sprint(i))
				p.Offer(now, nil)
			}
			busy, _, _ := p.Ready()
			for i := 0; b.Loop(); i = (i + 7) % workers {
				now = now.Add(time.Microsecond)
				p.Offer(now, nil)
				l := busy[i].Letter
				if err := p.Ack(now, &reliablepb.Ack{Stream: l.Stream, Epoch: l.Epoch, Session: 1, Received: l.Seq, Confirmed: l.Seq}); err != nil {
					b.Fatal(err)
				}
				p.Tick(now)
				out, _, _ := p.Ready()
				busy[i] = out[0]
			}
		})
	}
}
