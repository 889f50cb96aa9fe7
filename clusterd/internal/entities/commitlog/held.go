package commitlog

import (
	"cmp"
	"math"
	"slices"
	"sort"
)

// Limits on the outputs that one shard holds.
const (
	maxHeld = 16384
	// MaxHeldAll of them may wait for All. Work that is admitted at All may use only half, since other
	// handlers can raise the level of a single message.
	MaxHeldAll = 2048
)

// heldOutputs holds the outputs that wait for a command to reach a level.
type heldOutputs[T any] struct {
	// reached is the number of the newest command that has reached each level.
	reached [levels]uint64
	// queues is sorted by command and then by arrival. Every command in it is above reached.
	queues [levels][]heldOutput[T]
	// waiting is the number of outputs that progress can release.
	waiting int
	// arrivals numbers the outputs across levels.
	arrivals int
	// first is the array of each queue until that has a second output.
	first [levels][1]heldOutput[T]
}

type heldOutput[T any] struct {
	seq     uint64 // the command that it waits for
	own     uint64 // the command of its own message, or 0; at most seq
	arrival int
	value   T
}

func (h *heldOutputs[T]) add(level Level, seq, own uint64, value T) {
	h.arrivals++
	h.waiting++
	q := h.queues[level] // a read may wait for an earlier command than the outputs before it
	if q == nil {
		q = h.first[level][:0]
	}
	at := sort.Search(len(q), func(i int) bool { return q[i].seq > seq })
	h.queues[level] = slices.Insert(q, at, heldOutput[T]{seq, own, h.arrivals, value})
	if len(q) == 1 {
		clear(h.first[level][:])
	}
}

func (h *heldOutputs[T]) addUnreleasable(value T) {
	h.arrivals++
	h.queues[Async] = append(h.queues[Async], heldOutput[T]{seq: math.MaxUint64, arrival: h.arrivals, value: value})
}

func (h *heldOutputs[T]) advance(level Level, seq uint64, release func(T)) {
	h.reached[level] = max(h.reached[level], seq)
	q := h.queues[level]
	for ; len(q) > 0 && q[0].seq <= seq; q = q[1:] {
		release(q[0].value)
		q[0] = heldOutput[T]{}
		h.waiting--
	}
	if len(q) == 0 {
		q = nil // frees the array of a burst
	}
	h.queues[level] = q
}

func (h *heldOutputs[T]) full(level Level) bool {
	all := len(h.queues[All])
	return h.waiting >= maxHeld || all >= MaxHeldAll || level == All && all >= MaxHeldAll/2
}

func (h *heldOutputs[T]) takeAll() (unknown, repeat []T) {
	all := slices.Concat(h.queues[:]...)
	slices.SortFunc(all, func(a, b heldOutput[T]) int { return cmp.Compare(a.arrival, b.arrival) })
	for _, o := range all {
		if cmp.Or(o.own, o.seq) > h.reached[Async] {
			repeat = append(repeat, o.value)
		} else {
			unknown = append(unknown, o.value)
		}
	}
	clear(h.queues[:])
	clear(h.first[:])
	h.waiting = 0
	return unknown, repeat
}
