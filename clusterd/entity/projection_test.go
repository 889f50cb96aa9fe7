package entity_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote"
)

var report = entity.NewProjection("report")

// recorder holds the results of report.
type recorder struct {
	broken atomic.Bool // the event "bad" fails

	mu    sync.Mutex
	texts []string
}

func (r *recorder) check(text string) error {
	if text == "bad" && r.broken.Load() {
		return errBroken
	}
	return nil
}

func (r *recorder) add(text string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	err := r.check(text)
	if err == nil {
		r.texts = append(r.texts, text)
	}
	return err
}

func (r *recorder) clear(context.Context) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.texts = nil
	return nil
}

func (r *recorder) String() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return strings.Join(r.texts, " ")
}

func (r *recorder) events(j journal) entity.Source[*entity.Attempt] {
	return entity.OnEvent(j.wrote, func(_ *entity.Attempt, e entity.Record[string]) error { return r.add(e.Value) })
}

func (r *recorder) states(j journal) entity.Source[*entity.Attempt] {
	return entity.OnState(j.kind, func(_ *entity.Attempt, e entity.Record[*account]) error {
		if e.Value == nil {
			return r.add(e.ID + "=nil")
		}
		return r.add(fmt.Sprint(e.ID, "=", e.Value.Balance))
	})
}

func (r *recorder) want(u *user, want string) {
	u.Helper()
	u.must(report.WaitAll(u.within(time.Minute), u))
	equal(u, "results", r.String(), want)
}

func (u *user) reportStatus() entity.ProjectionStatus {
	u.Helper()
	advance(0)
	all, err := entity.Projections(u.Context(), u)
	u.must(err)
	if i := slices.IndexFunc(all, func(s entity.ProjectionStatus) bool { return s.Name == "report" }); i >= 0 {
		return all[i]
	}
	return entity.ProjectionStatus{}
}

func (u *user) wantStopped(text string) {
	u.Helper()
	if s := u.reportStatus(); s.Stopped != 1 || !strings.Contains(s.Error, text) {
		u.Errorf("got %+v, want one shard stopped by %q", s, text)
	}
}

func (u *user) wantFindings(want string) {
	u.Helper()
	advance(0)
	var codes []string
	for _, f := range health.Findings(u.System()) {
		codes = append(codes, f.Condition.Code)
	}
	equal(u, "findings", strings.Join(codes, " "), want)
}

func TestEventsAreNumberedAndDeliveredAtCommit(t *testing.T) {
	j, r := newJournal(), new(recorder)
	var last atomic.Uint64
	handlers := j.with(report.Handle(entity.OnEvent(j.wrote, func(_ *entity.Attempt, e entity.Record[string]) error {
		equal(t, "the number has increased", last.Swap(e.Number) < e.Number, true)
		return r.add(e.Value)
	})))
	onJournal(t, handlers, func(s *shard, u *user) {
		gate := make(chan none)
		slow := background(func() error { return j.try(u, "ada", func(c *turn) { j.wrote.Emit(c, "slow"); <-gate }) })
		j.write(u, "bob", "a", "b")
		advance(2 * time.Second)
		s.pauseCommits()
		close(gate)
		advance(0)
		equal(s, "results before the commit", r.String(), "a b")
		s.move() // the commit is lost, and the call is repeated
		s.must(<-slow)
		advance(2 * time.Second)
		equal(s, "bytes in the feed", s.state.FeedBytes(), 0)
		s.restart(0, handlers...)
		j.write(u, "bob", "c")
		r.want(u, "a b slow c")
	})
}

func TestMergedStatesKeepAllEvents(t *testing.T) {
	j, r := newJournal(entity.KeepHistory(100)), new(recorder)
	onJournal(t, j.with(report.Handle(r.events(j))), func(s *shard, u *user) {
		var calls []chan error
		var before uint64
		s.set(func() { before, s.paused, s.silent = s.progress.Applied, true, true })
		for _, text := range numbers(20) {
			calls = append(calls, background(func() error { return j.tryWrite(u, "ada", text) }))
		}
		s.set(func() { s.silent = false })
		s.resumeCommits()
		for _, done := range calls {
			s.must(<-done)
		}
		s.set(func() { equal(s, "commands", s.progress.Applied-before, 2) })
		r.want(u, strings.Join(numbers(20), " "))
	})
}

