package shardstate

import (
	"cmp"
	"maps"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// outbox has what the entities of a shard have sent and nobody has confirmed.
type outbox struct {
	sent         uint64                    // the highest number
	queues       map[Key][]*durablepb.Send // by receiver, in order
	count        int                       // in all queues
	bytes        int                       // the sum of their SendSize
	lows         watermarks                // of the sends to durable entities
	newReceivers []Key                     // receivers with sends that the shard actor has not seen yet
	tracking     bool                      // a shard actor runs, and takes newReceivers
	names        nameCounts                // of typed sends
	parked       int                       // how many of the sends are parked
	parkedBy     parkedIndex
	journal      Journal // may be nil
}

func newOutbox(span int) outbox {
	return outbox{names: nameCounts{}, queues: map[Key][]*durablepb.Send{}, lows: newWatermarks(span)}
}

func (o *outbox) add(s *durablepb.Send) {
	k := Key{s.GetKind(), s.GetId()}
	o.sent = max(o.sent, s.GetNumber())
	o.queues[k] = append(o.queues[k], s)
	o.count++
	o.countSend(s, 1)
	if o.journal != nil {
		o.journal.Send(s)
	}
	if k.Durable() {
		o.lows.add(k, s.GetNumber())
	}
	if k.IsParked() {
		o.parkedBy.add(s)
	}
	if o.tracking {
		o.newReceivers = append(o.newReceivers, k)
	}
}

// confirm forgets what a receiver has taken, up to a number.
func (o *outbox) confirm(k Key, number uint64) (freed int) {
	line := o.queues[k]
	for len(line) > 0 && line[0].GetNumber() <= number {
		if k.Durable() {
			o.lows.confirm(k, line[0].GetNumber())
		}
		if k.IsParked() {
			o.parkedBy.remove(line[0])
		}
		o.count--
		o.countSend(line[0], -1)
		if o.journal != nil {
			o.journal.DropSend(line[0])
		}
		freed += SendSize(line[0])
		line[0] = nil
		line = line[1:]
	}
	o.queues[k] = line
	if len(line) == 0 {
		delete(o.queues, k)
	}
	return freed
}

func SendSize(s *durablepb.Send) int {
	return len(s.GetKind()) + len(s.GetId()) + len(s.GetType()) + len(s.GetData()) + len(s.GetTrace()) + timerCost
}

// applySends applies what an entity has sent and taken. Callers hold the lock.
func (st *State) applySends(k Key, ch *durablepb.Change) {
	for _, s := range ch.GetSends() {
		st.out.add(s)
		st.bytes += SendSize(s)
	}
	if t := ch.GetTaken(); t != nil {
		st.changeInbound(t.Shard, func(in *inbound) { in.take(k, t) })
	}
}

// TrackReceivers begins to collect receivers for TakeNewReceivers, starting with all that have sends.
func (st *State) TrackReceivers() {
	st.mu.Lock()
	defer st.mu.Unlock()
	st.out.tracking, st.out.newReceivers = true, slices.Collect(maps.Keys(st.out.queues))
}

// UntrackReceivers stops collecting them.
func (st *State) UntrackReceivers() {
	st.mu.Lock()
	defer st.mu.Unlock()
	st.out.tracking, st.out.newReceivers = false, nil
}

// TakeNewReceivers returns the receivers that have got sends since the last call.
func (st *State) TakeNewReceivers() []Key {
	st.mu.Lock()
	defer st.mu.Unlock()
	list := st.out.newReceivers
	st.out.newReceivers = nil
	return list
}

// NextSends returns the first sends for a receiver above a number, and whether it has any sends at all. For
// a durable receiver with sends, low is the lowest unconfirmed number among those to its shard.
func (st *State) NextSends(k Key, after uint64, maxSends, maxBytes int) (list []*durablepb.Send, low uint64, left bool) {
	st.mu.RLock()
	defer st.mu.RUnlock()
	line, size := st.out.queues[k], 0
	for _, s := range line {
		if s.GetNumber() <= after {
			continue
		}
		size += SendSize(s)
		if len(list) >= maxSends || len(list) > 0 && size > maxBytes {
			break
		}
		list = append(list, s)
	}
	return list, st.out.lows.of(k), len(line) > 0
}

// SendsToKind returns the unconfirmed sends to a kind whose numbers follow after, in order.
func (st *State) SendsToKind(kind string, after uint64) (list []*durablepb.Send) {
	st.mu.RLock()
	for k, sends := range st.out.queues { // order: sorted below
		if k.Kind == kind {
			list = append(list, sends...)
		}
	}
	st.mu.RUnlock()
	list = slices.DeleteFunc(list, func(s *durablepb.Send) bool { return s.Number <= after })
	slices.SortFunc(list, func(a, b *durablepb.Send) int { return cmp.Compare(a.Number, b.Number) })
	return list
}

// LastSent is the highest number of a send.
func (st *State) LastSent() uint64 {
	st.mu.RLock()
	defer st.mu.RUnlock()
	return st.out.sent
}

// Unconfirmed returns how many messages of the shard are under way.
func (st *State) Unconfirmed() int {
	st.mu.RLock()
	defer st.mu.RUnlock()
	return st.out.count
}
