package remote

import (
	"bytes"
	"testing"
)

// givesUp returns its input the first time, as if that did not shrink.
type givesUp struct {
	Compression
	calls int
}

func (c *givesUp) Compress(dst, src []byte) []byte {
	if c.calls++; c.calls == 1 {
		return src
	}
	return append(dst, "short"...)
}

// TestCompressReturnsItsInput: the next frame is not compressed into that batch, which may have
// to be sent again.
func TestCompressReturnsItsInput(t *testing.T) {
	p, want := &packer{c: &givesUp{}}, bytes.Repeat([]byte{1}, 100)
	first := &batch{buf: bytes.Clone(want)}
	p.pack(first)
	p.pack(&batch{buf: bytes.Clone(want)})
	if !bytes.Equal(first.buf, want) {
		t.Errorf("the first batch has become %q", first.buf)
	}
}
