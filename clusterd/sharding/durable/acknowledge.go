package durable

import "github.com/pando-go/pando/clusterd/sharding/internal/multiraft"

// This file tells a home how far its commands have come, so that it can release their answers.

// progress is how far a run's commands have come: into the log of the primary, into
// the shard's state, and, for those that asked for it, to a level. A command that is
// applied is on a majority, but only an acknowledgement says that the primary's lease
// held, and that a change of the configuration under way does not matter.
type progress struct{ accepted, applied, quorum, all uint64 }

func levelOf(l Level) multiraft.Level {
	switch l {
	case Async:
		return multiraft.Async
	case All:
		return multiraft.All
	}
	return multiraft.Quorum
}

// handleAck records the outcome of a proposal.
func (sh *shell) handleAck(a multiraft.Ack) {
	l := &sh.locals[a.Shard]
	l.unacked--
	if l.unacked == 0 {
		defer sh.handleDrained(int(a.Shard))
	}
	if l.run == 0 || a.Result != multiraft.Done {
		return
	}
	switch seq := a.ID >> levelBits; Level(a.ID & (1<<levelBits - 1)) {
	case All:
		l.progress.all = max(l.progress.all, seq)
		l.progress.quorum = max(l.progress.quorum, seq)
		sh.notifyProgress(l)
	case Quorum:
		l.progress.quorum = max(l.progress.quorum, seq)
		sh.notifyProgress(l)
	}
}

// notifyProgress passes a shard's progress to its home.
func (sh *shell) notifyProgress(l *localShard) {
	told := l.progress
	l.home.notify(func(n *updates) { n.progress = told })
}

// notifyAccepted is notifyProgress for a command that the log has just accepted. At Quorum nothing
// usually waits for that, and the home sleeps until the command is applied.
func (sh *shell) notifyAccepted(l *localShard) {
	l.home.update(func(n *updates) bool {
		n.progress = l.progress
		return l.home.awaitsAccepted
	})
}

// awaitAccepted has the home woken once the log accepts a command, if outputs or the draft wait for that.
func (h *home) awaitAccepted() {
	if h.awaitsAccepted || len(h.held[Async]) == 0 && h.draft.GetSeq() <= h.reached[Async]+1 {
		return
	}
	h.update(func(n *updates) bool {
		h.awaitsAccepted = true
		return n.progress.accepted > h.reached[Async]
	})
}
