package actor_test

import (
	"runtime"
	"testing"
	"testing/synctest"
	"time"
	"weak"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
)

// TestStoppedActorKeepsNoState: its ref may live on, and a connection keeps thousands of them.
func TestStoppedActorKeepsNoState(t *testing.T) {
	type state [1 << 10]byte
	for name, start := range map[string]func(*testing.T, *actor.System, *state) actor.Ref[any]{
		"typed": func(t *testing.T, sys *actor.System, s *state) actor.Ref[any] {
			return spawnB(t, sys, "", actor.Func(func(*actor.Context[any], any) error { s[0]++; return nil }))
		},
		"plain": func(_ *testing.T, sys *actor.System, s *state) actor.Ref[any] {
			return actor.RefOf[any](sys, sys.Proto().Root.Spawn(actor.CellFunc(func(pa.Context) { s[0]++ })))
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := new(state)
				kept, ref := weak.Make(s), start(t, newSystem(t, actor.Config{}), s)
				ref.Tell("work")
				if err := actor.Stop(t.Context(), ref); err != nil {
					t.Fatal(err)
				}
				synctest.Wait()
				if runtime.GC(); kept.Value() != nil {
					t.Error("the state is still there")
				}
				runtime.KeepAlive(ref)
			})
		})
	}
}

// TestEndedTimerKeepsNoMessage: an idle actor often still has the Timer of its last retry.
func TestEndedTimerKeepsNoMessage(t *testing.T) {
	type payload [1 << 10]byte
	for name, end := range map[string]func(actor.Timer){
		"stopped": actor.Timer.Stop,
		"fired":   func(actor.Timer) { time.Sleep(time.Minute) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var timer actor.Timer
				var kept weak.Pointer[payload]
				spawnB(t, newSystem(t, actor.Config{}), "", actor.Func(func(c *actor.Context[any], m any) error {
					if m == "schedule" {
						p := new(payload)
						kept, timer = weak.Make(p), c.After(time.Second, p)
					}
					return nil
				})).Tell("schedule")
				synctest.Wait()
				end(timer)
				synctest.Wait()
				if runtime.GC(); kept.Value() != nil {
					t.Error("the message is still there")
				}
				runtime.KeepAlive(timer)
			})
		})
	}
}
