package entity_test

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/slots"
)

// memorySink is a sink for one projection. Like a database, it may commit after its caller has given up.
type memorySink struct {
	typed.SingleShardSink // not used
	recorder
	offsets                   [sinkShards]*durablepb.Offset
	connections, transactions int
	// constraint, if not nil, checks the results of a transaction at its commit.
	constraint func(context.Context, []string) error
	// fault, if not nil, is called under the lock. It delays a commit, and may lose its reply.
	fault func() (delay time.Duration, lost error)
}

type memoryTx struct {
	context.Context
	texts []string
}

func (*memorySink) Check() error                              { return nil }
func (m *memorySink) Pool() (any, int)                        { return nil, cmp.Or(m.connections, 400) }
func (*memorySink) Transaction(ctx context.Context) *memoryTx { return ctx.(*memoryTx) }

func (m *memorySink) set(f func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	f()
}

func (m *memorySink) Offsets(_ context.Context, _ string, shards []int) (map[int]typed.StoredOffset, error) {
	found := map[int]typed.StoredOffset{}
	for _, shard := range shards {
		m.set(func() { found[shard] = typed.StoredOffset{Offset: m.offsets[shard]} })
	}
	return found, nil
}

// isStale must be called with the lock held.
func (m *memorySink) isStale(c typed.OffsetChange) bool {
	stored := m.offsets[c.Shard]
	return stored.GetBuild() != c.From.GetBuild() || stored.GetCommits() != c.From.GetCommits()
}

func (m *memorySink) CommitAll(ctx context.Context, _ string, changes []typed.OffsetChange) (err error) {
	m.set(func() { m.transactions, changes = m.transactions+1, slices.DeleteFunc(changes, m.isStale) })
	tx := new(memoryTx)
	for _, c := range changes {
		tx.Context = c.Context
		if err := cmp.Or(c.Apply(tx), ctx.Err()); err != nil {
			return err
		}
	}
	if m.constraint != nil {
		if err := m.constraint(ctx, tx.texts); err != nil {
			return err
		}
	}
	var delay time.Duration
	m.set(func() {
		if m.fault != nil {
			delay, err = m.fault()
		}
	})
	time.Sleep(delay)
	m.set(func() {
		if slices.ContainsFunc(changes, m.isStale) {
			err = typed.ErrConflict
			return
		}
		for _, c := range changes {
			m.offsets[c.Shard] = c.To
		}
		m.texts = append(m.texts, tx.texts...)
	})
	return err
}

func (m *memorySink) project(j journal) []entity.Handler {
	return j.with(entity.ProjectInto(m, report, entity.OnEvent(j.wrote, func(tx *memoryTx, e entity.Record[string]) error {
		tx.texts = append(tx.texts, e.Value)
		return m.check(e.Value)
	})))
}

// backUp returns a function that restores the shard's current state, and starts a program on it.
func (s *shard) backUp() (restore func([]entity.Handler)) {
	advance(0)
	data := shardstate.Marshal(s.state.Freeze().Message())
	return func(handlers []entity.Handler) {
		s.stop()
		state := shardstate.New(0, slots.Count)
		s.must(state.Restore(data))
		s.start(state, handlers)
	}
}

func TestOverlappingWorkersCommitEachEventOnce(t *testing.T) {
	for seed := range uint64(20) {
		steps, faults := rand.New(rand.NewPCG(seed, 1)), rand.New(rand.NewPCG(seed, 2))
		j, sink := newJournal(entity.KeepFullHistory()), &memorySink{fault: func() (time.Duration, error) {
			return time.Duration(faults.Int64N(int64(3 * time.Second))), []error{nil, nil, nil, errBroken}[faults.IntN(4)]
		}}
		skipped := entity.NewEvent[int](j.kind, "skipped")
		onJournal(t, sink.project(j), func(s *shard, u *user) {
			s.Logf("seed %d", seed)
			for _, text := range numbers(40) {
				j.write(u, "ada", text)
				advance(time.Duration(steps.IntN(3000)) * time.Millisecond)
				switch n := steps.IntN(30); {
				case n == 0:
					s.move()
					s.must(report.Rebuild(s.Context(), s, entity.RebuildOptions{Clear: sink.clear}))
				case n < 12:
					s.move()
				case n < 20:
					s.must(j.try(u, "ada", func(c *turn) { skipped.Emit(c, 0) }))
					advance(2 * time.Second)
				}
			}
			advance(10 * time.Minute)
			sink.want(u, strings.Join(numbers(40), " "))
			equal(s, "epochs that are kept", len(s.state.Feed().Epochs), 1)
		})
	}
}

