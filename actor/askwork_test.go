package actor_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
)

// handlerFunc is a message that handles itself.
type handlerFunc func(handlerContext)

type handlerContext = *actor.Context[handlerFunc]

var callHandlers = actor.Func(func(c handlerContext, f handlerFunc) error { f(c); return nil })

// goSleep starts work that ignores its context for d, and then has the actor handle next.
func goSleep(c handlerContext, d time.Duration, next handlerFunc) {
	actor.Go(c, func(context.Context) (int, error) { time.Sleep(d); return 0, nil }, func(int, error) handlerFunc { return next })
}

func replyWith(r actor.Replier) handlerFunc { return func(handlerContext) { r.Reply("ok") } }

func replyAfter(d time.Duration, r actor.Replier) { time.AfterFunc(d, func() { r.Reply("ok") }) }

func doNothing(handlerContext) {}

func crashHandler(handlerContext) { panic("crash") }

func wantAnswerLost(t testing.TB, err error) {
	t.Helper()
	if !errors.Is(err, actor.ErrAnswerLost) || errors.Is(err, actor.ErrStopped) || errors.Is(err, actor.ErrTimeout) {
		t.Errorf("error = %v, want only ErrAnswerLost", err)
	}
}

// The behavior ends after two seconds.
func TestAskWhoseCallbackIsDropped(t *testing.T) {
	const s = time.Second
	cases := map[string]struct {
		lost    bool
		after   time.Duration
		handler handlerFunc
	}{
		"Go": {true, 3 * s, func(c handlerContext) { goSleep(c, 3*s, replyWith(c.Replier())) }},
		"Replier after Go": {true, 3 * s, func(c handlerContext) {
			goSleep(c, 3*s, doNothing)
			c.Replier()
		}},
		"AskThen": {true, 2 * s, func(c handlerContext) {
			r := c.Replier()
			actor.AskThen(c, c.Self().With(doNothing), time.Hour, func(int, error) handlerFunc { return replyWith(r) })
		}},
		"result is queued": {true, 4 * s, func(c handlerContext) {
			goSleep(c, 3*s, replyWith(c.Replier()))
			time.Sleep(4 * s)
		}},
		"second step": {true, 4 * s, func(c handlerContext) {
			r := c.Replier()
			goSleep(c, s, func(c handlerContext) { goSleep(c, 3*s, replyWith(r)) })
		}},
		"result fails the actor": {true, s, func(c handlerContext) {
			c.Replier()
			goSleep(c, s, crashHandler)
		}},
		"slower work replies itself": {false, 4 * s, func(c handlerContext) {
			r := c.Replier()
			goSleep(c, 3*s, doNothing)
			work := func(context.Context) (int, error) { time.Sleep(4 * s); r.Reply("ok"); return 0, nil }
			actor.Go(c, work, func(int, error) handlerFunc { return doNothing })
		}},
		"callback has handed the Replier on": {false, 5 * s, func(c handlerContext) {
			r := c.Replier()
			goSleep(c, s, func(handlerContext) { replyAfter(4*s, r) })
		}},
		"work of another message": {false, 5 * s, func(c handlerContext) {
			replyAfter(5*s, c.Replier())
			c.Self().Tell(func(c handlerContext) { goSleep(c, 3*s, doNothing) })
		}},
		"forwarded": {false, 5 * s, func(c handlerContext) {
			goSleep(c, 3*s, doNothing)
			other, _ := actor.Spawn(c.System(), "", actor.Func(func(c handlerContext, _ handlerFunc) error {
				replyAfter(5*s, c.Replier())
				return nil
			}))
			c.Forward(other)
		}},
	}
	for name, tc := range cases {
		for how, end := range map[string]handlerFunc{"stop": handlerContext.Stop, "restart": crashHandler} {
			t.Run(name+"/"+how, func(t *testing.T) {
				actortest.Run(t, func(k *actortest.Kit) {
					ref, began := actortest.Spawn(k, callHandlers), time.Now()
					time.AfterFunc(2*s, func() { ref.Tell(end) })
					_, err := actor.Ask[string](k.Context(), ref.With(tc.handler).Within(time.Minute))
					if tc.lost {
						wantAnswerLost(k, err)
					} else if err != nil {
						k.Error(err)
					}
					if took := time.Since(began).Round(s); took != tc.after {
						k.Errorf("the ask took %v, want %v", took, tc.after)
					}
				})
			})
		}
	}
}

func TestStashedAskSurvivesItsDroppedCallback(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		ref, stashed := actortest.Spawn(k, callHandlers), false
		actortest.Ask[string](k, ref.With(func(c handlerContext) {
			if r := c.Replier(); stashed {
				replyAfter(2*time.Second, r)
				return
			}
			goSleep(c, time.Second, doNothing)
			stashed = c.Stash() == nil
			c.Self().Tell(crashHandler)
		}))
	})
}

func TestResumeDropsNoCallback(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		resume := actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Resume() })
		ref := actortest.Spawn(k, callHandlers, actor.WithSupervisor(resume))
		actortest.Ask[string](k, ref.With(func(c handlerContext) {
			replyAfter(2*time.Second, c.Replier())
			goSleep(c, 0, crashHandler)
			c.After(time.Second, handlerContext.Stop)
		}))
	})
}
