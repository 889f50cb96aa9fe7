package replicated

import (
	"bytes"
	"cmp"
	"flag"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/seedjoin/member"
)

var runsFlag = flag.Uint64("runs", 20, "how many seeds TestCounterKeepsWhatWasCounted tries")

// counters plays the tables of some nodes, each with one counter, and no time passes
// between a message and its receipt.
type counters struct {
	t     *testing.T
	rng   *rand.Rand
	now   time.Time
	view  gossipstore.View
	nodes []*counterNode
	uid   uint64
	loss  float64
	lost  func(to *counterNode, m *spreadpb.Packet) bool // nil = nothing beside loss
	keep  time.Duration
}

type counterNode struct {
	self    member.Node
	machine *gossipstore.Machine
	sum     *sum
	away    bool            // the others cannot be reached
	keys    map[string]bool // of the parts that it has written
	high    int64           // what it has counted up to
	alone   int64           // what it has added during its last cut
}

const counterTable = "counter/hits"

// start puts a new process in the place of one.
func (c *counters) start(i int) {
	c.nodes[i] = c.newNode(i)
	c.decide()
}

func (c *counters) newNode(i int) *counterNode {
	c.uid++
	n := &counterNode{keys: map[string]bool{}, self: member.Node{Address: "n" + strconv.Itoa(i), UID: c.uid}}
	n.machine = gossipstore.New(gossipstore.Config{Self: n.self, Rand: c.rng, GCGrace: c.keep, Retention: c.keep, PullInterval: 100 * time.Millisecond})
	n.sum, _ = newSum(counterTable)
	return n
}

// decide has all follow the view of those that can be reached.
func (c *counters) decide() {
	c.view = gossipstore.View{Number: c.view.Number + 1}
	for _, n := range c.nodes {
		if n != nil && !n.away {
			c.view.Members = append(c.view.Members, n.self)
		}
	}
	for _, n := range c.nodes {
		if n != nil && !n.away {
			n.machine.SetView(c.now, c.view)
		}
	}
}

func (c *counters) run(d time.Duration, check func()) {
	for end := c.now.Add(d); c.now.Before(end); c.now = c.now.Add(50 * time.Millisecond) {
		for _, n := range c.nodes {
			n.machine.Tick(c.now)
			c.ready(n)
		}
		check()
	}
}

func (c *counters) ready(n *counterNode) {
	rd, again := n.machine.Ready(), []gossipstore.Write(nil)
	for _, e := range rd.Events {
		switch e := e.(type) {
		case gossipstore.Changed:
			if cmp.Or(e.New, e.Old).Table == counterTable {
				n.sum.handleChange(e.Old, e.New)
			}
		case gossipstore.WriteLost:
			again = append(again, n.sum.handleLost(n.machine, e)...)
		}
	}
	if !n.machine.HasTables() && n.machine.TotalSize().Keys == 0 { // it has given up its former state, and may copy from one that knows less
		n.high = c.least() + n.alone
	}
	if len(again) > 0 {
		c.write(n, again...)
	}
	for _, p := range rd.Packets {
		for _, to := range c.nodes {
			if to.self == p.Peer && !n.away && !to.away && c.rng.Float64() >= c.loss && (c.lost == nil || !c.lost(to, p.Message)) {
				_ = to.machine.Receive(c.now, p.Message) // who is gone is refused
				c.ready(to)
			}
		}
	}
}

// least is the lowest sum of those that have the tables.
func (c *counters) least() int64 {
	var sums []int64
	for _, n := range c.nodes {
		if n.machine.HasTables() || n.machine.TotalSize().Keys > 0 {
			sums = append(sums, n.sum.total)
		}
	}
	if len(sums) == 0 {
		return 0
	}
	return slices.Min(sums)
}

func (c *counters) write(n *counterNode, changes ...gossipstore.Write) {
	c.t.Helper()
	if err := n.machine.Write(c.now, changes...); err != nil {
		c.t.Fatal(err)
	}
	for _, w := range changes {
		if w.Key != listKey(n.self.UID) && !w.Deleted {
			n.keys[w.Key] = true
		}
	}
	c.ready(n)
}

