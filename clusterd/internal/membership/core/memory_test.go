package core_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
)

// end returns the cause for which an incarnation ended, "" while it has not.
func (n *node) end() string {
	i := slices.IndexFunc(n.events, func(e engine.Event) bool { _, ok := e.(engine.SelfRemoved); return ok })
	if i < 0 {
		return ""
	}
	return n.events[i].(engine.SelfRemoved).Cause
}

// c is stopped while the others remove it, and all of them restart, one after the
// other: nobody whom it knows is left when it wakes.
func TestRemovedAndNobodyLeftToTellIt(t *testing.T) {
	const d = "127.0.0.1:7004"
	p := newPump(t)
	seeds := []string{a, b}
	for _, address := range []string{a, b, c, d} {
		p.up(address, seeds)
	}
	p.until(5*time.Second, "together", p.together)
	n := p.nodes[c]
	delete(p.nodes, c)
	p.until(10*time.Second, "without c", p.together)
	for _, address := range []string{a, b, d} {
		p.up(address, seeds)
		p.until(20*time.Second, "restarted", p.together)
	}
	p.nodes[c] = n
	n.Tick(p.now)
	p.drain(n)
	p.until(10*time.Second, "c knows", func() bool { return n.end() != "" })
	if got := n.end(); got != "unreachable" {
		t.Errorf("got %q, want the cause of the removal", got)
	}
	p.run(time.Second)
	if rd := n.Ready(); len(rd.Packets)+len(rd.Events) > 0 || !rd.Wake.IsZero() {
		t.Errorf("got %+v after the end, want nothing", rd)
	}
	delete(p.nodes, c)
	p.until(time.Second, "the others as before", p.together)
}

// Two of three restart at once, and come back to c.
func TestRestartedMajorityRejoinsSurvivor(t *testing.T) {
	p := newPump(t)
	seeds := []string{a, b}
	for _, address := range []string{a, b, c} {
		p.up(address, seeds)
	}
	p.until(5*time.Second, "together", p.together)
	id, n := p.nodes[c].Snapshot().Identity, p.nodes[c]
	p.up(a, seeds)
	p.up(b, seeds)
	p.until(10*time.Second, "together again", p.together)
	if got := n.end(); got != "" {
		t.Errorf("c ended: %s", got)
	}
	if got := p.nodes[a].Snapshot().Identity; got.Cluster != id.Cluster {
		t.Errorf("got cluster %v, want %v", got.Cluster, id.Cluster)
	}
	if !slices.ContainsFunc(n.notes, func(n core.Note) bool { return strings.Contains(n.Text, "restarted") }) {
		t.Error("got no note that says why")
	}
}

// While d joins, somebody else has had its address: a member that remembers him never
// talks to d again. It begins anew, above him. Who is Up is left to the others.
func TestJoinerRetriesAboveNewerUIDAtItsAddress(t *testing.T) {
	const d = "127.0.0.1:7004"
	p := newPump(t)
	seeds := []string{a, b}
	for _, address := range []string{a, b, c} {
		p.up(address, seeds)
	}
	p.until(5*time.Second, "together", p.together)
	refused := func(n *node) core.SendFailed {
		return core.SendFailed{To: p.nodes[a].self, Refused: "followed", Exceed: n.self.UID + 5}
	}
	n := p.up(d, seeds)
	p.until(5*time.Second, "let in", func() bool { return !n.Snapshot().Identity.IsZero() })
	p.step(n, refused(n))
	if got := n.end(); got != "replaced" {
		t.Errorf("joining: got end %q, want replaced", got)
	}
	if got, want := n.RejoinState().Exceed, n.self.UID+5; got != want {
		t.Errorf("got %d to exceed, want %d", got, want)
	}
	up := p.nodes[c]
	p.step(up, refused(up))
	if got := up.end(); got != "" {
		t.Errorf("up: got end %q, want none", got)
	}
}
