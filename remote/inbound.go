package remote

import (
	"bytes"
	"fmt"
	"net"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/spin"
	"github.com/pando-go/pando/remote/internal/wire"
)

const (
	ackFrames  = 64                   // frames after which an acknowledgement is due
	ackBytes   = 1 << 20              // bytes after which one is due
	ackDelay   = 5 * time.Millisecond // after which one is due for less
	maxSenders = 4096                 // PIDs of senders kept
)

// inbound is a connection that another node opened. One goroutine reads it and owns
// all fields but those of the acknowledgement.
type inbound struct {
	net.Conn
	socket net.Conn // below TLS
	lone   int      // batches of one message in a row
	r      *Remote
	p      *peer
	streamKey
	uid    uint64
	stream *stream
	stats  *laneCounters
	frames *wire.Reader
	unpack Compression // nil: nothing compressed may come
	reads  bool        // it has c.stream.reading

	table    wire.Table
	resets   int                // of the table, that the caches below know of
	meanings []meaning          // of its names, by number
	senders  map[uint64]*pa.PID // by the numbers of address and id
	literals map[string]decoder // of types that have no number
	arrived  wire.Batch
	unpacked []byte

	ack acknowledger
}

func newInbound(r *Remote, conn *bounded, frames *wire.Reader, h *remotepb.Hello) *inbound {
	c := &inbound{
		Conn: conn, r: r, streamKey: streamKey{h.Lane, h.Index, h.Dialled}, uid: h.Uid,
		frames: frames, ack: acknowledger{writing: make(chan struct{}, 1)},
	}
	c.ack.c, c.ack.relax = c, min(relaxed(h, r.cfg.AckTimeout), r.cfg.SilenceTimeout/2)
	return c
}

// replace waits for the reader before, if there is one: for a moment it may go
// on with what has arrived.
func (c *inbound) replace(before *inbound) error {
	if c.follow(drainTime) {
		return nil
	}
	if before != nil {
		before.Close()
	}
	if c.follow(c.r.cfg.HandshakeTimeout) {
		return nil
	}
	return fmt.Errorf("remote: a former connection of %s does not end", c.p.address)
}

// follow makes c the reader of its stream, unless somebody else is for so long.
func (c *inbound) follow(limit time.Duration) bool {
	select {
	case c.stream.reading <- struct{}{}:
		c.reads = true
	case <-time.After(limit):
	}
	return c.reads
}

// end leaves the stream to the next reader.
func (c *inbound) end() {
	c.p.exit(c)
	if c.reads {
		<-c.stream.reading
	}
	c.p.forgetIf(c.r.cfg.ForgetAfter)
}

// serve handles frames until the connection ends, and tells why it did.
func (c *inbound) serve() error {
	if c.lane == remotepb.Lane_LANE_TUNNEL {
		return c.p.accept(c.p.through(c.Conn, c.frames, false))
	}
	defer c.ack.stop()
	for {
		kind, body, err := c.frames.Next()
		if err != nil {
			return err
		}
		if err := c.frame(kind, body); err != nil {
			return err
		}
	}
}

// frame handles one frame.
func (c *inbound) frame(kind wire.Kind, body []byte) error {
	c.r.count.receivedBytes.Add(uint64(len(body) + wire.HeadLen))
	c.r.dump(c.p.address, false, c.lane, c.index, kind, body)
	if err := c.handle(kind, body); err != nil {
		c.ack.now() // so that the other side knows which frame it was
		return err
	}
	size := len(body)
	if kind == wire.KindPacked {
		size = len(c.unpacked) // what the other side keeps until it is acknowledged
	}
	return c.ack.due(kind, size)
}

func (c *inbound) handle(kind wire.Kind, body []byte) error {
	if kind == wire.KindRefusal { // the caller does not like what the welcome said
		return refusalOf(body)
	}
	if c.lane == remotepb.Lane_LANE_USER {
		return c.user(kind, body)
	}
	switch kind {
	case wire.KindControl:
		return c.control(body)
	case wire.KindSystem:
		return c.system(body)
	case wire.KindSpawn:
		return c.spawn(body)
	case wire.KindAck: // asks for one
		_, err := wire.Unmarshal[remotepb.Ack](kind, body)
		return err
	}
	return wire.Malformed("%v on the control lane", kind)
}

