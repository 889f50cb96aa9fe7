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

// The numbers of Packet.items, of the fields of an Item that carries a Raft message, and of that
// message's entries.
const (
	itemsField   = 5
	shardField   = 1
	groupField   = 2
	raftField    = 3
	entriesField = 7
)

// queuedItem is an item that waits for the next packet to its peer. It has either msg or item.
type queuedItem struct {
	shard uint32
	group uint64
	msg   *raftpb.Message
	item  *groupspb.Item // without its shard and group
	size  int            // the encoded size of msg, or an estimate for item
}

// raftItem returns the item that carries one of the group's messages.
func (g *group) raftItem(msg *raftpb.Message) queuedItem {
	return queuedItem{shard: g.shard, group: g.id, msg: msg, size: proto.Size(msg)}
}

// encodePacket is proto.Marshal of a packet with these items.
func encodePacket(pkt *groupspb.Packet, items []queuedItem) []byte {
	size := proto.Size(pkt)
	for _, q := range items {
		size += protowire.SizeTag(itemsField) + protowire.SizeBytes(q.encodedSize())
	}
	b := appendMessage(make([]byte, 0, size), pkt)
	for _, q := range items {
		b = nocopy.AppendFieldHeader(b, itemsField, q.encodedSize())
		b = appendVarintField(appendVarintField(b, shardField, uint64(q.shard)), groupField, q.group)
		if q.msg != nil {
			b = appendMessage(nocopy.AppendFieldHeader(b, raftField, q.size), q.msg)
		} else {
			b = appendMessage(b, q.item)
		}
	}
	return b
}

func (q queuedItem) encodedSize() int {
	size := protowire.SizeTag(shardField) + protowire.SizeVarint(uint64(q.shard)) + protowire.SizeTag(groupField) + protowire.SizeVarint(q.group)
	if q.msg != nil {
		return size + protowire.SizeTag(raftField) + protowire.SizeBytes(q.size)
	}
	return size + proto.Size(q.item)
}

func appendVarintField(b []byte, field protowire.Number, value uint64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(b, field, protowire.VarintType), value)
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

// decodePacket is like proto.Unmarshal, but leaves out the items. It appends them to items encoded, as parts of b.
func decodePacket(b []byte, pkt *groupspb.Packet, items [][]byte) ([][]byte, error) {
	pkt.Reset()
	err := decodeExcept(b, pkt, itemsField, func(item []byte) { items = append(items, item) })
	return items, err
}

// decodeItem is like proto.Unmarshal, but the encoded Raft message aliases b.
func decodeItem(b []byte, item *groupspb.Item) error {
	item.Reset()
	return decodeExcept(b, item, raftField, func(msg []byte) { item.Raft = msg })
}

// decodeMessage is like proto.Unmarshal with the option Merge. b is a part of a packet of packetSize bytes,
// which a large entry may keep. The term and index of each entry are present, and share its allocation.
func decodeMessage(b []byte, msg *raftpb.Message, packetSize int) error {
	var entryErr error
	err := decodeExcept(b, msg, entriesField, func(b []byte) {
		e := new(struct {
			raftpb.Entry
			term, index uint64
		})
		e.Term, e.Index = &e.term, &e.index
		entryErr = cmp.Or(entryErr, nocopy.Unmarshal(b, &e.Entry, packetSize))
		msg.Entries = append(msg.Entries, &e.Entry)
	})
	return cmp.Or(err, entryErr)
}

// decodeExcept decodes b into m, except for one field, whose values it passes to take.
func decodeExcept(b []byte, m proto.Message, field protowire.Number, take func([]byte)) error {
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
		if err := merge(b[:at], m); err != nil {
			return err
		}
		take(value)
		b, at = b[at+n:], 0
	}
	return merge(b, m)
}

func merge(b []byte, m proto.Message) error {
	if len(b) == 0 {
		return nil
	}
	return proto.UnmarshalOptions{Merge: true}.Unmarshal(b, m)
}
