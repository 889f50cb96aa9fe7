package main

import (
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/examples/kv/internal/resp"
	"github.com/pando-go/pando/examples/kv/internal/store"
	"github.com/pando-go/pando/examples/kv/kvpb"
)

// Errors as clients know them.
const (
	errCrossSlot  = "CROSSSLOT Keys in request don't hash to the same slot"
	errNotCovered = "CLUSTERDOWN Hash slot not served"
	errDown       = "CLUSTERDOWN The cluster is down"
	errTooLarge   = "ERR the slot does not take changes of this size at once"
	errDiskFull   = "MISCONF Errors writing to the AOF file: No space left on device"
	errOutcome    = "ERR no answer in time: nobody knows whether the command was carried out"
	errOutput     = "ERR the reply is larger than client-output-buffer-limit" // and the connection is closed
	errSyntax     = "ERR syntax error"
	errInteger    = "ERR value is not an integer or out of range"
)

// client is one connection. It belongs to the goroutine that serves it.
type client struct {
	srv  *server
	conn net.Conn
	from string // its address
	id   int64
	name string                 // these two and w.V3 are changed by introduce
	lib  string                 // what the client library says of itself
	said atomic.Pointer[string] // the same as text; any goroutine
	w    resp.Writer
	ear  *listener // nil = it has never subscribed
	line pipeline
	tx   *transaction // nil outside MULTI
	// Watched keys and the slot that they are in.
	watches   []*kvpb.Watch
	watchSlot uint16
	wrote     map[uint16]struct{} // slots, for WAIT
	closing   bool
	known     bool // has said the password
	since     time.Time
	holdings
}

// converse answers commands until the connection ends.
func (c *client) converse(in *resp.Reader) error {
	for !c.closing {
		commands, err := in.Read()
		if parse := (resp.SyntaxError{}); errors.As(err, &parse) {
			_, _ = c.conn.Write([]byte("-ERR " + err.Error() + "\r\n")) // it may be gone
		}
		if err != nil {
			return err
		}
		c.serve(commands)
	}
	return net.ErrClosed
}

// serve answers what has come at once, in order.
func (c *client) serve(commands [][][]byte) {
	c.w.Buf = c.w.Buf[:0]
	for _, args := range commands {
		if c.do(args); c.closing {
			break
		}
		if len(c.w.Buf) > lineBytes {
			c.send()
		}
	}
	c.settle()
	c.send()
	c.hold(inQueue, c.queued())
	if c.closing {
		_ = c.conn.Close() // the client may be gone
	}
}

// send writes the replies so far, and waits until the client takes them.
func (c *client) send() {
	if most := int64(c.srv.limits.output); most > 0 && int64(len(c.w.Buf)) > most {
		c.overflow()
	}
	c.hold(inReplies, cap(c.w.Buf))
	if _, err := c.conn.Write(c.w.Buf); err != nil {
		c.closing = true
	}
	c.w.Buf = c.w.Buf[:0]
	if cap(c.w.Buf) > keepBuffer {
		c.w.Buf = nil
	}
	c.hold(inReplies, cap(c.w.Buf))
}

// overflow ends the connection in place of a reply that is too large.
func (c *client) overflow() {
	c.srv.log.Warn("connection of a client closed: its replies are larger than -client-output-buffer-limit",
		"from", c.from, "limit", c.srv.limits.output.String())
	c.w.Buf, c.closing = nil, true
}

// keepBuffer is how much memory a connection keeps for its next replies, in bytes.
const keepBuffer = 64 << 10

// do begins one command. Commands on keys gather in the pipeline; any other
// command is done at once, after what has gathered.
func (c *client) do(args [][]byte) {
	c.srv.commands.Add(1)
	if c.stranger() && !isHTTP(args[0]) {
		if fault := c.refuse(args); fault != "" {
			c.line.fail(fault)
			return
		}
	}
	if c.listens() {
		if fault := c.deafTo(args); fault != "" {
			c.line.fail(fault)
			return
		}
	}
	if v := c.srv.verbs.find(args[0]); v != nil && (c.tx == nil || v.flags&duringMulti != 0) {
		c.settle()
		v.call(c, args)
		return
	}
	if c.tx != nil {
		c.queue(args)
		return
	}
	cmd := store.Lookup(args[0])
	if cmd == nil && isHTTP(args[0]) {
		c.closing = true
		return
	}
	if fault := check(cmd, args); fault != "" {
		c.line.fail(fault)
		return
	}
	slot, fault := c.route(cmd, args)
	switch {
	case fault == errCrossSlot && c.srv.proxy && cmd.Flags&store.Movable == 0 && scatters(cmd.Name):
		c.settle()
		c.scatter(cmd, args)
	case fault != "":
		c.line.fail(fault)
	default:
		if c.line.full(args) {
			c.settle()
		}
		c.line.add(slot, args, c.w.V3)
		c.note(slot, cmd)
	}
}

// isHTTP tells a browser by the first words of its lines. A web page can have it send
// any text to this machine, and what follows might be commands.
func isHTTP(word []byte) bool {
	return strings.EqualFold(string(word), "post") || strings.EqualFold(string(word), "host:")
}

// note remembers for WAIT which slot a command may change.
func (c *client) note(slot uint16, cmd *store.Command) {
	if cmd.Flags&store.Write == 0 {
		return
	}
	if c.wrote == nil {
		c.wrote = map[uint16]struct{}{}
	}
	c.wrote[slot] = struct{}{}
}

// check finds what is wrong with a command on keys whatever the keys are.
func check(cmd *store.Command, args [][]byte) (fault string) {
	switch {
	case cmd == nil || cmd.Flags&store.Internal != 0:
		return store.Unknown(args)
	case !cmd.Takes(len(args)):
		return cmd.WrongArity()
	}
	return ""
}

// route finds the slot of a command's keys, and why this node does not answer it.
func (c *client) route(cmd *store.Command, args [][]byte) (slot uint16, fault string) {
	var space [8][]byte
	keys := cmd.Keys(space[:0], args)
	if len(keys) == 0 { // the number of keys is wrong, which any slot can tell
		return c.srv.ownSlot(), ""
	}
	return c.routeKeys(keys)
}

func (c *client) routeKeys(keys [][]byte) (slot uint16, fault string) {
	for i, key := range keys {
		s := slotOfKey(key)
		if i > 0 && s != slot {
			return slot, errCrossSlot
		}
		slot = s
	}
	if c.line.ends(slot) {
		return slot, "" // it goes where the command before it does
	}
	return slot, c.srv.redirect(slot)
}

func slotOfKey(key []byte) uint16 { return slots.Of(string(key)) }

// settle carries out what has gathered and writes the replies.
func (c *client) settle() {
	if len(c.line.parts) > 0 {
		before := len(c.w.Buf)
		c.line.run(c.srv.backend, int64(c.srv.limits.output))
		if c.line.overflows() {
			c.overflow()
			c.line.reset()
			return
		}
		c.line.write(&c.w)
		c.line.learn(len(c.w.Buf) - before)
		c.line.reset()
	}
}
