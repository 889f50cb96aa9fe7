package multiraft

import (
	"cmp"

	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/groupspb"
	"github.com/pando-go/pando/clusterd/internal/entities/nocopy"
)

// A packet has the messages of the Raft library as bytes, and protobuf would allocate these on
// both sides only to copy them once more. Here they are written into the packet and read from it.
// That spares two copies of a command for each follower, which matters for large writes (see
// BenchmarkReplicated of durable).

// The numbers of Packet.items and Item.raft.
const (
	itemsField = 5
	raftField  = 3
)

// queuedItem is an item that waits for the next packet to its peer.
type queuedItem struct {
	item *groupspb.Item
	msg  *raftpb.Message // takes the place of item.Raft; may be nil
	size int             // the encoded size of msg or, if that is nil, an estimate for item
}

// encodePacket is proto.Marshal of a packet with these items.
func encodePacket(pkt *groupspb.Packet, items []queuedItem) []byte {
	const framing = 12 // two tags and two lengths, at most
	size := proto.Size(pkt)
	for _, q := range items {
		size += framing + proto.Size(q.item)
		if q.msg != nil {
			size += q.size
		}
	}
	b := appendMessage(make([]byte, 0, size), pkt)
	for _, q := range items {
		size := cachedSize.Size(q.item)
		if q.msg != nil {
			size += protowire.SizeTag(raftField) + protowire.SizeBytes(q.size)
		}
		b = appendMessage(nocopy.AppendFieldHeader(b, itemsField, size), q.item)
		if q.msg != nil {
			b = appendMessage(nocopy.AppendFieldHeader(b, raftField, q.size), q.msg)
		}
	}
	return b
}

// cachedSize encodes messages that have not changed since proto.Size was called.
var cachedSize = proto.MarshalOptions{UseCachedSize: true}

func appendMessage(b []byte, m proto.Message) []byte {
	b, err := cachedSize.MarshalAppend(b, m)
	if err != nil {
		panic(err) // messages built here or by the library always encode
	}
	return b
}

// decodePacket is like proto.Unmarshal, but the encoded Raft messages alias b.
func decodePacket(b []byte, pkt *groupspb.Packet) error {
	return decodeExcept(b, pkt, itemsField, func(b []byte) error {
		item := new(groupspb.Item)
		pkt.Items = append(pkt.Items, item)
		return decodeExcept(b, item, raftField, func(b []byte) error {
			item.Raft = b
			return nil
		})
	})
}

// decodeExcept decodes b into m, except for one field, whose values it passes to take.
func decodeExcept(b []byte, m proto.Message, field protowire.Number, take func([]byte) error) error {
	merge := proto.UnmarshalOptions{Merge: true}
	for at := 0; at < len(b); {
		number, typ, n := protowire.ConsumeField(b[at:])
		if n < 0 {
			return protowire.ParseError(n)
		}
		if number != field || typ != protowire.BytesType {
			at += n
			continue
		}
		_, _, tag := protowire.ConsumeTag(b[at:])
		value, _ := protowire.ConsumeBytes(b[at+tag:])
		if err := cmp.Or(merge.Unmarshal(b[:at], m), take(value)); err != nil {
			return err
		}
		b, at = b[at+n:], 0
	}
	return merge.Unmarshal(b, m)
}
