package shardstate

import "github.com/pando-go/pando/clusterd/internal/entities/durablepb"

// inbound holds the marks with which a shard recognizes the repeated sends of another one.
type inbound struct {
	low       uint64         // all sends with lower numbers were taken, or were for other shards
	last      map[Key]uint64 // by receiver, the last number that was taken; nil if there is none
	lastBytes int            // the heap of the entries of last
	// pruneAfter is the highest number that the last pruning has kept. The next one waits until low has
	// passed it, so each number is visited at most twice.
	pruneAfter uint64
	shard      uint32
	journal    Journal // may be nil
}

// changeInbound changes the marks for a sending shard, and accounts for their memory. Callers hold the lock.
func (st *State) changeInbound(shard uint32, change func(*inbound)) {
	in := st.in[shard]
	st.overhead -= in.heapBytes()
	if in == nil {
		in = &inbound{shard: shard, journal: st.journal}
		st.in[shard] = in
	}
	change(in)
	st.overhead += in.heapBytes()
}

// heapBytes estimates the heap of the marks. in may be nil.
func (in *inbound) heapBytes() int {
	switch {
	case in == nil:
		return 0
	case in.last == nil:
		return inboundOverhead
	}
	return inboundOverhead + marksOverhead + in.lastBytes
}

func (in *inbound) setLast(k Key, number uint64) {
	if in.last == nil {
		in.last = map[Key]uint64{}
	}
	if in.last[k] == 0 {
		in.lastBytes += markOverhead + len(k.Kind) + len(k.ID)
	}
	in.last[k] = number
}

func (in *inbound) raiseLast(k Key, number uint64) {
	if number <= in.last[k] {
		return
	}
	in.setLast(k, number)
	if in.journal != nil {
		in.journal.Received(in.shard, k, number)
	}
}

func (in *inbound) raiseLow(low uint64) {
	if low > in.low && in.journal != nil {
		in.journal.ReceivedLow(in.shard, low)
	}
	in.low = max(in.low, low)
}

// take records that a receiver has taken a send. The sender's oldest unconfirmed send needs no mark of its
// own, because low can pass it.
func (in *inbound) take(k Key, t *durablepb.Taken) {
	if t.Number == t.Low {
		in.raiseLow(t.Low + 1)
	} else {
		in.raiseLast(k, t.Number)
		in.raiseLow(t.Low)
	}
	if in.low > in.pruneAfter {
		in.prune()
	}
}

// prune removes the marks below low. It replaces the map, because a map never shrinks.
func (in *inbound) prune() {
	all := in.last
	in.last, in.lastBytes = nil, 0
	for k, number := range all { // order: marks are independent
		if number >= in.low {
			in.setLast(k, number)
			in.pruneAfter = max(in.pruneAfter, number)
		} else if in.journal != nil {
			in.journal.Received(in.shard, k, 0)
		}
	}
}

// LastTaken returns the last number of a shard that an entity has taken.
func (st *State) LastTaken(shard uint32, k Key) uint64 {
	st.mu.RLock()
	defer st.mu.RUnlock()
	in := st.in[shard]
	if in == nil {
		return 0
	}
	return max(in.last[k], max(in.low, 1)-1)
}
