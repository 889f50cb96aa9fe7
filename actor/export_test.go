package actor

import "time"

// Registered lists the ids of all cells of a system: those that live, and any that
// is still in the registry.
func Registered(s *System) map[string]bool {
	ids := map[string]bool{}
	for _, c := range s.cells() {
		ids[c.id()] = true
	}
	s.eachProcess(func(id string, p any) {
		if _, ok := p.(*process); ok {
			ids[id] = true
		}
	})
	return ids
}

// OpenAsks counts the pending asks.
func OpenAsks(s *System) (n int) {
	for i := range s.asks.shards {
		sh := &s.asks.shards[i]
		sh.mu.Lock()
		n += len(sh.pending)
		sh.mu.Unlock()
	}
	return n
}

// LiveTimers counts the timers of an actor that does nothing at the moment.
func LiveTimers[M any](r Ref[M]) int {
	s := r.RefData.cell.x.timers
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.live)
}

// Watchers counts who watches an actor that does nothing at the moment.
func Watchers[M any](r Ref[M]) int { return r.RefData.cell.x.watchers.Len() }

// Pause is how long a restart waits.
func Pause(d Decision) time.Duration { return d.after }

// ErrUnfinished is the error of a Stop that has dropped work.
var ErrUnfinished = errUnfinished
