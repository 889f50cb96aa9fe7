package suspects

import (
	"maps"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

const (
	// unattributed is the number of crashes that happen before suspects are recorded.
	unattributed = 2
	// MinCrashes is the lowest limit of crashes.
	MinCrashes = unattributed + 1
	// Seats is the capacity of a node for running suspects.
	Seats = 1_000_000
	// Retention is how long a suspect is remembered after it was last due, unless it is parked.
	Retention = time.Hour

	groupSize = 10
	// maxSuspects keeps the record well below the size of a command.
	maxSuspects = 20_000
	// The pause before a suspect runs again doubles between these bounds.
	minPause, maxPause = 5 * time.Second, 320 * time.Second
)

// Tracker maintains a shard's record during one run. The methods that return changed report whether the
// caller must store [Tracker.Record]. Times are in Unix nanoseconds.
type Tracker struct {
	limit    int
	self     *durablepb.Process // nil after HandOver
	suspects map[uint64]*durablepb.Suspect
	careful  bool
	// active means that the record announces repeated work.
	active  bool
	running int
}

// TakeOver returns the tracker of a new primary. The stored record may be nil.
// crashed reports whether the process in the record is gone.
func TakeOver(stored *durablepb.Recovery, crashed bool, self *durablepb.Process, limit int) *Tracker {
	t := &Tracker{limit: limit, self: self, careful: crashed || stored.GetCareful(), suspects: map[uint64]*durablepb.Suspect{}}
	for id, s := range stored.GetSuspects() { // order: into a map
		next := &durablepb.Suspect{Crashes: s.GetCrashes(), Used: s.GetUsed(), Report: s.GetReport(), Parked: s.GetParked()}
		if crashed && s.GetRunning() > 0 {
			next.Crashes++
		}
		if next.Crashes > 0 {
			t.suspects[id] = next
		}
	}
	return t
}

// Record returns the record to store, or nil if there is nothing to remember. It shares the suspects.
func (t *Tracker) Record() *durablepb.Recovery {
	switch {
	case t.active:
		return &durablepb.Recovery{Process: t.self, Careful: t.careful, Suspects: t.suspects}
	case len(t.suspects) > 0:
		return &durablepb.Recovery{Suspects: t.suspects}
	}
	return nil
}

// Plan says how a piece of inherited work may run.
type Plan struct {
	// Guilty means that it must not run.
	Guilty bool
	// Pause is the time from the start of the run before which it must not begin.
	Pause time.Duration
	// Seats is how many of the node's seats it needs.
	Seats int64
}

// Plan returns the conditions for work that is due.
func (t *Tracker) Plan(id uint64, now int64) (p Plan) {
	s := t.suspects[id]
	crashes := int(s.GetCrashes())
	if crashes > 0 {
		s.Used, p.Pause = now, min(minPause<<min(crashes-1, 10), maxPause)
	}
	switch left := t.limit - unattributed - crashes; {
	case left <= 0:
		return Plan{Guilty: true}
	case !t.records(id):
	case left == 1 || crashes > 1:
		p.Seats = Seats
	case crashes == 1:
		p.Seats = Seats / groupSize
	default:
		p.Seats = 1
	}
	return p
}

func (t *Tracker) records(id uint64) bool {
	return t.suspects[id] != nil || t.careful && len(t.suspects) < maxSuspects
}

// Careful reports whether work is recorded piece by piece.
func (t *Tracker) Careful() bool { return t.careful || len(t.suspects) > 0 }

// Announce records that this process is about to repeat work.
func (t *Tracker) Announce() { t.active = true }

// Begin records an attempt. It must not run before the record is committed.
func (t *Tracker) Begin(id uint64, now int64) (changed bool) {
	changed, t.active = !t.active, true
	if t.running++; !t.records(id) {
		return changed
	}
	if t.suspects[id] == nil {
		t.suspects[id] = &durablepb.Suspect{Used: now}
	}
	t.suspects[id].Running++
	return true
}

// End records that an attempt has returned. Work that has finished is no longer a suspect. The attempt must
// keep its seats until the record is committed, or the next suspect's crash would be blamed on it.
func (t *Tracker) End(id uint64, finished bool) (changed bool) {
	t.running--
	s := t.suspects[id]
	if s.GetRunning() == 0 {
		return false
	}
	if s.Running--; finished || s.Running+s.Crashes == 0 {
		delete(t.suspects, id)
	}
	return true
}

// Report describes guilty work for the operator. parked may be empty.
func (t *Tracker) Report(id uint64, text, parked string) (changed bool) {
	s := t.suspects[id]
	if s != nil {
		s.Report, s.Parked = text, parked
	}
	return s != nil
}

// Forgive lets guilty work run again.
func (t *Tracker) Forgive(id uint64) (changed bool) {
	changed = t.suspects[id] != nil
	delete(t.suspects, id)
	return changed
}

// HandOver records that the process is stopping gracefully, so that its end is no crash.
func (t *Tracker) HandOver() (changed bool) {
	changed, t.self = t.active && t.self != nil, nil
	return changed
}

// Tidy removes what is no longer needed.
func (t *Tracker) Tidy(now int64, isParked func(id string) bool) (changed bool) {
	suspects, active := len(t.suspects), t.active
	t.active = t.running > 0
	maps.DeleteFunc(t.suspects, func(_ uint64, s *durablepb.Suspect) bool {
		return s.Running == 0 && time.Duration(now-s.Used).Abs() >= Retention && !isParked(s.Parked)
	})
	return len(t.suspects) != suspects || t.active != active
}
