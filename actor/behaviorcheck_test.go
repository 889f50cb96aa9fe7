package actor_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
)

type ignorer struct{}

func (ignorer) Receive(intContext, int) error { return nil }

type (
	startedWithoutResult  struct{ ignorer }
	startedWithoutContext struct{ ignorer }
	startedOnPointer      struct{ ignorer }
	stoppedWithoutCause   struct{ ignorer }
	withAccessor          struct{ ignorer }
)

func (startedWithoutResult) Started(intContext)    {}
func (startedWithoutContext) Started() error       { return nil }
func (*startedOnPointer) Started(intContext) error { return nil }
func (stoppedWithoutCause) Stopped(intContext)     {}
func (withAccessor) Started() time.Time            { return time.Time{} }

func TestMistypedLifecycleMethodFailsTheSpawn(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		for b, want := range map[actor.Behavior[int]]string{
			startedWithoutResult{}:  "method Started is",
			startedWithoutContext{}: "method Started is",
			startedOnPointer{}:      "pointer receiver",
			stoppedWithoutCause{}:   "method Stopped is",
			withAccessor{}:          "",
		} {
			for range 2 { // the second result is cached
				_, err := actor.Spawn(k.System(), "", func() actor.Behavior[int] { return b })
				if _, refused := errors.AsType[*actor.SpawnError](err); refused != (want != "") || refused && !strings.Contains(err.Error(), want) {
					k.Errorf("%T: got %v, want %q", b, err, want)
				}
			}
		}
	})
}
