package movetest

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

func inJoinAndLeave(t *testing.T, f func(*testing.T, cause)) {
	t.Run("join", func(t *testing.T) { f(t, byJoin) })
	t.Run("leave", func(t *testing.T) { f(t, byLeave) })
}

// An entity stashes notes until it is opened. Its phase is in its state.
func TestStashMoves(t *testing.T) {
	inJoinAndLeave(t, func(t *testing.T, move cause) {
		l := newLedger()
		kind := things("gate", func(b *thing, c *actor.Context[note], m note) {
			switch {
			case m.Op == "open":
				b.State.N = 1
				c.Unstash()
			case b.State.N == 0:
				_ = c.Stash()
			default:
				l.receive(m)
			}
		})
		run(t, hosting(kind), func(k *clustertest.Kit) {
			ids := idsOn(k, kind, 3, 16)
			for _, id := range ids {
				for range 3 {
					sharding.Ref(k.Node(1), kind, id).Tell(l.next(id, 0))
				}
			}
			time.Sleep(time.Second)
			move(k, kind, ids)
			for _, id := range ids {
				sharding.Ref(k.Node(1), kind, id).Tell(note{Op: "open"})
			}
			time.Sleep(time.Second)
			l.check(k.T)
		})
	})
}

// gated is a step that stashes its message until the entity is open.
func gated(name string) func(*scripted, *actor.Context[any]) {
	return func(b *scripted, c *actor.Context[any]) {
		if !b.State.Open {
			_ = c.Stash()
			return
		}
		b.stage.report(name)
		c.Reply(name)
	}
}

func openGate(b *scripted, c *actor.Context[any]) {
	b.State.Open = true
	c.Unstash()
}

// slowlyStopping is detached from its slot while it stops.
type slowlyStopping struct{ scripted }

func (b *slowlyStopping) Stopped(*actor.Context[any], error) { time.Sleep(3 * time.Second) }

func TestStashMovesAheadOfTheMailboxWithItsCallers(t *testing.T) {
	sc := script{steps: steps{"a": gated("a"), "b": gated("b"), "open": openGate, "busy": sleeping(900 * time.Millisecond), "slow": sleeping(3 * time.Second)}}
	attached := func(s *stage) actor.Behavior[any] { return &scripted{script: sc, stage: s} }
	for name, tt := range map[string]struct {
		newBehavior func(*stage) actor.Behavior[any]
		busy        string
	}{
		"attached":            {attached, "busy"},
		"detached in Stopped": {func(s *stage) actor.Behavior[any] { return &slowlyStopping{scripted{script: sc, stage: s}} }, "busy"},
		"detached in Receive": {attached, "slow"},
	} {
		t.Run(name, func(t *testing.T) {
			runStage(t, tt.newBehavior, func(s *stage) {
				var callers sync.WaitGroup
				for node, m := range []string{"a", "b"} {
					callers.Go(func() {
						request := s.entityFrom(node + 1).With(m).Within(time.Minute)
						if got, err := actor.Ask[string](context.Background(), request); got != m {
							s.T.Errorf("got %q and %v, want %q", got, err, m)
						}
					})
					time.Sleep(10 * time.Millisecond)
				}
				s.tell(tt.busy, "open", "queued")
				time.Sleep(10 * time.Millisecond)
				s.move()
				callers.Wait()
				s.want("a b queued")
			})
		})
	}
}

func TestMoveWaitsForTheCallbackThatUnstashes(t *testing.T) {
	runScript(t, script{steps: steps{"a": gated("a"), "open": openGate, "load": func(_ *scripted, c *actor.Context[any]) {
		actor.Go(c, func(context.Context) (any, error) { time.Sleep(900 * time.Millisecond); return "open", nil }, func(m any, _ error) any { return m })
	}}}, func(s *stage) {
		s.tell("load", "a")
		time.Sleep(10 * time.Millisecond)
		s.move()
		s.want("a")
	})
}

