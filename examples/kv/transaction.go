package main

import (
	"bytes"
	"cmp"

	"github.com/pando-go/pando/examples/kv/internal/store"
	"github.com/pando-go/pando/examples/kv/kvpb"
)

// transaction is what a client has queued since MULTI.
type transaction struct {
	list  []queued
	bytes int
	dirty bool // a command was refused, so EXEC aborts
}

// queuedBytes returns the size of the queued commands and watched keys.
func (c *client) queuedBytes() (n int) {
	for _, w := range c.watches {
		n += len(w.GetKey())
	}
	if c.tx != nil {
		n += c.tx.bytes
	}
	return n
}

type queued struct {
	args    [][]byte
	command *serverCommand // nil for a command on keys
}

// Limits of a transaction.
const (
	maxQueued      = 1 << 16  // commands
	maxQueuedBytes = 64 << 20 // bytes of their arguments
	argOverhead    = 24       // bytes of an argument's slice header
)

// queue adds a command to the transaction, or refuses it and marks the transaction dirty.
func (c *client) queue(args [][]byte) {
	fault := ""
	v := c.srv.serverCommands.find(args[0])
	if v != nil {
		fault = v.check(args)
		if fault == "" && v.flags&noMulti != 0 {
			fault = "ERR Command not allowed inside a transaction"
		}
	} else {
		cmd := store.Lookup(args[0])
		fault = check(cmd, args)
		if fault == "" {
			_, fault = c.route(cmd, args)
		}
	}
	c.tx.bytes += size(args) + argOverhead*len(args)
	if fault == "" && (len(c.tx.list) >= maxQueued || c.tx.bytes > maxQueuedBytes) {
		fault = "ERR the transaction is too large"
	}
	if fault != "" {
		c.tx.dirty = true
		c.w.Error(fault)
		return
	}
	c.tx.list = append(c.tx.list, queued{cloneWords(args), v})
	c.w.Status("QUEUED")
}

// cloneWords copies words that outlive their command. They would keep their whole read buffer.
func cloneWords(words [][]byte) [][]byte {
	clone := make([][]byte, len(words))
	for i, word := range words {
		clone[i] = bytes.Clone(word)
	}
	return clone
}

func (c *client) multi([][]byte) {
	if c.tx != nil {
		c.w.Error("ERR MULTI calls can not be nested")
		return
	}
	c.tx = &transaction{}
	c.w.OK()
}

func (c *client) discard([][]byte) {
	if c.tx == nil {
		c.w.Error("ERR DISCARD without MULTI")
		return
	}
	c.tx, c.watches = nil, nil
	c.w.OK()
}

// exec carries out the queue: its commands on keys are one message to one slot.
func (c *client) exec([][]byte) {
	tx, watches := c.tx, c.watches
	if tx == nil {
		c.w.Error("ERR EXEC without MULTI")
		return
	}
	c.tx, c.watches = nil, nil
	b, fault := c.transactionBatch(tx, watches)
	if fault == "" && tx.dirty {
		fault = "EXECABORT Transaction discarded because of previous errors."
	}
	if fault == "" && b != nil {
		b.run(c.srv.backend)
		fault = b.fault
	}
	switch {
	case fault == errOutput:
		c.overflow()
	case fault != "":
		c.w.Error(fault)
	case b != nil && b.answers.GetAborted():
		c.w.NullArray()
	default:
		c.writeExec(tx, b)
	}
}

// transactionBatch makes one batch of a transaction, nil if it touches no slot.
func (c *client) transactionBatch(tx *transaction, watches []*kvpb.Watch) (b *batch, fault string) {
	slot, hasSlot := c.watchSlot, len(watches) > 0
	msg := &kvpb.Batch{Resp3: c.w.V3, Watches: watches, Transaction: true, ReplyLimit: uint64(c.srv.limits.output)}
	for _, q := range tx.list {
		if q.command != nil {
			continue
		}
		cmd := store.Lookup(q.args[0])
		if cmd.Flags&store.Movable == 0 || len(cmd.Keys(nil, q.args)) > 0 {
			s, fault := c.route(cmd, q.args)
			switch {
			case fault != "":
				return nil, fault
			case hasSlot && s != slot:
				return nil, errCrossSlot
			}
			slot, hasSlot = s, true
			c.recordWrite(s, cmd)
		}
		msg.Words = append(msg.Words, q.args...)
		msg.Lengths = append(msg.Lengths, uint32(len(q.args)))
	}
	switch {
	case len(msg.Words) == 0 && !hasSlot:
		return nil, ""
	case !hasSlot:
		slot = c.srv.ownSlot()
	}
	return &batch{slot: slot, msg: msg}, ""
}

func (c *client) writeExec(tx *transaction, b *batch) {
	c.w.Array(len(tx.list))
	for _, q := range tx.list {
		if q.command != nil {
			q.command.do(c, q.args)
			continue
		}
		c.w.Raw(b.next())
	}
}

// watch records the current versions of keys.
func (c *client) watch(args [][]byte) {
	slot, fault := c.routeKeys(args[1:])
	if c.tx != nil {
		c.tx.dirty = c.tx.dirty || fault != ""
		c.w.Error(cmp.Or(fault, "ERR WATCH inside MULTI is not allowed"))
		return
	}
	if fault == "" && len(c.watches) > 0 && slot != c.watchSlot {
		fault = errCrossSlot
	}
	if fault == "" && len(c.watches)+len(args) > maxQueued {
		fault = "ERR too many watched keys"
	}
	if fault != "" {
		c.w.Error(fault)
		return
	}
	answer, err := c.srv.backend.ask(slot, &kvpb.Look{Keys: cloneWords(args[1:])})()
	seen, ok := answer.(*kvpb.Seen)
	if err != nil || !ok {
		c.w.Error(errorReply(err))
		return
	}
	c.watches, c.watchSlot = append(c.watches, seen.GetWatches()...), slot
	c.w.OK()
}

func (c *client) unwatch([][]byte) {
	c.watches = nil
	c.w.OK()
}
