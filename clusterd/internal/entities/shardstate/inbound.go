package shardstate

import "github.com/pando-go/pando/clusterd/internal/entities/durablepb"

// inbound is what a shard remembers of what another one has sent it.
type inbound struct {
	low         uint64         // everything below it was taken, or was for others
	last        map[Key]uint64 // by receiver: the last number that was taken, if not below low
	sizeAtPrune int            // len(last) after the last pruning
	shard       uint32
	journal     Journal // may be nil
}

// inboundFrom creates the inbound of a shard if there is none. Callers hold the lock.
func (st *State) inboundFrom(shard uint32) *inbound {
	if st.in[shard] == nil {
		st.in[shard] = &inbound{last: map[Key]uint64{}, shard: shard, journal: st.journal}
	}
	return st.in[shard]
}

func (in *inbound) raiseLast(k Key, number uint64) {
	if number <= in.last[k] {
		return
	}
	in.last[k] = number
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

// take notes a number. It cleans early, since there is an inbound for each pair of shards.
func (in *inbound) take(k Key, t *durablepb.Taken) {
	in.raiseLast(k, t.GetNumber())
	in.raiseLow(t.GetLow())
	if len(in.last) < 2*in.sizeAtPrune+4 {
		return
	}
	kept := map[Key]uint64{}    // a map that was large once stays slow to walk
	for k, n := range in.last { // order: each is for itself
		if n >= in.low {
			kept[k] = n
		} else if in.journal != nil {
			in.journal.Received(in.shard, k, 0)
		}
	}
	in.last, in.sizeAtPrune = kept, len(kept)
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
