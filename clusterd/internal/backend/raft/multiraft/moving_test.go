package multiraft

import (
	"slices"
	"time"
)

// A configuration change takes milliseconds, so faults at random times hardly ever hit one.

// keepMoving makes a new plan about once a second, and backs up some disks before each.
func (w *world) keepMoving() {
	w.after(w.upTo(2*time.Second), func() {
		if !w.mild {
			for _, n := range w.nodes {
				if w.rng.IntN(2) == 0 {
					n.backup = n.disk.clone()
				}
			}
			clear(w.cut)
			w.replan([]int{2, 3, 3, 3, 4, 5}[w.rng.IntN(6)])
		}
		w.keepMoving()
	})
}

// disturbChange sometimes has a fault follow when this node is to store a configuration change.
func (n *simNode) disturbChange(rd Ready) {
	w := n.w
	hasChange := func(wr Write) bool {
		return slices.ContainsFunc(wr.Entries, func(e Entry) bool { return e.Kind == Change })
	}
	if w.mild || !slices.ContainsFunc(rd.Writes, hasChange) || w.rng.IntN(6*w.shards) > 0 {
		return
	}
	w.after(w.upTo(8*time.Millisecond), func() {
		switch fault := w.rng.IntN(4); {
		case w.mild || n.m == nil:
		case fault == 0:
			w.isolate(n)
		case fault == 1:
			n.crash()
			w.after(w.upTo(time.Second), n.restart)
		case n.backup != nil && w.othersHaveAll(n):
			n.rewind(n.backup.clone())
		}
	})
}

// othersHaveAll tells whether no other disk is lost or a copy, and this node is no shard's only voter.
func (w *world) othersHaveAll(n *simNode) bool {
	for shard := range uint32(w.shards) {
		if c := w.conf[shard]; c.Epoch == 0 || slices.ContainsFunc(c.Replicas, func(id uint64) bool {
			o := w.byID(id)
			return o == nil || o.disk.shard(shard).snap.Index == 0
		}) {
			return false
		}
	}
	return len(w.ghosts) == 0 && !slices.ContainsFunc(w.nodes, func(o *simNode) bool { return o.copied || o.takesForOnlyVoter(n) })
}

// takesForOnlyVoter tells whether, by this node's disk, some shard may have no voter but that one.
func (n *simNode) takesForOnlyVoter(voter *simNode) bool {
	return slices.ContainsFunc(n.disk.clone().stored(), func(s Stored) bool {
		newest, committed := s.Voters()
		return slices.Equal(newest, []uint64{voter.id}) || slices.Equal(committed, []uint64{voter.id})
	})
}
