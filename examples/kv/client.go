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

// Error replies.
const (
	errCrossSlot  = "CROSSSLOT Keys in request don't hash to the same slot"
	errNotCovered = "CLUSTERDOWN Hash slot not served"
	errDown       = "CLUSTERDOWN The cluster is down"
	errTooLarge   = "ERR the slot does not take changes of this size at once"
	errMemoryFull = "OOM command not allowed when used memory > 'maxmemory'."
	errDiskFull   = "MISCONF Errors writing to the AOF file: No space left on device"
	errOutcome    = "ERR no answer in time: nobody knows whether the command was carried out"
	errOutput     = "ERR the reply is larger than client-output-buffer-limit" // and the connection is closed
	errSyntax     = "ERR syntax error"
	errInteger    = "ERR value is not an integer or out of range"
)

// client is one connection. It belongs to the goroutine that serves it.
type client struct {
	srv        *server
	conn       net.Conn
	backlog    *backlog // conn reads through it
	from       string   // its address
	id         int64
	name       string                 // setInfo changes name, lib and w.V3
	lib        string                 // name of the client library
	infoText   atomic.Pointer[string] // those three, formatted; any goroutine may read it
	w          resp.Writer
	subscriber *subscriber // nil before the first subscription and after RESET
	pipeline   pipeline
	tx         *transaction // nil outside MULTI
	// Watched keys and the slot that they are in.
	watches       []*kvpb.Watch
	watchSlot     uint16
	wrote         map[uint16]struct{} // slots, for WAIT
	waited        bool                // no write has followed the last WAIT
	closing       bool
	authenticated bool // has sent the password
	since         time.Time
	memoryUsage
}

// readLoop answers commands until the connection ends.
func (c *client) readLoop(in *resp.Reader) error {
	for !c.closing {
		commands, err := in.Read()
		if _, bad := errors.AsType[resp.SyntaxError](err); bad {
			_, _ = c.conn.Write([]byte("-ERR " + err.Error() + "\r\n")) // it may be gone
		}
		if err != nil {
			return err
		}
		c.serve(commands)
	}
	return net.ErrClosed
}

// serve answers, in order, the commands that arrived together.
func (c *client) serve(commands [][][]byte) {
	c.w.Buf = c.w.Buf[:0]
	for _, args := range commands {
		c.do(args, len(commands) == 1)
		if c.closing {
			break
		}
		if len(c.w.Buf) > chunkBytes {
			c.send()
		}
	}
	c.runPipeline()
	c.send()
	c.trackMemory(inQueue, c.queuedBytes())
	if c.closing {
		_ = c.conn.Close() // the client may be gone
	}
}

// send writes the buffered replies. It blocks while the client does not read.
func (c *client) send() {
	if limit := int64(c.srv.limits.output); limit > 0 && int64(len(c.w.Buf)) > limit {
		c.overflow()
	}
	c.trackMemory(inReplies, cap(c.w.Buf))
	c.backlog.fillDuring(func() {
		if _, err := c.conn.Write(c.w.Buf); err != nil {
			c.closing = true
		}
	})
	c.w.Buf = c.w.Buf[:0]
	if cap(c.w.Buf) > keepBuffer {
		c.w.Buf = nil
	}
	c.trackMemory(inReplies, cap(c.w.Buf))
}

// overflow closes the connection instead of sending a reply that is too large.
func (c *client) overflow() {
	c.srv.log.Warn("client connection closed: replies exceed -client-output-buffer-limit",
		"from", c.from, "limit", c.srv.limits.output.String())
	c.w.Buf, c.closing = nil, true
}

// keepBuffer is how much memory a connection keeps for its next replies, in bytes.
const keepBuffer = 64 << 10

// do dispatches one command. Commands on keys are added to the pipeline. Any other command runs at
// once, after the pipeline. alone says that no other command came with this one.
func (c *client) do(args [][]byte, alone bool) {
	c.srv.commands.Add(1)
	if c.needsAuth() && !isHTTP(args[0]) {
		if fault := c.checkUnauthenticated(args); fault != "" {
			c.pipeline.fail(fault)
			return
		}
	}
	if c.inSubscribedMode() {
		if fault := c.checkSubscribedMode(args); fault != "" {
			c.pipeline.fail(fault)
			return
		}
	}
	if v := c.srv.serverCommands.find(args[0]); v != nil && (c.tx == nil || v.flags&immediate != 0) {
		c.runPipeline()
		if !c.closing {
			v.call(c, args)
		}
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
		c.pipeline.fail(fault)
		return
	}
	slot, fault := c.route(cmd, args)
	switch {
	case fault == errCrossSlot && c.srv.proxy && cmd.Flags&store.Movable == 0 && scatters(cmd.Name):
		c.runPipeline()
		if !c.closing {
			c.scatter(cmd, args)
		}
	case fault != "":
		c.pipeline.fail(fault)
	case alone && combines(cmd, args):
		b := c.srv.combiners[slot].run(c.srv.backend, slot, args, c.w.V3)
		b.writeNext(&c.w)
		c.recordWrite(slot, cmd)
	default:
		if c.pipeline.full(args) {
			c.runPipeline()
			if c.closing {
				return
			}
		}
		c.pipeline.add(slot, args, c.w.V3)
		c.recordWrite(slot, cmd)
	}
}

// isHTTP detects an HTTP request by a line's first word. A web page can make a browser send any
// text to this machine, including commands.
func isHTTP(word []byte) bool {
	return strings.EqualFold(string(word), "post") || strings.EqualFold(string(word), "host:")
}

// check returns the error for an unknown command or a wrong arity, or "".
func check(cmd *store.Command, args [][]byte) (fault string) {
	switch {
	case cmd == nil || cmd.Flags&store.Internal != 0:
		return store.UnknownCommand(args)
	case !cmd.ArityOK(len(args)):
		return cmd.WrongArity()
	}
	return ""
}

// route returns the slot of a command's keys, and an error reply if this node does not serve it.
func (c *client) route(cmd *store.Command, args [][]byte) (slot uint16, fault string) {
	var space [8][]byte
	keys := cmd.Keys(space[:0], args)
	if len(keys) == 0 { // numkeys is invalid, which any slot can report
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
	if c.pipeline.lastSlotIs(slot) {
		return slot, "" // routed like the previous command
	}
	return slot, c.srv.redirect(slot)
}

func slotOfKey(key []byte) uint16 { return slots.Of(string(key)) }

// runPipeline executes the pipeline and buffers its replies. If they are too large it sets closing.
// No command may run after that: the client would take its reply for a dropped one.
func (c *client) runPipeline() {
	if len(c.pipeline.parts) > 0 {
		before := len(c.w.Buf)
		c.pipeline.run(c.srv.backend, int64(c.srv.limits.output))
		if c.pipeline.overflows() {
			c.overflow()
			c.pipeline.reset()
			return
		}
		c.pipeline.write(&c.w)
		c.pipeline.adaptChunkLen(len(c.w.Buf) - before)
		c.pipeline.reset()
	}
}
