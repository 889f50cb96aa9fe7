package gossipstore

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/seedjoin/member"
)

// atMost writes a key at Most, or reads it.
func (p *proc) atMost(key string) {
	if p.w.order++; p.w.rng.IntN(2) == 0 {
		p.writeMost(key)
	} else {
		p.readMost(key)
	}
}

// writeMost writes a key, and notes when most members have it.
func (p *proc) writeMost(key string) {
	w := p.w
	id := uint64(w.order)
	p.write(Write{Table: "most", Key: key, Value: strconv.Itoa(w.order)})
	e, _ := p.m.Get("most", key)
	if !p.m.join.ready {
		return // it has no stamp of the cluster yet
	}
	p.waits[id] = func() {
		stamp := e.Stamp
		if held := p.m.stampOf(key); held.Compare(stamp) < 0 {
			stamp = held // it was made again
		}
		w.most = append(w.most, &confirmed{key: key, stamp: stamp})
	}
	p.step(func(now time.Time) { p.m.AwaitWrite(now, id, "most", key, Most) })
}

// readMost reads a key: then it has every write that was confirmed before, unless all
// members who had that are gone.
func (p *proc) readMost(key string) {
	w, want := p.w, &confirmed{}
	for _, c := range w.most {
		if c.key == key && c.stamp.Compare(want.stamp) > 0 {
			want = c
		}
	}
	id := uint64(w.order)
	p.waits[id] = func() {
		if got := p.m.stampOf(key); !want.gone && got.Compare(want.stamp) < 0 {
			w.fail("%v reads %s of %v at Most, and %v was confirmed before", p.node, key, got, want.stamp)
		}
	}
	p.step(func(now time.Time) { p.m.Fetch(now, id, "most", key, Most) })
}

// confirmed is a write that most members have had.
type confirmed struct {
	key   string
	stamp Stamp
	gone  bool // no member has it any more
}

// has reports whether a member has a confirmed write, or a newer one.
func (p *proc) has(c *confirmed) bool {
	return slices.Contains(p.w.view.Members, p.node) && p.m.stampOf(c.key).Compare(c.stamp) >= 0
}

// dropGone looks for confirmed writes that went with the last member that had them.
func (w *world) dropGone() {
	w.most = slices.DeleteFunc(w.most, func(c *confirmed) bool {
		c.gone = !slices.ContainsFunc(w.procs, func(p *proc) bool { return p.has(c) })
		return c.gone
	})
}

func (m *Machine) stampOf(key string) (s Stamp) {
	if e := m.tree.get(keyHashOf("most", key), "most", key); e != nil {
		s = e.Stamp
	}
	return s
}

// play has time pass while the processes are on these sides, and then waits for what is on
// its way.
func (w *world) play(d time.Duration, sides ...int) {
	for i, side := range sides {
		w.procs[i].side = side
	}
	w.run(w.now + d)
	loss := w.loss
	w.loss = 1
	w.run(w.now + 50*time.Millisecond)
	w.loss = loss
}

// replaced plays what [rules].moves is there for: three of five have a write, and two of
// them are replaced by members that copy from the others.
func replaced(off rules) error {
	w := newWorld(1, 5, off)
	w.play(10 * time.Second)
	w.procs[0].writeMost("k")
	w.play(time.Second, 0, 0, 0, 1, 1)
	w.start(w.procs[1])
	w.start(w.procs[2])
	w.play(1500*time.Millisecond, 0, 1, 1, 1, 1)
	w.procs[4].readMost("k")
	w.play(1500 * time.Millisecond)
	w.play(5*time.Second, 0, 0, 0, 0, 0)
	w.answered()
	return w.err
}

// replacing plays reads and writes at Most, while members that have the last write are
// replaced by others, and the rest of them is cut off.
func replacing(seed uint64, off rules) error {
	w := newWorld(seed, 3+int(seed%5), off)
	w.loss = 0.1
	const end = 40 * time.Second
	var act func()
	act = func() {
		switch x := w.rng.IntN(100); {
		case w.now >= end:
			return
		case x < 10 && len(w.most) > 0:
			last := w.most[len(w.most)-1]
			for _, p := range w.procs {
				if p.side = boolInt(p.has(last)); p.side == 1 && w.rng.IntN(3) > 0 {
					w.start(p)
					p.side = 0
				}
			}
		case x < 16:
			for _, p := range w.procs {
				p.side = w.rng.IntN(2)
			}
		case x < 20:
			for _, p := range w.procs {
				p.side = 0
			}
		default:
			w.procs[w.rng.IntN(len(w.procs))].atMost("level" + strconv.Itoa(w.rng.IntN(2)))
		}
		w.after(w.between(0, 400*time.Millisecond), act)
	}
	act()
	w.run(end)
	w.settle()
	w.run(w.now + 10*time.Second)
	w.answered()
	return w.err
}

// answered looks for reads and writes at Most that do not end.
func (w *world) answered() {
	for _, p := range w.procs {
		if n := len(p.waits); n > 0 {
			w.fail("%v still waits for %d answers", p.node, n)
		}
	}
}

