package remote

import (
	"bytes"
	"slices"

	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/wire"
)

// Frame describes one frame to Config.Dump.
type Frame struct {
	Peer    string // address of the other node
	Written bool   // true if this node wrote the frame, false if it read it
	Lane    string // "control", or "user" and the lane's index
	Kind    string // the frame type, as named in remote/wire.md
	Bytes   int    // size of the body
	// Text returns the body in protobuf's text format; payloads are truncated to 64 bytes. It must
	// be called before Dump returns.
	Text func() string
}

// dump passes a frame to Config.Dump, if that is set.
func (r *Remote) dump(peer string, written bool, kind remotepb.Lane, index uint32, k wire.Kind, body []byte) {
	if r.cfg.Dump == nil {
		return
	}
	r.cfg.Dump(Frame{
		Peer: peer, Written: written, Lane: laneName(kind, index), Kind: k.String(), Bytes: len(body),
		Text: func() string { return wire.Describe(k, body) },
	})
}

// dumpWritten dumps frames that are about to be written. It joins the buffers first, because a fragment may
// span two.
func (r *Remote) dumpWritten(l *lane, bufs [][]byte) {
	all := slices.Concat(bufs...)
	frames := wire.NewReader(bytes.NewReader(all))
	frames.Limit(len(all))
	for k, body, err := frames.Next(); err == nil; k, body, err = frames.Next() {
		r.dump(l.p.address, true, l.kind, l.index, k, body)
	}
}