// Each ask waits 300 ms for Go or AskThen, and the entities are always busy with one.
func TestAskOutlivesAMove(t *testing.T) {
	inJoinAndLeave(t, func(t *testing.T, move cause) {
		kind := things("proxy", func(_ *thing, c *actor.Context[note], m note) {
			caller := c.Replier()
			reply := func(int, error) note { caller.Reply(1); return c.None() }
			if m.Op == "go" {
				actor.Go(c, func(context.Context) (int, error) { time.Sleep(300 * time.Millisecond); return 1, nil }, reply)
			} else {
				actor.AskThen(c, m.To.With(note{}), time.Second, reply)
			}
		})
		run(t, hosting(kind), func(k *clustertest.Kit) {
			backend := spawn(k, 1, 1, func(c *actor.Context[note], _ note) {
				caller := c.Replier()
				time.AfterFunc(300*time.Millisecond, func() { caller.Reply(1) })
			})
			var stop atomic.Bool
			var callers sync.WaitGroup
			ids := idsOn(k, kind, 3, 16)
			for i, id := range ids {
				request := sharding.Ref(k.Node(1), kind, id).With(note{Op: []string{"go", "ask"}[i%2], To: backend}).Within(time.Minute)
				callers.Go(func() {
					for !stop.Load() {
						if _, err := actor.Ask[int](context.Background(), request); err != nil {
							k.T.Error(err)
							return
						}
					}
				})
			}
			time.Sleep(time.Second)
			move(k, kind, ids)
			stop.Store(true)
			callers.Wait()
		})
	})
}

// Only an ask or the stash makes a move wait, and for no more than a second.
func TestWaitForCallbacksIsBounded(t *testing.T) {
	for step, want := range map[string]string{"asked": "started@1", "told": "started@0"} {
		t.Run(step, func(t *testing.T) {
			runScript(t, script{
				started: afterEvent(func(b *scripted, _ *actor.Context[any]) { b.stage.report("started") }),
				steps: steps{step: func(_ *scripted, c *actor.Context[any]) {
					c.Replier()
					actor.Go(c, func(ctx context.Context) (any, error) { <-ctx.Done(); return nil, nil }, func(any, error) any { return c.None() })
				}},
			}, func(s *stage) {
				var caller sync.WaitGroup
				if step == "told" {
					s.tell(step)
				} else {
					caller.Go(func() {
						if _, err := actor.Ask[any](context.Background(), s.entity.With(step).Within(time.Minute)); !errors.Is(err, actor.ErrAnswerLost) {
							s.T.Errorf("got %v, want ErrAnswerLost", err)
						}
					})
				}
				time.Sleep(10 * time.Millisecond)
				s.move()
				caller.Wait()
				s.want(want)
			})
		})
	}
}

func TestReplyStaysBehindTellsWhileAMoveWaitsForIt(t *testing.T) {
	var exporter actor.Ref[note]
	runScript(t, script{steps: steps{"export": func(b *scripted, c *actor.Context[any]) {
		caller := c.Replier()
		actor.AskThen(c, exporter.With(note{}), time.Second, func(int, error) any { caller.Reply(1); return "reply" })
	}}}, func(s *stage) {
		entity := s.entityFrom(3)
		exporter = spawn(s.Kit, 3, 3, func(c *actor.Context[note], _ note) {
			time.Sleep(900 * time.Millisecond)
			entity.Tell("page")
			c.Reply(1)
		})
		var caller sync.WaitGroup
		caller.Go(func() {
			if _, err := actor.Ask[int](context.Background(), s.entity.With("export").Within(time.Minute)); err != nil {
				s.T.Error(err)
			}
		})
		time.Sleep(10 * time.Millisecond)
		s.move()
		caller.Wait()
		s.want("page reply")
	})
}

func TestQueuedMessagesThatCannotTravelAreHandledFirst(t *testing.T) {
	for name, busy := range map[string]time.Duration{"attached": 900 * time.Millisecond, "detached": 3 * time.Second} {
		t.Run(name, func(t *testing.T) {
			runScript(t, script{
				started: afterEvent(func(b *scripted, _ *actor.Context[any]) { b.stage.report("started") }),
				steps: steps{"send": func(_ *scripted, c *actor.Context[any]) {
					for _, m := range []any{secretive{1}, secretive{2}, "moves"} {
						c.Self().Tell(m)
					}
					time.Sleep(busy)
				}},
			}, func(s *stage) {
				s.tell("send")
				time.Sleep(10 * time.Millisecond)
				s.move()
				s.want("{1} {2} started moves")
				s.wantLogged("secretive", 0)
			})
		})
	}
}

func TestEndlessMessagesThatCannotTravelAreReported(t *testing.T) {
	runStage(t, func(*stage) actor.Behavior[any] {
		return actor.Func(func(c *actor.Context[any], _ any) error {
			time.Sleep(10 * time.Millisecond)
			c.Self().Tell(secretive{})
			return nil
		})()
	}, func(s *stage) {
		s.tell("begin")
		time.Sleep(time.Second)
		s.move()
		s.wantLogged("secretive.n", 1)
	})
}