// TestReadRestartsAfterRemoval: a node that reads has the newest value, and the answer of another
// that has it, when it is removed and gives up its former state. It asks everybody once more.
func TestReadRestartsAfterRemoval(t *testing.T) {
	for seed := range uint64(10) {
		w := newWorld(seed, 5, rules{})
		w.play(10 * time.Second)
		p := w.procs[4]
		p.writeMost("k")
		w.play(time.Second, 1, 1, 0, 0, 0)
		if len(p.waits) > 0 {
			t.Fatalf("seed %d: three of five do not have the write", seed)
		}
		p.readMost("k")
		w.play(time.Second, 1, 1, 2, 0, 0)
		w.loss = 1 // views go on, but no packet arrives
		w.play(20*time.Second, 0, 0, 0, 0, 1)
		w.play(2*time.Second, 0, 0, 0, 0, 0)
		w.loss = 0
		w.play(3*time.Second, 0, 0, 1, 1, 0) // it copies the tables of those that lack the write
		w.play(3*time.Second, 0, 0, 0, 0, 0)
		if w.answered(); w.err != nil {
			t.Errorf("seed %d: %v", seed, w.err)
		}
	}
}

// TestFullMemberForwardsPushWithoutAcknowledging: a new member that cannot keep what it hears does not report it as
// taken, or it would count for Most. It hands it on all the same, or others would hear of it
// when its sender has waited in vain.
func TestFullMemberForwardsPushWithoutAcknowledging(t *testing.T) {
	w := newWorld(1, 3, rules{})
	w.loss = 1
	w.run(5 * time.Second)
	p, from, next := w.procs[0], w.procs[1].node, w.procs[2].node
	hear := func(ticket uint64, share ...member.Node) (reports, handsOn bool) {
		e := &Entry{Table: "t", Key: "k", Stamp: Stamp{1, from.UID}}
		msg := &spreadpb.Packet{From: from.UID, To: p.node.UID, View: 1, Body: &spreadpb.Packet_Push{Push: &spreadpb.Push{
			Batch: batchToProto(batchID{from, ticket}), Ticket: ticket, Rows: rowsOf([]*Entry{e}), Share: nodesToProto(share),
		}}}
		if err := p.m.Receive(p.time(), msg); err != nil {
			t.Fatal(err)
		}
		for _, packet := range p.m.Ready().Packets {
			reports = reports || packet.Message.GetReport() != nil
			handsOn = handsOn || packet.Message.GetPush() != nil && packet.Peer == next
		}
		return reports, handsOn
	}
	for i, room := range []bool{true, false} {
		if !room {
			p.m.join.received = make([]*Entry, maxBuffered)
		}
		if reports, _ := hear(uint64(2*i + 1)); reports != room {
			t.Errorf("room %v: reported %v", room, reports)
		}
		if _, handsOn := hear(uint64(2*i+2), next); !handsOn {
			t.Errorf("room %v: the next one is not told", room)
		}
	}
}

// TestNoResendWhileAMemberCopies: it has acknowledged the write, and counts once it has the tables.
// Repeats would take the link that it needs for those.
func TestNoResendWhileAMemberCopies(t *testing.T) {
	w := newWorld(1, 2, rules{})
	w.play(10 * time.Second)
	p, joiner := w.procs[0], w.procs[1].node
	p.write(Write{Table: "t", Key: "k", Value: "v"})
	w.play(time.Second)
	delete(p.m.active, joiner.UID)
	now, pushes := p.time(), 0
	p.m.AwaitWrite(now, 1, "t", "k", All)
	for range 100 {
		now = now.Add(100 * time.Millisecond)
		p.m.Tick(now)
		for _, packet := range p.m.Ready().Packets {
			if push := packet.Message.GetPush(); push != nil {
				pushes++
				p.m.handleReport(joiner, &spreadpb.Report{Batch: push.Batch, Ticket: push.Ticket, Report: uint32(gossip.Final)})
			}
		}
	}
	if pushes != 1 || p.m.push.waits.Len() != 1 {
		t.Errorf("%d pushes and %d waiting writes, want one of each", pushes, p.m.push.waits.Len())
	}
}

// On a congested link, a report arrives after its batch was given up and the write was sent again.
func TestLateReportConfirmsWrite(t *testing.T) {
	w := newWorld(1, 2, rules{})
	w.play(10 * time.Second)
	p, peer := w.procs[0], w.procs[1].node
	p.write(Write{Table: "t", Key: "k", Value: "v"})
	w.play(time.Second)
	now := p.time()
	p.m.AwaitWrite(now, 1, "t", "k", All)
	var pushes []*spreadpb.Push
	for range 150 {
		now = now.Add(100 * time.Millisecond)
		p.m.Tick(now)
		for _, packet := range p.m.Ready().Packets {
			if push := packet.Message.GetPush(); push != nil {
				pushes = append(pushes, push)
			}
		}
	}
	earlier := batchFromProto(pushes[0].Batch)
	earlier.Number--
	p.m.handleReport(peer, &spreadpb.Report{Batch: batchToProto(earlier), Report: uint32(gossip.Final)})
	if p.m.push.waits.Len() != 1 {
		t.Error("the report of another batch has confirmed the write")
	}
	p.m.handleReport(peer, &spreadpb.Report{Batch: pushes[0].Batch, Ticket: pushes[0].Ticket, Report: uint32(gossip.Final)})
	if p.m.push.waits.Len() != 0 {
		t.Errorf("the write still waits after the report of the first of %d pushes", len(pushes))
	}
}
