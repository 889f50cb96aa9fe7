package shardstate

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/nocopy"
	"github.com/pando-go/pando/clusterd/slots"
)

// command is an entry of a log that sets one entity's state.
func command(run, seq uint64, id, state string) []byte {
	return Marshal(&durablepb.Command{Run: run, Seq: seq, Changes: []*durablepb.Change{
		{Kind: "k", Id: id, Replace: true, State: []byte(state)},
	}})
}

// TestCommandsOfARunHaveNoGap: what was built on a command that got lost does not
// count, nor does what an earlier primary still sends.
func TestCommandsOfARunHaveNoGap(t *testing.T) {
	st := New(0, slots.Count)
	for i, c := range []struct {
		run, seq uint64
		counts   bool
	}{
		{3, 1, true}, {3, 2, true}, {3, 4, false}, {3, 2, false}, {3, 3, true},
		{5, 2, false}, {5, 1, true}, {3, 4, false}, {5, 2, true}, {4, 1, false},
	} {
		state := fmt.Sprint(i)
		_, _, ok, err := st.Apply(command(c.run, c.seq, "a", state))
		if err != nil || ok != c.counts {
			t.Errorf("command %d.%d: got %v, %v, want %v", c.run, c.seq, ok, err, c.counts)
		}
		if got := string(st.Get(Key{"k", "a"}).State); (got == state) != c.counts {
			t.Errorf("command %d.%d: the state is %q", c.run, c.seq, got)
		}
	}
}

// TestReplicaRoundTrip writes a shard out and reads it back.
func TestReplicaRoundTrip(t *testing.T) {
	st := New(0, slots.Count)
	for i := range 100 {
		if _, _, _, err := st.Apply(command(1, uint64(i+1), fmt.Sprint("id ", i%40), fmt.Sprint(i))); err != nil {
			t.Fatal(err)
		}
	}
	if _, _, ok, err := st.Apply(Marshal(&durablepb.Command{Run: 1, Seq: 101, Changes: []*durablepb.Change{
		{Kind: "k", Id: "id 7", Delete: true},
		{Kind: "j", Id: "id 8", Events: []*durablepb.Event{{Type: "t", Data: []byte("d")}}},
	}})); !ok || err != nil {
		t.Fatal(ok, err)
	}
	b := Marshal(st.Freeze().Message())
	again := New(0, slots.Count)
	if err := again.Restore(b); err != nil {
		t.Fatal(err)
	}
	if again.run != 1 || again.seq != 101 || again.Total("k") != 39 || again.Total("j") != 1 {
		t.Errorf("got run %d, seq %d, %d and %d entities", again.run, again.seq, again.Total("k"), again.Total("j"))
	}
	for i := range 40 {
		k := Key{"k", fmt.Sprint("id ", i)}
		a, b := st.Get(k), again.Get(k)
		if (a == nil) != (b == nil) || a != nil && !bytes.Equal(a.State, b.State) {
			t.Errorf("%v: got %v, want %v", k, b, a)
		}
		if got, want := again.Count("k", slots.Of(k.ID)), st.Count("k", slots.Of(k.ID)); got != want {
			t.Errorf("slot of %v: got %d, want %d", k, got, want)
		}
	}
	if got := again.IDs("k", slots.Of("id 3")); !slices.Contains(got, "id 3") {
		t.Errorf("ids: got %q", got)
	}
}

// TestReplicaSharesLargeValuesWithTheLog: a follower copies no state or event that fills a command.
func TestReplicaSharesLargeValuesWithTheLog(t *testing.T) {
	st, value := New(0, slots.Count), bytes.Repeat([]byte("x"), nocopy.MinSize)
	var log [][]byte
	for i, ch := range []*durablepb.Change{{Replace: true, State: value}, {Events: []*durablepb.Event{{Data: value}}}} {
		ch.Kind, ch.Id = "k", "id"
		log = append(log, Marshal(&durablepb.Command{Run: 1, Seq: uint64(i + 1), Changes: []*durablepb.Change{ch}}))
		if _, _, ok, err := st.Apply(log[i]); !ok {
			t.Fatalf("command %d does not count: %v", i, err)
		}
	}
	rec := st.Get(Key{"k", "id"})
	for i, got := range [][]byte{rec.State, rec.Events[0].Data} {
		if !bytes.Equal(got, value) || &got[0] != &log[i][bytes.Index(log[i], value)] {
			t.Errorf("command %d: the replica has a copy, or another value", i)
		}
	}
}