// TestCounterForgetsItsNodes: restarts do not make a counter grow, and what those nodes
// have counted stays, on every node at any time.
func TestCounterForgetsItsNodes(t *testing.T) {
	c := &counters{t: t, rng: rand.New(rand.NewPCG(1, 2)), now: time.Unix(1_800_000_000, 0), nodes: make([]*counterNode, 3), keep: 10 * time.Second}
	for i := range c.nodes {
		c.start(i)
	}
	c.run(time.Second, func() {})
	want := int64(0)
	check := func() {
		t.Helper()
		for _, n := range c.nodes {
			if n.sum.total != want {
				t.Fatalf("%v at %v counts %d, want %d", n.self, c.now.Unix(), n.sum.total, want)
			}
		}
	}
	for round := range 60 {
		for _, n := range c.nodes {
			own := part{n: n.sum.parts[partKey(n.self.UID)].n + 10}
			c.write(n, gossipstore.Write{Table: counterTable, Key: partKey(n.self.UID), Value: own.encode()})
			want += 10
		}
		c.run(500*time.Millisecond, func() {})
		if round < 20 {
			c.start(round % 3)
			c.run(time.Second, func() {})
		}
		for range 4 {
			c.run(time.Second, check)
			for _, n := range c.nodes {
				c.write(n, n.sum.takeOver(n.machine)...)
			}
		}
	}
	for _, n := range c.nodes {
		if len(n.sum.parts) > 4 {
			t.Errorf("after 20 restarts %v has %d rows, want one a node and one more", n.self, len(n.sum.parts))
		}
	}
}

// add has a node count one more.
func (c *counters) add(n *counterNode) {
	key := partKey(n.self.UID)
	own := part{n: n.sum.parts[key].n + 1}
	if n.away {
		n.alone++
	}
	c.write(n, gossipstore.Write{Table: counterTable, Key: key, Value: own.encode()})
}

// known reports whether all others have what a process has counted.
func (c *counters) known(n *counterNode) bool {
	for key := range n.keys {
		mine, ok := n.machine.Get(counterTable, key)
		if ok && slices.ContainsFunc(c.nodes, func(o *counterNode) bool {
			has, _ := o.machine.Get(counterTable, key)
			return o.away || has == nil || has.Stamp != mine.Stamp
		}) {
			return false
		}
	}
	return n.machine.HasTables() // else it may have a part to bring back
}

// comeBack has a node that was removed join again, with what it has.
func (c *counters) comeBack(n *counterNode) {
	c.uid++
	n.self.UID, n.away = c.uid, false
	n.machine.Rejoin(c.now, n.self)
	c.decide()
}

// TestCounterKeepsWhatWasCounted: while messages get lost, nodes are cut off, count on and
// come back, and others are replaced, nobody counts too much or less than before, and in
// the end nothing is missing.
func TestCounterKeepsWhatWasCounted(t *testing.T) {
	longtest.Only(t)
	race.SkipPure(t)
	for seed := range *runsFlag {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) { countUnderFaults(t, seed) })
	}
}

func countUnderFaults(t *testing.T, seed uint64) {
	c := &counters{t: t, rng: rand.New(rand.NewPCG(seed, 3)), now: time.Unix(1_800_000_000, 0), nodes: make([]*counterNode, 4), keep: 24 * time.Second}
	for i := range c.nodes {
		c.start(i)
	}
	c.run(time.Second, func() {})
	want := int64(0)
	atMost := func() {
		t.Helper()
		for _, n := range c.nodes {
			if n.sum.total > want {
				t.Fatalf("%v counts %d, and only %d were counted", n.self, n.sum.total, want)
			}
			if !n.machine.HasTables() {
				continue
			}
			for key, listed := range n.sum.takenOver {
				if p, ok := n.sum.parts[key]; ok && p.n != listed.n { // see TestCounterPartListedAsItComesBack
					n.high = 0
				}
			}
			if n.sum.total < n.high {
				t.Fatalf("%v counts %d, and has counted %d before", n.self, n.sum.total, n.high)
			}
			n.high = n.sum.total
		}
	}
	var back time.Time // of the one that is away
	c.loss = 0.2
	for range 300 {
		for range c.rng.IntN(4) {
			c.add(c.nodes[c.rng.IntN(len(c.nodes))])
			want++
		}
		i := c.rng.IntN(len(c.nodes))
		one := slices.IndexFunc(c.nodes, func(n *counterNode) bool { return n.away })
		switch {
		case one >= 0 && c.now.After(back):
			c.comeBack(c.nodes[one])
		case one < 0 && c.rng.IntN(10) == 0:
			longest := []time.Duration{4 * time.Second, 4 * time.Second, 2 * c.keep}[c.rng.IntN(3)] // some lose their former state
			c.nodes[i].alone = 0
			c.nodes[i].away, back = true, c.now.Add(time.Duration(c.rng.Int64N(int64(longest))))
			c.decide()
		case one < 0 && c.rng.IntN(4) == 0 && c.known(c.nodes[i]):
			c.start(i)
		}
		c.run(time.Duration(c.rng.IntN(1000))*time.Millisecond, atMost)
		for _, n := range c.nodes {
			if c.rng.IntN(2) == 0 {
				c.write(n, n.sum.takeOver(n.machine)...)
			}
		}
	}
	c.loss = 0
	for _, n := range c.nodes {
		if n.away {
			c.comeBack(n)
		}
	}
	for range 300 { // all steps of taking over
		c.run(time.Second, atMost)
		for _, n := range c.nodes {
			c.write(n, n.sum.takeOver(n.machine)...)
		}
	}
	for _, n := range c.nodes {
		if n.sum.total != want || len(n.sum.parts) > 5 {
			t.Errorf("%v counts %d in %d rows, want %d in 5 at most", n.self, n.sum.total, len(n.sum.parts), want)
		}
	}
}

