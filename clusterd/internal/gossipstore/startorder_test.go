package gossipstore

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

// storedWorld returns a world whose processes have empty disks and do not run.
func storedWorld(seed uint64, n int, off rules) *world {
	w := newWorld(seed, n, off)
	w.keepDisks()
	w.powerOff()
	return w
}

// powerOff ends all processes, and lets a few seconds pass.
func (w *world) powerOff() {
	for _, p := range w.procs {
		p.off = true
	}
	w.view.Members = nil
	w.run(w.now + 3*time.Second)
}

// boot starts processes with correct clocks, and lets time pass.
func (w *world) boot(d time.Duration, procs ...*proc) {
	for _, p := range procs {
		p.off, p.skew = false, 0
		w.startByItsClock(p)
	}
	w.run(w.now + d)
}

func (w *world) runUntil(what string, ok func() bool) {
	for end := w.now + 2*time.Minute; w.err == nil && !ok(); w.run(w.now + 5*time.Millisecond) {
		if w.now > end {
			w.fail("not in time: %s", what)
		}
	}
}

// acknowledge writes, and returns as soon as the level is reached.
func (p *proc) acknowledge(level Level, c Write) {
	p.write(c)
	p.w.order++
	id, done := uint64(p.w.order), false
	p.waits[id] = func() { done = true }
	p.step(func(now time.Time) { p.m.AwaitWrite(now, id, c.Table, c.Key, level) })
	p.w.runUntil("the write reaches its level", func() bool { return done })
}

// wantValues starts the remaining processes, and checks the keys of table t; "" = deleted.
func (w *world) wantValues(want map[string]string) error {
	for _, p := range w.procs {
		if p.off {
			w.boot(0, p)
		}
	}
	w.settle()
	w.run(w.now + 2*w.keep)
	w.converge()
	for _, key := range slices.Sorted(maps.Keys(want)) {
		got := ""
		if e, ok := w.procs[0].m.Get("t", key); ok {
			got = e.Payload()
		}
		if got != want[key] {
			w.fail("%s is %.30q, and %.30q was acknowledged", key, got, want[key])
		}
	}
	return w.err
}