func TestSinkCommitsUpToTheFailingEvent(t *testing.T) {
	j, sink := newJournal(), new(memorySink)
	sink.broken.Store(true)
	onJournal(t, sink.project(j), func(s *shard, u *user) {
		j.write(u, "ada", "a", "b", "c", "d", "bad", "e")
		advance(time.Minute)
		equal(s, "results", sink.String(), "a b c d")
		u.wantStopped("005, journal.wrote")
		sink.broken.Store(false)
		sink.want(u, "a b c d bad e")
	})
}

func TestSinkAheadOfRestoredStoreStops(t *testing.T) {
	j, sink := newJournal(entity.KeepFullHistory()), new(memorySink)
	onJournal(t, j.with(), func(s *shard, u *user) {
		beforeProjection := s.backUp()
		s.restart(0, sink.project(j)...)
		j.write(u, "ada", "a")
		restore := s.backUp()
		restore(sink.project(j)) // the sink is not beyond the restored point
		j.write(u, "ada", "lost")
		sink.want(u, "a lost")

		beforeProjection(sink.project(j))
		u.wantStopped("another store or build")
		restore(sink.project(j))
		u.wantStopped("after a restore")
		j.write(u, "ada", "b", "c") // the sink's number exists again
		advance(time.Minute)
		u.wantStopped("after a restore")
		s.must(report.Rebuild(s.soon(), s, entity.RebuildOptions{Clear: sink.clear}))
		sink.want(u, "a b c")
	})
}

func TestSinkWithStateBeyondRestoredPointStops(t *testing.T) {
	j, sink := newJournal(), new(memorySink)
	sink.broken.Store(true)
	handlers := j.with(entity.ProjectInto(sink, report, entity.OnState(j.kind, func(_ *memoryTx, e entity.Record[*account]) error { return sink.check(e.ID) })))
	onJournal(t, handlers, func(s *shard, u *user) {
		s.restart(0, j.with()...)
		j.write(u, "ada")
		j.write(u, "bad")
		restore := s.backUp()
		j.write(u, "ada")
		s.restart(0, handlers...)
		advance(time.Minute) // the sink is at the first mark, and has the second state
		restore(handlers)
		u.wantStopped("after a restore")
	})
}

func TestSinkBehindTheFeedStops(t *testing.T) {
	j, sink := newJournal(), new(memorySink)
	onJournal(t, sink.project(j), func(s *shard, u *user) {
		j.write(u, "ada", "a")
		sink.want(u, "a")
		var old *durablepb.Offset
		sink.set(func() { old = sink.offsets[0] })
		j.write(u, "ada", "b")
		advance(2 * time.Second)
		for _, offset := range []*durablepb.Offset{old, nil} {
			sink.set(func() { sink.offsets[0], sink.texts = offset, nil })
			j.write(u, "ada", "c")
			advance(time.Minute)
			u.wantStopped("older than the oldest event")
			equal(s, "results", sink.String(), "")
		}
	})
}

func TestSinkThatLosesOffsetOfNewBuildStops(t *testing.T) {
	for _, rebuild := range []bool{false, true} {
		j, sink := newJournal(entity.KeepFullHistory()), new(memorySink)
		onJournal(t, j.with(), func(s *shard, u *user) {
			j.write(u, "ada", "a", "b")
			s.restart(0, sink.project(j)...)
			if rebuild {
				s.must(report.Rebuild(s.soon(), s, entity.RebuildOptions{Clear: sink.clear}))
			}
			sink.want(u, "a b")
			sink.set(func() { sink.offsets[0] = nil })
			s.move() // before the shard's periodic update of the offset
			advance(time.Minute)
			equal(s, "results", sink.String(), "a b")
			u.wantStopped("offset is missing")
		})
	}
}
