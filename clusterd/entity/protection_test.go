package entity_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// These tests check that the protections against crashes and overload do not harm healthy programs.

func patientProgram() []entity.Handler { return program(entity.AttemptTimeout(24 * time.Hour)) }

// startSlowTasks starts one task on each of n entities. The result checks that all have succeeded.
func (s *shard) startSlowTasks(n int, d time.Duration) (wantDone func()) {
	for i := range n {
		s.do(fmt.Sprint(i), func(c *turn) { work.Start(c, "", slowTask(d)) })
	}
	return func() {
		for i := 0; i < n && !s.Failed(); i++ {
			s.wantNotes(fmt.Sprint(i), "done")
		}
	}
}

func (s *shard) crashRepeatedly(crashes int, interval time.Duration) {
	for range crashes {
		advance(interval)
		s.restart(time.Second, patientProgram()...)
	}
}

func TestLongTasksCompleteAfterUnrelatedCrashes(t *testing.T) {
	for _, c := range []struct {
		tasks, crashes int
		interval       time.Duration
	}{{100, 3, 20 * time.Second}, {100, 6, 20 * time.Second}, {1, 5, 20 * time.Second}, {1, 9, 2 * time.Minute}} {
		t.Run(fmt.Sprint(c.tasks, " tasks, ", c.crashes, " crashes"), func(t *testing.T) {
			onShardWith(t, entity.Config{}, patientProgram(), func(s *shard) {
				wantDone := s.startSlowTasks(c.tasks, 10*time.Minute)
				s.crashRepeatedly(c.crashes, c.interval)
				advance(14 * time.Minute)
				wantDone()
			})
		})
	}
}

func TestSlowTurnCompletesAfterUnrelatedCrashes(t *testing.T) {
	forStoredTurns(t, func(s *shard, start func(string, func(*turn) error)) {
		start("ada", func(c *turn) error { c.State.Balance++; return takeTime(c, 50*time.Second) })
		s.crashRepeatedly(6, 20*time.Second)
		advance(90 * time.Second)
		s.wantBalance("ada", 1)
	})
}

func TestSendsWaitForSuspectedTasksAtMostOnce(t *testing.T) {
	onShardWith(t, entity.Config{}, patientProgram(), func(s *shard) {
		s.startSlowTasks(40, 20*time.Minute)
		s.crashRepeatedly(2, time.Minute)
		advance(10 * time.Second)
		slow := script(func(c *turn) error { c.State.Balance++; return takeTime(c, 100*time.Millisecond) })
		s.do("sender", func(c *turn) {
			for range 400 {
				run.Send(c, "inbox", slow)
			}
		})
		s.crashRepeatedly(1, 0)
		advance(55 * time.Second)
		s.wantBalance("inbox", 400)
	})
}

func TestFatalTaskIsContainedBesideSlowTasks(t *testing.T) {
	for _, after := range []time.Duration{0, 30 * time.Second, 20 * time.Minute} {
		for _, neighbors := range []int{0, 60} {
			t.Run(fmt.Sprint("after ", after, " beside ", neighbors), func(t *testing.T) {
				onShardWith(t, entity.Config{}, patientProgram(), func(s *shard) {
					d, deaths := newDefect(), 0
					wantDone := s.startSlowTasks(neighbors, 70*time.Minute)
					fatal := attempts(func(a *entity.Attempt) (string, error) {
						_ = takeTime(a, after) // strike checks the context
						return "", d.strike(a)
					})
					s.do("huge", func(c *turn) { work.Start(c, "", fatal) })
					for advance(0); s.state.TimerCount() > 0 && deaths < 12; advance(0) {
						select {
						case <-d.crashes:
							deaths++
							s.crashRepeatedly(1, 0)
						case <-time.After(time.Hour):
						}
					}
					equal(s, "deaths", deaths, 5)
					s.wantNotes("huge", unknown)
					wantDone()
				})
			})
		}
	}
}

// healthyWork notes when each piece of a program's work first completes.
type healthyWork struct {
	mu      sync.Mutex
	pending map[string]time.Duration // how long each piece takes
	added   int
	last    time.Time
}

func (w *healthyWork) add(class string, d time.Duration) (name string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.added++
	name = fmt.Sprint(class, w.added)
	w.pending[name] = d
	return name
}

func (w *healthyWork) run(ctx context.Context, name string) error {
	w.mu.Lock()
	d, pending := w.pending[name]
	w.mu.Unlock()
	if err := takeTime(ctx, d); err != nil || !pending {
		return err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.pending, name)
	w.last = time.Now()
	return nil
}

func (w *healthyWork) left() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.pending)
}

