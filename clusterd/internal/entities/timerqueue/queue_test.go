package timerqueue

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/slots"
)

func at(seconds float64) time.Time { return time.Unix(1000, int64(seconds*1e9)) }

// fixture is a queue whose changes commit immediately. All timers belong to one entity.
type fixture struct {
	*Queue
	t   *testing.T
	seq uint64
}

var entity = shardstate.Key{Kind: shardstate.TypedPrefix + "k", ID: "a"}

func newFixture(t *testing.T) *fixture {
	return &fixture{Queue: New(shardstate.New(0, slots.Count), 1), t: t}
}

func (f *fixture) record() *shardstate.Record { return f.state.Get(entity) }

func (f *fixture) commit(ch *durablepb.Change) {
	ch.Kind, ch.Id = entity.Kind, entity.ID
	f.Changed(ch)
	f.seq++
	f.state.Commit(&durablepb.Command{Run: 1, Seq: f.seq, Changes: []*durablepb.Change{ch}})
}

func (f *fixture) set(name string, due time.Time) *shardstate.Timer {
	timer := &durablepb.Timer{Name: name, Due: due.UnixNano()}
	f.Number(timer)
	f.commit(&durablepb.Change{Timers: []*durablepb.Timer{timer}})
	stored, _ := f.record().Timer(name)
	return stored
}

// wantDue takes all due timers, and checks their names and the time of the next.
func (f *fixture) wantDue(now time.Time, want string, wantNext time.Time) {
	f.t.Helper()
	got := ""
	timer, next := f.Due(now, true)
	for ; timer != nil; timer, next = f.Due(now, true) {
		got += timer.Name
	}
	if got != want || !next.Equal(wantNext) {
		f.t.Errorf("got timers %q and next %v, want %q and %v", got, next, want, wantNext)
	}
}

func (f *fixture) wantFirst(m *Arrival, now time.Time, want *shardstate.Timer) {
	f.t.Helper()
	if got := f.First(f.record(), m, now); got != want {
		f.t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestTimersAreHandedOutInOrderOncePerRun(t *testing.T) {
	f := newFixture(t)
	f.set("c", at(2))
	f.set("b", at(1))
	f.set("a", at(1))
	f.wantDue(at(0), "", at(1))
	f.wantDue(at(1), "ba", at(2))
	f.wantDue(at(9), "c", time.Time{})
	f.Queue = New(f.state, 2)
	f.wantDue(at(9), "bac", time.Time{})
}

func TestReplacedTimerIsNotArmed(t *testing.T) {
	f := newFixture(t)
	first := f.set("a", at(1))
	f.Queue = New(f.state, 2)
	second := f.set("a", at(1))
	if Armed(f.record(), first) || !Armed(f.record(), second) {
		t.Error("want only the timer of the second run to be armed")
	}
	if f.set("a", at(1)); Armed(f.record(), second) || Armed(nil, second) {
		t.Error("a replaced or deleted timer is armed")
	}
}

func TestDeferredTimerWaitsForCapacity(t *testing.T) {
	f := newFixture(t)
	a := f.set("a", at(0))
	f.wantDue(at(0), "a", time.Time{})
	f.Defer(a)
	if got, _ := f.Due(at(1), false); got != nil {
		t.Errorf("got %+v without capacity", got)
	}
	f.set("b", at(0))
	f.wantDue(at(1), "ab", time.Time{})
}

func TestRetryIsNotPostponedAndStarvesNoTimer(t *testing.T) {
	f := newFixture(t)
	a := f.set("a", at(0))
	f.wantDue(at(0), "a", time.Time{})
	f.Retry(a, MinDelay, at(0))
	f.RetryAll(at(0.5))
	f.wantDue(at(0.5), "", at(1))
	f.set("b", at(0.75))
	f.wantDue(at(2), "bab", time.Time{})
}

func TestBackoffDoublesUntilTheTimerChanges(t *testing.T) {
	f, now := newFixture(t), at(0)
	a := f.set("a", now)
	f.wantDue(now, "a", time.Time{})
	for _, seconds := range []time.Duration{1, 2, 4, 8, 16, 32, 60, 60} {
		f.Retry(a, f.Backoff(a), now)
		if now = now.Add(seconds * time.Second); f.Ready(a, now.Add(-1)) || !f.Ready(a, now) {
			t.Fatalf("want the timer to be ready after exactly %d s", seconds)
		}
		f.wantDue(now, "a", time.Time{})
	}
	if a = f.set("a", now); f.Backoff(a) != MinDelay {
		t.Error("a new timer has inherited the backoff")
	}
	f.Failed(a, MinDelay, now)
	if f.commit(&durablepb.Change{Delete: true}); f.HasFailures(entity) {
		t.Error("a deleted entity has failures")
	}
}

func TestSuspensionEndsAtTheRetry(t *testing.T) {
	f := newFixture(t)
	a := f.set("a", at(0))
	f.wantDue(at(0), "a", time.Time{})
	if f.Suspend(entity); f.Ready(a, at(0)) {
		t.Error("the timer of a suspended entity is ready")
	}
	f.RetryAll(at(0))
	if f.wantDue(at(1), "a", time.Time{}); !f.Ready(a, at(1)) {
		t.Error("the timer is not ready at the retry")
	}
}

func TestOverdueTimerGetsOneAttemptBeforeAMessage(t *testing.T) {
	f, m := newFixture(t), &Arrival{Time: at(5)}
	f.set(shardstate.TaskPrefix+"task", at(0))
	f.set("later", at(6))
	failing, repeating := f.set("b", at(1)), f.set("a", at(2))
	f.wantFirst(m, at(9), failing)
	f.Failed(failing, MinDelay, at(9))
	f.wantFirst(m, at(20), repeating)
	f.set("a", at(2))
	f.wantFirst(m, at(20), nil)
}

func TestFailedTimerTakesTurns(t *testing.T) {
	f := newFixture(t)
	failing := f.set("a", at(0))
	f.Failed(failing, MinDelay, at(4))
	f.wantFirst(nil, at(4), nil)
	f.wantFirst(nil, at(5), failing)
	f.wantFirst(&Arrival{Time: at(4)}, at(9), nil)
	f.wantFirst(&Arrival{Time: at(5)}, at(9), failing)
	f.wantFirst(nil, at(9), f.set("b", at(3)))
}
