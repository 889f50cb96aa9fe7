package postgres_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/pubsub"
)

func TestSystemGracefulStopLetsAttemptsFinish(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		nodes    int
		shutdown bool
	}{"leave": {2, false}, "last node": {1, false}, "cluster shutdown": {2, true}, "shutdown of one node": {1, true}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			backend, c := small.New(newDatabase(t).Pool), newCluster(t)
			c.leaveTimeout = 2 * time.Minute
			var busy *node
			for range test.nodes {
				busy = c.start(backend)
			}
			var began atomic.Int64
			id, gate := idIn(c.awaitShard(busy), "ada"), make(chan none)
			task := script(func(a *entity.Attempt) (string, error) {
				began.Add(1)
				err := await(a, gate)
				for shard := 0; shard < shards && err == nil; shard++ { // so the other node must still serve
					_, err = add.Call(a, a, idIn(shard, "bob"), 1)
				}
				return "done", err
			})
			c.do(id, func(t *turn) { work.Start(t, "", task) })
			c.eventually(func() error { return differs("attempts", began.Load(), 1) })

			time.AfterFunc(time.Second, func() { close(gate) }) // a hand-off takes less
			if test.shutdown {
				c.must(busy.Shutdown(c.Context()))
				<-busy.Done()
			}
			for len(c.nodes) > 0 {
				c.leave(c.nodes[len(c.nodes)-1])
			}
			c.start(backend)
			c.awaitAccount(id, 0, "done")
			c.must(differs("attempts", began.Load(), 1))
		})
	}
}

func TestSystemPublicationsStayOrderedAcrossMove(t *testing.T) {
	t.Parallel()
	backend, c := small.New(newDatabase(t).Pool), newCluster(t)
	c.topics = true
	c.start(backend)
	leaver, listener := c.start(backend), c.start(nil)
	id, topic := idIn(c.awaitShard(leaver), "ada"), pubsub.NewJSONTopic[int64]("numbers")
	var sent, last, late atomic.Int64
	subscriber, err := actor.Spawn(listener.System(), "", actor.Func(func(_ *actor.Context[int64], n int64) error {
		if last.Swap(n) > n {
			late.Add(1)
		}
		return nil
	}))
	c.must(err)
	topic.Subscribe(listener.Node, subscriber)
	publishUntil := func(done func() bool) {
		c.eventually(func() error {
			c.do(id, func(t *turn) { t.State.Balance++; entity.Publish(t, topic, sent.Add(1)) })
			return differs("done", done(), true)
		})
	}
	publishUntil(func() bool { return last.Load() > 0 })
	c.network.Slow(leaver.System().Address(), listener.System().Address(), 300*time.Millisecond)
	publishUntil(func() bool { return sent.Load() > last.Load()+1 })
	left := make(chan error, 1)
	go func() { left <- leaver.Close() }()
	publishUntil(func() bool { return len(left) > 0 })
	c.must(<-left)
	c.must(differs("late publications", late.Load(), 0))
}
