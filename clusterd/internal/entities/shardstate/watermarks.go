package shardstate

import (
	"slices"

	"github.com/pando-go/pando/clusterd/slots"
)

// watermarks tracks the lowest unconfirmed number among the sends to each shard. A receiving shard keeps its
// marks from that number on, so a slow receiver makes only its own shard keep more of them.
type watermarks struct {
	span      int // the slots of each shard
	byShard   map[int]sendNumbers
	confirmed map[uint64]struct{} // the numbers in byShard that are confirmed
}

// sendNumbers lists the sends to one shard.
type sendNumbers struct {
	order       []uint64 // ascending; the first is not confirmed
	unconfirmed int
}

func newWatermarks(span int) watermarks {
	return watermarks{max(span, 1), map[int]sendNumbers{}, map[uint64]struct{}{}}
}

func (w *watermarks) shardOf(receiver Key) int { return int(slots.Of(receiver.ID)) / w.span }

// of returns the watermark of a receiver's shard, or 0 if all sends to it are confirmed.
func (w *watermarks) of(receiver Key) uint64 {
	if s, ok := w.byShard[w.shardOf(receiver)]; ok {
		return s.order[0]
	}
	return 0
}

func (w *watermarks) add(receiver Key, number uint64) {
	shard := w.shardOf(receiver)
	s := w.byShard[shard]
	w.byShard[shard] = sendNumbers{append(s.order, number), s.unconfirmed + 1}
}

func (w *watermarks) confirm(receiver Key, number uint64) {
	shard := w.shardOf(receiver)
	s := w.byShard[shard]
	w.confirmed[number] = struct{}{}
	s.unconfirmed--
	for len(s.order) > 0 && w.forget(s.order[0]) {
		s.order = s.order[1:]
	}
	if len(s.order) > 2*s.unconfirmed { // the first may wait for days
		s.order = slices.DeleteFunc(s.order, w.forget)
	}
	w.byShard[shard] = s
	if len(s.order) == 0 {
		delete(w.byShard, shard)
	}
}

// forget removes a number from confirmed, and reports whether it was there.
func (w *watermarks) forget(number uint64) bool {
	_, ok := w.confirmed[number]
	delete(w.confirmed, number)
	return ok
}
