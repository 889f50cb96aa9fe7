package commitlog

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/slots"
)

// TestBatchedChangesEqualSingleOnes: whatever changes share a command, or take each other's place in it,
// a replica ends as one that has applied them one by one.
func TestBatchedChangesEqualSingleOnes(t *testing.T) {
	t.Run("states", func(t *testing.T) { testBatches(t, 1) })
	t.Run("events", func(t *testing.T) { testBatches(t, 11) })
}

// testBatches proposes changes of which so many in twelve have events.
func testBatches(t *testing.T, events int) {
	type entity struct {
		key shardstate.Key
		rec *shardstate.Record
		pos Position
	}
	proposed, stored := 0, 0
	for seed := range uint64(50) {
		r, replica := rand.New(rand.NewPCG(seed, 0)), shardstate.New(0, slots.Count)
		l, backend := newLog[int](NewBudget(1))
		entities := []*entity{{key: shardstate.Key{Kind: "k", ID: "a"}}, {key: shardstate.Key{Kind: "k", ID: "b"}}}
		want := shardstate.New(0, slots.Count)
		for n := range uint64(50) {
			e := entities[r.IntN(len(entities))]
			ch := drawChange(r, e.key, n+1, r.IntN(12) < events)
			want.Commit(&durablepb.Command{Run: 1, Seq: n + 1, Changes: []*durablepb.Change{proto.CloneOf(ch)}})
			mustPropose(t, l, &e.pos, Write{Level: []Level{Async, Quorum, Quorum, Quorum, All}[r.IntN(5)], Change: ch})
			e.rec = e.rec.ApplyInPlace(ch)
			if got, want := e.rec.Size(e.key), want.Get(e.key).Size(e.key); got != want {
				t.Fatalf("seed %d: after change %d the entity has %d bytes, want %d", seed, n+1, got, want)
			}
			proposed++
		}
		l.Submit()
		for _, p := range backend.proposals {
			if _, _, ok, err := replica.Apply(p.Data); !ok || err != nil {
				t.Fatalf("seed %d: command %d does not count: %v", seed, p.Command.Seq, err)
			}
			if len(p.Data) > batchBytes+1<<10 {
				t.Errorf("seed %d: %d changes share a command of %d bytes", seed, len(p.Command.Changes), len(p.Data))
			}
			stored += len(p.Command.Changes)
		}
		if got, want := contents(replica), contents(want); !slices.Equal(got, want) {
			t.Fatalf("seed %d:\ngot  %.80q\nwant %.80q", seed, got, want)
		}
	}
	if stored > proposed*19/20 {
		t.Errorf("%d of %d changes were stored: hardly any took the place of another", stored, proposed)
	}
}

// drawChange draws the n-th change of a shard.
func drawChange(r *rand.Rand, k shardstate.Key, n uint64, event bool) *durablepb.Change {
	ch := &durablepb.Change{Kind: k.Kind, Id: k.ID, Replace: true, State: fmt.Appendf(nil, "%-*d", r.IntN(20<<10), n)}
	if event {
		ch.Replace, ch.State, ch.Events = false, nil, []*durablepb.Event{{Type: fmt.Sprint(n), Data: ch.State}}
	}
	switch r.IntN(12) {
	case 0:
		ch.Replace, ch.State, ch.Events, ch.Delete = false, nil, nil, true
	case 1:
		ch.Part, ch.First, ch.Folds = fmt.Append(nil, n), r.IntN(2) == 0, uint32(r.IntN(3))
	case 2:
		ch.Timers = []*durablepb.Timer{{Name: fmt.Sprint(n), Seq: n}}
	case 3, 4:
		ch.Sends = []*durablepb.Send{{Number: n, Kind: "k", Id: "receiver"}}
	case 5:
		ch.Taken = &durablepb.Taken{Shard: 1, Number: n}
	}
	return ch
}

// contents is all of a replica but how many commands made it.
func contents(st *shardstate.State) (parts []string) {
	all := st.Freeze().Message()
	for _, k := range all.Kinds {
		for _, e := range k.Entities {
			parts = append(parts, string(shardstate.Marshal(e)))
		}
	}
	for _, in := range all.Received {
		for _, last := range in.Last {
			parts = append(parts, fmt.Sprint("taken ", last.Id, last.Number))
		}
	}
	slices.Sort(parts)
	for _, s := range all.Sends {
		parts = append(parts, fmt.Sprint("send ", s.Number))
	}
	return parts
}
