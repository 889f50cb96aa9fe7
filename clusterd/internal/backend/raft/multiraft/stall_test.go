package multiraft

import "time"

// stallDisks stalls one disk after another for seconds, while its node keeps running. Half of the stalls
// end with a crash.
func (w *world) stallDisks() {
	n, d := w.nodes[w.rng.IntN(len(w.nodes))], time.Second+w.upTo(2*time.Second)
	if !w.mild {
		w.tracef("the disk of n%d stalls for %v", n.at, d)
		n.lag = w.now.Add(d)
	}
	w.after(d, func() {
		if !w.mild && n.m != nil && w.rng.IntN(2) == 0 {
			n.crash()
			w.after(w.upTo(50*time.Millisecond), n.restart)
		}
		w.after(w.upTo(2*time.Second), w.stallDisks)
	})
}

// checkTermIsDurable: a leader has stored its term, or it could lead that term again after a crash.
func (w *world) checkTermIsDurable(n *simNode) {
	if n.m == nil || w.prompt || w.without == recordedRules {
		return
	}
	for _, g := range n.m.leading {
		if stored := n.disk.shard(g.shard).term; stored < g.term {
			w.failf("shard %d: n%d leads term %d, but has stored term %d", g.shard, n.at, g.term, stored)
		}
	}
}
