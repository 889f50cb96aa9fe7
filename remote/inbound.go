package remote

import (
	"bytes"
	"fmt"
	"net"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/spin"
	"github.com/pando-go/pando/remote/internal/tcp"
	"github.com/pando-go/pando/remote/internal/wire"
)

const (
	ackFrames  = 64                   // an ack is sent after this many frames,
	ackBytes   = 1 << 20              // or after this many bytes,
	ackDelay   = 5 * time.Millisecond // or this long after the first unacknowledged frame
	maxSenders = 4096                 // the most sender PIDs that a connection caches
)

// inbound is a connection that another node opened. One goroutine reads it and owns all fields except ack.
type inbound struct {
	net.Conn
	socket        net.Conn // the connection below TLS
	singleBatches int      // batches of one message in a row
	r             *Remote
	p             *peer
	streamKey
	uid         uint64
	stream      *stream
	stats       *laneCounters
	frames      *wire.Reader
	compression Compression // nil if no compression was negotiated
	ownsStream  bool        // it holds c.stream.reading

	table     wire.NameTable
	resets    int                // the value of table.Resets for which the caches below are valid
	resolved  []resolvedName     // indexed like table
	senders   map[uint64]*pa.PID // keyed by the table numbers of address and id
	literals  map[string]decoder // the decoders of types that are not in table
	readBatch wire.Batch
	unpacked  []byte

	ack acknowledger
}

func newInbound(r *Remote, conn *tcp.SilenceTimeoutConn, frames *wire.Reader, h *remotepb.Hello) *inbound {
	c := &inbound{
		Conn: conn, r: r, streamKey: streamKey{h.Lane, h.Index, h.Dialled}, uid: h.Uid,
		frames: frames, ack: acknowledger{writing: make(chan struct{}, 1)},
	}
	c.ack.c, c.ack.controlDelay = c, min(controlAckDelay(h), r.cfg.SilenceTimeout/2)
	c.ack.steadyDelay = min(time.Duration(h.MaxAckDelay)*time.Millisecond, steadyAckDelay, c.ack.controlDelay)
	return c
}

// takeOverStream waits for the stream's previous reader, if there is one. That reader has drainTime
// to handle what has arrived; then its connection is closed.
func (c *inbound) takeOverStream(before *inbound) error {
	if c.acquireStream(drainTime) {
		return nil
	}
	if before != nil {
		before.Close()
	}
	if c.acquireStream(c.r.cfg.HandshakeTimeout) {
		return nil
	}
	return fmt.Errorf("remote: a previous connection from %s has not closed", c.p.address)
}

// acquireStream makes c the reader of its stream. It reports false if the stream is not free within
// limit.
func (c *inbound) acquireStream(limit time.Duration) bool {
	select {
	case c.stream.reading <- struct{}{}:
		c.ownsStream = true
	case <-time.After(limit):
	}
	return c.ownsStream
}

// releaseStream leaves the stream to the next reader.
func (c *inbound) releaseStream() {
	c.p.detach(c)
	if c.ownsStream {
		<-c.stream.reading
	}
	c.p.forgetIfUnused(c.r.cfg.ForgetAfter)
}

// serve handles frames until the connection ends, and returns the reason.
func (c *inbound) serve() error {
	if c.lane == remotepb.Lane_LANE_TUNNEL {
		t := c.p.attachTunnel(c.Conn, c.frames, false)
		locator{c.r}.greet(c.p.address)
		return c.p.serveTunnel(t)
	}
	defer c.ack.stop()
	for {
		kind, body, err := c.frames.Next()
		if err != nil {
			return err
		}
		if err := c.handleFrame(kind, body); err != nil {
			return err
		}
	}
}

// handleFrame handles one frame and schedules its ack.
func (c *inbound) handleFrame(kind wire.Kind, body []byte) error {
	c.r.count.receivedBytes.Add(uint64(len(body) + wire.HeadLen))
	c.r.dump(c.p.address, false, c.lane, c.index, kind, body)
	if err := c.dispatch(kind, body); err != nil {
		c.ack.ackNow() // lets the peer identify the frame that failed
		return err
	}
	if kind == wire.KindBatch && c.readBatch.Len() == 0 { // a barrier waits for it
		return c.ack.ackNow()
	}
	size := len(body)
	if kind == wire.KindPacked {
		size = len(c.unpacked) // the peer buffers the uncompressed frame until the ack
	}
	return c.ack.frameHandled(kind, size)
}

func (c *inbound) dispatch(kind wire.Kind, body []byte) error {
	if kind == wire.KindRefusal { // the caller rejects the Welcome
		return refusalOf(body)
	}
	if c.lane == remotepb.Lane_LANE_USER {
		return c.handleUserFrame(kind, body)
	}
	switch kind {
	case wire.KindControl:
		return c.handleControl(body)
	case wire.KindSystem:
		return c.handleSystem(body)
	case wire.KindSpawn:
		return c.handleSpawn(body)
	case wire.KindAck: // the peer requests an immediate ack
		_, err := wire.Unmarshal[remotepb.Ack](kind, body)
		return err
	}
	return wire.Malformed("%v on the control lane", kind)
}

