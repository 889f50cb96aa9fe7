package durable

import (
	"testing"

	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
)

// TestLastAcksCountWhenATermEnds: a primary ends its term in the same step in which
// its last command reached its level. Whoever waits for that command is answered,
// not told that the outcome is unknown.
func TestLastAcksCountWhenATermEnds(t *testing.T) {
	svc := newStillService(t, Config{Shards: 1})
	sh, err := newShell(svc, false)
	if err != nil {
		t.Fatal(err)
	}
	svc.shell = sh
	h := &home{svc: svc, updates: updates{notified: true}} // nobody reads them but this test
	l := &sh.locals[0]
	l.home, l.role, l.run, l.unacked = h, multiraft.RoleChange{Role: multiraft.Primary, Term: 2}, 9, 1
	l.progress = progress{accepted: 5, applied: 5, quorum: 4}
	sh.handleReady(sh.base, multiraft.Ready{
		Roles: []multiraft.RoleChange{{Shard: 0, Role: multiraft.Replica, Term: 3}},
		Acks:  []multiraft.Ack{{Shard: 0, ID: 5<<2 | uint64(Quorum), Result: multiraft.Done}},
	})
	if n := len(h.updates.runChanges); n != 1 || h.updates.runChanges[0].run != 0 {
		t.Fatalf("turns of the home: got %+v, want the end of its run", h.updates.runChanges)
	}
	if got := h.updates.runChanges[0].last.quorum; got != 5 {
		t.Errorf("commands known to be safe at the end: got %d, want 5", got)
	}
	if l.run != 0 || l.unacked != 0 {
		t.Errorf("after the end: run %d, %d open, want none", l.run, l.unacked)
	}
}
