package pubsub

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"runtime"
	"testing"
	"testing/synctest"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
)

// TestGroupTracksLocalSubscribers: whoever comes and goes in whatever order, a group has those that
// are there, each once.
func TestGroupTracksLocalSubscribers(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	top, want := &topic{all: map[subscription]bool{}, groups: map[string]*group{}}, map[string]bool{}
	for step := range 5000 {
		id, joins := fmt.Sprint(rng.IntN(30)), rng.IntN(2) == 0
		if want[id] == joins {
			continue
		}
		top.change(subscription{topic: "t", ref: id}, &pa.PID{Address: "here", Id: id}, joins, "here")
		if want[id] = joins; !joins {
			delete(want, id)
		}
		got := map[string]bool{}
		if g := top.groups[""]; g != nil {
			for _, who := range g.local.Values() {
				got[who.Id] = true
			}
			if g.local.Len() != len(want) {
				t.Fatalf("step %d: %d subscribers, want %d", step, g.local.Len(), len(want))
			}
		}
		if !maps.Equal(got, want) {
			t.Fatalf("step %d: got %v, want %v", step, got, want)
		}
	}
}

// BenchmarkUnsubscribe is what it costs that one of many subscribers stops.
func BenchmarkUnsubscribe(b *testing.B) {
	const others = 20_000
	top := &topic{all: map[subscription]bool{}, groups: map[string]*group{}}
	change := func(i int, joins bool) {
		id := fmt.Sprint(i)
		top.change(subscription{topic: "t", ref: id}, &pa.PID{Address: "here", Id: id}, joins, "here")
	}
	for i := range others {
		change(i, true)
	}
	for i := 0; b.Loop(); i++ {
		change(i%others, false)
		change(i%others, true)
	}
}

// TestGroupIsNotCopiedForOneMessage: where members come and go between messages, a message from
// another node does not cost a list of all of them.
func TestGroupIsNotCopiedForOneMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, err := actor.NewSystem(actor.Config{})
		if err != nil {
			t.Fatal(err)
		}
		defer sys.Close(t.Context())
		const members, messages = 20_000, 100
		heard := 0
		member := inbox.Func(func(*pa.PID, any) { heard++ })
		sys.Proto().ProcessRegistry.RegisterAddressResolver(func(*pa.PID) (pa.Process, bool) { return member, true })
		top := &topic{all: map[subscription]bool{}, groups: map[string]*group{}}
		h := &mediator{sys: sys, topics: map[string]*topic{"t": top}}
		change := func(i int, joins bool) {
			id := fmt.Sprint(i)
			top.change(subscription{"t", "g", id}, &pa.PID{Address: "here", Id: id}, joins, "here")
		}
		for i := range members {
			change(i, true)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		for i := range messages {
			change(i, false)
			h.deliver("t", delivery{message: "job", group: "g"})
		}
		runtime.ReadMemStats(&after)
		if each := (after.TotalAlloc - before.TotalAlloc) / messages; heard != messages || each > members {
			t.Errorf("%d of %d messages have arrived, and each allocates %d bytes", heard, messages, each)
		}
	})
}
