package entities

import (
	"context"
	"fmt"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// updates is what the backend has reported and the shard actor has not yet read.
type updates struct {
	notified   bool        // a wake is in the mailbox
	runChanges []runChange // ends and begins of runs, in order
	progress   Progress    // of the run after them
}

// runChange is the end of a run, or the start of one.
type runChange struct {
	run   uint64            // that begins; 0 = one ends
	state *shardstate.State // what it begins with
	last  Progress          // of the one that ends
}

// BeginRun implements [Shard].
func (sa *shardActor) BeginRun(run uint64, state *shardstate.State) {
	sa.changeRun(runChange{run: run, state: state})
}

// EndRun implements [Shard].
func (sa *shardActor) EndRun(last Progress) { sa.changeRun(runChange{last: last}) }

func (sa *shardActor) changeRun(c runChange) {
	sa.watch.serving = c.run != 0
	sa.notify(func(n *updates) { n.runChanges, n.progress = append(n.runChanges, c), Progress{} })
}

// Advance implements [Shard].
func (sa *shardActor) Advance(p Progress) { sa.notify(func(n *updates) { n.progress = p }) }

// Accepted implements [Shard]. At Quorum the actor usually sleeps until the command is applied.
func (sa *shardActor) Accepted(p Progress) {
	sa.update(func(n *updates) bool {
		n.progress = p
		return sa.awaitsAccepted
	})
}

// awaitAccepted has the shard actor woken once the log accepts a command, if outputs or the batch wait for that.
func (sa *shardActor) awaitAccepted() {
	if sa.awaitsAccepted || len(sa.pending[Async]) == 0 && sa.batch.GetSeq() <= sa.reached[Async]+1 {
		return
	}
	sa.update(func(n *updates) bool {
		sa.awaitsAccepted = true
		return n.progress.Accepted > sa.reached[Async]
	})
}

// notify records an update and wakes the shard actor. Any goroutine.
func (sa *shardActor) notify(change func(*updates)) {
	sa.update(func(n *updates) bool { change(n); return true })
}

// update records an update, and wakes the shard actor if change says that it is urgent. Any goroutine.
func (sa *shardActor) update(change func(*updates) (urgent bool)) {
	sa.mu.Lock()
	tell := change(&sa.updates) && !sa.updates.notified
	sa.cancelIfRunEnded()
	sa.updates.notified = sa.updates.notified || tell
	sa.mu.Unlock()
	select {
	case sa.turns.nudge <- struct{}{}:
	default:
	}
	if tell {
		sa.self.Tell(wake{})
	}
}

// cancelIfRunEnded ends the run's context before the shard actor reads of that end: a behavior may be
// waiting for the context. Callers hold the lock.
func (sa *shardActor) cancelIfRunEnded() {
	if len(sa.updates.runChanges) > 0 && sa.cancel != nil {
		sa.cancel()
	}
}

// applyUpdates applies the backend's updates in their order.
func (sa *shardActor) applyUpdates() {
	sa.mu.Lock()
	n := sa.updates
	sa.updates.notified, sa.updates.runChanges, sa.awaitsAccepted = false, nil, false
	sa.mu.Unlock()
	for _, t := range n.runChanges {
		if t.run != 0 {
			sa.beginRun(t)
			sa.turns.beginFeed()
			continue
		}
		sa.advance(t.last)
		sa.endRun()
	}
	if sa.run != 0 {
		sa.advance(n.progress)
		sa.proposeParts()
	}
}

// beginRun opens a run: this node is the primary, and has applied all that earlier
// runs have committed.
func (sa *shardActor) beginRun(t runChange) {
	sa.run, sa.began, sa.state, sa.seq, sa.applied = t.run, time.Now(), t.state, 0, 0
	sa.state.RequeueFiring()
	sa.state.TrackReceivers()
	sa.queueAlwaysRunning()
	sa.deliveries, sa.lastSendNumber, sa.parked = deliveries{byReceiver: map[shardstate.Key]*destination{}}, 0, nil
	sa.lastTimerSeq.Store(0)
	sa.failedTimers, sa.receipts = nil, receipts{ledger: sa.state.Ledger()}
	sa.turns.beginRun()
	sa.asked, sa.reached = [levels]uint64{}, [levels]uint64{}
	term := t.run
	if sa.rt.cfg.without.term {
		term = 1
	}
	sa.mu.Lock()
	defer sa.mu.Unlock()
	sa.ctx, sa.cancel = context.WithCancel(router.WithTerm(context.Background(), fmt.Sprintf("%012x", sa.rt.backend.Generation()), term))
	sa.cancelIfRunEnded()
}

// endRun discards the run.
func (sa *shardActor) endRun() {
	if sa.run == 0 {
		return
	}
	sa.cancel()
	sa.run, sa.ended = 0, time.Now()
	sa.state.UntrackReceivers()
	sa.charge(-sa.cost)
	sa.inflight, sa.bytes, sa.batch, sa.snapshotting = nil, 0, pendingBatch{}, nil
	clear(sa.live)
	sa.lru.Init()
	sa.countLive()
	sa.returnUnfinished()
	sa.turns.endRun()
}