// TestStartOrders starts random subsets of the nodes, in any order and with any delay, until the power
// fails again. When all have returned, every acknowledged write and deletion holds.
func TestStartOrders(t *testing.T) {
	race.SkipPure(t)
	for seed := *firstFlag; seed < *firstFlag+*seedsFlag; seed++ {
		if err := startOrders(seed, rules{}); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
}

func startOrders(seed uint64, off rules) error {
	w := storedWorld(seed, 2+int(seed%4), off)
	w.loss = 0.1
	want, wrongClocks := map[string]string{}, seed%3 == 0
	pause := func() time.Duration {
		return w.between(0, []time.Duration{time.Second, w.keep / 2, 3 * w.keep}[w.rng.IntN(3)])
	}
	for range 6 {
		order := w.rng.Perm(len(w.procs))
		for n, i := range order[:1+w.rng.IntN(len(order))] {
			if wrongClocks {
				w.restart(w.procs[i])
			} else {
				w.boot(0, w.procs[i])
			}
			w.run(w.now + pause())
			for range w.rng.IntN(5) {
				w.procs[order[w.rng.IntN(n+1)]].changeSomething(want, wrongClocks)
			}
			if w.rng.IntN(2) == 0 {
				w.run(w.now + pause())
			}
		}
		w.powerOff()
	}
	return w.wantValues(want)
}

// changeSomething makes an acknowledged change whose outcome is defined, and records it in want.
func (p *proc) changeSomething(want map[string]string, wrongClocks bool) {
	w := p.w
	w.runUntil("the node has the tables", p.m.HasTables)
	c := Write{Table: "t", Key: fmt.Sprint("once", w.order), Value: strconv.Itoa(w.order), Merged: w.rng.IntN(2) == 0}
	switch w.rng.IntN(4) {
	case 0:
		c.Key, c.Value, c.Merged = fmt.Sprint("union", w.rng.IntN(2)), string(rune('a'+w.rng.IntN(26))), true
	case 1:
		if !wrongClocks { // only the clocks order the writes of nodes that have not met
			c.Key, c.Merged = fmt.Sprint("last", w.rng.IntN(2)), false
			w.run(w.now + time.Second)
		}
	case 2:
		for _, key := range slices.Sorted(maps.Keys(want)) {
			// A deletion holds for certain once the history has the value, some seconds after its write.
			if e, ok := p.m.Get("t", key); ok && strings.HasPrefix(key, "once") && p.m.history.seen.covers(e) {
				c = Write{Table: "t", Key: key, Deleted: true, Merged: e.Merged}
			}
		}
	}
	if c.Merged && !c.Deleted {
		c.Value, _ = union("", c.Value, "")
		want[c.Key], _ = union("", want[c.Key], c.Value)
	} else {
		want[c.Key] = c.Value
	}
	p.acknowledge(Most+Level(w.rng.IntN(2)), c)
}

// powerLoss has only one disk survive each write at All.
func powerLoss(off rules) error {
	w, want := storedWorld(1, 3, off), map[string]string{}
	for i := range 6 {
		w.boot(10*time.Second, w.procs...)
		want[strconv.Itoa(i)] = "v"
		w.procs[0].acknowledge(All, Write{Table: "t", Key: strconv.Itoa(i), Value: "v"})
		w.powerOff()
		w.procs[i%3].disk, w.procs[(i+1)%3].disk = disk{}, disk{}
	}
	return w.wantValues(want)
}

// TestLateStoreSurvives has a node bring its store long after an empty seed has started.
func TestLateStoreSurvives(t *testing.T) {
	copying := func(w *world, late *proc) {
		w.boot(0, late)
		w.runUntil("the copy begins", func() bool { return late.m.join.stored != nil })
		w.loss = 1
		w.run(w.now + time.Second)
	}
	for name, fault := range map[string]func(w *world, seed, late *proc){
		"power loss during the copy": func(w *world, _, late *proc) { copying(w, late); w.powerOff() },
		"seed ends during the copy": func(w *world, seed, late *proc) {
			copying(w, late)
			seed.off, seed.node.UID = true, 0
			w.runUntil("the late node bootstraps", late.m.HasTables)
		},
		"node ends before it shares the data": func(w *world, _, late *proc) {
			w.asksOnly(late)
			w.boot(3*time.Second, late)
			late.off, late.node.UID = true, 0
			w.run(w.now + 3*w.keep)
		},
		"unknown origin":          func(_ *world, seed, _ *proc) { seed.m.history.origin = 0 },
		"store without a history": func(_ *world, _, late *proc) { late.disk.checkpoint.History = nil },
	} {
		t.Run(name, func(t *testing.T) {
			w := storedWorld(1, 2, rules{})
			for i, p := range slices.Backward(w.procs) {
				w.powerOff()
				w.boot(time.Second, p)
				p.acknowledge(All, Write{Table: "t", Key: strconv.Itoa(i), Value: "v"})
				p.acknowledge(All, Write{Table: "t", Key: "union", Value: strconv.Itoa(i), Merged: true})
				w.run(w.now + 3*w.keep)
				p.step(p.m.Tick) // it purges
			}
			fault(w, w.procs[0], w.procs[1])
			if err := w.wantValues(map[string]string{"0": "v", "1": "v", "union": "01"}); err != nil {
				t.Error(err)
			}
		})
	}
}

// TestStaleStoreAfterDeletions: a stale store brings back neither a deleted key nor the deleted part of
// a merged value, whichever node starts first, also if the stores have no history.
func TestStaleStoreAfterDeletions(t *testing.T) {
	for i := range 4 {
		first, noHistory := i%2, i >= 2
		w := storedWorld(1, 2, rules{})
		fresh, stale := w.procs[0], w.procs[1]
		w.boot(5*time.Second, fresh, stale)
		fresh.acknowledge(All, Write{Table: "t", Key: "gone", Value: "v"})
		fresh.acknowledge(All, Write{Table: "t", Key: "union", Value: "a", Merged: true})
		stale.off, stale.node.UID = true, 0
		for _, changes := range [][]Write{
			{{Table: "t", Key: "gone", Deleted: true}, {Table: "t", Key: "union", Deleted: true, Merged: true}},
			{{Table: "t", Key: "union", Value: "b", Merged: true}},
		} {
			for _, c := range changes {
				fresh.write(c)
			}
			w.run(w.now + 2*w.keep)
			fresh.step(fresh.m.Tick) // it purges
		}
		if w.powerOff(); noHistory {
			fresh.disk.checkpoint.History, stale.disk.checkpoint.History = nil, nil
		}
		w.boot(time.Second, w.procs[first])
		if err := w.wantValues(map[string]string{"gone": "", "union": "b"}); err != nil {
			t.Errorf("node %d first, no history %t: %v", first, noHistory, err)
		}
	}
}

func TestGivenUpStoreIsNotMerged(t *testing.T) {
	w := storedWorld(1, 2, rules{})
	w.boot(time.Second, w.procs[1])
	w.procs[1].acknowledge(All, Write{Table: "t", Key: "k", Value: "v"})
	w.powerOff()
	w.boot(w.keep, w.procs[0])
	w.boot(0, w.procs[1])
	w.procs[1].m.GiveUpState()
	if err := w.wantValues(map[string]string{"k": ""}); err != nil {
		t.Error(err)
	}
}

func TestHistoryForgetsOldestWriters(t *testing.T) {
	h := newHistory()
	for uid := range uint64(maxWriters + 1) {
		h.raise(uid, int64(uid+1))
	}
	if h.trim(); len(h.seen) != maxWriters || h.seen[0] != 0 {
		t.Errorf("got %d writers, the oldest at %d; want %d without it", len(h.seen), h.seen[0], maxWriters)
	}
}
