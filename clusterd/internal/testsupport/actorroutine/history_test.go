package actorroutine

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/actor"
)

const (
	// writeTime allows for a slow link to a shard's primary, and another one to its replicas.
	writeTime = 5 * maxLatency
	// maxLoss is what a crash or panic may cost while the store works.
	maxLoss = saveInterval + 2*writeTime
)

// historyAudit follows every change of the journals. It is safe for concurrent use.
type historyAudit struct {
	faults

	mu        sync.Mutex
	number    int                  // of the latest change
	histories map[string]*history  // by id
	failed    map[uint64]time.Time // by UID: since when a process that has crashed or is removed cannot save
	degraded  time.Time            // since when the store may not work; zero while it does
	recovered time.Time            // when it was last seen to work again
}

// history has the changes that lead to a journal's current state. Only a load may shorten it.
type history struct {
	changes []change // in the order of their numbers
	stored  int      // the highest number that is known to be stored
	latest  *run     // nil before the first start
	firedAt time.Time
}

type change struct {
	number  int
	at      time.Time
	hasCopy bool
}

// run is one instance of a journal.
type run struct {
	id, address string
	uid         uint64
	lostAt      time.Time // since when it cannot save, because of a panic or a restore; zero if there is none
}

func (r *run) String() string { return fmt.Sprint(clock(time.Now()), " ", r.id, " on ", r.address) }

func newHistoryAudit(ids []string) *historyAudit {
	a := &historyAudit{histories: map[string]*history{}, failed: map[uint64]time.Time{}}
	for _, id := range ids {
		a.histories[id] = new(history)
	}
	return a
}

// expectDegraded is called before anything that may interrupt the store.
func (a *historyAudit) expectDegraded() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.degraded = a.lastWorked()
}

func (a *historyAudit) expectHealthy() {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.degraded, a.recovered = time.Time{}, time.Now()
}

// expectFailure is called before a process crashes, or is cut off until the others have removed it.
func (a *historyAudit) expectFailure(sys *actor.System) {
	a.expectDegraded()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.failed[sys.UID()] = a.degraded
}

func (a *historyAudit) expectPanic(r *run) {
	a.mu.Lock()
	defer a.mu.Unlock()
	r.lostAt = a.lastWorked()
}

// markBackup is called before a backup begins. It returns a function to call before the restore.
func (a *historyAudit) markBackup() (rollBack func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	began, stored := a.lastWorked(), map[*history]int{}
	for _, h := range a.histories {
		stored[h] = h.stored
	}
	return func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		for h, number := range stored {
			h.stored, h.latest.lostAt = number, earliest(h.latest.lostAt, began)
		}
	}
}

// lastWorked returns the latest time at which the store has certainly worked. It requires a.mu.
func (a *historyAudit) lastWorked() time.Time { return earliest(a.degraded, time.Now()) }

// isOverdue reports whether a change had to be saved by the time t. It requires a.mu.
func (a *historyAudit) isOverdue(c change, t time.Time) bool {
	return t.Sub(c.at) > maxLoss && (t.Before(a.recovered) || t.Sub(a.recovered) > maxLoss)
}

// lostAt returns since when an instance cannot save, or zero if nothing excuses a loss. It requires a.mu.
func (a *historyAudit) lostAt(r *run) time.Time {
	if r == nil {
		return time.Time{}
	}
	return earliest(r.lostAt, a.failed[r.uid])
}

// start checks the state with which an instance starts, and continues the history from there.
func (a *historyAudit) start(id string, sys *actor.System, got reading) *run {
	a.mu.Lock()
	defer a.mu.Unlock()
	h, r := a.histories[id], &run{id: id, address: sys.Address(), uid: sys.UID()}
	if !a.lostAt(r).IsZero() && a.lostAt(h.latest).IsZero() && got.Head != h.head() {
		return r // it was loaded before its node failed, and is already replaced
	}
	kept, known := a.find(h, r.String(), got)
	switch lost, lostAt := h.changes[kept:], a.lostAt(h.latest); {
	case !known || len(lost) == 0:
	case lostAt.IsZero():
		a.fail("states that went back without a crash or panic", "%v lacks %d changes since %s", r, len(lost), clock(lost[0].at))
	case got.Head < h.stored:
		a.fail("lost saves", "%v starts with change %d, and %d was stored", r, got.Head, h.stored)
	case a.isOverdue(lost[0], lostAt):
		a.fail("states that went back too far", "%v lacks the changes since %s, and could save until %s", r, clock(lost[0].at), clock(lostAt))
	}
	if h.changes, h.latest = h.changes[:kept], r; !known { // the fault is reported once
		h.changes = append(h.changes, change{number: got.Head, at: time.Now()})
	}
	return r
}