func TestRepeatedRecordHasTheSameKey(t *testing.T) {
	j, r := newJournal(), new(recorder)
	handlers := append(program(), j.with(report.Handle(entity.OnEvent(j.wrote, func(a *entity.Attempt, e entity.Record[string]) error {
		return errors.Join(r.add(e.Value), note.Call(a, a, "index", e.Value, entity.Key(a.Key)))
	})))...)
	onJournal(t, handlers, func(s *shard, u *user) {
		j.write(u, "ada", "a", "a")
		s.restart(0, handlers...) // before the offset is stored
		r.want(u, "a a a a")
		s.wantNotes("index", "a a")
	})
}

func TestNewProjectionBeginsWithHistoriesAndStates(t *testing.T) {
	j, r := newJournal(entity.KeepHistory(1000)), new(recorder)
	onJournal(t, j.with(), func(s *shard, u *user) {
		events := append(numbers(300), "bad", "last")
		j.write(u, "ada", events...)
		states := []string{"ada=2"}
		for i := range 300 {
			id := fmt.Sprintf("b%03d", i)
			j.write(u, id)
			states = append(states, id+"=1")
		}
		r.broken.Store(true)
		handlers := j.with(report.Handle(r.states(j), r.events(j)))
		s.restart(0, handlers...)
		j.write(u, "ada", "new")
		advance(2 * time.Second)
		s.restart(0, handlers...) // the build continues where it was
		r.broken.Store(false)
		r.want(u, strings.Join(slices.Concat(events, states), " ")+" new ada=2")
	})
}

func TestStateFeedSkipsToTheLatestAndReportsDeletions(t *testing.T) {
	j, r := newJournal(entity.ExpireAfter(time.Hour)), new(recorder)
	r.broken.Store(true)
	onJournal(t, j.with(report.Handle(r.states(j), r.events(j))), func(s *shard, u *user) {
		s.must(j.try(u, "stop", func(c *turn) { j.wrote.Emit(c, "bad") }))
		for range 5 {
			j.write(u, "ada")
		}
		j.write(u, "bob")
		s.must(j.try(u, "bob", func(c *turn) { j.wrote.Emit(c, "bye"); c.Delete() }))
		r.broken.Store(false)
		advance(2 * time.Hour)
		r.want(u, "bad ada=5 bob=nil bye bob=nil ada=nil")
	})
}

func TestFailingEventStopsOnlyItsProjection(t *testing.T) {
	for text, fail := range map[string]func(context.Context) error{
		"broken":            func(context.Context) error { return errBroken },
		"panic: boom":       func(context.Context) error { panic("boom") },
		"Goexit":            func(context.Context) error { runtime.Goexit(); return nil },
		"deadline exceeded": func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() },
	} {
		j, r, other := newJournal(), new(recorder), new(recorder)
		r.broken.Store(true)
		failing := report.Handle(entity.OnEvent(j.wrote, func(a *entity.Attempt, e entity.Record[string]) error {
			if r.add(e.Value) != nil {
				return fail(a)
			}
			return nil
		}))
		onJournal(t, j.with(failing, entity.NewProjection("other").Handle(other.events(j))), func(s *shard, u *user) {
			j.write(u, "ada", "a", "bad", "c")
			advance(100 * time.Second)
			equal(s, "results", r.String()+"; "+other.String(), "a; a bad c")
			status := u.reportStatus()
			equal(s, "behind and lag", fmt.Sprint(status.Behind, status.Lag), "2 1m40s")
			u.wantStopped(text)
			u.wantFindings("projection_stopped")
			s.want(report.Wait(s.within(2*time.Second), s, "ada"), retryable, `002, journal.wrote of "ada"`)
			r.broken.Store(false)
			r.want(u, "a bad c")
			equal(s, "status", u.reportStatus(), entity.ProjectionStatus{Name: "report"})
			u.wantFindings("")
		})
	}
}

