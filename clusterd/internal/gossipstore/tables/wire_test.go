package tables

import (
	"encoding/hex"
	"flag"
	"os"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/clusterd/internal/testsupport/unknownfields"
)

var update = flag.Bool("update", false, "write testdata/packets.txt anew")

// packets has a message of each sort.
func packets(t testing.TB) (all [][]byte) {
	a, b := &spreadpb.Node{Address: "a:1", Uid: 1}, &spreadpb.Node{Address: "b:1", Uid: 2}
	var rows []*spreadpb.Row
	for _, e := range []gossipstore.Entry{
		{Table: "map/limits", Key: "tenant7", Value: "12", Stamp: gossipstore.Stamp{Time: 1_800_000_000_000_000_000, Node: 1}},
		{Table: "topics", Key: "\xff\x00", Value: "x", Stamp: gossipstore.Stamp{Time: 5, Node: 2}, Owned: true},
		{Table: "map/limits", Key: "gone", Stamp: gossipstore.Stamp{Time: 6, Node: 2}, Deleted: true, Merged: true},
	} {
		rows = append(rows, e.Row())
	}
	load := &spreadpb.BatchID{Origin: a, Number: 7}
	for _, body := range []spreadpb.Body{
		&spreadpb.Packet_Push{Push: &spreadpb.Push{Batch: load, Ticket: 8, Share: []*spreadpb.Node{b}, Rows: rows}},
		&spreadpb.Packet_Report{Report: &spreadpb.Report{Batch: load, Ticket: 8, Report: 3, Missing: []*spreadpb.Node{b}}},
		&spreadpb.Packet_Pull{Pull: &spreadpb.Pull{Number: 9, Former: &spreadpb.FormerState{Uid: 3, LowWatermark: 4, Purged: 3, Kept: true}, Parts: []*spreadpb.Part{
			{Path: 0xab << 56, Depth: 2, Sum: 5, EntrySums: []uint64{6}}, {Sum: 7, Large: true},
		}}},
		&spreadpb.Packet_PullReply{PullReply: &spreadpb.PullReply{
			Number: 9, Ready: true, Kept: true, KeepState: true, BootstrappedAt: 10, LowWatermark: 11, Views: []*spreadpb.Voters{{Uids: []uint64{1, 2}}, {Uids: []uint64{3}}},
			Seen: []int64{1, 2}, Low: []int64{3, 4}, Parts: []*spreadpb.Diff{{Sums: []uint64{1, 2}}, {Rows: rows, More: true}},
		}},
	} {
		p, err := proto.Marshal(&spreadpb.Packet{From: 1, To: 2, View: 3, Time: 4, Purged: 5, Body: body})
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
	return all
}

// TestGoldenPackets fixes the bytes, which nodes of other releases read.
func TestGoldenPackets(t *testing.T) {
	const file = "testdata/packets.txt"
	got := ""
	for _, p := range packets(t) {
		got += hex.EncodeToString(p) + "\n"
	}
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

// TestLaterFieldsAreSkipped: machines understand each other although all messages have fields,
// at any depth, that a later version adds. One whose whole body is new is refused alone.
func TestLaterFieldsAreSkipped(t *testing.T) {
	p := newPair(t, 1000)
	p.run(t, 2*time.Second, func(m *spreadpb.Packet) bool { unknownfields.Add(m.ProtoReflect()); return false })
	if _, ok := p.machines[1].Get("t", "999"); !ok {
		t.Error("the second node has not got the table")
	}
	if err := p.machines[1].Receive(p.now, &spreadpb.Packet{From: 1, To: 2, View: 2}); err == nil {
		t.Error("a new body was taken for one of today")
	}
}

// FuzzReceive: whatever a member sends, the machine goes on.
func FuzzReceive(f *testing.F) {
	for _, p := range packets(f) {
		f.Add(p)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		p := newPair(t, 40)
		m := &spreadpb.Packet{}
		if proto.Unmarshal(b, m) != nil {
			return
		}
		for range 2 {
			_ = p.machines[1].Receive(p.now, m)
			p.machines[1].Tick(p.now)
			p.machines[1].Ready()
		}
	})
}

// TestTableNamesAndKeysMayBeAnyBytes: names of tables and keys are any bytes, on the wire and in a store.
func TestTableNamesAndKeysMayBeAnyBytes(t *testing.T) {
	e := gossipstore.Entry{Table: "map/\xff", Key: "\xfe", Value: "\xfd", Stamp: gossipstore.Stamp{Time: 1, Node: 2}}
	b, err := proto.Marshal(e.Row())
	if err != nil {
		t.Fatal(err)
	}
	row := &spreadpb.Row{}
	if err := proto.Unmarshal(b, row); err != nil {
		t.Fatal(err)
	}
	if got := gossipstore.EntryOf(row); got == nil || got.Table != e.Table || got.Key != e.Key || got.Value != e.Value {
		t.Errorf("got %+v, want %+v", got, e)
	}
}
