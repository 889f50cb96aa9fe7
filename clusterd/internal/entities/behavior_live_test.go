package entities

import (
	"fmt"
	"testing"
	"time"
)

func TestShardsShareTheNodesLiveLimit(t *testing.T) {
	k := newKind("sum", Quorum, func(string) Behavior[int64] { return &sum{} })
	a := newManualShard(t)
	b := newManualActor(a.shard.rt)
	a.shard.rt.shards[0].Store(a.shard)
	a.shard.rt.live.perNode, a.sweepScheduled = 10, true
	use := func(sa *shardActor, add int64) {
		for i := range 30 {
			sa.behaviors.handle(&call{kind: k, id: fmt.Sprint(i), msg: add})
		}
	}
	live := func(sa *shardActor) int {
		if sa.behaviors == nil {
			return 0
		}
		return sa.behaviors.live.len()
	}
	check := func(when string, wantA, wantB int) {
		t.Helper()
		if live(a) != wantA || live(b) != wantB {
			t.Fatalf("%s: the shards have %d and %d live entities, want %d and %d", when, live(a), live(b), wantA, wantB)
		}
	}
	use(a, 0)
	check("one busy shard", 10, 0)
	use(b, 0)
	if a.shard.rt.Monitor(time.Now()); !a.shard.woken {
		t.Fatal("the idle shard was not woken")
	}
	deliverTo(t, a, wake{})
	check("two shards", 5, 5)
	b.endRun(Progress{})
	use(a, 1)
	check("uncommitted changes", 30, 0)
	a.run.log.Submit()
	a.shard.Advance(Progress{Accepted: a.run.log.Seq(), Applied: a.run.log.Seq(), Quorum: a.run.log.Seq()})
	deliverTo(t, a, wake{})
	check("committed changes", 10, 0)
}
