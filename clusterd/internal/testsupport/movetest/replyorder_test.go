package movetest

import (
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

const pages = 10

// sendPages sends pages of m.N bytes to m.To.
func sendPages(m note) {
	for range pages {
		m.To.Tell(note{Op: "page", Pad: make([]byte, m.N)})
	}
}

func TestReplyStaysBehindTells(t *testing.T) {
	for _, caller := range []string{"actor", "entity by Self", "entity by ref"} {
		for _, replier := range []string{"actor", "entity"} {
			t.Run(caller+"/"+replier, func(t *testing.T) { testReplyBehindTells(t, caller, replier) })
		}
	}
}

func testReplyBehindTells(t *testing.T, caller, replier string) {
	var exporter actor.Ref[note]
	var result chan int
	export := func(c *actor.Context[note], m note) { sendPages(m); c.Reply(pages) }
	receive := func(got *int, c *actor.Context[note], m note) {
		if m.Op == "page" {
			*got++
			return
		}
		if caller != "entity by ref" {
			m.To = c.Self()
		}
		actor.AskThen(c, exporter.With(m), time.Minute, func(int, error) note { result <- *got; return c.None() })
	}
	callers := things("caller", func(b *thing, c *actor.Context[note], m note) { receive(&b.State.N, c, m) })
	exporters := things("exporter", func(_ *thing, c *actor.Context[note], m note) { export(c, m) })
	run(t, hosting(callers, exporters), func(k *clustertest.Kit) {
		k.Slow(1, 2, 5*time.Millisecond)
		exporter, result = spawn(k, 2, 1, export), make(chan int, 1)
		if replier == "entity" {
			exporter = sharding.Ref(k.Node(1), exporters, idsOn(k, exporters, 2, 1)[0])
		}
		for i, id := range idsOn(k, callers, 1, 6) { // they use all lanes
			to := sharding.Ref(k.Node(1), callers, id)
			if got := 0; caller == "actor" {
				to = spawn(k, 1, 1, func(c *actor.Context[note], m note) { receive(&got, c, m) })
			}
			to.Tell(note{To: to, N: chunk / 2 * (1 + i%2*3)}) // in batches, and in fragments
			if n := <-result; n != pages {
				k.T.Errorf("caller %d had %d of %d pages when it got the reply", i, n, pages)
			}
		}
	})
}

// The routes of a new member must not hold back its first tells while its replies go ahead.
func TestReplyOfANewMemberStaysBehindItsTells(t *testing.T) {
	var exporter actor.Ref[note]
	var result chan int
	kind := things("caller", func(b *thing, c *actor.Context[note], m note) {
		if m.Op == "page" {
			b.State.N++
			return
		}
		actor.AskThen(c, exporter.With(m), time.Minute, func(int, error) note { result <- b.State.N; return c.None() })
	})
	run(t, hosting(kind), func(k *clustertest.Kit) {
		byJoin(k, kind, nil) // all slots of node 4 have moved
		byJoin(k, kind, nil)
		k.Slow(4, 5, 5*time.Millisecond)
		exporter, result = spawn(k, 5, 4, func(c *actor.Context[note], m note) { sendPages(m); c.Reply(pages) }), make(chan int, 1)
		to := sharding.Ref(k.Node(4), kind, idsOn(k, kind, 4, 1)[0])
		to.Tell(note{To: to})
		if n := <-result; n != pages {
			k.T.Errorf("the entity had %d of %d pages when it got the reply", n, pages)
		}
	})
}

func TestReplyToCallerOutsideActorsPassesAFlood(t *testing.T) {
	run(t, nil, func(k *clustertest.Kit) {
		k.Slow(1, 2, far)
		echo := spawn(k, 2, 1, func(c *actor.Context[note], _ note) { c.Reply(1) })
		for range 8 {
			sendPages(note{To: spawn(k, 1, 2, func(*actor.Context[note], note) {}), N: chunk / 2})
		}
		began := time.Now()
		if _, err := ask(echo, ""); err != nil || time.Since(began) > 10*far {
			k.T.Errorf("the ask returned %v after %v, want a reply within %v", err, time.Since(began), 10*far)
		}
	})
}

// pageWatcher counts the pages that it gets before Terminated.
type pageWatcher struct {
	sender actor.Ref[note]
	got    int
	result chan<- int
}

func (w *pageWatcher) Receive(c *actor.Context[note], m note) error {
	if m.Op == "page" {
		w.got++
		return nil
	}
	c.Watch(w.sender)
	w.sender.Tell(m)
	return nil
}

func (w *pageWatcher) Terminated(*actor.Context[note], actor.Gone) error {
	w.result <- w.got
	return nil
}

func TestTerminatedStaysBehindTellsOfAnotherNode(t *testing.T) {
	for _, watcher := range []string{"actor", "entity"} {
		t.Run(watcher, func(t *testing.T) {
			var next pageWatcher
			kind := actor.NewKind("watcher", func(string) actor.Behavior[note] { return new(next) })
			run(t, hosting(kind), func(k *clustertest.Kit) {
				k.Slow(1, 2, 5*time.Millisecond)
				result := make(chan int, 1)
				for i, id := range idsOn(k, kind, 1, 6) {
					sender := spawn(k, 2, 1, func(c *actor.Context[note], m note) {
						time.Sleep(far) // the watch arrives
						sendPages(m)
						c.Stop()
					})
					next = pageWatcher{sender: sender, result: result}
					to := sharding.Ref(k.Node(1), kind, id)
					if watcher == "actor" {
						to, _ = actor.Spawn(k.Node(1).System(), "", func() actor.Behavior[note] { return new(next) })
					}
					to.Tell(note{To: to, N: chunk / 2 * (1 + i%2*3)})
					if n := <-result; n != pages {
						k.T.Errorf("watcher %d had %d of %d pages when it got Terminated", i, n, pages)
					}
				}
			})
		})
	}
}