func TestWaitEndsWithTheCallersWrite(t *testing.T) {
	j := newJournal()
	slow := report.Handle(entity.OnEvent(j.wrote, func(*entity.Attempt, entity.Record[string]) error { time.Sleep(10 * time.Second); return nil }))
	onJournal(t, j.with(slow), func(s *shard, u *user) {
		began := time.Now()
		j.write(u, "ada", "a")
		done := background(func() error { return report.Wait(s.Context(), s, "ada") })
		j.write(u, "ada", numbers(10)...)
		s.must(<-done)
		equal(s, "waited", time.Since(began), 10*time.Second)
		err := report.Wait(s.Context(), s, "ada")
		s.want(err, retryable, "is behind")
		u.wantFindings("projection_lagging")
		s.must(report.WaitAll(s.Context(), s))

		s.want(report.Wait(s.soon(), s, ""), permanent, "entity id")
		s.want(entity.NewProjection("typo").Wait(s.soon(), s, "ada"), permanent, "no handlers")
		s.want(entity.NewProjection("typo").Drop(s.soon(), s), permanent, "no projection of this name")
		s.must(j.try(u, "ada", func(c *turn) { s.want(report.Wait(c, s, "ada"), permanent, "must not make calls") }))
	})
}

func TestForgottenProjectionFillsOnlyTheFeed(t *testing.T) {
	j, r := newJournal(), new(recorder)
	handlers := j.with(report.Handle(r.events(j), r.states(j)))
	onShardWith(t, entity.Config{MaxFeedBytes: 10_000}, handlers, func(s *shard) {
		u := &s.user
		s.restart(0, append(program(), j.with(entity.NewProjection("fast").Handle(new(recorder).events(j)))...)...)
		j.write(u, "ada", strings.Repeat("x", 10_000))
		s.want(j.tryWrite(u, "ada", "more"), retryable, `full until projection "report"`)
		u.wantStopped("no handlers")
		u.wantFindings("projection_stopped feed_full")
		s.must(errors.Join(s.add("ada", 1), j.kind.Delete(s.soon(), s, "ada")))
		s.do("ada", func(c *turn) {
			j.run.Send(c, "bob", script(func(c *turn) error { j.wrote.Emit(c, "sent"); add.Send(c, "ada", 1); return nil }))
		})
		advance(time.Minute)
		s.wantBalance("ada", 1)

		s.must(report.Drop(s.soon(), s))
		j.write(u, "ada", "more")
		advance(time.Minute)
		s.wantBalance("ada", 2)
		u.wantFindings("")

		s.restart(0, handlers...) // it must not continue after the gap
		j.write(u, "ada", "later")
		s.want(report.Wait(s.soon(), s, "ada"), permanent, "was dropped")
		equal(s, "dropped shards", u.reportStatus().Dropped, 1)
		s.must(report.Rebuild(s.soon(), s, entity.RebuildOptions{AcceptPartialHistory: true}))
		r.want(u, "ada=2")
	})
}

func TestSmallFeedDoesNotWaitForTheNextConfirmation(t *testing.T) {
	j, r := newJournal(), new(recorder)
	onShardWith(t, entity.Config{MaxFeedBytes: 1000}, j.with(report.Handle(r.events(j))), func(s *shard) {
		began := time.Now()
		for _, text := range numbers(100) {
			j.write(&s.user, "ada", text)
		}
		r.want(&s.user, strings.Join(numbers(100), " "))
		equal(s, "finished within a second", time.Since(began) < time.Second, true)
	})
}

func TestOlderProgramLeavesNewSourcesAlone(t *testing.T) {
	j, r := newJournal(), new(recorder)
	newer := j.with(report.Handle(r.events(j), r.states(j)))
	onJournal(t, newer, func(s *shard, u *user) {
		advance(2 * time.Second)
		s.stop()
		s.start(s.state, j.with(report.Handle(r.states(j))), func(b *backend) { b.upgrading = true })
		j.write(u, "ada", "a")
		advance(5 * time.Second)
		u.wantFindings("")
		equal(s, "results", r.String(), "")
		s.restart(0, newer...)
		r.want(u, "a ada=1")
	})
}

