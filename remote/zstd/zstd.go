// Package zstd provides Zstandard compression for traffic between nodes.
//
//	remote.Config{Compressions: []remote.Compression{zstd.New()}}
//
// Traffic is compressed only if both nodes configure it. The package is separate so that other
// programs do not link the library's half megabyte of code.
//
// A [Codec] is safe for concurrent use and holds no goroutine. Short or random data may not shrink;
// remote sends such frames uncompressed.
package zstd

import (
	"errors"
	"runtime"

	"github.com/klauspost/compress/zstd"
)

// maxFrame exceeds the size of any frame of user messages. Decompression never allocates more, whatever
// size a frame claims.
const maxFrame = 1 << 20

// ErrTooLong means that the decompressed data exceeds the caller's limit.
var ErrTooLong = errors.New("zstd: content is longer than it may be")

// Codec is a [remote.Compression].
type Codec struct {
	enc *zstd.Encoder
	dec *zstd.Decoder
}

// New returns a Codec at the library's fastest level.
func New() *Codec {
	// With these options, and without a stream, neither can fail.
	enc, err := zstd.NewWriter(nil,
		zstd.WithEncoderLevel(zstd.SpeedFastest),
		zstd.WithEncoderConcurrency(runtime.GOMAXPROCS(0)),
		zstd.WithWindowSize(128<<10), // a frame is not much longer
		zstd.WithEncoderCRC(false))   // TCP has its own checksum
	if err != nil {
		panic("zstd: options: " + err.Error())
	}
	dec, err := zstd.NewReader(nil,
		zstd.WithDecoderConcurrency(runtime.GOMAXPROCS(0)),
		zstd.WithDecoderMaxMemory(maxFrame),
		zstd.WithDecoderMaxWindow(maxFrame),
		zstd.WithDecodeAllCapLimit(true)) // never grow the destination buffer
	if err != nil {
		panic("zstd: options: " + err.Error())
	}
	return &Codec{enc: enc, dec: dec}
}

// Name returns "zstd".
func (c *Codec) Name() string { return "zstd" }

// Compress appends the compressed form of src to dst.
func (c *Codec) Compress(dst, src []byte) []byte { return c.enc.EncodeAll(src, dst) }

// Decompress appends the decompressed src to dst. It returns ErrTooLong for more than limit bytes,
// without allocating more than that.
func (c *Codec) Decompress(dst, src []byte, limit int) ([]byte, error) {
	limit = min(limit, maxFrame)
	if cap(dst)-len(dst) < limit {
		dst = append(make([]byte, 0, len(dst)+limit), dst...)
	}
	room := dst[: len(dst) : len(dst)+limit]
	out, err := c.dec.DecodeAll(src, room)
	if errors.Is(err, zstd.ErrDecoderSizeExceeded) {
		err = ErrTooLong
	}
	return out, err
}
