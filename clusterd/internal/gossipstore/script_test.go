package gossipstore

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestCopyBehindARefusedRow: an answer is full after a row that the new member refuses, since
// its view lacks the owner. It asks for the rest all the same: later it would refuse what is so old.
func TestCopyBehindARefusedRow(t *testing.T) {
	w := newWorld(1, 3, rules{})
	w.play(5 * time.Second)
	owner, fresh := w.procs[1], w.procs[2]
	owner.write(Write{Table: "t", Key: "owned", Value: strings.Repeat("x", answerBytes), Owned: true})
	w.play(time.Second)
	owner.write(Write{Table: "t", Key: "k", Value: "v"})
	w.play(2 * w.keep)
	w.start(fresh)
	for fresh.m.view.Number == 0 {
		w.run(w.now + time.Millisecond)
	}
	owner.side = 1
	fresh.step(func(now time.Time) { // the others have yet to hear that the owner is removed
		fresh.m.SetView(now, View{Number: w.view.Number + 1, Members: []member.Node{w.procs[0].node, fresh.node}})
	})
	w.play(10 * time.Second)
	if _, ok := fresh.m.Get("t", "k"); !ok || w.err != nil {
		t.Errorf("the new member has the key: %v, want true; error: %v", ok, w.err)
	}
}

// asksOnly has a process get answers, while nobody gets anything that it has.
func (w *world) asksOnly(p *proc) {
	w.drops = func(from *proc, m *spreadpb.Packet) bool { return from == p && m.GetPull() == nil }
}

// TestWriteJustBeforeALongCut: a node compares its tables after a write, and is cut off before
// another one has got that. It is told that the write is lost.
func TestWriteJustBeforeALongCut(t *testing.T) {
	w := newWorld(1, 3, rules{})
	w.play(5 * time.Second)
	p := w.procs[0]
	w.asksOnly(p)
	p.write(Write{Table: "t", Key: "k", Value: "v"})
	w.play(3 * time.Second)
	w.play(w.keep, 1)
	w.settle()
	if _, has := p.m.Get("t", "k"); has || p.lost != 1 || w.err != nil {
		t.Errorf("has the write: %v, told of %d that are lost, want false and 1; error: %v", has, p.lost, w.err)
	}
}

// TestWriteSurvivesBriefReconnectsOrIsReportedLost: a node writes while it is cut off, and comes back now and then for too
// short a time to hand that over. In the end all have the write, or the node is told of its loss.
func TestWriteSurvivesBriefReconnectsOrIsReportedLost(t *testing.T) {
	for _, c := range []struct {
		visits int
		last   time.Duration // the last cut
	}{{1, 20 * time.Second}, {5, 5 * time.Second}} {
		t.Run(strconv.Itoa(c.visits), func(t *testing.T) {
			w := newWorld(1, 3, rules{})
			w.play(2 * w.keep)
			p := w.procs[0]
			w.asksOnly(p)
			w.play(0, 1)
			p.write(Write{Table: "t", Key: "k", Value: "v"})
			for range c.visits {
				w.play(6*time.Second, 1)
				w.play(1500*time.Millisecond, 0)
			}
			w.play(c.last, 1)
			w.settle()
			if _, has := p.m.Get("t", "k"); has == (p.lost > 0) || w.err != nil {
				t.Errorf("has the write: %v, told of %d that are lost, want one of both; error: %v", has, p.lost, w.err)
			}
		})
	}
}

