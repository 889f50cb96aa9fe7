package clusterd

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
)

// A node gets no events for the removals that precede its admission. They still end its watches.
func TestWatchOfNodeRemovedBeforeJoin(t *testing.T) {
	for _, restarted := range []bool{false, true} {
		t.Run(fmt.Sprint("restarted=", restarted), func(t *testing.T) {
			nodeTest(t, func(t *testing.T, c *cluster) {
				spawn := func(n *Node) (*watching, actor.Ref[string]) {
					w := &watching{}
					ref, err := actor.Spawn(n.System(), "", func() actor.Behavior[string] { return w })
					if err != nil {
						t.Fatal(err)
					}
					return w, ref
				}
				nodes := c.startAll("a:1", "b:1", "x:1")
				c.sees(nodes[0], "a:1", "b:1", "x:1")
				c.isolate(true, "y:1", "a:1", "b:1")
				late := c.start(c.config("y:1"))
				watch := func(n *Node) *watching {
					_, target := spawn(n)
					w, ref := spawn(late)
					ref.Tell(target.String())
					return w
				}
				ofLive, ofRemoved := watch(nodes[0]), watch(nodes[2])
				time.Sleep(time.Second)

				c.crash(nodes[2])
				c.sees(nodes[0], "a:1", "b:1")
				if restarted {
					c.ready(c.start(c.config("x:1")))
				}
				c.isolate(false, "y:1", "a:1", "b:1")
				c.ready(late)
				time.Sleep(time.Second)
				if got := ofRemoved.heard(); got != 1 {
					t.Errorf("got %d Terminated for the removed node, want 1", got)
				}
				if got := ofLive.heard(); got != 0 {
					t.Errorf("got %d Terminated for a live node, want 0", got)
				}
			})
		})
	}
}
