package primary

import (
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// A proposal's ID has its level in the low levelBits, and its command's sequence number in the others.
const levelBits = 2

var levels = [...]multiraft.Level{commitlog.Quorum: multiraft.Quorum, commitlog.Async: multiraft.Async, commitlog.All: multiraft.All}

// Input converts a proposal to the input of its Raft group.
func Input(p commitlog.Proposal) multiraft.Propose {
	return multiraft.Propose{Shard: uint32(p.Shard), ID: p.Command.GetSeq()<<levelBits | uint64(p.Level), Level: levels[p.Level], Data: p.Data}
}

// Unacked returns the number of open proposals.
func (s *State) Unacked() int { return s.unacked }

// Proposed records that the group has accepted a command of the serving run.
func (s *State) Proposed(cmd *durablepb.Command) {
	s.unacked++
	s.unapplied = append(s.unapplied, cmd)
	s.progress.Accepted = cmd.GetSeq()
}

// TakeCommand returns the command of a committed entry if this run has proposed it, and otherwise nil. It
// saves the primary from decoding its own commands.
func (s *State) TakeCommand(a multiraft.Apply) (cmd *durablepb.Command) {
	if len(s.unapplied) > 0 && s.unapplied[0].GetSeq() == a.ID>>levelBits {
		cmd, s.unapplied[0] = s.unapplied[0], nil
		if len(s.unapplied) == 1 {
			s.unapplied = s.unapplied[:0] // keep the slot for the next command
		} else {
			s.unapplied = s.unapplied[1:]
		}
	}
	return cmd
}

// Applied records that a command of any run has changed the replica.
func (s *State) Applied(cmd *durablepb.Command) (e Effects) {
	if !s.Running() || cmd.Run != s.run {
		return e
	}
	s.progress.Applied = cmd.Seq
	if s.phase == draining {
		e = s.Drain()
	}
	e.Advance = true
	return e
}

// Acked records the outcome of a proposal.
func (s *State) Acked(a multiraft.Ack) (e Effects) {
	s.unacked--
	if !s.Running() {
		return Effects{Begin: s.CanBegin()} // it may have been reelected with proposals still open
	}
	if s.phase == draining {
		e = s.Drain()
	}
	seq, level := a.ID>>levelBits, commitlog.Level(a.ID&(1<<levelBits-1))
	if a.Result != multiraft.Done || level == commitlog.Async {
		return e
	}
	if level == commitlog.All {
		s.progress.All = max(s.progress.All, seq)
	}
	s.progress.Quorum, e.Advance = max(s.progress.Quorum, seq), true
	return e
}
