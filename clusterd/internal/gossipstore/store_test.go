package gossipstore

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
)

// disk is what the store of a process has.
type disk struct {
	checkpoint *spreadpb.Checkpoint
	rows       map[Name]*Entry
}

// keepDisks gives all processes a store from now on.
func (w *world) keepDisks() {
	w.disks, w.levels = true, false
	for _, p := range w.procs {
		p.restore()
	}
}

// fault has a process crash, or all of them, and reports whether p does not run.
func (w *world) fault(p *proc) bool {
	switch w.rng.IntN(300) {
	case 0:
		for _, p := range w.procs {
			w.crash(p)
		}
	case 1, 2, 3:
		w.crash(p)
	}
	return p.off
}

// crash ends a process; another one takes its place after some time, on its disk.
func (w *world) crash(p *proc) {
	if p.off {
		return
	}
	p.off = true
	w.after(w.between(0, 30*time.Second), func() { w.restart(p) })
}

func (w *world) restart(p *proc) {
	if p.off {
		p.off = false
		w.start(p)
	}
}

// restore gives a new process what its disk has.
func (p *proc) restore() {
	var rows []*Entry
	for _, e := range p.disk.rows { // order: one of each name
		rows = append(rows, EntryOf(e.Row()))
	}
	p.m.Restore(p.time(), p.disk.checkpoint, rows)
	m := p.m
	var save func()
	save = func() {
		if p.m == m && !p.off {
			p.disk.save(m)
			if len(m.flush.writing) > 0 {
				p.step(m.Stored)
			}
			p.w.after(p.w.between(100*time.Millisecond, 300*time.Millisecond), save)
		}
	}
	save()
}

func (d *disk) save(m *Machine) {
	changes, checkpoint := m.TakeUnstored(), m.Checkpoint()
	if changes.Reset || d.rows == nil {
		*d = disk{rows: map[Name]*Entry{}}
	}
	for name, e := range changes.Rows { // order: one of each name
		if e == nil {
			delete(d.rows, name)
		} else {
			d.rows[name] = e
		}
	}
	if checkpoint != nil {
		d.checkpoint = checkpoint
	}
}

// TestRestartByAClockThatIsBehind: after the end of all, two machines without a store begin the
// tables, at a time that the others have long passed. What those have stored is welcome all the same.
func TestRestartByAClockThatIsBehind(t *testing.T) {
	for _, behind := range []time.Duration{5 * time.Second, 15 * time.Second, 30 * time.Second, time.Hour} {
		w := newWorld(1, 4, rules{})
		w.keepDisks()
		w.play(5 * time.Second)
		w.procs[2].write(Write{Table: "t", Key: "old", Value: "v"})
		w.play(2 * w.keep)
		w.procs[2].write(Write{Table: "t", Key: "new", Value: "v"})
		w.play(time.Second)
		skew := time.Duration(w.procs[2].m.clock.read(w.procs[2].time()) - began.Add(w.now).UnixNano())
		for _, p := range w.procs {
			p.off = true
		}
		w.view.Members = nil
		for i, p := range w.procs {
			p.off, p.skew = false, skew
			if i < 2 {
				p.disk, p.skew = disk{}, skew-behind
			}
			w.startByItsClock(p)
			w.play(2 * time.Second)
			if i == 0 {
				p.write(Write{Table: "t", Key: "since", Value: "v"})
			}
		}
		w.settle()
		for _, key := range []string{"old", "new", "since"} {
			if _, ok := w.procs[0].m.Get("t", key); !ok {
				w.fail("%q is lost", key)
			}
		}
		if w.err != nil {
			t.Errorf("%v behind: %v", behind, w.err)
		}
	}
}
