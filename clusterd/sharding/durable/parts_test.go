package durable

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"
	"weak"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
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
	k := key{"pile", "a"}
	follower := newReplica(0, slots.Count)
	e := &entity{kind: &kind{snapshotEvery: 4}, key: k, instance: &instance{behavior: &pile{}}}
	var want []byte
	seq, folds, most := uint64(0), 0, 0
	for i := range 300 {
		if rnd.IntN(50) == 0 { // it starts anew where the follower is
			e = &entity{kind: e.kind, key: k, rec: follower.get(k).clone(), instance: &instance{behavior: &pile{}}}
			if err := e.rec.restore(e.behavior); err != nil {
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
			e.instance = &instance{behavior: &pile{}}
			if err := e.rec.restore(e.behavior); err != nil {
				t.Fatal(err)
			}
			continue
		}
		seq++
		cmd := marshal(&durablepb.Command{Run: 1, Seq: seq, Changes: []*durablepb.Change{ch}})
		most = max(most, len(cmd))
		e.rec, e.parts = e.rec.with(ch), c.parts
		want = append(want, data...)
		if ch.GetFolds() > 0 {
			folds++
		}
		if _, _, ok, err := follower.apply(cmd); !ok || err != nil {
			t.Fatalf("message %d: %v, %v", i, ok, err)
		}
		if rnd.IntN(10) == 0 {
			moved := newReplica(0, slots.Count)
			if err := moved.restore(marshal(follower.freeze().message())); err != nil {
				t.Fatal(err)
			}
			follower = moved
		}
		if i%8 != 0 {
			continue
		}
		var got pile
		if err := follower.get(k).restore(&got); err != nil || !bytes.Equal(got.all, want) {
			t.Fatalf("message %d: the follower has %d bytes, want %d: %v", i, len(got.all), len(want), err)
		}
	}
	if folds < 3 || most > 2*partBytes {
		t.Errorf("got %d large snapshots, and %d bytes in a command", folds, most)
	}
	if rec := follower.get(k); rec.bytes > len(rec.state)+len(want)/2 {
		t.Errorf("%d bytes of events wait behind a state of %d", rec.bytes, len(rec.state))
	}
}

// TestGrowingEntityIsWrittenOnce: snapshots that free nothing are not stored, and are rarely measured.
// Once the entity stops growing they keep its record within about twice its state.
func TestGrowingEntityIsWrittenOnce(t *testing.T) {
	for _, every := range []int{0, 4} {
		p := new(pile)
		e := &entity{kind: &kind{snapshotEvery: every}, instance: &instance{behavior: p}}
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
				e.rec, e.parts = e.rec.applyInPlace(ch), c.parts
				written, largest = written+proto.Size(ch), max(largest, len(e.rec.state)+e.rec.bytes)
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

// TestFoldOfTooMany: what no primary of ours proposes changes nothing.
func TestFoldOfTooMany(t *testing.T) {
	var r *record
	r = r.with(&durablepb.Change{Events: []*durablepb.Event{{Type: "t", Data: []byte("d")}}})
	r = r.with(&durablepb.Change{First: true, Part: []byte("p"), Folds: 2})
	if got := fmt.Sprint(len(r.events), len(r.state), r.bytes); got != "1 0 1" {
		t.Errorf("got events, state and bytes %s, want 1 0 1", got)
	}
}

// TestAssemble: parts that were cut from one snapshot are that snapshot again, and no copy of it.
func TestAssemble(t *testing.T) {
	whole := []byte("abcdef")
	for name, c := range map[string]struct {
		parts  [][]byte
		want   string
		shared bool
	}{
		"cut from one":     {[][]byte{whole[:2], whole[2:5], whole[5:]}, "abcdef", true},
		"with a gap":       {[][]byte{whole[:2], whole[3:]}, "abdef", false},
		"one is elsewhere": {[][]byte{whole[:2], whole[2:4], []byte("xy")}, "abcdxy", false},
	} {
		if got := assemble(c.parts); string(got) != c.want || (&got[0] == &whole[0]) != c.shared || string(whole) != "abcdef" {
			t.Errorf("%s: got %q, want %q; shared should be %v", name, got, c.want, c.shared)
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
