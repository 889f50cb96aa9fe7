package movetest

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// pipeline passes each job through two children, and counts it when the result returns.
type pipeline struct {
	sharding.Movable[counter]
	done  *atomic.Int64
	first actor.Ref[note]
}

func (p *pipeline) Started(c *actor.Context[note]) (err error) {
	p.first = c.Self()
	for range 2 {
		next := p.first
		if p.first, err = actor.Spawn(c, "", actor.Func(func(*actor.Context[note], note) error {
			time.Sleep(10 * time.Millisecond)
			next.Tell(note{Op: "done"})
			return nil
		})); err != nil {
			return err
		}
	}
	return nil
}

func (p *pipeline) Receive(_ *actor.Context[note], m note) error {
	if m.Op == "done" {
		p.done.Add(1)
	} else {
		p.first.Tell(m)
	}
	return nil
}

// Stopped makes a leave stop a spawned pipeline early.
func (*pipeline) Stopped(*actor.Context[note], error) {}

func TestPipelineOfChildrenFinishes(t *testing.T) {
	shutDown := func(k *clustertest.Kit, _ actor.Kind[note], _ []string) {
		if err := k.Node(1).Shutdown(k.T.Context()); err != nil {
			k.T.Error(err)
		}
		if <-k.Node(3).Done(); k.Node(3).Err() != nil {
			k.T.Error(k.Node(3).Err())
		}
	}
	for name, stop := range map[string]cause{"leave": byLeave, "join": byJoin, "shutdown": shutDown} {
		t.Run(name, func(t *testing.T) {
			var done atomic.Int64
			kind := actor.NewKind("pipeline", func(string) actor.Behavior[note] {
				return &pipeline{done: &done}
			})
			run(t, hosting(kind), func(k *clustertest.Kit) {
				spawned, err := actor.Spawn(k.Node(3).System(), "", func() actor.Behavior[note] { return kind.New("") })
				if err != nil {
					k.T.Fatal(err)
				}
				ids := idsOn(k, kind, 3, 19)
				for range 200 {
					spawned.Tell(note{})
					for _, id := range ids {
						sharding.Ref(k.Node(1), kind, id).Tell(note{})
					}
				}
				time.Sleep(100 * time.Millisecond)
				stop(k, kind, ids)
				if time.Sleep(10 * time.Second); done.Load() != 20*200 {
					k.T.Errorf("%d jobs have finished, want %d", done.Load(), 20*200)
				}
			})
		})
	}
}

// forgetful has a Started without its result.
type forgetful struct{ thing }

func (*forgetful) Started(*actor.Context[note]) {}

func TestEntityWithMistypedStartedDoesNotStart(t *testing.T) {
	kind := actor.NewKind("forgetful", func(string) actor.Behavior[note] {
		return &forgetful{thing{handle: func(_ *thing, c *actor.Context[note], _ note) { c.Reply(0) }}}
	})
	run(t, hosting(kind), func(k *clustertest.Kit) {
		if _, err := ask(sharding.Ref(k.Node(1), kind, "a"), ""); err == nil || !strings.Contains(err.Error(), "method Started is") {
			k.T.Errorf("got %v, want an error that names the method", err)
		}
	})
}