func TestRebuild(t *testing.T) {
	j, r := newJournal(entity.KeepHistory(2)), new(recorder)
	handlers := j.with(report.Handle(entity.OnEvent(j.wrote, func(_ *entity.Attempt, e entity.Record[string]) error {
		time.Sleep(time.Second) // it ignores its context
		return r.add(e.Value)
	})))
	onJournal(t, handlers, func(s *shard, u *user) {
		rebuild := func(clear func(context.Context) error) error {
			return report.Rebuild(s.Context(), s, entity.RebuildOptions{Clear: clear, AcceptPartialHistory: true})
		}
		j.write(u, "ada", "a", "b", "c")
		s.want(report.Rebuild(s.soon(), s, entity.RebuildOptions{Clear: r.clear}), permanent, "AcceptPartialHistory")
		advance(1500 * time.Millisecond)
		s.must(rebuild(func(ctx context.Context) error {
			j.write(u, "bob", "meanwhile")
			return r.clear(ctx)
		}))
		equal(s, "building shards", u.reportStatus().Building, 1)
		r.want(u, "b c meanwhile")

		equal(s, "the error of Clear is returned", errors.Is(rebuild(func(context.Context) error { return errBroken }), errBroken), true)
		s.restart(2*time.Minute, handlers...)
		u.wantStopped("a rebuild has paused it")
		s.want(rebuild(func(context.Context) error { return rebuild(r.clear) }), permanent, "concurrently")
		r.want(u, "b c meanwhile")
	})
}

func TestFeedSurvivesRestoreAndSnapshotTransfer(t *testing.T) {
	j, r := newJournal(entity.KeepHistory(1)), new(recorder)
	handlers := j.with(report.Handle(r.events(j)))
	r.broken.Store(true)
	var original, restored store.Memory
	onCluster(t, 1, func(int) clusterd.Config { return hostOn(&original, handlers) }, func(c *cluster) {
		j.write(&c.user, "ada", "a", "bad", "c")
		advance(2 * time.Second)
	})
	if err := durable.Restore(t.Context(), []store.Store{&restored}, []store.Store{&original}, nil); err != nil {
		t.Fatal(err)
	}
	onCluster(t, 1, func(i int) clusterd.Config {
		if i == 1 {
			return hostOn(&restored, handlers)
		}
		return hostOn(new(store.Memory), handlers)
	}, func(c *cluster) {
		c.Caller = c.Node(c.Add()) // it receives the shards as snapshots
		c.Add()
		c.awaitHealthy(3)
		c.must(c.Node(1).Leave(c.Context()))
		r.broken.Store(false)
		advance(time.Minute) // the new primary may have failed at the record already
		r.want(&c.user, "a bad c")
		j.wantHistory(&c.user, "ada", "c")
	})
}

func TestProjectionRunsOnPrimariesAndSurvivesThem(t *testing.T) {
	j, r := newJournal(entity.KeepHistory(5)), new(recorder)
	onCluster(t, 3, func(node int) clusterd.Config {
		return hostOn(new(store.Memory), j.with(report.Handle(entity.OnEvent(j.wrote, func(_ *entity.Attempt, e entity.Record[string]) error {
			if err := r.check(e.Value); err != nil {
				return err
			}
			return r.add(fmt.Sprint(e.Value, node))
		}))))
	}, func(c *cluster) {
		ids := [2]string{typed.ShardEntity(0, 2), typed.ShardEntity(1, 2)}
		c.Eventually("the shards are on different nodes", func() bool { return c.primaryOf(ids[0]) != c.primaryOf(ids[1]) })
		if c.primaryOf(ids[1]) == 1 { // that node is the client's gateway
			ids[0], ids[1] = ids[1], ids[0]
		}
		listener, dial := c.ClientNetwork("client:1") // in memory
		c.must(listener.Close())
		outside, err := client.Connect(c.Context(), client.Config{Name: "test", Nodes: []string{c.Address(1)}, Transport: remote.Config{Dial: dial}})
		c.must(err)
		defer outside.Close()
		u, want := &user{c.T, outside}, ""
		for _, id := range ids {
			j.write(u, id, "a")
			u.must(report.Wait(u.Context(), u, id))
			want += fmt.Sprint("a", c.primaryOf(id), " ")
		}
		r.broken.Store(true)
		j.write(u, ids[1], "bad")
		advance(2 * time.Second)
		u.wantStopped("broken")
		c.Kill(c.primaryOf(ids[1]))
		j.wantHistory(u, ids[1], "a bad")
		advance(20 * time.Second)
		r.broken.Store(false)
		r.want(u, fmt.Sprint(want, "bad", c.primaryOf(ids[1])))
	})
}
