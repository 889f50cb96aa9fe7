package projection

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

const (
	// maxHealthyLag is the lag beyond which a projection is a problem.
	maxHealthyLag = time.Minute
	// missedWarningTime bounds the warning about missed records, because not every projection needs the past.
	missedWarningTime = 24 * time.Hour
	// maxRebuildPause is the time after which a paused build counts as stopped.
	maxRebuildPause = time.Minute
	pausedText      = "a rebuild has paused it; if that rebuild has failed, run it again"
)

// waiting returns why typed.AwaitQuery has to wait, or "". w may be nil. Callers hold the lock.
func (w *projector) waiting(build, number uint64) string {
	switch {
	case w == nil:
		return projectionNotStarted.Text
	case w.ready && build == w.offset.Build, w.ready && build == 0 && w.hasHandled(number):
		return ""
	case w.failure != "":
		return "the projection has stopped: " + w.failure
	case build != 0:
		return "a handler of the projection is still running"
	case w.cursor.Mode == durablepb.Cursor_PAUSED:
		return "the projection has stopped: " + pausedText
	case w.offset.Backfill != nil:
		return "the projection is still being built"
	}
	return "the projection is behind"
}

// status describes the worker. Callers hold the lock.
func (w *projector) status(feed *durablepb.FeedState) *durablepb.ProjectionStatus {
	if w.cursor.Mode == durablepb.Cursor_DROPPED {
		return &durablepb.ProjectionStatus{Dropped: true}
	}
	s := &durablepb.ProjectionStatus{
		Behind: shardstate.CountAfter(feed, w.offset.Number), Error: w.failure,
		Build: w.offset.Build, Building: w.offset.Backfill != nil, Paused: w.cursor.Mode == durablepb.Cursor_PAUSED,
	}
	if c := w.cursor.Coverage; w.projection != nil {
		s.Missed = describeMissed(c, w.projection.Inputs)
		s.MissedRecently = len(c.Missed) > 0 && time.Duration(w.host.clock.Now()-c.MissedAt).Abs() < missedWarningTime
	}
	if w.failing != nil {
		s.Failing, s.Crashed = w.failing.record, errors.Is(w.failing, contain.ErrFatal)
	}
	if s.Building {
		s.Lag = int64(time.Since(w.since))
	} else if s.Behind > 0 && !w.oldest.IsZero() {
		s.Lag = int64(time.Since(w.oldest))
	}
	if s.Paused && s.Lag > int64(maxRebuildPause) {
		s.Error = cmp.Or(s.Error, pausedText)
	}
	return s
}

// pastTime converts a stored time to the monotonic clock. It returns fallback for a time in the future,
// which a wrong clock has stored, and which would hide the lag until it is reached.
func (h *Host) pastTime(stored int64, fallback time.Time) time.Time {
	now := time.Now()
	if age := h.clock.Wall(now).Sub(time.Unix(0, stored)); age >= 0 {
		return now.Add(-age)
	}
	return fallback
}

// eachStatus reports all projections but those that were both dropped and removed from the program.
func (f *Feed) eachStatus(report func(name string, status *durablepb.ProjectionStatus)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	feed := f.shard.State.Feed()
	for name, w := range f.workers { // order: up to the caller
		if s := w.status(feed); !s.Dropped || w.projection != nil {
			report(name, s)
		}
	}
}

// Stats describes the feeds of the shards that a node serves.
type Stats struct {
	Projections []typed.ProjectionStatus // sorted by name
	Bytes       int                      // of the waiting entries, unless they are in a database
	FullShards  int
	Slowest     string // the slowest projection of some full shard
}

// Stats returns the current statistics. It does no I/O.
func (h *Host) Stats() (s Stats) {
	totals := typed.ProjectionTotals{}
	for name := range h.cfg.App.Projections { // order: into a map
		totals.Add(name, new(durablepb.ProjectionStatus))
	}
	for shard := range h.feeds {
		f := h.feeds[shard].Load()
		if f == nil {
			continue
		}
		f.eachStatus(totals.Add)
		s.Bytes += f.shard.State.FeedBytes()
		if f.full() {
			s.FullShards, s.Slowest = s.FullShards+1, shardstate.Slowest(f.shard.State.Feed()).GetName()
		}
	}
	s.Projections = totals.Sorted()
	return s
}

// findings omits IDs and the errors of handlers, which may quote an entity's data.
func (h *Host) findings() (all []health.Finding) {
	add := func(c *health.Condition, remedy, format string, args ...any) {
		all = append(all, health.Finding{Condition: c, Text: fmt.Sprintf(format, args...), Remedy: remedy})
	}
	stats := h.Stats()
	for _, p := range stats.Projections {
		if fatal := countCrashed(p); fatal > 0 {
			add(health.WorkFatal, "find the records with pandoctl projections and the cause in the last output of the crashed processes, deploy a fix, and run pandoctl resume-projection "+p.Name+"; or skip the record with pandoctl skip-event",
				"projection %s has stopped at %s whose handler crashed its process each time", p.Name, health.CountOf(fatal, "record"))
			p.Stopped -= fatal
		}
		if p.MissedRecently {
			add(health.ProjectionIncomplete, "if it needs them, rebuild it once all nodes run this program; otherwise this warning ends after a day",
				"the sources of projection %s have changed, so its results may lack %s", p.Name, strings.Join(p.Missed, ", "))
		}
		switch {
		case p.Stopped > 0 && h.cfg.App.Projections[p.Name] == nil:
			add(health.ProjectionStopped, "add its handlers to the program, or drop it", "events are kept for projection %s, which this program lacks", p.Name)
		case p.Stopped > 0:
			add(health.ProjectionStopped, "run pandoctl projections to see its error; it resumes once the cause is fixed, unless the error asks for a rebuild", "projection %s has stopped in %d of this node's shards", p.Name, p.Stopped)
		case p.Dropped > 0:
			add(health.ProjectionStopped, "rebuild it, or remove it from the program", "projection %s was dropped, so its results are not updated", p.Name)
		case p.Lag > maxHealthyLag:
			add(health.ProjectionLagging, "unless it is being built, check its handlers and the system that they write to", "projection %s is %v behind", p.Name, p.Lag.Round(time.Second))
		}
	}
	if stats.FullShards > 0 {
		add(health.FeedFull, "repair or drop that projection", "%d of this node's shards refuse new events until projection %s catches up", stats.FullShards, stats.Slowest)
	}
	return all
}

func countCrashed(p typed.ProjectionStatus) (n int) {
	for _, r := range p.Failing {
		if r.Crashed {
			n++
		}
	}
	return n
}
