package ring

import (
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// maxBundle is the size limit of a bundle, in bytes.
const maxBundle = 64 << 10

// bundleReads combines the small reads and read replies for each store into one packet. A scan thus
// costs one message per replica for many ranges.
func bundleReads(packets []*ringpb.Packet) (out []*ringpb.Packet) {
	type bundle struct{ index, size int }
	open := map[string]bundle{}
	for _, p := range packets {
		if p.GetRead() == nil && p.GetReadReply() == nil {
			out = append(out, p)
			continue
		}
		size := proto.Size(p)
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
