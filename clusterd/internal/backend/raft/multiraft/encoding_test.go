package multiraft

import (
	"bytes"
	"cmp"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/groupspb"
	"github.com/pando-go/pando/clusterd/internal/entities/nocopy"
	"github.com/pando-go/pando/clusterd/internal/testsupport/unknownfields"
)

func marshalled(t testing.TB, m proto.Message) []byte {
	t.Helper()
	b, err := proto.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// samplePacket has a command of a size between other items. It returns what encodePacket makes
// of it, and the packet that this stands for.
func samplePacket(t testing.TB, size int) ([]byte, *groupspb.Packet) {
	data := bytes.Repeat([]byte("x"), size)
	entries := &raftpb.Message{Type: raftpb.MsgApp.Enum(), Entries: []*raftpb.Entry{{Data: data}}}
	answer := &raftpb.Message{Type: raftpb.MsgAppResp.Enum(), Index: new(uint64(7))}
	items := []queuedItem{
		new(group).raftItem(answer),
		(&group{shard: 300, id: 1 << 60}).raftItem(entries),
		{shard: 1, item: &groupspb.Item{Stream: &groupspb.Stream{Data: data}}},
	}
	pkt := &groupspb.Packet{From: 1, To: 2, Beat: &groupspb.Beat{Stamp: 3}, PlanView: 4, Standby: true}
	b := encodePacket(pkt, items)
	pkt.Items = []*groupspb.Item{
		{Raft: marshalled(t, answer)},
		{Shard: 300, Group: 1 << 60, Raft: marshalled(t, entries)},
		{Shard: 1, Stream: &groupspb.Stream{Data: data}},
	}
	return b, pkt
}

// decodeWithItems decodes a packet as the machine does, with one Item for all items.
func decodeWithItems(b []byte, pkt *groupspb.Packet) error {
	items, err := decodePacket(b, pkt, nil)
	var item groupspb.Item
	for _, b := range items {
		err = cmp.Or(err, decodeItem(b, &item))
		pkt.Items = append(pkt.Items, proto.CloneOf(&item))
	}
	return err
}

// TestPacketsAreProtobuf: other releases read them with proto.Unmarshal. The sizes are those at
// which a length takes one more byte.
func TestPacketsAreProtobuf(t *testing.T) {
	for _, limit := range []int{32, 1 << 7, 1 << 14, 1 << 21} {
		for size := limit - 32; size <= limit; size++ {
			b, want := samplePacket(t, size)
			var got groupspb.Packet
			if err := proto.Unmarshal(b, &got); err != nil || !proto.Equal(&got, want) {
				t.Fatalf("a command of %d bytes: another packet is read, error %v", size, err)
			}
			if spare := cap(b) - len(b); spare > 64 {
				t.Fatalf("a command of %d bytes: %d bytes to spare, so the packet was copied as it grew", size, spare)
			}
		}
	}
}

// TestOnlyLargeEntriesKeepTheirPacket: a small one would hold many others in memory.
func TestOnlyLargeEntriesKeepTheirPacket(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 4})
	for shard := range uint32(4) {
		tr.create(shard, 1, 2, 3)
	}
	var packets [][]byte
	tr.alter = func(b []byte) []byte {
		packets = append(packets, b)
		return b
	}
	sizes := []int{nocopy.MinSize / 2, nocopy.MinSize, nocopy.MinSize, nocopy.MinSize / 2}
	for shard, size := range sizes {
		tr.step(1, Propose{Shard: uint32(shard), ID: 1, Level: All, Data: append([]byte("a="), make([]byte, size)...)})
	}
	tr.settle()
	for _, b := range packets {
		clear(b)
	}
	for shard, size := range sizes {
		log := tr.node(2).m.groups[shard].storage.log
		if kept := log[len(log)-1].GetData()[0] == 0; kept != (size >= nocopy.MinSize) {
			t.Errorf("shard %d: an entry of %d bytes keeps its packet: %v", shard, size, kept)
		}
	}
}

// FuzzDecodePacket holds it to proto.Unmarshal.
func FuzzDecodePacket(f *testing.F) {
	b, pkt := samplePacket(f, 3)
	f.Add(b)
	f.Add(b[:len(b)-1])
	f.Add(append(marshalled(f, pkt), b...))
	unknownfields.Add(pkt.ProtoReflect())
	f.Add(marshalled(f, pkt))
	f.Add([]byte{itemsField << 3, 1})                                                // of another type
	f.Add([]byte{itemsField<<3 | 2, 5, raftField<<3 | 2, 1, 9, raftField<<3 | 2, 0}) // the last one counts
	f.Fuzz(func(t *testing.T, b []byte) {
		var got, want groupspb.Packet
		err, wanted := decodeWithItems(b, &got), proto.Unmarshal(b, &want)
		if (err == nil) != (wanted == nil) || err == nil && !proto.Equal(&got, &want) {
			t.Errorf("got %v, %v; want %v, %v", &got, err, &want, wanted)
		}
	})
}

