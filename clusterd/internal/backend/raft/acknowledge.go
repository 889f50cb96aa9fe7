package raft

import (
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities"
)

// This file tells a shard actor how far its commands have come, so that it can release their answers.

func levelOf(l entities.Level) multiraft.Level {
	switch l {
	case entities.Async:
		return multiraft.Async
	case entities.All:
		return multiraft.All
	}
	return multiraft.Quorum
}

// handleAck records the outcome of a proposal.
func (dr *Driver) handleAck(a multiraft.Ack) {
	l := &dr.locals[a.Shard]
	l.unacked--
	if l.unacked == 0 {
		defer dr.handleDrained(int(a.Shard))
	}
	if l.run == 0 || a.Result != multiraft.Done {
		return
	}
	switch seq := a.ID >> levelBits; entities.Level(a.ID & (1<<levelBits - 1)) {
	case entities.All:
		l.progress.All = max(l.progress.All, seq)
		l.progress.Quorum = max(l.progress.Quorum, seq)
		l.runner.Advance(l.progress)
	case entities.Quorum:
		l.progress.Quorum = max(l.progress.Quorum, seq)
		l.runner.Advance(l.progress)
	}
}
