package entities

import (
	"fmt"
	"testing"
	"time"
)

func TestShardsShareTheNodesLiveLimit(t *testing.T) {
	k := newKind("sum", Quorum, func(string) Behavior[int64] { return &sum{} })
	a := newManualShard(t)
	b := newManualShard(t)
	b.rt = a.rt
	a.rt.cfg.MaxLivePerNode, a.rt.actors[0], a.sweepScheduled = 10, a, true
	use := func(sa *shardActor, add int64) {
		for i := range 30 {
			sa.handle(&call{kind: k, id: fmt.Sprint(i), msg: add})
		}
	}
	check := func(when string, wantA, wantB int) {
		t.Helper()
		if len(a.live) != wantA || len(b.live) != wantB {
			t.Fatalf("%s: the shards have %d and %d live entities, want %d and %d", when, len(a.live), len(b.live), wantA, wantB)
		}
	}
	use(a, 0)
	check("one busy shard", 10, 0)
	use(b, 0)
	if a.rt.Monitor(time.Now()); !a.updates.notified {
		t.Fatal("the idle shard was not woken")
	}
	deliverTo(t, a, wake{})
	check("two shards", 5, 5)
	b.endRun()
	use(a, 1)
	check("uncommitted changes", 30, 0)
	a.submit()
	a.Advance(Progress{Accepted: a.seq, Applied: a.seq, Quorum: a.seq})
	deliverTo(t, a, wake{})
	check("committed changes", 10, 0)
}
