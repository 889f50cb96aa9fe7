package actor_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/mailbox"
)

type (
	intContext = *actor.Context[int]
	intActor   = func() actor.Behavior[int]
)

// hooks is a behavior whose methods are optional functions.
type hooks struct {
	started, stopped func(intContext)
	receive          func(intContext, int)
}

func (h hooks) new() actor.Behavior[int] { return h }

func (h hooks) Started(c intContext) error {
	if h.started != nil {
		h.started(c)
	}
	return nil
}

func (h hooks) Receive(c intContext, n int) error {
	if h.receive != nil {
		h.receive(c, n)
	}
	return nil
}

func (h hooks) Stopped(c intContext, _ error) {
	if h.stopped != nil {
		h.stopped(c)
	}
}

// passingTo takes d to pass a message on.
func passingTo(d time.Duration, next actor.Ref[int]) intActor {
	return hooks{receive: func(_ intContext, n int) { time.Sleep(d); next.Tell(n) }}.new
}

const result = -1

// parentOf passes jobs to the child that build returns, and counts results.
func parentOf(results *atomic.Int64, build func(intContext) actor.Ref[int]) intActor {
	return func() actor.Behavior[int] {
		var first actor.Ref[int]
		return hooks{
			started: func(c intContext) { first = build(c) },
			receive: func(_ intContext, n int) {
				if n == result {
					results.Add(1)
				} else {
					first.Tell(n)
				}
			},
		}
	}
}

// reporter takes d to tell a result.
func reporter(d time.Duration, to actor.Ref[int]) intActor {
	return hooks{receive: func(intContext, int) { time.Sleep(d); to.Tell(result) }}.new
}

func TestStopFinishesWorkWithinATree(t *testing.T) {
	chain := func(n int, step time.Duration, opts ...actor.SpawnOption) func(intContext) actor.Ref[int] {
		return func(c intContext) actor.Ref[int] {
			next := spawnB(t, c, "", reporter(time.Duration(n)*step, c.Self()), opts...)
			for i := n - 1; i > 0; i-- { // each is slower than the one before
				next = spawnB(t, c, "", passingTo(time.Duration(i)*step, next), opts...)
			}
			return next
		}
	}
	var nested func(depth int) func(intContext) actor.Ref[int]
	nested = func(depth int) func(intContext) actor.Ref[int] {
		return func(c intContext) actor.Ref[int] {
			up := c.Self()
			if depth == 0 {
				return spawnB(t, c, "", reporter(time.Millisecond, up))
			}
			var down actor.Ref[int]
			return spawnB(t, c, "", hooks{
				started: func(c intContext) { down = nested(depth - 1)(c) },
				receive: func(_ intContext, n int) {
					if time.Sleep(time.Millisecond); n == result {
						up.Tell(n)
					} else {
						down.Tell(n)
					}
				},
			}.new)
		}
	}
	for name, build := range map[string]func(intContext) actor.Ref[int]{
		"results":           chain(1, time.Millisecond),
		"siblings":          chain(2, time.Millisecond),
		"slow siblings":     chain(12, time.Second),
		"bounded mailboxes": chain(5, time.Second, actor.WithMailbox(mailbox.Bounded(100, mailbox.Fail))),
		"deep tree":         nested(200),
		"cousins": func(c intContext) actor.Ref[int] {
			pool, _ := actor.Pool(c, "", 3, reporter(time.Second, c.Self()), actor.RoundRobin)
			return spawnB(t, c, "", forwardingTo(t, passingTo(time.Millisecond, pool)))
		},
		"stash, then sibling": func(c intContext) actor.Ref[int] {
			return spawnB(t, c, "", oneAtATime(passingTo(0, chain(1, time.Millisecond)(c))))
		},
		"late sibling": func(c intContext) actor.Ref[int] {
			first, jobs := chain(10, time.Second)(c), 0
			return spawn(t, c, "", func(_ intContext, n int) error { // passes the jobs on in one burst
				if jobs++; jobs == 100 {
					time.Sleep(time.Minute)
					for range jobs {
						first.Tell(n)
					}
				}
				return nil
			})
		},
		"fan-out": func(c intContext) actor.Ref[int] {
			parent := c.Self()
			worker := spawnB(t, c, "", hooks{receive: func(_ intContext, n int) {
				if time.Sleep(time.Millisecond); n == 0 {
					parent.Tell(result)
				}
			}}.new)
			return spawnB(t, c, "", hooks{receive: func(intContext, int) {
				time.Sleep(time.Millisecond)
				for i := range 100 {
					worker.Tell(i)
				}
			}}.new)
		},
		"ask of the parent": func(c intContext) actor.Ref[int] {
			parent := c.Self()
			return spawn(t, c, "", func(c intContext, _ int) error {
				time.Sleep(time.Millisecond)
				_, err := actor.Ask[any](c.Context(), parent.With(result).Ack())
				return err
			})
		},
		"results from Stopped": func(c intContext) actor.Ref[int] {
			parent, jobs := c.Self(), 0
			return spawnB(t, c, "", hooks{
				receive: func(intContext, int) { jobs++ },
				stopped: func(intContext) {
					for range jobs {
						parent.Tell(result)
					}
				},
			}.new)
		},
	} {
		t.Run(name, func(t *testing.T) {
			actortest.Run(t, func(k *actortest.Kit) {
				var results atomic.Int64
				parent := actortest.Spawn(k, parentOf(&results, build))
				for i := range 100 {
					parent.Tell(i)
				}
				if err := actor.Stop(context.Background(), parent); err != nil || results.Load() != 100 {
					k.Errorf("Stop returned %v after %d results, want nil after 100", err, results.Load())
				}
			})
		})
	}
}