// threeCounters has each of three nodes count one, and then the last of them start again.
func threeCounters(t *testing.T) *counters { return threeCountersKeeping(t, 10*time.Second) }

func threeCountersKeeping(t *testing.T, keep time.Duration) *counters {
	c := &counters{t: t, rng: rand.New(rand.NewPCG(1, 2)), now: time.Unix(1_800_000_000, 0), nodes: make([]*counterNode, 3), keep: keep}
	for i := range c.nodes {
		c.start(i)
	}
	c.run(time.Second, func() {})
	for _, n := range c.nodes {
		c.add(n)
	}
	c.run(time.Second, func() {})
	c.start(2)
	return c
}

// TestTakingOverWaitsForAll: a member does not hear for a while which parts another one has
// taken over. They are not deleted meanwhile, so it counts them as before.
func TestTakingOverWaitsForAll(t *testing.T) {
	c := threeCounters(t)
	late, lost := c.nodes[1], 0
	c.lost = func(to *counterNode, m *spreadpb.Packet) bool {
		if to == late && lost < 200 && slices.ContainsFunc(rowsOf(m), func(r *spreadpb.Row) bool { return bytes.HasSuffix(r.Key, []byte("+")) }) {
			lost++
			return true
		}
		return false
	}
	for range 200 {
		c.run(time.Second, func() {
			for _, n := range c.nodes {
				if n.sum.total != 3 {
					t.Fatalf("%v counts %d after %d messages were lost, want 3", n.self, n.sum.total, lost)
				}
			}
		})
		for _, n := range c.nodes {
			c.write(n, n.sum.takeOver(n.machine)...)
		}
	}
	if n := len(late.sum.parts); lost < 200 || n != 3 {
		t.Errorf("%d messages were lost, %d rows are left, want 200 and one of each node and what was taken over", lost, n)
	}
}

func rowsOf(m *spreadpb.Packet) []*spreadpb.Row {
	rows := m.GetPush().GetRows()
	for _, f := range m.GetPullReply().GetParts() {
		rows = append(rows, f.Rows...)
	}
	return rows
}

// TestCounterCutOffWhileTakingOver: a node that has just added up what former members have
// counted is cut off for long before others hear of it. They have those numbers all the same.
func TestCounterCutOffWhileTakingOver(t *testing.T) {
	for _, step := range []string{"list", "add up"} {
		t.Run(step, func(t *testing.T) {
			c := threeCounters(t)
			oldest := c.nodes[0]
			for range 200 {
				c.run(time.Second, func() {})
				changes := oldest.sum.takeOver(oldest.machine)
				if i := slices.IndexFunc(changes, func(w gossipstore.Write) bool { return len(w.Key) > 8 }); i >= 0 {
					adds := decodePart(&gossipstore.Entry{Value: changes[i].Value}).n > 0
					oldest.away = adds == (step == "add up")
				}
				c.write(oldest, changes...)
				if oldest.away {
					break
				}
			}
			if !oldest.away {
				t.Fatal("nothing was taken over")
			}
			c.decide()
			c.run(30*time.Second, func() {})
			c.comeBack(oldest)
			for range 60 {
				c.run(time.Second, func() {})
				for _, n := range c.nodes {
					c.write(n, n.sum.takeOver(n.machine)...)
				}
			}
			for _, n := range c.nodes {
				if n.sum.total != 3 {
					t.Errorf("%v counts %d, want 3", n.self, n.sum.total)
				}
			}
		})
	}
}