func (c *inbound) user(kind wire.Kind, body []byte) error {
	switch kind {
	case wire.KindDefine:
		return c.table.Define(body)
	case wire.KindBatch:
		return c.batch(body)
	case wire.KindFragment:
		return c.fragment(body)
	case wire.KindPacked:
		return c.packed(body)
	}
	return wire.Malformed("%v on a user lane", kind)
}

// packed handles a frame that was compressed.
func (c *inbound) packed(body []byte) error {
	if c.unpack == nil {
		return wire.Malformed("packed frame without a compression agreed on")
	}
	p, err := wire.ParsePacked(body, wire.MaxFrame(0))
	if err != nil {
		return err
	}
	size := int(p.Size)
	c.unpacked, err = c.unpack.Decompress(c.unpacked[:0], p.Data, size)
	if err != nil || len(c.unpacked) != size {
		return wire.Malformed("packed frame: %d bytes of %d, %v", len(c.unpacked), size, err)
	}
	return c.user(wire.Kind(p.Kind), c.unpacked)
}

// batch delivers user messages. A batch that has been handled before is
// skipped; one that breaks a rule is not handled at all.
func (c *inbound) batch(body []byte) error {
	b := &c.arrived
	if err := b.Read(body, c.table.Len()); err != nil {
		return err
	}
	if skip, err := c.seen(b.Seq); skip || err != nil {
		return err
	}
	c.noteMany(b.Len() > 1 || c.frames.Buffered() > 0)
	c.handOver(b, false)
	if !c.p.many.Load() && isConversation(b) {
		spin.Expect(c.socket)
	}
	c.p.arrived(c.stream, b.Seq)
	return nil
}

// seen reports whether a frame has been handled before, on another connection. A gap in
// the numbers says that the sender has given up all that it had begun.
func (c *inbound) seen(seq uint64) (bool, error) {
	switch last := c.stream.batch.Load(); {
	case seq <= last:
		return true, nil
	case seq > last+1:
		c.stream.partial = wire.Partial{}
	}
	if !c.p.is(c.uid) {
		return false, &IncarnationError{Address: c.p.address, Want: c.uid}
	}
	return false, nil
}

// fragment gathers a large message, and delivers it once it is complete.
func (c *inbound) fragment(body []byte) error {
	f, err := wire.ParseFragment(body)
	if err != nil {
		return err
	}
	if skip, err := c.seen(f.Seq); skip || err != nil {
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
		c.handOver(&b, true)
	}
	c.p.arrived(c.stream, f.Seq)
	return nil
}

func (c *inbound) control(body []byte) error {
	m, err := wire.ParseControl(body)
	if err != nil {
		return err
	}
	defer c.ack.post()
	c.r.count.control.Add(1)
	c.stats.received.Add(1)
	s, ok := c.r.service(string(m.Service))
	if !ok || s.Receive == nil {
		c.r.count.noService.Add(1)
		return nil
	}
	c.guarded(func() { s.Receive(Node{Address: c.p.address, UID: c.uid}, bytes.Clone(m.Payload)) })
	return nil
}

func (c *inbound) system(body []byte) error {
	m, err := wire.Unmarshal[remotepb.System](wire.KindSystem, body)
	if err != nil {
		return err
	}
	if m.Seq == 0 {
		return wire.Malformed("system message without a sequence number")
	}
	if m.Seq <= c.stream.system.Load() {
		return nil
	}
	if !c.p.is(c.uid) {
		return &IncarnationError{Address: c.p.address, Want: c.uid}
	}
	c.stats.received.Add(1)
	c.guarded(func() { err = c.p.system(c, m) })
	c.stream.system.Store(m.Seq)
	return err
}

func (c *inbound) guarded(f func()) {
	defer func() {
		if v := recover(); v != nil {
			c.panicked(v)
		}
	}()
	f()
}
