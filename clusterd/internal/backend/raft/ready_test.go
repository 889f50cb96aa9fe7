package raft

import (
	"testing"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities"
)

// TestLastAcksCountWhenATermEnds: a primary ends its term in the same step in which
// its last command reached its level. Whoever waits for that command is answered,
// not told that the outcome is unknown.
func TestLastAcksCountWhenATermEnds(t *testing.T) {
	dr := newManualDriver(t, nil)
	h := new(recordingShard)
	l := &dr.locals[0]
	l.runner, l.role, l.run, l.unacked = h, multiraft.RoleChange{Role: multiraft.Primary, Term: 2}, 9, 1
	l.progress = entities.Progress{Accepted: 5, Applied: 5, Quorum: 4}
	dr.handleReady(dr.base, multiraft.Ready{
		Roles: []multiraft.RoleChange{{Shard: 0, Role: multiraft.Replica, Term: 3}},
		Acks:  []multiraft.Ack{{Shard: 0, ID: 5<<2 | uint64(entities.Quorum), Result: multiraft.Done}},
	})
	if n := len(h.changes); n != 1 || h.changes[0].run != 0 {
		t.Fatalf("turns of the home: got %+v, want the end of its run", h.changes)
	}
	if got := h.changes[0].last.Quorum; got != 5 {
		t.Errorf("commands known to be safe at the end: got %d, want 5", got)
	}
	if l.run != 0 || l.unacked != 0 {
		t.Errorf("after the end: run %d, %d open, want none", l.run, l.unacked)
	}
}
