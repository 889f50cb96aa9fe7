package entities

import (
	"bytes"
	"math/rand/v2"
	"runtime"
	"testing"
	"weak"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/slots"
)

// pile is a Sourced that keeps all that it was given, but trailing zeros.
type pile struct {
	all       []byte
	snapshots int
}

func (p *pile) Apply(ev proto.Message) error {
	p.all = append(p.all, bytes.TrimRight(ev.(*wrapperspb.BytesValue).Value, "\x00")...)
	return nil
}

func (p *pile) Snapshot() (proto.Message, error) {
	p.snapshots++
	return wrapperspb.Bytes(p.all), nil
}

func (p *pile) Restore(m proto.Message) error {
	p.all = bytes.Clone(m.(*wrapperspb.BytesValue).Value)
	return nil
}

// TestLargeSnapshotGoesInParts: no command of a large entity is larger than a message
// may be, and whoever has applied the commands so far, or has taken over a snapshot of
// the shard from one that has, knows all of it: at any moment, those in the middle of
// the entity's own snapshot among them. Now and then a message fails, the entity
// leaves the memory, or another primary goes on.
func TestLargeSnapshotGoesInParts(t *testing.T) {
	rnd := rand.New(rand.NewPCG(1, 2))
	k := shardstate.Key{Kind: "pile", ID: "a"}
	follower := shardstate.New(0, slots.Count)
	e := &liveEntity{kind: &Kind{SnapshotEvery: 4}, key: k, Instance: &Instance{Behavior: &pile{}}}
	var want []byte
	seq, folds, most := uint64(0), 0, 0
	for i := range 300 {
		if rnd.IntN(50) == 0 { // it starts anew where the follower is
			e = &liveEntity{kind: e.kind, key: k, rec: follower.Get(k).Clone(), Instance: &Instance{Behavior: &pile{}}}
			if err := loadBehavior(e.rec, e.Behavior); err != nil {
				t.Fatal(err)
			}
		}
		c := &Context{entity: e, parts: e.parts}
		data := bytes.Repeat([]byte{byte(i) | 1}, 1+rnd.IntN(16<<10))
		padded := append(data, make([]byte, 3*len(data))...) // so that snapshots free room
		if err := c.Persist(wrapperspb.Bytes(padded)); err != nil {
			t.Fatal(err)
		}
		ch, err := c.change()
		if err != nil {
			t.Fatal(err)
		}
		if rnd.IntN(20) == 0 { // the message fails after all
			e.Instance = &Instance{Behavior: &pile{}}
			if err := loadBehavior(e.rec, e.Behavior); err != nil {
				t.Fatal(err)
			}
			continue
		}
		seq++
		cmd := shardstate.Marshal(&durablepb.Command{Run: 1, Seq: seq, Changes: []*durablepb.Change{ch}})
		most = max(most, len(cmd))
		e.rec, e.parts = e.rec.ApplyInPlace(ch), c.parts
		want = append(want, data...)
		if ch.GetFolds() > 0 {
			folds++
		}
		if _, _, ok, err := follower.Apply(cmd); !ok || err != nil {
			t.Fatalf("message %d: %v, %v", i, ok, err)
		}
		if rnd.IntN(10) == 0 {
			moved := shardstate.New(0, slots.Count)
			if err := moved.Restore(shardstate.Marshal(follower.Freeze().Message())); err != nil {
				t.Fatal(err)
			}
			follower = moved
		}
		if i%8 != 0 {
			continue
		}
		var got pile
		if err := loadBehavior(follower.Get(k), &got); err != nil || !bytes.Equal(got.all, want) {
			t.Fatalf("message %d: the follower has %d bytes, want %d: %v", i, len(got.all), len(want), err)
		}
	}
	if folds < 3 || most > 2*partBytes {
		t.Errorf("got %d large snapshots, and %d bytes in a command", folds, most)
	}
	if rec := follower.Get(k); rec.EventBytes > len(rec.State)+len(want)/2 {
		t.Errorf("%d bytes of events wait behind a state of %d", rec.EventBytes, len(rec.State))
	}
}

// TestGrowingEntityIsWrittenOnce: snapshots that free nothing are not stored, and are rarely measured.
// Once the entity stops growing they keep its record within about twice its state.
func TestGrowingEntityIsWrittenOnce(t *testing.T) {
	for _, every := range []int{0, 4} {
		p := new(pile)
		e := &liveEntity{kind: &Kind{SnapshotEvery: every}, Instance: &Instance{Behavior: p}}
		persist := func(fill byte) (written, largest int) {
			for range 2000 {
				c := &Context{entity: e, parts: e.parts}
				if err := c.Persist(wrapperspb.Bytes(bytes.Repeat([]byte{fill}, 2<<10))); err != nil {
					t.Fatal(err)
				}
				ch, err := c.change()
				if err != nil {
					t.Fatal(err)
				}
				e.rec, e.parts = e.rec.ApplyInPlace(ch), c.parts
				written, largest = written+proto.Size(ch), max(largest, len(e.rec.State)+e.rec.EventBytes)
			}
			return written, largest
		}
		if written, _ := persist(1); written > len(p.all)*11/10 || p.snapshots > 15 {
			t.Errorf("every %d: wrote %d bytes for a state of %d, and asked for %d snapshots", every, written, len(p.all), p.snapshots)
		}
		for range 3 {
			if _, largest := persist(0); largest > len(p.all)*21/10 {
				t.Errorf("every %d: the record took %d bytes for a state of %d", every, largest, len(p.all))
			}
		}
	}
}

// TestProposedSnapshotIsNotKept: an empty rest would keep all of it for as long as the entity runs,
// however small its state becomes.
func TestProposedSnapshotIsNotKept(t *testing.T) {
	p := &parts{rest: make([]byte, partBytes+1), folds: 1}
	snapshot := weak.Make(&p.rest[0])
	p.next(new(durablepb.Change))
	p.next(new(durablepb.Change))
	if runtime.GC(); snapshot.Value() != nil {
		t.Error("the snapshot is kept after its last part")
	}
	runtime.KeepAlive(p)
}

// sizedState is a Sourced whose snapshot has about that many bytes.
type sizedState struct {
	Sourced
	bytes int
}

func (s sizedState) Snapshot() (proto.Message, error) {
	return wrapperspb.Bytes(make([]byte, s.bytes)), nil
}

// TestEntitySnapshotsSpareCriticalDisks: entities that shrink step by step would otherwise write
// their whole size to the log.
func TestEntitySnapshotsSpareCriticalDisks(t *testing.T) {
	sa := newManualShard(t)
	for _, tt := range []struct {
		bytes          int
		critical, want bool
	}{{40_000, false, true}, {40_000, true, false}, {4000, true, true}} {
		backendOf(sa).capacity.Critical = tt.critical
		c := &Context{run: sa.run, entity: &liveEntity{rec: &shardstate.Record{EventBytes: 100_000}}, events: make([]*durablepb.Event, 1)}
		var ch durablepb.Change
		if c.compactWhenFull(sizedState{bytes: tt.bytes}, &ch); ch.Replace != tt.want {
			t.Errorf("%+v: snapshot %v", tt, ch.Replace)
		}
	}
}
