package entity_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/slots"
)

func TestDeduplicationByNumberSurvivesOutageAndRestore(t *testing.T) {
	j, r := newJournal(), new(recorder)
	var highest atomic.Uint64
	handlers := j.with(report.Handle(entity.OnEvent(j.wrote, func(_ *entity.Attempt, e entity.Record[string]) error {
		if e.Number <= highest.Load() {
			return nil
		}
		highest.Store(e.Number)
		return r.add(e.Value)
	})))
	onJournal(t, handlers, func(s *shard, u *user) {
		empty := s.backUp()
		j.write(u, "ada", "a")
		s.restart(72*time.Hour, handlers...) // before the offset is stored
		want := "a"
		for _, restore := range []func([]entity.Handler){s.backUp(), empty} {
			j.write(u, "ada", "lost")
			advance(time.Second)
			restore(handlers)
			j.write(u, "ada", "new")
			want += " lost new"
			r.want(u, want)
		}
	})
}

func TestBacklogCountsEventsOfSeveralRuns(t *testing.T) {
	j, r := newJournal(), new(recorder)
	r.broken.Store(true)
	onJournal(t, j.with(report.Handle(r.events(j))), func(s *shard, u *user) {
		for run := range uint64(3) {
			j.write(u, "ada", "a", "bad")
			advance(time.Minute)
			s.move()
			equal(s, "behind", u.reportStatus().Behind, 2*run+1)
		}
	})
}

func TestSinkAheadWithinOneRunStops(t *testing.T) {
	j, sink := newJournal(), new(memorySink)
	onJournal(t, sink.project(j), func(s *shard, u *user) {
		j.write(u, "ada", "a")
		restore := s.backUp()
		j.write(u, "ada", "lost")
		advance(time.Minute)
		restore(sink.project(j))
		j.write(u, "ada", "b") // the sink's number lies between this one and that of "a"
		advance(time.Minute)
		u.wantStopped("after a restore")
	})
}

// Write lets a recorder collect a log.
func (r *recorder) Write(line []byte) (int, error) { return len(line), r.add(string(line)) }

func TestRestoreIsReportedOnceForProjectionWithoutSink(t *testing.T) {
	j, log := newJournal(), new(recorder)
	handlers := j.with(report.Handle(new(recorder).events(j)))
	onJournal(t, handlers, func(s *shard, _ *user) {
		for _, generation := range []uint64{1, 1, 2, 2} {
			s.stop()
			s.start(s.state, handlers, func(b *backend) { b.generation, b.log = generation, slog.New(slog.NewTextHandler(log, nil)) })
			equal(s, "warnings", strings.Count(log.String(), "after a restore"), int(generation-1))
		}
	})
}

func TestOccasionalFailuresDoNotAccumulateBackoff(t *testing.T) {
	j := newJournal()
	var attempts atomic.Int64
	onJournal(t, j.with(report.Handle(entity.OnEvent(j.wrote, func(*entity.Attempt, entity.Record[string]) error {
		if attempts.Add(1)%50 == 0 {
			return errBroken
		}
		return nil
	}))), func(s *shard, u *user) {
		j.write(u, "ada", numbers(1000)...)
		s.must(report.Wait(s.within(5*time.Second), s, "ada"))
	})
}

func TestSlowSinkStaysWithinItsTimeout(t *testing.T) {
	j, sink := newJournal(), new(memorySink)
	var attempts atomic.Int64
	onJournal(t, j.with(entity.ProjectInto(sink, report, entity.OnEvent(j.wrote, func(*memoryTx, entity.Record[string]) error {
		attempts.Add(1)
		time.Sleep(time.Second)
		return nil
	}))), func(s *shard, u *user) {
		for _, n := range []int{1, 299} {
			j.write(u, "ada", numbers(n)...)
			s.must(report.WaitAll(s.within(time.Hour), s))
		}
		equal(s, "attempts", attempts.Load(), 300)
	})
}

