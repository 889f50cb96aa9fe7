package raft

import (
	"testing"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// TestLastAcksCountWhenATermEnds: a primary ends its term in the same step in which
// its last command reached its level. Whoever waits for that command is answered,
// not told that the outcome is unknown.
func TestLastAcksCountWhenATermEnds(t *testing.T) {
	dr := newManualDriver(t, nil)
	h := new(recordingShard)
	l := &dr.locals[0]
	l.runner, l.primary = h, runningPrimary(2, 5)
	l.primary.Applied(&durablepb.Command{Run: l.primary.Run(), Seq: 5})
	for seq := range uint64(4) {
		l.primary.Acked(ackOf(seq+1, entities.Quorum))
	}
	dr.handleReady(dr.leases.base, multiraft.Ready{
		Roles: []multiraft.RoleChange{{Shard: 0, Role: multiraft.Replica, Term: 3}},
		Acks:  []multiraft.Ack{{Shard: 0, ID: 5<<2 | uint64(entities.Quorum), Result: multiraft.Done}},
	})
	if n := len(h.changes); n != 1 || h.changes[0].run != 0 {
		t.Fatalf("turns of the home: got %+v, want the end of its run", h.changes)
	}
	if got := h.changes[0].last.Quorum; got != 5 {
		t.Errorf("commands known to be safe at the end: got %d, want 5", got)
	}
	if l.primary.Running() || l.primary.Unacked() != 0 {
		t.Errorf("after the end: running %t, %d open, want none", l.primary.Running(), l.primary.Unacked())
	}
}