// completionTime runs a random healthy program through three to six crashes at random intervals. From the
// fifth on, a crash may hit work that has run in all the others, which is then stopped as MaxCrashes promises.
func completionTime(t *testing.T, seed uint64, maxInterval time.Duration, cfg entity.Config) (took time.Duration, stopped bool) {
	rnd := rand.New(rand.NewPCG(seed, 0))
	upTo := func(d time.Duration) time.Duration { return d/10 + time.Duration(rnd.Int64N(int64(d-d/10))) }
	w, j := &healthyWork{pending: map[string]time.Duration{}}, newJournal()
	job := w.add("job", upTo(5*time.Minute))
	handlers := append(patientProgram(), new(memorySink).projectAfter(j, seed%2 == 0, w.run)...)
	handlers = append(handlers, entity.Job("report", "1 0 * * *", "UTC", func(a *entity.Attempt, _ time.Time) error { return w.run(a, job) }))
	onShardWith(t, cfg, handlers, func(s *shard) {
		began := time.Now()
		startTask := func(d time.Duration) {
			name := w.add("task", d)
			s.do(name, func(c *turn) {
				work.Start(c, "", attempts(func(a *entity.Attempt) (string, error) { return "", w.run(a, name) }))
			})
		}
		for range 1 + rnd.IntN(100) {
			startTask(upTo(20 * time.Minute))
		}
		crashes := 3 + rnd.IntN(4)
		for range crashes {
			for range 3 {
				startTask(upTo(10 * time.Second))
				j.write(&s.user, "ada", w.add("event", upTo(20*time.Second)))
				for _, class := range []string{"timer", "send", "outcome"} {
					name := w.add(class, upTo(40*time.Second))
					s.do(name, func(c *turn) { storedTurns[class](c, func(c *turn) error { return w.run(c, name) }) })
				}
			}
			advance(upTo(maxInterval))
			s.restart(upTo(10*time.Second), handlers...)
		}
		for w.left() > 0 && time.Since(began) < 6*time.Hour {
			advance(time.Minute)
			stopped = slices.ContainsFunc(health.Findings(s.System()), func(f health.Finding) bool { return f.Condition == health.WorkFatal })
			if stopped && crashes >= 5 {
				return
			}
		}
		equal(s, "unfinished work", w.left(), 0)
		took = w.last.Sub(began)
	})
	return took, stopped
}

// slowdowns returns the sorted ratios of the completion times with and without the protections.
func slowdowns(t *testing.T, maxInterval time.Duration) (ratios []float64) {
	seeds := longtest.Pick(6, 40)
	for seed := range uint64(seeds) {
		on, stopped := completionTime(t, seed, maxInterval, entity.Config{})
		if !stopped {
			off, _ := completionTime(t, seed, maxInterval, entity.Config{MaxCrashes: -1, TurnTimeout: -1, AbandonAfter: -1})
			ratios = append(ratios, on.Seconds()/off.Seconds())
		}
	}
	slices.Sort(ratios)
	t.Logf("work was stopped in %d of %d programs; the others have the ratios %.2f", seeds-len(ratios), seeds, ratios)
	if seeds-len(ratios) > 1+seeds/20 {
		t.Fatal("want nearly all programs to complete")
	}
	return ratios
}

func TestSlowdownAfterFrequentCrashes(t *testing.T) {
	if worst := slices.Max(slowdowns(t, 30*time.Second)); worst > 2 {
		t.Errorf("the worst ratio is %.2f, want at most 2", worst)
	}
}

// A probation now takes about as long as a task, so single programs are delayed more. See package suspects.
func TestSlowdownAfterInfrequentCrashes(t *testing.T) {
	longtest.Only(t)
	ratios := slowdowns(t, 5*time.Minute)
	if median := ratios[len(ratios)/2]; median > 2 {
		t.Errorf("the median ratio is %.2f, want at most 2", median)
	}
}

// keepBusy keeps calls of the method run waiting at an entity, until stop is called.
func (s *shard) keepBusy(id string) (stop func()) {
	ctx, cancel := context.WithCancel(s.Context())
	busy := script(func(c *turn) error { return takeTime(c, 200*time.Millisecond) })
	var callers sync.WaitGroup
	for range 3 {
		callers.Go(func() {
			for ctx.Err() == nil {
				_ = run.Call(ctx, s, id, busy) // only the load matters
			}
		})
	}
	advance(time.Second)
	return func() { cancel(); callers.Wait() }
}

func TestMethodIsServedAfterSlowTurns(t *testing.T) {
	for name, c := range map[string]struct{ own, timer, later time.Duration }{
		"its own":     {own: 6 * time.Second, later: time.Minute},
		"its timer's": {timer: 6 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			kind := entity.Define[account]("account")
			same, other := entity.NewCommand[int](kind, "run"), entity.NewCommand[int](kind, "other")
			scripted := func(c *turn, i int) error { return scripts.get(i)(c) }
			onShardWith(t, entity.Config{}, []entity.Handler{same.Handle(scripted), other.Handle(scripted)}, func(s *shard) {
				defer s.keepBusy("room")()
				for range 2 {
					s.must(other.Call(s.Context(), s, "room", script(func(call *turn) error {
						same.After(call, "timer", -time.Minute, script(func(timer *turn) error { return takeTime(timer, c.timer) }))
						return takeTime(call, c.own)
					})))
					advance(7 * time.Second)
				}
				advance(c.later)
				s.must(other.Call(s.within(5*time.Second), s, "room", script(func(*turn) error { return nil })))
			})
		})
	}
}

func TestExtendedTimeoutOfMethodExpires(t *testing.T) {
	onShard(t, func(s *shard) {
		var timeouts []time.Duration
		for _, d := range []time.Duration{90 * time.Second, 90 * time.Second, 0, 0} {
			s.do("ada", func(c *turn) {
				run.After(c, "daily", 0, script(func(c *turn) error {
					deadline, _ := c.Deadline()
					timeouts = append(timeouts, time.Until(deadline))
					return takeTime(c, d)
				}))
			})
			advance(24 * time.Hour)
		}
		equal(s, "timeouts", fmt.Sprint(timeouts), "[1m0s 2m0s 3m0s 3m0s 1m0s]")
	})
}
