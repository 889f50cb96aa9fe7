package replicated

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
)

// TestCounterPartThatAnotherHas: a node comes back without its former state, and copies from a member
// that lacks its last addition. Another member has that, and it counts once.
func TestCounterPartThatAnotherHas(t *testing.T) {
	c := threeCountersKeeping(t, 10*time.Minute)
	source, other, cut := c.nodes[0], c.nodes[2], c.nodes[1]
	c.run(time.Second, func() {})
	c.lost = func(to *counterNode, m *spreadpb.Packet) bool {
		return to == source && (m.From == other.self.UID || len(rowsOf(m)) > 0)
	}
	c.add(cut)
	c.run(time.Second, func() {})
	if source.sum.total != 3 || other.sum.total != 4 {
		t.Fatalf("the members count %d and %d, want 3 and 4", source.sum.total, other.sum.total)
	}
	cut.away = true
	c.decide()
	c.run(6*time.Minute, func() {})
	c.comeBack(cut)
	c.compact(time.Second, func() {})
	c.lost = nil
	c.compact(5*time.Second, func() {})
	c.all(4)()
}

// TestCounterBringsItsPartBackAtOnce: what a node has added during a cut is with the others as soon
// as it is back, at each step of taking over. It may end before it compacts.
func TestCounterBringsItsPartBackAtOnce(t *testing.T) {
	for _, away := range []time.Duration{6 * time.Second, 16 * time.Second, 26 * time.Second} {
		t.Run(away.String(), func(t *testing.T) {
			c := threeCounters(t)
			cut := c.cutAndAdd(1)
			c.compact(away, func() {})
			c.comeBack(cut)
			c.run(time.Second, func() {})
			c.start(1)
			c.run(time.Second, func() {})
			c.compact(time.Minute, c.all(4))
		})
	}
}

// TestCounterPartListedAsItComesBack: the oldest node lists a part before it hears that its node
// has brought back a newer number. The difference counts in the end, also if that oldest node ends.
func TestCounterPartListedAsItComesBack(t *testing.T) {
	for _, ends := range []bool{false, true} {
		c := threeCounters(t)
		c.compact(time.Minute, func() {})
		oldest, cut := c.nodes[0], c.cutAndAdd(1)
		c.add(c.nodes[2])
		c.run(15*time.Second, func() {})
		list := oldest.sum.takeOver(oldest.machine) // on its way until the node is back
		c.comeBack(cut)
		c.run(time.Second, func() {})
		c.write(oldest, list...)
		c.run(time.Second, func() {})
		if ends {
			c.run(5*time.Second, func() {})
			c.start(0)
		}
		c.compact(2*time.Minute, func() {
			for _, p := range cut.sum.parts {
				if got, listed := p.takenOver[partKey(2)]; listed && got.n != 1 {
					t.Fatalf("a list has %d for the part, want 1 as in the first", got.n)
				}
			}
		})
		c.all(5)()
	}
}

// TestCounterFromAStoreThatLags: a process comes back with an older number of its part than the
// others have. Theirs stays, at each step of taking over.
func TestCounterFromAStoreThatLags(t *testing.T) {
	for _, away := range []time.Duration{6 * time.Second, 16 * time.Second, 26 * time.Second, 36 * time.Second} {
		t.Run(away.String(), func(t *testing.T) {
			c := threeCounters(t)
			c.run(time.Second, func() {})
			n := c.nodes[1]
			c.add(n)
			memory, stored := n.machine.Checkpoint(), n.rows()
			c.add(n)
			c.run(time.Second, func() {})
			n.away = true
			c.decide()
			c.compact(away, func() {})
			c.nodes = slices.Delete(c.nodes, 1, 2)
			c.startFrom(memory, stored)
			c.run(time.Second, func() {})
			c.compact(time.Minute, c.all(5))
		})
	}
}

// TestCounterWhileItCopies: a node that was cut off for long gets the sum of parts that it still has
// one by one. It does not count both while it copies the rest.
func TestCounterWhileItCopies(t *testing.T) {
	c := threeCounters(t)
	for i := range 2000 {
		c.write(c.nodes[0], gossipstore.Write{Table: "t" + strconv.Itoa(i%100), Key: strconv.Itoa(i)})
	}
	c.run(time.Second, func() {})
	cut := c.nodes[1]
	cut.away = true
	c.decide()
	c.compact(time.Minute, c.all(3))
	c.lost = func(*counterNode, *spreadpb.Packet) bool { c.all(3)(); return false } // looks between any two messages
	c.comeBack(cut)
	c.compact(5*time.Second, c.all(3))
}

// TestCounterWhileItCatchesUp: after the end of all, the first node has an old store with single parts.
// It does not count them beside their sum, which it copies from a node with a better store.
func TestCounterWhileItCatchesUp(t *testing.T) {
	c := threeCounters(t)
	c.run(time.Second, func() {})
	worse, worseRows := c.nodes[1].machine.Checkpoint(), c.nodes[1].rows()
	c.start(1)
	c.compact(time.Minute, func() {})
	better, betterRows := c.nodes[0].machine.Checkpoint(), c.nodes[0].rows()
	for i := range 2000 {
		betterRows = append(betterRows, gossipstore.EntryOf((&gossipstore.Entry{Table: "t" + strconv.Itoa(i%100), Key: strconv.Itoa(i), Stamp: gossipstore.Stamp{Time: better.Time, Node: 1}}).Row()))
	}
	c.nodes = nil
	c.startFrom(worse, worseRows)
	c.run(time.Second, c.all(3))
	c.startFrom(better, betterRows)
	c.lost = func(*counterNode, *spreadpb.Packet) bool { c.all(3)(); return false } // looks between any two messages
	c.run(3*time.Second, c.all(3))
	if got := c.nodes[0].machine.TotalSize().Keys; got < 2000 {
		t.Errorf("the first node has %d keys, want all of the better store", got)
	}
}

// startFrom adds a process with a store.
func (c *counters) startFrom(memory *spreadpb.Checkpoint, rows []*gossipstore.Entry) {
	n := c.newNode(len(c.nodes))
	n.machine.Restore(c.now, memory, rows)
	n.machine.All(counterTable, func(e *gossipstore.Entry) { n.sum.handleChange(nil, e) })
	c.nodes = append(c.nodes, n)
	c.decide()
}

// cutAndAdd has the others remove a node, which then counts one more.
func (c *counters) cutAndAdd(i int) *counterNode {
	c.run(time.Second, func() {})
	n := c.nodes[i]
	n.away = true
	c.decide()
	c.add(n)
	return n
}

// rows returns the counter as a store would have it.
func (n *counterNode) rows() (list []*gossipstore.Entry) {
	n.machine.All(counterTable, func(e *gossipstore.Entry) { list = append(list, gossipstore.EntryOf(e.Row())) })
	return list
}