func TestStopFinishesJobsThatVisitAPoolSeveralTimes(t *testing.T) {
	const rounds = 4 // thirteen hops
	for jobs := int64(1); jobs <= 100; jobs += 3 {
		actortest.Run(t, func(k *actortest.Kit) {
			var done atomic.Int64
			var pool actor.Ref[int]
			parent := actortest.Spawn(k, hooks{
				started: func(c intContext) {
					pool, _ = actor.Pool(c, "", 3, passingTo(10*time.Millisecond, c.Self()), actor.RoundRobin)
				},
				receive: func(_ intContext, left int) {
					if left == 0 {
						done.Add(1)
					} else {
						pool.Tell(left - 1)
					}
				},
			}.new)
			for range jobs {
				parent.Tell(rounds)
			}
			if err := actor.Stop(context.Background(), parent); err != nil || done.Load() != jobs {
				k.Errorf("Stop returned %v after %d jobs, want nil after %d", err, done.Load(), jobs)
			}
		})
	}
}

func TestStopFinishesAQuickExchangeBetweenSiblings(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		var left atomic.Int64
		left.Store(200)
		parent := actortest.Spawn(k, parentOf(nil, func(c intContext) actor.Ref[int] {
			var pair [2]actor.Ref[int]
			for i := range pair {
				pair[i] = spawnB(t, c, "", hooks{receive: func(intContext, int) {
					if time.Sleep(time.Millisecond); left.Add(-1) > 0 {
						pair[1-i].Tell(0)
					}
				}}.new)
			}
			return pair[0]
		}))
		parent.Tell(0)
		if err := actor.Stop(soon(k), parent); err != nil || left.Load() != 0 {
			k.Errorf("Stop returned %v with %d steps left, want nil and none", err, left.Load())
		}
	})
}

func TestStopReportsWorkThatASiblingDrops(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		parent := actortest.Spawn(k, parentOf(nil, func(c intContext) actor.Ref[int] {
			quitter := spawnB(t, c, "", hooks{receive: func(c intContext, _ int) { time.Sleep(time.Second); c.Stop() }}.new)
			return spawnB(t, c, "", passingTo(time.Millisecond, quitter))
		}))
		for i := range 100 {
			parent.Tell(i)
		}
		wantErr(k, actor.Stop(soon(k), parent), actor.ErrUnfinished)
	})
}

func TestStopOfATreeThatNeverRests(t *testing.T) {
	ring := func(size, tokens int, d time.Duration) func(intContext) {
		return func(c intContext) {
			all := make([]actor.Ref[int], size)
			for i := range all {
				all[i] = spawn(t, c, "", func(_ intContext, n int) error { time.Sleep(d); all[(i+1)%size].Tell(n); return nil })
			}
			for i := range tokens {
				all[i%size].Tell(i)
			}
		}
	}
	many := func(n int, child hooks) func(intContext) {
		return func(c intContext) {
			for range n {
				spawnB(t, c, "", child.new)
			}
		}
	}
	ticker := hooks{
		started: func(c intContext) { c.Every(time.Second, 0) },
		receive: func(intContext, int) { time.Sleep(time.Second) },
	}
	for name, tc := range map[string]struct {
		started func(intContext)
		limit   time.Duration
	}{
		"idle children":  {many(50_000, hooks{}), 0},
		"tickers":        {many(100, ticker), 2 * time.Second},
		"ping-pong":      {ring(2, 1, time.Millisecond), 300 * time.Millisecond},
		"slow ping-pong": {ring(2, 1, time.Second), 8 * time.Second},
		"large ring":     {ring(1000, 1, time.Millisecond), 300 * time.Millisecond},
		"full ring":      {ring(10, 100, time.Millisecond), 600 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			actortest.Run(t, func(k *actortest.Kit) {
				parent := actortest.Spawn(k, hooks{started: tc.started}.new)
				k.Advance(1500 * time.Millisecond)
				began := time.Now()
				if err := actor.Stop(soon(k), parent); err != nil || time.Since(began) > tc.limit {
					k.Errorf("Stop returned %v after %v, want nil within %v", err, time.Since(began), tc.limit)
				}
			})
		})
	}
}

func TestStopWhileMessagesKeepArriving(t *testing.T) {
	for name, tc := range map[string]struct {
		every time.Duration // a job takes a millisecond
		want  error
		limit time.Duration
	}{
		"half the capacity": {2 * time.Millisecond, nil, 300 * time.Millisecond},
		"slight overload":   {800 * time.Microsecond, nil, 2 * time.Second},
		"flood":             {100 * time.Microsecond, actor.ErrUnfinished, 15 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			actortest.Run(t, func(k *actortest.Kit) {
				var handled, stopped atomic.Int64
				parent := actortest.Spawn(k, forwardingTo(t, slowCounter(&handled)))
				for i := range 100 {
					parent.Tell(i)
				}
				go func() {
					for ; stopped.Load() == 0; time.Sleep(tc.every) {
						parent.Tell(0)
					}
				}()
				began := time.Now()
				err := actor.Stop(soon(k), parent)
				if wantErr(k, err, tc.want); time.Since(began) > tc.limit || handled.Load() < 100 {
					k.Errorf("Stop took %v for %d jobs, want at most %v for at least 100", time.Since(began), handled.Load(), tc.limit)
				}
				stopped.Store(1)
				k.Advance(time.Second)
			})
		})
	}
}

func TestStopEndsAlthoughTheParentReplacesItsChildren(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		replace := func(c intContext) {
			parent := c.Self()
			spawnB(t, c, "", hooks{stopped: func(intContext) { parent.Tell(0) }}.new)
		}
		k.Stop(actortest.Spawn(k, hooks{started: replace, receive: func(c intContext, _ int) { replace(c) }}.new))
	})
}
