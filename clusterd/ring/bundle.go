package ring

import (
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// maxBundle is the size limit of a bundle, in bytes.
const maxBundle = 64 << 10

// bundlePackets combines consecutive small reads, writes and their replies for each store into one
// packet. A scan thus costs one message per replica for many ranges, and a sync one message per
// coordinator. The order of the packets for each store is preserved.
func bundlePackets(packets []*ringpb.Packet) []*ringpb.Packet {
	if len(packets) < 2 {
		return packets
	}
	type bundle struct{ index, size int }
	open, out := map[string]bundle{}, packets[:0]
	for _, p := range packets {
		size := bundledSize(p)
		if b, ok := open[p.To]; ok && b.size+size <= maxBundle {
			out[b.index].Bundled = append(out[b.index].Bundled, p)
			open[p.To] = bundle{b.index, b.size + size}
			continue
		}
		open[p.To] = bundle{len(out), size}
		out = append(out, p)
	}
	return out
}

// bundledSize estimates a packet's share of a bundle. It returns maxBundle for one that travels alone.
// Sizing only the body avoids the reflection that protobuf needs for a oneof.
func bundledSize(p *ringpb.Packet) int {
	header := len(p.From) + len(p.To) + 48
	switch b := p.Body.(type) {
	case *ringpb.Packet_Read:
		return header + proto.Size(b.Read)
	case *ringpb.Packet_ReadReply:
		return header + proto.Size(b.ReadReply)
	case *ringpb.Packet_Write:
		return header + proto.Size(b.Write)
	case *ringpb.Packet_WriteReply:
		return header + proto.Size(b.WriteReply)
	}
	return maxBundle
}