func TestStartingNodeNamesMissingEvents(t *testing.T) {
	for name, opts := range map[string][]entity.KindOption{"feed": nil, "history": {entity.KeepHistory(5)}} {
		t.Run(name, func(t *testing.T) {
			j, renamed := newJournal(opts...), newJournal(opts...)
			old := entity.NewEvent[int](j.kind, "old")
			entity.NewEvent[int](renamed.kind, "new", "old")
			stuck := report.Handle(entity.OnEvent(old, func(*entity.Attempt, entity.Record[int]) error { return errBroken }))
			onJournal(t, j.with(stuck), func(s *shard, u *user) {
				s.must(j.try(u, "ada", func(c *turn) { old.Emit(c, 1) }))
				s.restart(0, renamed.with()...)
				equal(s, "with an alias", s.missingTypes(), "")
				s.restart(0, newJournal(opts...).with()...)
				missing := func() bool { return strings.Contains(s.missingTypes(), ": journal event old;") }
				equal(s, "missing", missing(), true)
				s.must(report.Drop(s.soon(), s))
				equal(s, "missing without the feed", missing(), name == "history")
				s.must(j.kind.EraseHistory(s.soon(), s, "ada"))
				equal(s, "without the history", s.missingTypes(), "")
			})
		})
	}
}

func TestEachBuildGivesStatesAHigherNumber(t *testing.T) {
	j, r := newJournal(), new(recorder)
	var highest atomic.Uint64
	handlers := j.with(report.Handle(entity.OnState(j.kind, func(_ *entity.Attempt, e entity.Record[*account]) error {
		if e.Number <= highest.Load() {
			return nil
		}
		highest.Store(e.Number)
		return r.add(fmt.Sprint(e.Value.Balance))
	})))
	onJournal(t, j.with(), func(s *shard, u *user) {
		j.write(u, "ada")
		s.restart(0, handlers...)
		r.want(u, "1")
		s.restart(0, handlers...) // the clock stands still, so only the stored number keeps the next one higher
		j.write(u, "ada")
		r.want(u, "1 2")
		s.must(report.Drop(s.soon(), s))
		j.write(u, "ada") // the feed does not record this change
		s.must(report.Rebuild(s.soon(), s, entity.RebuildOptions{}))
		r.want(u, "1 2 3")
		equal(s, "status", u.reportStatus(), entity.ProjectionStatus{Name: "report"})
	})
}

// afterClockWasAhead runs wrong with a clock that is a year ahead, and then right on the same data.
func afterClockWasAhead(t *testing.T, handlers []entity.Handler, wrong, right func(*shard, *user)) {
	state := shardstate.New(0, slots.Count)
	onJournal(t, handlers, func(s *shard, u *user) {
		s.restart(365*24*time.Hour, handlers...)
		wrong(s, u)
		advance(2 * time.Second)
		s.must(state.Restore(shardstate.Marshal(s.state.Freeze().Message())))
	})
	onJournal(t, handlers, func(s *shard, u *user) { // virtual time starts over
		s.stop()
		s.start(state, handlers)
		right(s, u)
	})
}

func TestLagGrowsForEventsFromTheFuture(t *testing.T) {
	j, r := newJournal(), new(recorder)
	r.broken.Store(true)
	afterClockWasAhead(t, j.with(report.Handle(r.events(j))), func(_ *shard, u *user) { j.write(u, "ada", "a", "bad") }, func(s *shard, u *user) {
		advance(5 * time.Minute)
		equal(s, "lag", u.reportStatus().Lag.Round(time.Minute), 5*time.Minute)
		r.broken.Store(false)
		j.write(u, "ada", "c")
		r.want(u, "a bad c")
		equal(s, "status", u.reportStatus(), entity.ProjectionStatus{Name: "report"})
	})
}

func TestRebuildPausedInTheFutureIsReported(t *testing.T) {
	j := newJournal()
	afterClockWasAhead(t, j.with(report.Handle(new(recorder).states(j))), func(s *shard, _ *user) {
		err := report.Rebuild(s.soon(), s, entity.RebuildOptions{Clear: func(context.Context) error { return errBroken }})
		equal(s, "the rebuild has failed", errors.Is(err, errBroken), true)
	}, func(_ *shard, u *user) {
		advance(2 * time.Minute)
		u.wantStopped("a rebuild has paused it")
	})
}
