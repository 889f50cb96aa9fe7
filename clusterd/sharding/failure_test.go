package sharding_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// fragile counts its messages in State and beside it, and then fails as the message says.
type fragile struct {
	sharding.Movable[int]
	beside int
}

func (f *fragile) Receive(c *actor.Context[string], m string) error {
	if m == "get" {
		c.Reply(fmt.Sprint(f.State, " ", f.beside))
		return nil
	}
	f.State++
	f.beside++
	switch m {
	case "error":
		return errors.New("failed on purpose")
	case "panic":
		panic("on purpose")
	case "timer":
		c.After(time.Millisecond, "error")
	case "become":
		c.Become(actor.Func(func(*actor.Context[string], string) error { return errors.New("failed on purpose") })())
	case "stop":
		c.Stop()
		return errors.New("failed on purpose")
	case "call":
		<-c.Context().Done()
		return context.Cause(c.Context())
	}
	return nil
}

// Stopped makes a change that must not be kept.
func (f *fragile) Stopped(*actor.Context[string], error) { f.State = -1 }

var fragileKind = actor.NewKind("fragile", func(string) actor.Behavior[string] { return new(fragile) })

// runFragile runs f with the ref of an entity on the last of three nodes.
func runFragile(t *testing.T, f func(k *clustertest.Kit, to actor.Ref[string]), opts ...sharding.Option) {
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(fragileKind, opts...)}}
	}, func(k *clustertest.Kit) {
		time.Sleep(10 * time.Second)
		id := "a"
		for sharding.Home(k.Node(1), fragileKind.Name, id) != k.Address(3) {
			id += "a"
		}
		f(k, sharding.Ref(k.Node(1), fragileKind, id))
	})
}

func wantFragile(k *clustertest.Kit, to actor.Ref[string], want string) {
	k.T.Helper()
	if got, err := actor.Ask[string](k.T.Context(), to.With("get").Within(time.Minute)); got != want {
		k.T.Errorf("got %q, %v; want %q", got, err, want)
	}
}

func TestFailureKeepsState(t *testing.T) {
	for messages, want := range map[string]string{
		"add error add":       "3 1",
		"add panic add":       "3 1",
		"error panic error":   "3 0",
		"add timer":           "3 0",
		"add become fail add": "3 1",
		"add stop add":        "1 1",
	} {
		t.Run(messages, func(t *testing.T) {
			runFragile(t, func(k *clustertest.Kit, to actor.Ref[string]) {
				for m := range strings.FieldsSeq(messages) {
					to.Tell(m)
				}
				time.Sleep(time.Second)
				wantFragile(k, to, want)
			})
		})
	}
}

func TestOwnSupervisorRestartsWithoutState(t *testing.T) {
	runFragile(t, func(k *clustertest.Kit, to actor.Ref[string]) {
		to.Tell("error")
		wantFragile(k, to, "0 0")
	}, sharding.WithSupervisor(actor.Backoff{}))
}

// The lapse of the lease cancels the handler's context.
func TestBriefPartitionKeepsState(t *testing.T) {
	runFragile(t, func(k *clustertest.Kit, to actor.Ref[string]) {
		to.Tell("call")
		time.Sleep(50 * time.Millisecond)
		k.Split([]int{1, 2}, []int{3})
		time.Sleep(2500 * time.Millisecond)
		k.HealAll()
		wantFragile(k, to, "1 0")
	})
}

func TestStateMovesWhileItsEntityWaitsToRestart(t *testing.T) {
	for delay := range 4 {
		runFragile(t, func(k *clustertest.Kit, to actor.Ref[string]) {
			for range 200 {
				to.Tell("error")
			}
			time.Sleep(time.Duration(10+3*delay) * time.Millisecond)
			if err := k.Node(3).Close(); err != nil {
				k.T.Error(err)
			}
			wantFragile(k, to, "200 0")
		})
	}
}

func TestPassivationLetsChildrenFinish(t *testing.T) {
	var handled atomic.Int64
	slow := actor.Func(func(*actor.Context[int], int) error {
		time.Sleep(100 * time.Millisecond)
		handled.Add(1)
		return nil
	})
	kind := actor.NewKind("parent", func(string) actor.Behavior[int] {
		return actor.Func(func(c *actor.Context[int], n int) error {
			child, err := actor.Spawn(c, "", slow)
			for i := range n {
				child.Tell(i)
			}
			return err
		})()
	})
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(kind, sharding.PassivateAfter(time.Second))}}
	}, func(k *clustertest.Kit) {
		sharding.Ref(k.Node(1), kind, "a").Tell(70)
		k.Eventually("the passivation begins", func() bool { return sharding.Stats(k.Node(1)).Passivated == 1 })
		before := handled.Load()
		time.Sleep(10 * time.Second)
		if after := handled.Load(); before == 70 || after != 70 {
			k.T.Errorf("the child has handled %d of 70 messages, and %d before the passivation", after, before)
		}
	})
}

func TestRefusedIDIsShortenedInItsError(t *testing.T) {
	runWorkers(t, 1, func(w *workers) {
		_, err := actor.Ask[*number](w.T.Context(), w.ref(1, strings.Repeat("\n", 900_000)).With(wrapperspb.String("")))
		if !errors.Is(err, sharding.ErrBadID) || len(err.Error()) > 4<<10 || !strings.Contains(err.Error(), "512 bytes") {
			w.T.Errorf("got %d bytes: %.200v", len(fmt.Sprint(err)), err)
		}
	})
}
