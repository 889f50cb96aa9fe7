package core_test

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/member"
)

const d = "127.0.0.1:7004"

func keeping(stores seedjoin.Stores) func(*core.Config) {
	return func(c *core.Config) {
		c.Join.Stores = stores
		c.Info.Meta = []member.Pair{{Key: core.StoresKey, Value: string(stores)}}
	}
}

// causes lists why a node was removed.
func (n *node) causes() (list []string) {
	for _, e := range n.events {
		if gone, ok := e.(engine.SelfRemoved); ok {
			list = append(list, gone.Cause)
		}
	}
	return list
}

// TestOneOfTwoJoinersWithDifferentDataLeaves: two nodes with different data are let into a cluster without
// any at the same moment, by members that know of neither. One of them leaves, and is
// not let in again: the others know by then what the cluster keeps.
func TestOneOfTwoJoinersWithDifferentDataLeaves(t *testing.T) {
	p := newPump(t)
	p.up(a, []string{a})
	p.up(b, []string{a})
	p.until(5*time.Second, "together", p.together)
	x, y := p.up(c, []string{a}, keeping("kv=1")), p.up(d, []string{b}, keeping("kv=2"))
	p.until(20*time.Second, "one has left", func() bool { return len(x.causes())+len(y.causes()) == 1 })
	gone, stays, stores := x, y, seedjoin.Stores("kv=1")
	if len(y.causes()) > 0 {
		gone, stays, stores = y, x, "kv=2"
	}
	if got := gone.causes()[0]; got != core.CauseOtherData {
		t.Errorf("cause %q, want %q", got, core.CauseOtherData)
	}
	rejoin := gone.RejoinState()
	delete(p.nodes, gone.self.Address)
	p.until(20*time.Second, "the others go on", p.together)
	again := p.up(gone.self.Address, []string{a, b}, keeping(stores), func(c *core.Config) { c.Former = rejoin })
	p.run(20 * time.Second)
	if !again.Snapshot().Identity.IsZero() || len(stays.causes()) > 0 {
		t.Errorf("it is let in again, or the other one has left: %v\n%s", stays.causes(), p.state())
	}
	delete(p.nodes, gone.self.Address)
	p.until(20*time.Second, "all others together", p.together)
}

// TestMemberWithoutDataRemembers: a node that keeps none was removed from a cluster that
// does. In its next life another cluster answers first: it does not join that.
func TestMemberWithoutDataRemembers(t *testing.T) {
	p := newPump(t)
	p.up(a, []string{a}, keeping("kv=1"))
	n := p.up(b, []string{a})
	p.until(5*time.Second, "together", p.together)
	p.step(p.nodes[a], membership.Down{Address: b})
	p.until(20*time.Second, "b is removed", func() bool { return len(n.causes()) > 0 })
	rejoin := n.RejoinState()
	delete(p.nodes, a)
	delete(p.nodes, b)
	p.up(c, []string{c}, keeping("kv=2"))
	p.until(5*time.Second, "the other cluster", p.together)
	n = p.up(b, []string{c, a}, func(c *core.Config) { c.Former = rejoin })
	p.run(20 * time.Second)
	if !n.Snapshot().Identity.IsZero() {
		t.Fatalf("b is in a cluster with other data\n%s", p.state())
	}
	own := p.up(a, []string{a}, keeping("kv=1"))
	p.until(60*time.Second, "b is back with its own", func() bool { return len(own.Snapshot().Members) == 2 })
}

// TestReplacedDataIsForgotten: the same, but what the cluster kept was in memory, and its
// nodes began anew without it.
func TestReplacedDataIsForgotten(t *testing.T) {
	p := newPump(t)
	p.up(a, []string{a}, keeping("kv=1"))
	n := p.up(b, []string{a})
	p.until(5*time.Second, "together", p.together)
	p.step(p.nodes[a], membership.Down{Address: b})
	p.until(20*time.Second, "b is removed", func() bool { return len(n.causes()) > 0 })
	rejoin := n.RejoinState()
	delete(p.nodes, b)
	p.up(a, []string{a}, keeping("kv=2"))
	p.run(5 * time.Second)
	p.up(b, []string{a}, func(c *core.Config) { c.Former = rejoin })
	p.until(20*time.Second, "together again", p.together)
}

// TestDataIsGivenUpOnce: a node has joined after a Yield, and has data again. It leaves because the
// cluster keeps other data. Nobody has given up what it has now.
func TestDataIsGivenUpOnce(t *testing.T) {
	p := newPump(t)
	p.up(a, []string{a})
	p.up(b, []string{a})
	p.until(5*time.Second, "together", p.together)
	yielded := func(c *core.Config) { c.Former.GivenUp = true }
	x, y := p.up(c, []string{a}, keeping("kv=1"), yielded), p.up(d, []string{b}, keeping("kv=2"), yielded)
	p.until(20*time.Second, "one has left", func() bool { return len(x.causes())+len(y.causes()) == 1 })
	if x.RejoinState().GivenUp || y.RejoinState().GivenUp {
		t.Error("the next incarnation gives its data up")
	}
}
