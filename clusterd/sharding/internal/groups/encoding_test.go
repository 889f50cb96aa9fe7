package groups

import (
	"bytes"
	"testing"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/unknownfields"
	"github.com/pando-go/pando/clusterd/sharding/internal/groupspb"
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
	items := []unpacked{
		{&groupspb.Item{}, answer, proto.Size(answer)},
		{&groupspb.Item{Shard: 300, Group: 1 << 60}, entries, proto.Size(entries)},
		{item: &groupspb.Item{Shard: 1, Part: &groupspb.Part{Data: data}}},
	}
	pkt := &groupspb.Packet{From: 1, To: 2, Beat: &groupspb.Beat{Stamp: 3}, PlanView: 4, Standby: true}
	b := encodePacket(pkt, items)
	for _, u := range items {
		if pkt.Items = append(pkt.Items, u.item); u.msg != nil {
			u.item.Raft = marshalled(t, u.msg)
		}
	}
	return b, pkt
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

// TestLogKeepsNoPacket: else one small entry would hold all of a packet in memory.
func TestLogKeepsNoPacket(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1})
	tr.create(0, 1, 2, 3)
	var packets [][]byte
	tr.alter = func(b []byte) []byte {
		packets = append(packets, b)
		return b
	}
	tr.write(1, 0, All, "x")
	for _, b := range packets {
		clear(b)
	}
	log := tr.node(2).m.groups[0].st.log
	if got := log[len(log)-1].GetData(); len(packets) == 0 || !bytes.Contains(got, []byte("x")) {
		t.Errorf("the entry is %q after %d packets were overwritten", got, len(packets))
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
		err, wanted := decodePacket(b, &got), proto.Unmarshal(b, &want)
		if (err == nil) != (wanted == nil) || err == nil && !proto.Equal(&got, &want) {
			t.Errorf("got %v, %v; want %v, %v", &got, err, &want, wanted)
		}
	})
}
