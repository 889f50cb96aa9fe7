package outbox

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Packet is one attempt to deliver sends to one receiver.
//
// A durable entity answers with a confirmation for [Outbox.Confirm]. Other actors store no numbers, so
// their packet has one send, which is delivered as an ask whose result goes to [Outbox.Settle].
type Packet struct {
	To    shardstate.Key
	Sends []*durablepb.Send // in order, and never empty
	// Low is the lowest unconfirmed number among the sends to the receiver's shard. It is set for durable entities.
	Low uint64
	// Timeout is that of the ask. It is set for other actors.
	Timeout time.Duration

	receiver *receiver
	sentAt   time.Time
}

// Result is the outcome of an attempt.
type Result int

// The results.
const (
	Handled   Result = iota // the receiver has handled the send
	Abandoned               // the caller gives the send up
	Refused                 // the send has failed, but may succeed later
	TimedOut                // the receiver has not answered
)

const (
	// DelayedAfter is how long attempts must fail for a packet to be delayed.
	DelayedAfter = time.Minute
	// A send expires after a day, but only if this primary has tried for an hour. All nodes may have
	// been down for a weekend.
	expireAfter  = 24 * time.Hour
	minRetryTime = time.Hour
)

// Delayed reports whether attempts to deliver the packet have been failing for a minute.
func (p Packet) Delayed(now time.Time) bool {
	if p.To.Durable() {
		return now.Sub(p.receiver.silentSince) >= DelayedAfter
	}
	return min(age(p.Sends[0], now), now.Sub(p.receiver.began)) >= DelayedAfter
}

// Expired reports whether the packet's first send may be given up.
func (p Packet) Expired(now time.Time) bool { return Expired(p.Sends[0], p.receiver.began, now) }

// Expired reports whether a primary that has tried a send since began may give it up.
func Expired(s *durablepb.Send, began, now time.Time) bool {
	return age(s, now) >= expireAfter && now.Sub(began) >= minRetryTime
}

func age(s *durablepb.Send, now time.Time) time.Duration { return now.Sub(time.Unix(0, s.GetSince())) }

// Cost returns the bytes that a packet counts for in a window or a queue.
func Cost(sends []*durablepb.Send) int {
	cost := 1 << 10 // a small packet takes time too
	for _, s := range sends {
		cost += shardstate.SendSize(s)
	}
	return cost
}
