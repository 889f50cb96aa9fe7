package multiraft

import (
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

// rewinds has disks go back: a copy of some disk is made, and some time later it takes
// the place of what that disk has become.
func (w *world) rewinds() {
	w.after(w.upTo(3*time.Second), func() {
		n := w.nodes[w.rng.IntN(len(w.nodes))]
		id, old := n.id, n.disk.clone()
		w.after(w.upTo(4*time.Second), func() {
			if !w.mild && n.id == id && w.mayForget(n) {
				n.rewind(old)
			}
			w.rewinds()
		})
	})
}

// rewind puts an old copy in the place of a disk.
func (n *simNode) rewind(old *disk) {
	if n.m != nil {
		n.crash()
	}
	n.w.tracef("rewind n%d id %d", n.at, n.id)
	n.w.stats.rewinds++
	n.disk, n.copied = old, true
	n.w.after(n.w.upTo(time.Second), n.restart)
}

// mayForget tells whether a majority of the other disks of each shard is whole without
// this one.
func (w *world) mayForget(n *simNode) bool {
	for shard := range uint32(w.shards) {
		c, whole := w.conf[shard], 0
		if c.Epoch == 0 || w.changes(shard) {
			return false
		}
		if !slices.Contains(c.Replicas, n.id) {
			continue
		}
		for _, id := range c.Replicas {
			if o := w.byID(id); o != nil && o != n && !o.copied && o.disk.shard(shard).snap.Index > 0 && !o.takesForOnlyVoter(n) {
				whole++
			}
		}
		if len(c.Replicas) < 2 || whole <= (len(c.Replicas)-1)/2 {
			return false
		}
	}
	return true
}

// waitsForLost tells whether a replica has to recover, and half of the other voters have lost their
// disks. Only these may know what it acknowledged, so no primary is promised. The faults avoid that
// at first, but a disk is a copy until all its shards are filled, and each restart asks anew.
func (w *world) waitsForLost(shard uint32) bool {
	var voters, copies []uint64 // the newest voters that a replica knows now: a crash may have undone a commit
	index := uint64(0)
	for _, n := range w.nodes {
		if n.m == nil || n.m.groups[shard] == nil {
			continue
		}
		g := n.m.groups[shard]
		if g.conf.index > index {
			index, voters = g.conf.index, g.conf.voters
		}
		if g.recovering {
			copies = append(copies, n.id)
		}
	}
	if len(voters) == 1 && slices.Contains(copies, voters[0]) { // it asks every node that it knows
		asked := w.byID(voters[0]).m.groups[shard].possibleMembers()
		return slices.ContainsFunc(asked, func(id uint64) bool { return w.ghosts[id] != nil })
	}
	lost := len(slices.DeleteFunc(slices.Clone(voters), func(id uint64) bool { return w.ghosts[id] == nil }))
	return lost > 0 && 2*lost >= len(voters)-1 && len(minus(voters, copies)) < len(voters)
}

// waitsForBlank reports whether a shard has no leader, one voter of its newest log has to recover, and
// half of the others are blank. No primary is promised then: see TestRecoveryDoesNotCountBlankVoter.
// mayForget avoids that, but a leader may propose a removal after the disk has gone back.
func (w *world) waitsForBlank(shard uint32) bool {
	var newest *group
	var copies, blanks []uint64
	for _, n := range w.nodes {
		if n.m == nil || n.m.groups[shard] == nil {
			continue
		}
		g := n.m.groups[shard]
		switch {
		case g.isLeader():
			return false
		case g.recovering:
			copies = append(copies, n.id)
		case g.blank():
			blanks = append(blanks, n.id)
		case newest == nil || newest.lastPosition().less(g.lastPosition()):
			newest = g
		}
	}
	if newest == nil {
		return false
	}
	voters, _ := newest.votersInLog()
	blank := len(voters) - len(minus(voters, blanks))
	return blank > 0 && 2*blank >= len(voters)-1 && len(minus(voters, copies)) < len(voters)
}

// TestRestoredReplicaWaitsForLostDisk: of three voters one has lost its disk, and one restarts as a
// copy. The third may lack what these two acknowledged, so the shard must not get a primary.
func TestRestoredReplicaWaitsForLostDisk(t *testing.T) {
	race.SkipPure(t)
	w := newWorld(1, rules{})
	w.create(Create{Shard: 0, Group: 100, Members: []uint64{1, 2, 3}})
	w.run(5 * time.Second)
	lost, copied := w.nodes[0], w.nodes[1]
	lost.crash()
	w.nextID++
	w.ghosts[lost.id], lost.disk, lost.id = lost.disk, newDisk(), w.nextID
	lost.restart()
	copied.rewind(copied.disk.clone())
	w.run(10 * time.Second)
	if w.err != nil || !w.waitsForLost(0) {
		t.Fatalf("got %v, want a run that ends with the shard waiting", w.err)
	}
	for _, n := range w.nodes {
		if n.m.CanServe(0, n.clock()) {
			t.Errorf("n%d serves the shard", n.at)
		}
	}
}
