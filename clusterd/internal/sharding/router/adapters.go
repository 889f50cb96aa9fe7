package router

import (
	"reflect"
	"slices"

	pa "github.com/asynkron/protoactor-go/actor"
)

// The function of an adapter cannot leave its process. But the Started of the next behavior creates the adapter
// again, so an adapter from Started has a successor, which is recognized by the type that it accepts.

// startedAdapter is an adapter to Context.Self that the current behavior has created in Started.
type startedAdapter struct {
	pid     *pa.PID
	accepts reflect.Type
}

// AddAdapter is called for each new adapter to the entity's actor, on any goroutine.
func (e *entity) AddAdapter(pid *pa.PID, accepts reflect.Type) {
	q := e.queue
	q.lock()
	defer q.unlock()
	if q.inStarted {
		q.adapters = append(q.adapters, startedAdapter{pid, accepts})
	}
}

// recordAdapters calls the behavior's Started.
func (e *entity) recordAdapters(started func() error) error {
	q := e.queue
	q.lock()
	q.inStarted, q.adapters = true, nil
	q.unlock()
	defer func() {
		q.lock()
		defer q.unlock()
		q.inStarted = false
	}()
	return started()
}

// AdapterName returns the name by which the next behavior finds the successor of an adapter, or "" if it has none.
func (s Subscriber) AdapterName(pid *pa.PID) string {
	for _, a := range s.distinctAdapters() {
		if a.pid.Id == pid.GetId() {
			return a.accepts.String()
		}
	}
	return ""
}

// Adapter returns the adapter that has a name from [Subscriber.AdapterName], and the type that it accepts, or nil.
func (s Subscriber) Adapter(name string) (*pa.PID, reflect.Type) {
	for _, a := range s.distinctAdapters() {
		if a.accepts.String() == name {
			return a.pid, a.accepts
		}
	}
	return nil, nil
}

// distinctAdapters returns the adapters from Started that are the only ones for their types.
func (s Subscriber) distinctAdapters() []startedAdapter {
	q := s.entity.queue
	q.lock()
	list := slices.Clone(q.adapters)
	q.unlock()
	count := map[string]int{}
	for _, a := range list {
		count[a.accepts.String()]++
	}
	return slices.DeleteFunc(list, func(a startedAdapter) bool { return count[a.accepts.String()] > 1 })
}

// WouldLose reports whether a subscription that is made now with an adapter would end in a move, although the
// entity's state moves. Started is expected to renew the subscriptions that it makes.
func (s Subscriber) WouldLose(adapter *pa.PID) bool {
	q := s.entity.queue
	q.lock()
	inStarted := q.inStarted
	q.unlock()
	return q.slot.host.hasMovers.Load() && !inStarted && s.AdapterName(adapter) == ""
}
