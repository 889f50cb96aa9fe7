package suspects

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

const (
	// unattributed is the number of crashes that happen before suspects are recorded.
	unattributed = 2
	// MinCrashes is the lowest limit of crashes.
	MinCrashes = unattributed + 1

	// Work that is neither running, waiting nor parked is remembered for these times after it was last due.
	// A suspect may be queued behind long tasks, and stopped work is kept only for the operator.
	suspectRetention, reportRetention = 24 * time.Hour, time.Hour
	// minRetryTime is how long a suspect's attempts must keep returning before it is forgotten.
	minRetryTime = 10 * time.Minute
	// maxSuspects keeps the record well below the size of a command.
	maxSuspects = 20_000
)

// Tracker maintains a shard's record during one run. The methods that return changed report whether the
// caller must store [Tracker.Record]. Times are in Unix nanoseconds.
type Tracker struct {
	limit    int
	self     *durablepb.Process // nil after HandOver
	suspects map[uint64]*durablepb.Suspect
	// retrying holds the time at which a suspect first returned without finishing.
	retrying map[uint64]int64
	careful  bool
	// active means that the record announces repeated work.
	active  bool
	running int
}

// TakeOver returns the tracker of a new primary. The stored record may be nil.
// crashed reports whether the process in the record is gone. An attempt that was due before the time created
// comes from a backup, so its process has not crashed during it.
func TakeOver(stored *durablepb.Recovery, crashed bool, created int64, self *durablepb.Process, limit int) *Tracker {
	t := &Tracker{limit: limit, self: self, careful: crashed || stored.GetCareful(), suspects: map[uint64]*durablepb.Suspect{}, retrying: map[uint64]int64{}}
	for id, s := range stored.GetSuspects() { // order: into a map
		next := &durablepb.Suspect{Crashes: s.GetCrashes(), Survived: s.GetSurvived(), Used: s.GetUsed(), Report: s.GetReport(), Parked: s.GetParked()}
		if crashed && s.GetRunning() > 0 && s.GetUsed() >= created {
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
	t.running++
	if !t.records(id) {
		return changed
	}
	if t.suspects[id] == nil {
		t.suspects[id] = &durablepb.Suspect{Used: now, Survived: 1}
	}
	t.suspects[id].Running++
	return true
}

// Survived records that an attempt has run for some time.
func (t *Tracker) Survived(id uint64, d time.Duration) (changed bool) {
	s := t.suspects[id]
	if s.GetSurvived() == 0 || s.Survived >= int64(d) { // a crash that was not timed may have taken longer
		return false
	}
	s.Survived = int64(d)
	return true
}

// Acquit records that an attempt has outlived its probation. As after [Tracker.End], it must keep its seats
// until the record is committed.
func (t *Tracker) Acquit(id uint64) (changed bool) {
	s := t.suspects[id]
	if s.GetCrashes() == 0 {
		return false
	}
	s.Crashes = 0
	return true
}

// End records that an attempt has returned. Work that has finished is no longer a suspect. The attempt must
// keep its seats until the record is committed, or the next suspect's crash would be blamed on it.
func (t *Tracker) End(id uint64, finished bool, now int64) (changed bool) {
	t.running--
	s := t.suspects[id]
	if s.GetRunning() == 0 {
		return false
	}
	s.Running--
	if _, ok := t.retrying[id]; !ok {
		t.retrying[id] = now
	}
	// A slow turn runs out of time repeatedly before it reaches the point at which it has crashed.
	keepsReturning := time.Duration(now-t.retrying[id]).Abs() >= minRetryTime+4*time.Duration(s.Survived)
	if finished || s.Running == 0 && (s.Crashes == 0 || keepsReturning) {
		t.Forgive(id)
	}
	return true
}

// Report describes guilty work for the operator, even if it has run in another shard. parked may be empty.
func (t *Tracker) Report(id uint64, text, parked string, now int64) (changed bool) {
	if t.suspects[id] == nil && len(t.suspects) < maxSuspects {
		t.suspects[id] = &durablepb.Suspect{Crashes: MinCrashes, Used: now}
	}
	s := t.suspects[id]
	if s != nil {
		s.Report, s.Parked = text, parked
	}
	return s != nil
}

// Forgive forgets a suspect, so that even guilty work may run again.
func (t *Tracker) Forgive(id uint64) (changed bool) {
	changed = t.suspects[id] != nil
	delete(t.suspects, id)
	delete(t.retrying, id)
	return changed
}

// HandOver records that the process is stopping gracefully, so that its end is no crash.
func (t *Tracker) HandOver() (changed bool) {
	changed, t.self = t.active && t.self != nil, nil
	return changed
}

// Tidy removes what is no longer needed.
func (t *Tracker) Tidy(now int64, isWaiting func(id uint64) bool, isParked func(id string) bool) (changed bool) {
	suspects, active := len(t.suspects), t.active
	t.active = t.running > 0
	for id, s := range t.suspects { // order: suspects are independent
		retention := suspectRetention
		if s.Report != "" {
			retention = reportRetention
		}
		if s.Running == 0 && time.Duration(now-s.Used).Abs() >= retention && !isWaiting(id) && !isParked(s.Parked) {
			t.Forgive(id)
		}
	}
	return len(t.suspects) != suspects || t.active != active
}
