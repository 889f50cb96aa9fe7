package shardstate

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// TestClock sets, cancels and rings timers at random, beside a plain list, and now and
// then continues with what a snapshot has.
func TestClock(t *testing.T) {
	rnd := rand.New(rand.NewPCG(1, 24))
	st, model := New(0, 16384), map[[2]string]int64{}
	for seq := uint64(1); seq < 3000; seq++ {
		id, name, due := fmt.Sprint("e", rnd.IntN(50)), fmt.Sprint("t", rnd.IntN(4)), int64(seq)+rnd.Int64N(100)
		ch := &durablepb.Change{Kind: "k", Id: id}
		switch rnd.IntN(6) {
		case 0:
			ch.Delete = true
			for i := range 4 {
				delete(model, [2]string{id, fmt.Sprint("t", i)})
			}
		case 1:
			ch.Timers = []*durablepb.Timer{{Name: name}}
			delete(model, [2]string{id, name})
		case 2:
			ch.Replace, ch.State = true, []byte("state")
		default:
			ch.Timers = []*durablepb.Timer{{Name: name, Due: due, Run: 1, Seq: seq}}
			model[[2]string{id, name}] = due
		}
		if _, _, ok, err := st.Apply(Marshal(&durablepb.Command{Run: 1, Seq: seq, Changes: []*durablepb.Change{ch}})); !ok || err != nil {
			t.Fatal(ok, err)
		}
		if rnd.IntN(100) == 0 {
			next := New(0, 16384)
			if err := next.Restore(Marshal(st.Freeze().Message())); err != nil {
				t.Fatal(err)
			}
			st = next
		}
		for rang := range dueTimers(st, int64(seq)) {
			if due, ok := model[[2]string{rang.Key.ID, rang.Name}]; !ok || due != rang.Due {
				t.Fatalf("%s %s of %d rang, want %d", rang.Key.ID, rang.Name, rang.Due, due)
			}
		}
		st.RequeueFiring()
		ripe := 0
		for _, at := range model {
			if at <= int64(seq) {
				ripe++
			}
		}
		if got := len(slices.Collect(dueTimers(st, int64(seq)))); got != ripe || st.TimerCount() != len(model) {
			t.Fatalf("%d of %d timers rang, want %d of %d", got, st.TimerCount(), ripe, len(model))
		}
		st.RequeueFiring()
	}
}

// dueTimers yields what is due.
func dueTimers(st *State, now int64) func(func(*Timer) bool) {
	return func(yield func(*Timer) bool) {
		for {
			if t, _ := st.PopDueTimer(time.Unix(0, now)); t == nil || !yield(t) {
				return
			}
		}
	}
}

// BenchmarkDueTimers: what it costs to look at the clock of a shard with many timers, and to set
// one of them anew. A million cost about what ten thousand do.
func BenchmarkDueTimers(b *testing.B) {
	for _, pending := range []int{10_000, 1_000_000} {
		b.Run(fmt.Sprint("pending=", pending), func(b *testing.B) { benchmarkDueTimers(b, pending) })
	}
}

func benchmarkDueTimers(b *testing.B, pending int) {
	st := New(0, 16384)
	set := func(id int, due int64) {
		seq := st.seq + 1
		data := Marshal(&durablepb.Command{Run: 1, Seq: seq, Changes: []*durablepb.Change{{
			Kind: "k", Id: fmt.Sprint(id), Timers: []*durablepb.Timer{{Name: "t", Due: due, Run: 1, Seq: seq}},
		}}})
		if _, _, _, err := st.Apply(data); err != nil {
			b.Fatal(err)
		}
	}
	for i := range pending {
		set(i, int64(pending+i))
	}
	i := 0
	for b.Loop() {
		if t, _ := st.PopDueTimer(time.Unix(0, 1)); t != nil {
			b.Fatal("one rang early")
		}
		set(i%pending, int64(pending+i))
		i++
	}
}