func (c *inbound) handleUserFrame(kind wire.Kind, body []byte) error {
	switch kind {
	case wire.KindDefine:
		return c.table.Define(body)
	case wire.KindBatch:
		return c.handleBatch(body)
	case wire.KindFragment:
		return c.handleFragment(body)
	case wire.KindPacked:
		return c.handlePacked(body)
	}
	return wire.Malformed("%v on a user lane", kind)
}

// handlePacked handles a frame that was compressed.
func (c *inbound) handlePacked(body []byte) error {
	if c.compression == nil {
		return wire.Malformed("packed frame, but no compression was negotiated")
	}
	p, err := wire.ParsePacked(body, wire.MaxFrame(0))
	if err != nil {
		return err
	}
	size := int(p.Size)
	c.unpacked, err = c.compression.Decompress(c.unpacked[:0], p.Data, size)
	if err != nil || len(c.unpacked) != size {
		return wire.Malformed("packed frame: %d bytes of %d, %v", len(c.unpacked), size, err)
	}
	return c.handleUserFrame(wire.Kind(p.Kind), c.unpacked)
}

// handleBatch delivers user messages. It skips a duplicate batch, and delivers no part of a malformed one.
func (c *inbound) handleBatch(body []byte) error {
	b := &c.readBatch
	if err := b.Read(body, c.table.Len()); err != nil {
		return err
	}
	if skip, err := c.isDuplicate(b.Seq); skip || err != nil {
		return err
	}
	c.updateBusy(b.Len() > 1 || c.frames.Buffered() > 0)
	c.deliverBatch(b, false)
	if !c.p.busy.Load() && isAskOrAnswer(b) {
		spin.Expect(c.socket)
	}
	c.p.advanceStream(c.stream, b.Seq)
	return nil
}

// isDuplicate reports whether a frame has been handled before, on another connection. A gap in the sequence
// numbers means that the sender has abandoned its partly sent messages.
func (c *inbound) isDuplicate(seq uint64) (bool, error) {
	switch last := c.stream.batchSeq.Load(); {
	case seq <= last:
		return true, nil
	case seq > last+1:
		c.stream.partial = wire.Reassembler{}
	}
	if !c.p.hasUID(c.uid) {
		return false, &IncarnationError{Address: c.p.address, Want: c.uid}
	}
	return false, nil
}

// handleFragment reassembles a large message, and delivers it once it is complete.
func (c *inbound) handleFragment(body []byte) error {
	f, err := wire.ParseFragment(body)
	if err != nil {
		return err
	}
	if skip, err := c.isDuplicate(f.Seq); skip || err != nil {
		return err
	}
	limit := c.r.cfg.MaxMessage
	whole, err := c.stream.partial.Add(f, wire.MaxEnvelope(limit), wire.MaxPartial(limit))
	if err != nil {
		return err
	}
	if whole != nil {
		var b wire.Batch
		if err := b.ReadEnvelope(whole); err != nil {
			return err
		}
		c.deliverBatch(&b, true)
	}
	c.p.advanceStream(c.stream, f.Seq)
	return nil
}

func (c *inbound) handleControl(body []byte) error {
	m, err := wire.ParseControl(body)
	if err != nil {
		return err
	}
	defer c.ack.countPost()
	c.r.count.control.Add(1)
	c.stats.received.Add(1)
	s, ok := c.r.service(string(m.Service))
	if !ok || s.Receive == nil {
		c.r.count.noService.Add(1)
		return nil
	}
	c.callRecovering(func() { s.Receive(Node{Address: c.p.address, UID: c.uid}, bytes.Clone(m.Payload)) })
	return nil
}

func (c *inbound) handleSystem(body []byte) error {
	m, err := wire.Unmarshal[remotepb.System](wire.KindSystem, body)
	if err != nil {
		return err
	}
	if m.Seq == 0 {
		return wire.Malformed("system message without a sequence number")
	}
	if m.Seq <= c.stream.systemSeq.Load() {
		return nil
	}
	if !c.p.hasUID(c.uid) {
		return &IncarnationError{Address: c.p.address, Want: c.uid}
	}
	c.stats.received.Add(1)
	c.callRecovering(func() { err = c.p.handleSystem(c, m) })
	c.stream.systemSeq.Store(m.Seq)
	return err
}

func (c *inbound) callRecovering(f func()) {
	defer func() {
		if v := recover(); v != nil {
			c.reportPanic(v)
		}
	}()
	f()
}

// A peer is busy while its batches hold several messages. Many exchanges are then under way, and
// the lanes let them share system calls. Otherwise there may be a single exchange, which is faster
// if the reader does not sleep: see package spin.

// singlesUntilNotBusy is the number of consecutive single-message batches after which a peer is no longer
// busy. It is more than one because a busy peer occasionally sends such a batch too.
const singlesUntilNotBusy = 8

// updateBusy updates peer.busy, given whether several messages have just arrived together.
func (c *inbound) updateBusy(busy bool) {
	if busy {
		c.singleBatches = 0
	} else {
		c.singleBatches++
		if c.singleBatches < singlesUntilNotBusy && c.p.busy.Load() {
			return
		}
	}
	if c.p.busy.Load() != busy { // a load costs less than a store
		c.p.busy.Store(busy)
	}
}

// isAskOrAnswer reports whether a batch is a single ask or a single answer. Only their latency matters,
// since no caller waits for a one-way message.
func isAskOrAnswer(b *wire.Batch) bool {
	return b.Len() == 1 && (!b.At(0).From.IsZero() || isAnswer(b.At(0).To))
}
