package router

import (
	"hash/maphash"
	"math/rand/v2"
	"slices"
)

// ledger is what one run of a saved entity knows of its copy. It does no I/O.
//
// Each run has its own random token, and the copy accepts writes with only one. A run that loads the copy claims it
// for its token. A run that gets its state from a move needs no claim: its first write replaces the token of a
// predecessor. From then on, the writes of all earlier runs are refused.
type ledger struct {
	Fence             // of the last write; the token is 0 if the entity must load
	replaces []uint64 // the predecessors' tokens, until a write is confirmed
	sums     sums     // of the copy's content; a part is 0 while it is unknown
	stored   bool     // the copy may have a state
}

// sums identify the parts of a content within this process.
type sums struct{ state, timers uint64 }

var sumSeed = maphash.MakeSeed()

// sumOf is never 0.
func sumOf(data []byte) uint64 { return maphash.Bytes(sumSeed, data) | 1 }

// newLedger returns the ledger of a new run, for a copy with an unknown content.
func newLedger(replaces []uint64, stored bool) ledger {
	return ledger{Token: rand.Uint64() | 1, replaces: replaces, stored: stored}
}

// begin returns the next write. It may overtake the previous one, or be overtaken by the next, so it has the state
// unless that is known to be in the copy.
func (l *ledger) begin(c Content, of sums) Write {
	if of.state == l.sums.state {
		c.Version, c.State = 0, nil
	} else {
		l.sums.state, l.stored = 0, true
	}
	if of.timers != l.sums.timers {
		l.sums.timers = 0
	}
	l.Seq++
	return Write{Content: c, Fence: l.Fence, Replaces: l.replaces}
}

// beginDelete returns a write that deletes the copy. If that fails, the copy may or may not exist.
func (l *ledger) beginDelete() Write {
	l.sums = sums{}
	l.Seq++
	return Write{Fence: l.Fence, Replaces: l.replaces, Delete: true}
}

// confirm records that the last write is committed.
func (l *ledger) confirm(of sums) { l.sums, l.replaces = of, nil }

// tokens returns those that the copy may have, for a successor. It omits this run's if that has never been used,
// so that the list stays short for an entity that only moves.
func (l *ledger) tokens() []uint64 {
	if l.Token == 0 || l.Seq == 0 && len(l.replaces) > 0 {
		return l.replaces
	}
	return append(slices.Clip(l.replaces), l.Token)
}