// FuzzDecodeMessage holds it to proto.Unmarshal, except that each entry has a term and an index.
func FuzzDecodeMessage(f *testing.F) {
	msg := &raftpb.Message{Type: raftpb.MsgApp.Enum(), Index: new(uint64(7)), Commit: new(uint64(6)), Entries: []*raftpb.Entry{
		{Term: new(uint64(2)), Index: new(uint64(8)), Data: []byte("x")}, {Type: raftpb.EntryConfChangeV2.Enum()},
	}}
	b := marshalled(f, msg)
	f.Add(b)
	f.Add(b[:len(b)-3])
	f.Add([]byte{entriesField<<3 | 2, 1, 8}) // a truncated entry
	unknownfields.Add(msg.ProtoReflect())
	f.Add(marshalled(f, msg))
	f.Fuzz(func(t *testing.T, b []byte) {
		var got, want raftpb.Message
		err, wanted := decodeMessage(b, &got, len(b)), proto.Unmarshal(b, &want)
		for _, e := range want.Entries {
			e.Term, e.Index = new(e.GetTerm()), new(e.GetIndex())
		}
		if (err == nil) != (wanted == nil) || err == nil && !proto.Equal(&got, &want) {
			t.Errorf("got %v, %v; want %v, %v", &got, err, &want, wanted)
		}
	})
}

// TestLeaderDoesNotCopyACommand: it applies the very bytes that were proposed. No follower and no disk
// gets the placeholder, which would show if the library began to copy entries elsewhere.
func TestLeaderDoesNotCopyACommand(t *testing.T) {
	limits := Limits{CommandBytes: 4000, MessageBytes: 1000}
	for size, shared := range map[int]bool{10: true, 3000: true, 3001: false} {
		tr := newTestCluster(t, 3, Config{Shards: 1, Limits: limits})
		tr.create(0, 1, 2, 3)
		command := append([]byte("a="), bytes.Repeat([]byte("x"), size-2)...)
		tr.step(1, Propose{ID: 1, Level: All, Data: command})
		tr.run(time.Second)
		for _, n := range tr.nodes {
			if len(n.all.Applies) != 1 || !bytes.Equal(n.all.Applies[0].Data, command) {
				t.Fatalf("%d bytes: node %d applies %.40v", size, n.id, n.all.Applies)
			}
			if stored := n.disk.shard(0).log; !bytes.Equal(stored[len(stored)-1].Data, command) {
				t.Errorf("%d bytes: node %d has stored another command", size, n.id)
			}
		}
		if got := &tr.node(1).all.Applies[0].Data[0] == &command[0]; got != shared {
			t.Errorf("%d bytes: the leader's log shares the command: %v, want %v", size, got, shared)
		}
	}
}

// TestLeaderDoesNotCopyCommandsOfOneAppend: more than that are left to the library, which must know
// their sizes to split them.
func TestLeaderDoesNotCopyCommandsOfOneAppend(t *testing.T) {
	for count, shared := range map[int]bool{2: true, 4: true, 5: false} {
		tr := newTestCluster(t, 3, Config{Shards: 1, Limits: Limits{CommandBytes: 4000, MessageBytes: 1000}})
		tr.create(0, 1, 2, 3)
		commands := make([][]byte, count)
		for i := range commands {
			commands[i] = append([]byte("a="), bytes.Repeat([]byte{'0' + byte(i)}, 248)...)
			tr.step(1, Propose{ID: uint64(i + 1), Level: All, Data: commands[i]})
		}
		tr.run(time.Second)
		for i, command := range commands {
			for _, n := range tr.nodes {
				if len(n.all.Applies) != count || !bytes.Equal(n.all.Applies[i].Data, command) {
					t.Fatalf("%d commands: node %d applies %.40v", count, n.id, n.all.Applies)
				}
			}
			if got := &tr.node(1).all.Applies[i].Data[0] == &command[0]; got != shared {
				t.Errorf("command %d of %d: the leader's log shares it: %v, want %v", i, count, got, shared)
			}
		}
	}
}
