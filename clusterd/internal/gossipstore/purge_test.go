package gossipstore

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/clusterd/internal/testsupport/swarm"
)

// retain lets tombstones stay for longer than w.keep, while there are at most so many.
func (w *world) retain(d time.Duration, tombstones int) *world {
	w.retention, w.retainedBytes = d, tombstones*(overhead+len("0000"))
	for _, p := range w.procs {
		p.m.cfg.Retention, p.m.cfg.RetainedBytes = w.retention, w.retainedBytes
	}
	return w
}

func (p *proc) deleteKeys(first, n int) {
	for i := range n {
		key := strconv.Itoa(1000 + first + i)
		p.write(Write{Table: "churn", Key: key})
		p.write(Write{Table: "churn", Key: key, Deleted: true})
	}
}

func (w *world) wantTombstones(when string, unowned, owned int) {
	for _, p := range w.procs {
		if t := &p.m.tree; t.tombstones.Len() != unowned || t.ownedTombstones.Len() != owned {
			w.fail("%s, %v has %d tombstones and %d owned ones, want %d and %d", when, p.node, t.tombstones.Len(), t.ownedTombstones.Len(), unowned, owned)
		}
	}
}

func TestTombstonesStayForTheRetentionOrUpToTheirSize(t *testing.T) {
	w := newWorld(1, 3, rules{}).retain(10*time.Minute, 100)
	w.play(5 * time.Second)
	p := w.procs[0]
	p.write(Write{Table: "subscriptions", Key: "k", Owned: true})
	p.write(Write{Table: "subscriptions", Key: "k", Owned: true, Deleted: true})
	p.deleteKeys(0, 10)
	w.play(w.keep - time.Second)
	w.wantTombstones("within GCGrace", 10, 1)
	w.play(5 * time.Second)
	w.wantTombstones("after GCGrace", 10, 0)
	w.play(9 * time.Minute)
	w.wantTombstones("within the retention", 10, 0)
	w.play(time.Minute)
	w.wantTombstones("after the retention", 0, 0)

	p.deleteKeys(0, 300)
	w.play(w.keep - time.Second)
	w.wantTombstones("after a burst", 300, 0)
	w.play(time.Minute)
	w.wantTombstones("once the burst is older than GCGrace", 100, 0)
	if p.m.lookup(keyHashOf("churn", "1299"), "churn", "1299") == nil || w.err != nil {
		t.Errorf("the newest tombstone is gone, or: %v", w.err)
	}
}

func TestRetainedTombstonesTakeNoRoomFromWrites(t *testing.T) {
	w := newWorld(1, 1, rules{}).retain(time.Hour, 100)
	w.play(time.Second)
	p := w.procs[0]
	p.m.cfg.MaxBytes = w.retainedBytes / 10
	p.deleteKeys(0, 100)
	if w.err != nil {
		t.Error(w.err)
	}
}

// Tombstones from before a full restart expire, and no member takes that for a purge that it has missed.
func TestInheritedTombstonesExpire(t *testing.T) {
	w := newWorld(1, 3, rules{}).retain(2*time.Minute, 100)
	w.keepDisks()
	w.play(5 * time.Second)
	for i := range 10 {
		w.procs[0].deleteKeys(i, 1)
		w.play(time.Second)
	}
	skew := time.Duration(w.procs[0].m.clock.read(w.procs[0].time()) - began.Add(w.now).UnixNano())
	w.view.Members = nil
	for _, p := range w.procs {
		p.skew = skew
		w.startByItsClock(p)
	}
	w.play(time.Minute)
	w.wantTombstones("within the retention", 10, 0)
	joinedAt := w.procs[0].m.joinedAt + w.procs[1].m.joinedAt + w.procs[2].m.joinedAt
	w.play(70 * time.Second)
	w.wantTombstones("after the retention", 0, 0)
	if again := joinedAt != w.procs[0].m.joinedAt+w.procs[1].m.joinedAt+w.procs[2].m.joinedAt; again || w.err != nil {
		t.Errorf("a member has copied the tables again: %t; error: %v", again, w.err)
	}
}

func TestFormerStateIsKeptForHalfOfTheRetention(t *testing.T) {
	for name, c := range map[string]struct {
		away      time.Duration
		deletions int
		kept      bool
	}{
		"in time":            {away: 110 * time.Second, kept: true},
		"too late":           {away: 130 * time.Second},
		"too many deletions": {away: 110 * time.Second, deletions: 200},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(1, 3, rules{}).retain(4*time.Minute, 100)
			w.play(30 * time.Second)
			w.play(time.Second, 1)
			w.procs[0].write(Write{Table: "t", Key: "k", Value: "v"})
			w.procs[1].deleteKeys(0, c.deletions)
			w.play(c.away)
			w.settle()
			if _, has := w.procs[1].m.Get("t", "k"); has != c.kept || w.procs[0].lost != boolInt(!c.kept) || w.err != nil {
				t.Errorf("got the write: %t, and %d lost ones, want it: %t; error: %v", has, w.procs[0].lost, c.kept, w.err)
			}
		})
	}
}

// unsubscribeWhileAway plays a node that returns with an owned row whose tombstone is purged.
func unsubscribeWhileAway(off rules) error {
	w := newWorld(1, 3, off).retain(time.Hour, 100)
	w.play(5 * time.Second)
	owner := w.procs[1]
	owner.write(Write{Table: "subscriptions", Key: "kept", Owned: true})
	owner.write(Write{Table: "subscriptions", Key: "ended", Owned: true})
	w.play(5 * time.Second)
	w.check()
	w.play(time.Second, 1)
	owner.write(Write{Table: "subscriptions", Key: "ended", Owned: true, Deleted: true})
	w.play(3 * w.keep)
	w.settle()
	if _, has := w.procs[0].m.Get("subscriptions", "kept"); !has {
		w.fail("%v lacks a row of %v", w.procs[0].node, owner.node)
	}
	return w.err
}

// purgeWhileCutOff plays a node and then a pair that are cut off. The pair deletes too many keys, and returns after the
// node has brought an old write.
func purgeWhileCutOff(off rules) error {
	w := newWorld(1, 6, off).retain(time.Hour, 100)
	w.play(30 * time.Second)
	first, second := w.procs[0], w.procs[1]
	w.play(time.Second, 1)
	first.write(Write{Table: "t", Key: "k", Value: "v"})
	w.play(time.Minute)
	w.play(time.Second, 1, 2, 2)
	second.deleteKeys(0, 200)
	w.play(2 * w.keep)
	w.play(10*time.Second, 0, 2, 2)
	w.settle()
	if _, has := second.m.Get("t", "k"); !has {
		w.fail("%v lacks the write of %v", second.node, first.node)
	}
	return w.err
}

// TestRandomWithRetention is TestRandom with a short GCGrace, a long retention, and room for few tombstones.
func TestRandomWithRetention(t *testing.T) {
	race.SkipPure(t)
	for seed := *firstFlag; seed < *firstFlag+*seedsFlag; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			trait := swarm.Traits(seed)
			w := newWorld(seed, 2+int(trait()%6), rules{}).retain(2*time.Minute, 1+int(trait()%8))
			w.keep = 8 * time.Second
			for _, p := range w.procs {
				p.m.cfg.GCGrace = w.keep
			}
			if err := playRandomly(w, trait); err != nil {
				t.Error(err)
			}
		})
	}
}
