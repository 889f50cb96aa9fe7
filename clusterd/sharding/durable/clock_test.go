package durable

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
)

// TestClock sets, cancels and rings timers at random, beside a plain list, and now and
// then goes on with what a snapshot has.
func TestClock(t *testing.T) {
	rnd := rand.New(rand.NewPCG(1, 24))
	r, model := newReplica(0, 16384), map[[2]string]int64{}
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
		if _, _, ok, err := r.apply(marshal(&durablepb.Command{Run: 1, Seq: seq, Changes: []*durablepb.Change{ch}})); !ok || err != nil {
			t.Fatal(ok, err)
		}
		if rnd.IntN(100) == 0 {
			next := newReplica(0, 16384)
			if err := next.restore(marshal(r.freeze().message())); err != nil {
				t.Fatal(err)
			}
			r = next
		}
		for rang := range dueTimers(r, int64(seq)) {
			if due, ok := model[[2]string{rang.key.id, rang.name}]; !ok || due != rang.due {
				t.Fatalf("%s %s of %d rang, want %d", rang.key.id, rang.name, rang.due, due)
			}
		}
		r.requeueFiring()
		ripe := 0
		for _, at := range model {
			if at <= int64(seq) {
				ripe++
			}
		}
		if got := len(slices.Collect(dueTimers(r, int64(seq)))); got != ripe || r.timerCount() != len(model) {
			t.Fatalf("%d of %d timers rang, want %d of %d", got, r.timerCount(), ripe, len(model))
		}
		r.requeueFiring()
	}
}

// dueTimers yields what is due.
func dueTimers(r *replica, now int64) func(func(*timer) bool) {
	return func(yield func(*timer) bool) {
		for {
			if t, _ := r.popDueTimer(time.Unix(0, now)); t == nil || !yield(t) {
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
	r := newReplica(0, 16384)
	set := func(id int, due int64) {
		seq := r.seq + 1
		data := marshal(&durablepb.Command{Run: 1, Seq: seq, Changes: []*durablepb.Change{{
			Kind: "k", Id: fmt.Sprint(id), Timers: []*durablepb.Timer{{Name: "t", Due: due, Run: 1, Seq: seq}},
		}}})
		if _, _, _, err := r.apply(data); err != nil {
			b.Fatal(err)
		}
	}
	for i := range pending {
		set(i, int64(pending+i))
	}
	i := 0
	for b.Loop() {
		if t, _ := r.popDueTimer(time.Unix(0, 1)); t != nil {
			b.Fatal("one rang early")
		}
		set(i%pending, int64(pending+i))
		i++
	}
}

// note is told of what rings.
type note struct {
	wrapperspb.Int64Value
	rang *[]int64
}

func (n *note) State() proto.Message { return &n.Int64Value }

func (n *note) Receive(c *Context, m *wrapperspb.Int64Value) error {
	if m.Value > 0 {
		return c.After(time.Duration(m.Value), "ring", wrapperspb.Int64(-m.Value))
	}
	n.Value, *n.rang = m.Value, append(*n.rang, m.Value)
	return nil
}

// TestWallClockIsSet: a machine that starts with a clock that is late has it put right while a
// timer waits. To the timer that is as if it were due earlier.
func TestWallClockIsSet(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		var rang []int64
		kind := NewKind("note", func(string) Behavior[*wrapperspb.Int64Value] { return &note{rang: &rang} })
		a, err := RunAlone(k.System(), kind)
		if err != nil {
			k.Fatal(err)
		}
		kind.Ref(k.System(), "x").Tell(wrapperspb.Int64(int64(1000 * time.Hour)))
		k.Settle()
		rep := a.svc.shell.replica(0)
		rep.mu.Lock()
		ring := rep.timers.First()
		ring.due -= int64(1000 * time.Hour)
		rep.timers.Set(ring)
		rep.mu.Unlock()
		k.Advance(maxAlarmDelay)
		if len(rang) != 1 {
			k.Errorf("got %d rings %v after it was due, want 1", len(rang), maxAlarmDelay)
		}
	})
}
