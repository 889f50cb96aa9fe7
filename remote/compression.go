package remote

import (
	"net"
	"slices"

	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/wire"
)

// Compression compresses frames of user messages. It must be safe for concurrent use. Package
// remote/zstd implements it.
type Compression interface {
	// Name identifies the algorithm on both nodes. It must be 1 to 32 bytes long.
	Name() string
	// Compress appends the compressed form of src to dst.
	Compress(dst, src []byte) []byte
	// Decompress appends the decompressed src to dst. If that exceeds limit bytes, it must fail
	// without allocating more. It must not panic on any input.
	Decompress(dst, src []byte, limit int) ([]byte, error)
}

// maxCompressions is the maximum number of algorithms that a node may offer.
const maxCompressions = 16

func compressionNames(list []Compression) []string {
	names := make([]string, len(list))
	for i, c := range list {
		names[i] = c.Name()
	}
	return names
}

// chooseCompression returns the first offered algorithm that this node supports, or "".
func (c Config) chooseCompression(offered []string) string {
	for _, name := range offered {
		if c.compression(name) != nil {
			return name
		}
	}
	return ""
}

func (c Config) compression(name string) Compression {
	i := slices.IndexFunc(c.Compressions, func(x Compression) bool { return x.Name() == name })
	if i < 0 {
		return nil
	}
	return c.Compressions[i]
}

// packer compresses the frames of one connection. The lane's goroutine owns
// it. A nil packer leaves frames as they are.
type packer struct {
	c       Compression
	min     int // shorter frames are not compressed
	scratch []byte
	packed  []byte
	skip    int // frames still to send uncompressed: see skipAfterIncompressible
}

// skipAfterIncompressible is how many frames are sent uncompressed after one that did not shrink. An
// application's messages tend to be similar, and are often compressed already.
const skipAfterIncompressible = 16

func newPacker(cfg Config, name string) *packer {
	c := cfg.compression(name)
	if c == nil {
		return nil
	}
	return &packer{c: c, min: cfg.CompressBytes}
}

// shouldPack reports whether compression is on and the frame is long enough for it.
func (p *packer) shouldPack(b *batch) bool { return p != nil && b.len() >= p.min }

// appendFrame appends the frame of b, compressed if that makes it a tenth shorter.
func (p *packer) appendFrame(bufs net.Buffers, b *batch, stats *laneCounters) net.Buffers {
	if p.shouldPack(b) {
		p.skip--
		if p.skip < 0 {
			if packed := p.pack(b); len(packed) < b.len()-b.len()/10 {
				stats.packedFrom.Add(uint64(b.len()))
				stats.packedTo.Add(uint64(len(packed)))
				p.skip = 0
				return append(bufs, packed)
			}
			p.skip = skipAfterIncompressible
		}
	}
	bufs = append(bufs, b.buf)
	if len(b.data) > 0 {
		bufs = append(bufs, b.data)
	}
	return bufs
}

func (p *packer) pack(b *batch) []byte {
	body := b.buf[wire.HeadLen:]
	if len(b.data) > 0 {
		p.scratch = append(append(p.scratch[:0], body...), b.data...)
		body = p.scratch
	}
	data := p.c.Compress(p.packed[:0], body)
	if len(data) != len(body) { // otherwise data may alias body, which the next frame must not overwrite
		p.packed = data
	}
	frame, err := wire.AppendFrame(nil, wire.KindPacked, &remotepb.Packed{
		Kind: uint32(b.buf[wire.HeadLen-1]), Size: uint32(len(body)), Data: data,
	})
	if err != nil {
		panic("remote: own packed frame: " + err.Error())
	}
	return frame
}