// find checks a state that was loaded or stored, and returns how many changes it includes. It requires a.mu.
func (a *historyAudit) find(h *history, subject string, got reading) (count int, known bool) {
	if got.Head == 0 {
		return 0, true
	}
	i, known := slices.BinarySearchFunc(h.changes, got.Head, func(c change, n int) int { return cmp.Compare(c.number, n) })
	if !known {
		a.fail("states that an old instance has overwritten", "%s has change %d", subject, got.Head)
		return i, false
	}
	if h.changes[i].hasCopy && got.HasCopy && got.Copy != got.Head {
		a.fail("lost fields", "%s has %d in the added field, want %d", subject, got.Copy, got.Head)
	}
	return i + 1, true
}

// change returns the number of a new change. Those of a replaced instance belong to no history.
func (a *historyAudit) change(r *run, before reading) int {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.number++
	switch h := a.histories[r.id]; {
	case r == h.latest:
		if before.Head != h.head() {
			a.fail("states that changed between messages", "%v has change %d, want %d", r, before.Head, h.head())
		}
		h.changes = append(h.changes, change{a.number, time.Now(), before.HasCopy})
	case a.failed[r.uid].IsZero():
		a.fail("second instances", "%v runs although it is replaced", r)
	}
	return a.number
}

// endSave is called with the result of saved.Now.
func (a *historyAudit) endSave(r *run, s reading, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if err == nil {
		a.recordStored(a.histories[r.id], r.String(), s)
	} else if a.degraded.IsZero() {
		a.fail("failed saves", "%v: %v", r, err)
	}
}

// recordStored is like find, for a state that the store has. It requires a.mu.
func (a *historyAudit) recordStored(h *history, subject string, s reading) (count int, known bool) {
	if count, known = a.find(h, subject, s); known {
		h.stored = max(h.stored, s.Head)
	}
	return count, known
}

// beginRead is called before a journal's copy is read. The returned function checks the result.
func (a *historyAudit) beginRead(id string) func(reading) {
	a.mu.Lock()
	defer a.mu.Unlock()
	h := a.histories[id]
	stored, savedUntil := h.stored, earliest(a.lostAt(h.latest), a.lastWorked())
	return func(got reading) {
		a.mu.Lock()
		defer a.mu.Unlock()
		subject := fmt.Sprint(clock(time.Now()), " the copy of ", id)
		count, known := a.recordStored(h, subject, got)
		switch unsaved := h.changes[count:]; {
		case !known:
		case got.Head < stored:
			a.fail("lost saves", "%s has change %d, and %d was stored", subject, got.Head, stored)
		case len(unsaved) > 0 && a.isOverdue(unsaved[0], savedUntil):
			a.fail("late saves", "%s lacks the changes since %s", subject, clock(unsaved[0].at))
		}
	}
}

// fire is called for each message of a timer, with the number of those in the state and its limit.
func (a *historyAudit) fire(r *run, count, limit int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if count > limit {
		a.fail("extra ticks", "%v has had %d, want at most %d", r, count, limit)
	}
	if h := a.histories[r.id]; r == h.latest {
		h.firedAt = time.Now()
	}
}

// silent returns those of some journals whose timers have not fired after t.
func (a *historyAudit) silent(ids []string, t time.Time) []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return a.histories[id].firedAt.After(t) })
}

// head returns the number of the latest change, or 0.
func (h *history) head() int {
	if len(h.changes) == 0 {
		return 0
	}
	return h.changes[len(h.changes)-1].number
}

// earliest ignores a zero time.
func earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}