// TestReplyAfterStateIsDiscarded: an answer leaves out what the reader had when it asked. It does
// not count once the reader has given up that former state.
func TestReplyAfterStateIsDiscarded(t *testing.T) {
	w := newWorld(1, 3, rules{})
	w.play(5 * time.Second)
	p, has, lacks := w.procs[0], w.procs[1], w.procs[2]
	w.play(0, 0, 0, 1)
	p.write(Write{Table: "most", Key: "k", Value: "v"})
	w.play(time.Second)
	p.node.UID = 100
	next := View{Number: w.view.Number + 1, Members: []member.Node{p.node, has.node, lacks.node}}
	p.m.Rejoin(p.time(), p.node)
	p.m.join.former.Uid = 99 // nobody knows it, so it is not welcome
	for _, o := range w.procs {
		o.m.SetView(o.time(), next)
	}
	answers := func() (list []Packet) {
		for _, q := range p.m.Ready().Packets {
			for _, o := range []*proc{has, lacks} {
				_ = o.m.Receive(o.time(), q.Message) // the other one refuses it
				list = append(list, o.m.Ready().Packets...)
			}
		}
		return list
	}
	hear := func(list []Packet) {
		for _, a := range list {
			_ = p.m.Receive(p.time(), a.Message)
		}
	}
	p.m.Fetch(p.time(), 1, "most", "k", Most)
	late := answers()
	p.m.beginPull(lacks.node)
	hear(answers()) // it gives up its former state
	hear(answers()) // and copies
	hear(late)
	if _, ok := p.m.Get("most", "k"); !ok && p.m.push.waits.Len() == 0 {
		t.Error("the read has ended without a value that the member who answered has")
	}
}

// TestReadDuringTheCopy: a node has given up its former state. Until the copy is complete it reads that
// state, and nothing of the keys that were copied so far, some of which are deleted meanwhile.
func TestReadDuringTheCopy(t *testing.T) {
	const keys = 40
	w := newWorld(1, 3, rules{})
	w.play(5 * time.Second)
	p := w.procs[0]
	p.write(Write{Table: "t", Key: "memory"})
	w.play(time.Second)
	w.play(w.keep, 1)
	for i := range keys {
		w.procs[1].write(Write{Table: "t", Key: strconv.Itoa(i), Value: strings.Repeat("x", answerBytes/10)})
	}
	w.play(time.Second, 1)
	p.side = 0
	for end := w.now + time.Minute; !p.m.join.rejected || p.m.TotalSize().Keys == 0; w.run(w.now + time.Millisecond) {
		if w.now > end || w.err != nil {
			t.Fatalf("the node was not seen with a part of the copy; error: %v", w.err)
		}
	}
	if got := p.m.Sizes()["t"].Keys; got != 1 || p.told[Name{"t", "memory"}] == nil {
		t.Errorf("a reader finds %d keys and a watcher knows %d, want the one of the memory", got, len(p.told))
	}
	for _, o := range w.procs {
		for i := range keys {
			if o != p || i%2 == 0 { // the node deletes some of them too
				o.write(Write{Table: "t", Key: strconv.Itoa(i), Deleted: true})
			}
		}
	}
	if w.settle(); w.err != nil {
		t.Error(w.err)
	}
}

// TestAwaitedOwnedRowStaysDeletedAfterRejoin: a member that is cut off deletes a row whose confirmation it still
// awaits. The tombstone ends with its former UID, so nothing would delete the row again.
func TestAwaitedOwnedRowStaysDeletedAfterRejoin(t *testing.T) {
	w := newWorld(1, 3, rules{})
	w.play(5 * time.Second)
	p, confirmed := w.procs[0], 0
	w.play(0, 1)
	for i, key := range []string{"deleted", "kept"} {
		p.waits[uint64(i+1)] = func() { confirmed++ }
		p.write(Write{Table: "t", Key: key, Owned: true})
		p.step(func(now time.Time) { p.m.AwaitWrite(now, uint64(i+1), "t", key, All) })
	}
	p.write(Write{Table: "t", Key: "deleted", Owned: true, Deleted: true})
	w.play(6*time.Second, 1)
	w.play(5*time.Second, 0)
	for _, o := range w.procs {
		_, deleted := o.m.Get("t", "deleted")
		if _, kept := o.m.Get("t", "kept"); deleted || !kept {
			t.Errorf("%v has the deleted row: %v, and the other: %v", o.node, deleted, kept)
		}
	}
	if confirmed != 2 || w.err != nil {
		t.Errorf("%d waits have ended, want 2; error: %v", confirmed, w.err)
	}
}