// compact has all nodes compact each second, for some time.
func (c *counters) compact(d time.Duration, check func()) {
	for range d / time.Second {
		c.run(time.Second, check)
		for _, n := range c.nodes {
			c.write(n, n.sum.takeOver(n.machine)...)
		}
	}
}

// all returns a check that every node has a sum.
func (c *counters) all(want int64) func() {
	return func() {
		c.t.Helper()
		for _, n := range c.nodes {
			if n.sum.total != want {
				c.t.Fatalf("%v counts %d, want %d", n.self, n.sum.total, want)
			}
		}
	}
}

// TestNewMemberIsNotTakenOver: the oldest node hears what a new member has counted before it
// hears of the member. It does not take that one for a former member.
func TestNewMemberIsNotTakenOver(t *testing.T) {
	c := threeCounters(t)
	c.compact(time.Minute, func() {})
	oldest := c.nodes[0]
	fresh := &counterNode{keys: map[string]bool{}, self: member.Node{Address: "n3", UID: 100}}
	fresh.machine = gossipstore.New(gossipstore.Config{Self: fresh.self, Rand: c.rng, GCGrace: c.keep, Retention: c.keep, PullInterval: 100 * time.Millisecond})
	fresh.sum, _ = newSum(counterTable)
	c.nodes = append(c.nodes, fresh)
	c.view = gossipstore.View{Number: c.view.Number + 1, Members: append(slices.Clone(c.view.Members), fresh.self)}
	for _, n := range c.nodes[1:] {
		n.machine.SetView(c.now, c.view)
	}
	c.add(fresh)
	c.compact(2*time.Second, func() {})
	c.all(4)()
	oldest.machine.SetView(c.now, c.view)
	c.add(fresh)
	c.run(time.Second, func() {})
	c.all(5)()
}

// TestCounterTakeoverCountsNothingTwiceAfterNodeStops: a node ends when it has listed and deleted a part, and the next one takes
// over its list. A member that hears late of the deletion of that list counts nothing twice.
func TestCounterTakeoverCountsNothingTwiceAfterNodeStops(t *testing.T) {
	c := threeCounters(t)
	first, late := c.nodes[0], c.nodes[2]
	for len(first.sum.parts) != 3 || len(first.sum.takenOver) == 0 {
		c.compact(time.Second, func() {})
	}
	c.run(time.Second, func() {})
	c.start(0)
	c.run(time.Second, func() {})
	lost := 0
	c.lost = func(to *counterNode, m *spreadpb.Packet) bool {
		if to == late && lost < 200 && slices.ContainsFunc(rowsOf(m), func(r *spreadpb.Row) bool { return r.Deleted && bytes.HasSuffix(r.Key, []byte("+")) }) {
			lost++
			return true
		}
		return false
	}
	c.compact(4*time.Minute, c.all(3))
	if n := len(late.sum.parts); lost < 200 || n != 2 || len(late.sum.takenOver) > 0 {
		t.Errorf("%d messages were lost, %d rows are left, with a list: %v; want 200, 2 and none", lost, n, late.sum.takenOver)
	}
}

// TestPartUnknownToTheHistoryIsKept: if the history has lost the writer of a part, no member can tell a
// store that returns with this part that it has been taken over.
func TestPartUnknownToTheHistoryIsKept(t *testing.T) {
	c := threeCounters(t)
	c.run(time.Second, func() {})
	c.lost = func(_ *counterNode, m *spreadpb.Packet) bool {
		if a := m.GetPullReply(); a.GetHistory() != nil {
			a.History = &spreadpb.History{Origin: a.History.Origin}
		}
		return false
	}
	key := partKey(c.nodes[0].self.UID)
	for i := range c.nodes {
		c.start(i)
		c.run(time.Second, func() {})
	}
	n := c.nodes[0]
	c.add(n)
	c.run(5*c.keep, func() { c.write(n, n.sum.takeOver(n.machine)...) })
	if _, kept := n.sum.parts[key]; !kept {
		t.Error("the part was taken over")
	}
}
