package shardstate

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/primitives/pqueue"
)

// Timer is a stored timer. Only its Place changes. It is in its replica's heap, except while it is
// firing.
type Timer struct {
	pqueue.Place
	Key      Key
	Name     string
	Due      int64
	Run, Seq uint64 // tell it from others of this name
	Msg      Message
}

func newTimer(k Key, t *durablepb.Timer) *Timer {
	return &Timer{Key: k, Name: t.GetName(), Due: t.GetDue(), Run: t.GetRun(), Seq: t.GetSeq(), Msg: Message{t.GetType(), t.GetData()}}
}

func (t *Timer) encode() *durablepb.Timer {
	return &durablepb.Timer{Name: t.Name, Due: t.Due, Run: t.Run, Seq: t.Seq, Type: t.Msg.Type, Data: t.Msg.Data}
}

func (t *Timer) size() int { return len(t.Name) + len(t.Msg.Type) + len(t.Msg.Data) + timerCost }

const timerCost = 128 // of a timer beside its texts

// Before is the order in which timers are due: those of one moment as they were set.
func (t *Timer) Before(o *Timer) bool {
	return cmp.Or(cmp.Compare(t.Due, o.Due), cmp.Compare(t.Run, o.Run), cmp.Compare(t.Seq, o.Seq)) < 0
}

// SuccessorSuffix marks the name of a timer that Started has set while one of that name was due. Both
// are stored, so a crash loses neither. The commit that removes the due timer gives its name to the
// successor. A successor is otherwise an ordinary timer.
const SuccessorSuffix = "\x00next"

func IsSuccessor(name string) bool { return strings.HasSuffix(name, SuccessorSuffix) }

// PublicName returns the name that the behavior has given to the timer.
func (t *Timer) PublicName() string { return strings.TrimSuffix(t.Name, SuccessorSuffix) }

// EndTimer returns the changes that remove a timer after it has fired, and promote its successor.
func (r *Record) EndTimer(name string) []*durablepb.Timer {
	next, ok := r.Timer(name + SuccessorSuffix)
	if !ok {
		return []*durablepb.Timer{{Name: name}}
	}
	promoted := next.encode()
	promoted.Name = name
	return []*durablepb.Timer{promoted, {Name: next.Name}}
}

// TimerCount returns how many timers an entity has.
func (r *Record) TimerCount() int {
	if r == nil {
		return 0
	}
	return len(r.Timers)
}

// successorCount returns how many of them are successors, which do not count toward MaxTimers.
func (r *Record) successorCount() (n int) {
	for i := range r.TimerCount() {
		if IsSuccessor(r.Timers[i].Name) {
			n++
		}
	}
	return n
}

// Timer returns the one of a name.
func (r *Record) Timer(name string) (*Timer, bool) {
	if r == nil {
		return nil, false
	}
	i, ok := slices.BinarySearchFunc(r.Timers, name, func(t *Timer, name string) int { return cmp.Compare(t.Name, name) })
	if !ok {
		return nil, false
	}
	return r.Timers[i], true
}

// applyTimers applies the timers that a change sets and cancels.
func (r *Record) applyTimers(k Key, list []*durablepb.Timer) {
	r.Timers = slices.Clone(r.Timers)
	for _, t := range list {
		i, known := slices.BinarySearchFunc(r.Timers, t.GetName(), func(t *Timer, name string) int { return cmp.Compare(t.Name, name) })
		switch {
		case t.GetSeq() == 0 && known:
			r.Timers = slices.Delete(r.Timers, i, i+1)
		case t.GetSeq() == 0:
		case known:
			r.Timers[i] = newTimer(k, t)
		default:
			r.Timers = slices.Insert(r.Timers, i, newTimer(k, t))
		}
	}
}

// updateTimers updates the heap after a change of an entity. Callers hold the lock.
func (st *State) updateTimers(before, after *Record, names []*durablepb.Timer) {
	if after == nil {
		if before != nil {
			for _, t := range before.Timers {
				st.removeTimer(t)
			}
		}
		return
	}
	for _, n := range names {
		if old, ok := before.Timer(n.GetName()); ok {
			st.removeTimer(old)
		}
		if t, ok := after.Timer(n.GetName()); ok {
			st.timers.Set(t)
		}
	}
}

func (st *State) removeTimer(t *Timer) {
	st.timers.Remove(t)
	delete(st.firing, t)
}

// TimerCount returns how many timers the shard has.
func (st *State) TimerCount() int {
	st.mu.RLock()
	defer st.mu.RUnlock()
	if st.inRows {
		return st.rows.timers + st.rows.residentTimers
	}
	return st.timers.Len() + len(st.firing)
}

// PopDueTimer takes the first timer out of the heap if it is due. Else it returns when one will be due,
// zero for never.
func (st *State) PopDueTimer(now time.Time) (*Timer, time.Time) {
	st.mu.Lock()
	defer st.mu.Unlock()
	if st.timers.Len() == 0 {
		return nil, time.Time{}
	}
	t := st.timers.First()
	if next := time.Unix(0, t.Due); next.After(now) {
		return nil, next
	}
	st.timers.Remove(t)
	st.firing[t] = struct{}{}
	return t, time.Time{}
}

func (st *State) HasTimerBefore(t time.Time) bool {
	st.mu.RLock()
	defer st.mu.RUnlock()
	return st.timers.Len() > 0 && st.timers.First().Due < t.UnixNano()
}

// RequeueFiring puts back the timers that have fired and whose removal is not yet applied.
func (st *State) RequeueFiring() {
	st.mu.Lock()
	defer st.mu.Unlock()
	for t := range st.firing { // order: the heap has its own
		st.timers.Set(t)
	}
	clear(st.firing)
}

// Nanos returns the storable time that is nearest to t.
func Nanos(t time.Time) int64 {
	if last := time.Unix(0, math.MaxInt64); t.After(last) {
		return math.MaxInt64
	}
	if t.Before(time.Unix(0, 0)) {
		return 0
	}
	return t.UnixNano()
}

// Timers returns the timers that have not fired, in no order.
func (st *State) Timers() []*Timer {
	st.mu.RLock()
	defer st.mu.RUnlock()
	return st.timers.All()
}
