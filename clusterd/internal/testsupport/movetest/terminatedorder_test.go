package movetest

import (
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// lastWords counts its notes, and reports their number when the actor that it watches has stopped.
type lastWords struct {
	sharding.Movable[counter]
	report func(int)
}

func (b *lastWords) Receive(c *actor.Context[note], m note) error {
	if m.Op == "watch" {
		c.Watch(m.To)
	} else {
		b.State.N++
	}
	return nil
}

func (b *lastWords) Terminated(*actor.Context[note], actor.Gone) error {
	b.report(b.State.N)
	return nil
}

// The senders reach the old home slowly and the new one quickly, and stop at different moments of the move.
func TestTerminatedStaysBehindTellsToAMovingEntity(t *testing.T) {
	const senders = 40
	var counts chan int
	kind := actor.NewKind("watcher", func(string) actor.Behavior[note] {
		return &lastWords{report: func(n int) { counts <- n }}
	})
	run(t, hosting(kind), func(k *clustertest.Kit) {
		counts = make(chan int, senders)
		var refs []actor.Ref[note]
		for _, id := range idsOn(k, kind, 3, senders) {
			watcher := sharding.Ref(k.Node(2), kind, id)
			sender := spawn(k, 2, 2, func(c *actor.Context[note], m note) {
				watcher.Tell(m)
				c.Stop()
			})
			watcher.Tell(note{Op: "watch", To: sender})
			refs = append(refs, sender)
		}
		time.Sleep(time.Second)
		k.Slow(2, 3, far)
		for i, sender := range refs {
			time.AfterFunc(time.Duration(i)*far/4, func() { sender.Tell(note{}) })
		}
		byLeave(k, kind, nil)
		for range senders {
			select {
			case n := <-counts:
				if n != 1 {
					k.T.Error("Terminated has overtaken the last tell")
				}
			case <-time.After(time.Minute):
				k.T.Fatal("a Terminated is lost")
			}
		}
	})
}
