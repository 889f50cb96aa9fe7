package multiraft

import (
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/groupspb"
	"github.com/pando-go/pando/clusterd/internal/testsupport/unknownfields"
)

// TestUnknownPacketFieldsAreIgnored: groups work whose packets all have fields, at any depth, that this
// version does not know, and before all else a message of a new type.
func TestUnknownPacketFieldsAreIgnored(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 8})
	altered := 0
	tr.alter = func(data []byte) []byte {
		var p groupspb.Packet
		if err := proto.Unmarshal(data, &p); err != nil {
			t.Fatal(err)
		}
		raft, err := proto.Marshal(&raftpb.Message{Type: raftpb.MessageType(99).Enum(), From: &p.From, To: &p.To, Term: new(uint64(1))})
		if err != nil {
			t.Fatal(err)
		}
		p.Items = append([]*groupspb.Item{{Shard: 5, Group: 1, Raft: raft}}, p.Items...)
		unknownfields.Add(p.ProtoReflect())
		if data, err = proto.Marshal(&p); err != nil {
			t.Fatal(err)
		}
		altered++
		return data
	}
	tr.create(5, 2, 1, 3)
	tr.write(2, 5, All, "x")
	tr.run(time.Second)
	tr.step(2, Transfer{Shard: 5, To: 3})
	tr.run(time.Second)
	tr.wantPrimary(5, 3)
	tr.write(3, 5, Quorum, "y")
	tr.run(time.Second)
	for _, n := range tr.nodes {
		if got := n.state[5].lists["a"]; got != "x;y;" {
			t.Errorf("node %d has applied %q, want %q", n.id, got, "x;y;")
		}
	}
	if altered == 0 {
		t.Error("no packet was changed")
	}
}
