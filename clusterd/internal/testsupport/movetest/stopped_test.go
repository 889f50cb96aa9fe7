package movetest

import (
	"context"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// batcher collects notes, and passes them to a function when it stops.
type batcher struct {
	batch []note
	flush func(note)
}

func (b *batcher) Receive(_ *actor.Context[note], m note) error {
	b.batch = append(b.batch, m)
	return nil
}

func (b *batcher) Stopped(*actor.Context[note], error) {
	for _, m := range b.batch {
		b.flush(m)
	}
}

func spawnBatcher(k *clustertest.Kit, in actor.Spawner, flush func(note)) actor.Ref[note] {
	ref, err := actor.Spawn(in, "", func() actor.Behavior[note] { return &batcher{flush: flush} })
	if err != nil {
		k.T.Error(err)
	}
	return ref
}

func TestLeaveDeliversWhatStoppedSends(t *testing.T) {
	l := newLedger()
	kind := things("sink", func(_ *thing, c *actor.Context[note], m note) {
		if l.receive(m); m.Op == "ask" {
			c.Reply(1)
		}
	})
	run(t, hosting(kind), func(k *clustertest.Kit) {
		sys, sink := k.Node(3).System(), spawn(k, 1, 3, l.record)
		entity := sharding.Ref(k.Node(3), kind, idsOn(k, kind, 3, 1)[0])
		var child actor.Ref[note]
		parent := spawn(k, 3, 3, func(c *actor.Context[note], m note) {
			if child.IsZero() {
				child = spawnBatcher(k, c, sink.Tell)
			}
			child.Tell(m)
		})
		for stream, to := range map[string]actor.Ref[note]{
			"actor":  spawnBatcher(k, sys, sink.Tell),
			"entity": spawnBatcher(k, sys, entity.Tell),
			"relay":  spawnBatcher(k, sys, spawn(k, 3, 3, slowRelay(50*time.Millisecond, sink)).Tell),
			"child":  parent,
			"ask": spawnBatcher(k, sys, func(m note) {
				m.Op = "ask"
				if _, err := actor.Ask[int](context.Background(), entity.With(m).Within(time.Second)); err != nil {
					k.T.Error(err)
				}
			}),
		} {
			for range 10 {
				to.Tell(l.next(stream, 0))
			}
		}
		k.Slow(1, 3, 5*time.Millisecond)
		byLeave(k, kind, nil)
		l.check(k.T)
	})
}

func TestLeaveFailsIfStoppedTakesTooLong(t *testing.T) {
	run(t, nil, func(k *clustertest.Kit) {
		spawnBatcher(k, k.Node(3).System(), func(note) { time.Sleep(7 * time.Second) }).Tell(note{})
		expectLeaveError(k, leave(k, 3), "its time has run out")
	})
}

func TestAfterLeaveFollowsStoppedAndCanUseOtherActors(t *testing.T) {
	for _, nodes := range []int{1, 3} {
		clustertest.Run(t, nodes, nil, func(k *clustertest.Kit) {
			flushed, hookRan := 0, false
			store := spawn(k, 1, 1, func(c *actor.Context[note], m note) {
				if m.Op == "get" {
					c.Reply(flushed)
				} else {
					flushed++
				}
			})
			spawnBatcher(k, k.Node(1).System(), store.Tell).Tell(note{})
			k.Node(1).OnLeave(clusterd.AfterLeave, "store", func(context.Context) error {
				hookRan = true
				if n, err := ask(store, "get"); n != 1 || err != nil {
					k.T.Errorf("%d nodes: the hook got %d and %v, want 1", nodes, n, err)
				}
				return nil
			})
			if err := leave(k, 1); err != nil || !hookRan {
				k.T.Errorf("%d nodes: got error %v; the hook has run: %t", nodes, err, hookRan)
			}
		})
	}
}
