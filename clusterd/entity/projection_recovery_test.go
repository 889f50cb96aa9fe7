package entity_test

import (
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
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
