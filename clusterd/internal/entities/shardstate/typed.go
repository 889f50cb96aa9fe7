package shardstate

import (
	"encoding/binary"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// Typed entities use the same records as other entities, with these conventions.
const (
	// TypedPrefix begins the stored name of a typed kind. Its states begin with their version as a
	// uvarint. The type of its timers and sends is a method's name, and their data is an Invocation.
	TypedPrefix = "typed:"
	// TaskPrefix begins the name of a timer that stands for an unfinished task.
	TaskPrefix = "\x00task "
	// ParkedPrefix begins the receiver's id in a send that is parked. It has no kind, and its data is
	// a Parked message. It stays in the outbox until an operator's command confirms it.
	ParkedPrefix = "parked:"
)

// IsTyped reports whether a stored kind is a typed one.
func IsTyped(kind string) bool { return strings.HasPrefix(kind, TypedPrefix) }

// IsTask reports whether the timer stands for a task.
func (t *Timer) IsTask() bool { return strings.HasPrefix(t.Name, TaskPrefix) && IsTyped(t.Key.Kind) }

// IsParked reports whether a receiver in the outbox stands for a parked send.
func (k Key) IsParked() bool { return k.Kind == "" && strings.HasPrefix(k.ID, ParkedPrefix) }

// SplitState returns the version and the data of a typed state. The version is 0 if the state is
// empty or damaged.
func SplitState(state []byte) (version int, data []byte) {
	v, n := binary.Uvarint(state)
	if n <= 0 || v > math.MaxInt32 {
		return 0, nil
	}
	return int(v), state[n:]
}

// Name is a version of a typed kind's state, an event, a map, or a method that a timer, a task or a send refers to.
type Name struct {
	Kind, Method, Event string
	Map                 string
	Version             int
}

// nameCounts counts the records that use each name, so that listing the names needs no scan.
type nameCounts map[Name]int

func (c nameCounts) add(name Name, n int) {
	c[name] += n
	if c[name] == 0 {
		delete(c, name)
	}
}

// countTyped updates the counts after a change of a typed entity. Callers hold the lock.
func (st *State) countTyped(kind string, before, after *Record, ch *durablepb.Change) {
	count := func(r *Record, n int) {
		if r == nil {
			return
		}
		if version, _ := SplitState(r.State); version != 0 {
			st.names.add(Name{Kind: kind, Version: version}, n)
		}
		for _, m := range r.Maps {
			st.names.add(Name{Kind: kind, Map: m.Name}, n)
		}
		if len(ch.Timers) == 0 && !ch.Delete {
			return
		}
		for _, t := range r.Timers {
			st.names.add(Name{Kind: kind, Method: t.Msg.Type}, n)
			if t.IsTask() {
				st.tasks += n
			}
		}
	}
	count(after, 1)
	count(before, -1)
}

// countSend updates the counts when a send is added or removed.
func (o *outbox) countSend(s *durablepb.Send, n int) {
	o.bytes += n * SendSize(s)
	if IsTyped(s.Kind) {
		o.names.add(Name{Kind: s.Kind, Method: s.Type}, n)
	} else if (Key{s.Kind, s.Id}).IsParked() {
		o.parked += n
	}
}

// CountSends returns the number of unconfirmed sends to the typed methods that match.
func (st *State) CountSends(matches func(Name) bool) (sum int) {
	st.mu.RLock()
	defer st.mu.RUnlock()
	for name, n := range st.out.names { // order: a sum
		if matches(name) {
			sum += n
		}
	}
	return sum
}

// Names returns the names that the shard's typed records use, in no order and possibly repeated.
func (st *State) Names() (names []Name) {
	st.mu.RLock()
	defer st.mu.RUnlock()
	for _, counts := range []nameCounts{st.names, st.out.names, st.feed.names} {
		names = slices.AppendSeq(names, maps.Keys(counts))
	}
	if st.inRows {
		names = slices.AppendSeq(slices.AppendSeq(names, maps.Keys(st.rows.names)), maps.Keys(st.rows.feed.newest))
	}
	return names
}

// Usage is what typed entities keep in a shard in addition to their states and timers.
type Usage struct {
	Tasks, Parked          int
	SessionBytes, KeyBytes int
}

// Usage returns the shard's current usage.
func (st *State) Usage() Usage {
	st.mu.RLock()
	defer st.mu.RUnlock()
	u := Usage{st.tasks, st.out.parked, st.ledger.SessionBytes, st.ledger.KeyBytes + int(st.ledger.buckets.total)}
	if st.inRows {
		u.Tasks = st.rows.tasks
	}
	return u
}

// Parked returns the parked sends, sorted by id. The state of each entry is a Parked message.
func (st *State) Parked() (all []Entry) {
	st.mu.RLock()
	for k, sends := range st.out.queues { // order: sorted below
		if k.IsParked() {
			all = append(all, Entry{ID: k.ID, State: sends[0].Data})
		}
	}
	st.mu.RUnlock()
	slices.SortFunc(all, func(a, b Entry) int { return strings.Compare(a.ID, b.ID) })
	return all
}
