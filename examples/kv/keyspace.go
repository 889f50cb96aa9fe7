package main

import (
	"bytes"
	"iter"
	"math"
	"math/rand/v2"
	"strconv"

	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/examples/kv/internal/store"
	"github.com/pando-go/pando/examples/kv/kvpb"
)

// These commands cover the keys of all slots on this node, or of all nodes with -proxy.

func (c *client) dbsize([][]byte) {
	n, fault := c.srv.count()
	if fault != "" {
		c.w.Error(fault)
		return
	}
	c.w.Int(n)
}

// batchOf returns a batch of one command, whose reply is in RESP2.
func batchOf(slot uint16, words ...string) *batch {
	b := &batch{slot: slot, msg: &kvpb.Batch{Lengths: []uint32{uint32(len(words))}}}
	for _, w := range words {
		b.msg.Words = append(b.msg.Words, []byte(w))
	}
	return b
}

// askSlot sends one command to a slot and returns its reply.
func (c *client) askSlot(slot uint16, words ...string) (reply []byte, fault string) {
	b := batchOf(slot, words...)
	b.run(c.srv.backend)
	if b.fault != "" {
		return nil, b.fault
	}
	return b.next(), ""
}

// maxConcurrentSlots bounds the slots that one command asks at a time.
const maxConcurrentSlots = 256

// askSlots sends a command to each slot, and yields the answered batches with their indexes in list. It
// asks twice as many slots in each round, so a caller that stops early wastes at most half of the work.
func (c *client) askSlots(list []keyCount, command func(slot uint16) []string) iter.Seq2[int, *batch] {
	return func(yield func(int, *batch) bool) {
		for done := 0; done < len(list); {
			var round pipeline
			n := min(done+1, maxConcurrentSlots, len(list)-done)
			for _, f := range list[done : done+n] {
				round.batches = append(round.batches, batchOf(f.slot, command(f.slot)...))
			}
			round.run(c.srv.backend, 0)
			for _, b := range round.batches {
				if !yield(done, b) {
					return
				}
				done++
			}
		}
	}
}

func (c *client) flush(args [][]byte) {
	if len(args) > 2 || len(args) == 2 && sub(args) != "sync" && sub(args) != "async" {
		c.w.Error(errSyntax)
		return
	}
	list, fault := c.srv.keyCounts(0, slots.Count)
	if fault != "" {
		c.w.Error(fault)
		return
	}
	for _, b := range c.askSlots(list, func(uint16) []string { return []string{"@flush"} }) {
		c.recordSlot(b.slot)
		if b.fault != "" {
			c.w.Error(b.fault)
			return
		}
	}
	c.w.OK()
}

func (c *client) randomKey([][]byte) {
	list, fault := c.srv.keyCounts(0, slots.Count)
	if fault != "" {
		c.w.Error(fault)
		return
	}
	for _, i := range rand.Perm(len(list)) {
		reply, fault := c.askSlot(list[i].slot, "@random")
		if fault != "" {
			c.w.Error(fault)
			return
		}
		if !bytes.HasPrefix(reply, []byte("$-1")) {
			c.w.Raw(reply)
			return
		}
	}
	c.w.Null()
}

// A SCAN cursor has the slot in its low 14 bits. The other bits are the cursor within the slot, 0
// at its start.
const slotBits = 14

// maxScan bounds how many keys one SCAN looks at.
const maxScan = 1 << 20

func (c *client) scan(args [][]byte) {
	cursor, ok := store.ParseCursor(args[1])
	if !ok {
		c.w.Error("ERR invalid cursor")
		return
	}
	count, options, fault := scanOptions(args[2:])
	if fault != "" {
		c.w.Error(fault)
		return
	}
	next, found, fault := c.scanFrom(cursor, count, options)
	if fault != "" {
		c.w.Error(fault)
		return
	}
	c.w.Array(2)
	c.w.Text(strconv.FormatUint(next, 10))
	c.writeKeys(found)
}

// scanOptions checks what follows the cursor, and takes COUNT out of it.
func scanOptions(args [][]byte) (count int, options []string, fault string) {
	count = 10
	for ; len(args) > 1; args = args[2:] {
		switch name := string(bytes.ToLower(args[0])); name {
		case "count":
			n, ok := store.ParseInt(args[1])
			if !ok {
				return 0, nil, errInteger
			}
			count = int(min(n, maxScan))
			if n < 1 {
				return 0, nil, errSyntax
			}
		case "match", "type":
			options = append(options, name, string(args[1]))
		default:
			return 0, nil, errSyntax
		}
	}
	if len(args) > 0 {
		return 0, nil, errSyntax
	}
	return count, options, ""
}

func (c *client) scanFrom(cursor uint64, count int, options []string) (next uint64, found [][]byte, fault string) {
	first := uint16(cursor & (1<<slotBits - 1))
	list, fault := c.srv.keyCounts(first, min(count, slots.Count-1)+1)
	if fault != "" {
		return 0, nil, fault
	}
	command := func(slot uint16) []string {
		from := "0"
		if slot == first {
			from = strconv.FormatUint(cursor>>slotBits, 10)
		}
		return append([]string{"@scan", from, "COUNT", strconv.Itoa(count)}, options...)
	}
	for i, b := range c.askSlots(list[:min(count, len(list))], command) { // each slot counts at least one
		if b.fault != "" {
			return 0, nil, b.fault
		}
		reply := b.next()
		page := bulks(reply)
		if len(page) == 0 {
			return 0, nil, string(bytes.TrimSpace(reply[1:]))
		}
		found = append(found, page[1:]...)
		if left, _ := strconv.ParseUint(string(page[0]), 10, 64); left > 0 {
			return left<<slotBits | uint64(b.slot), found, ""
		}
		count -= max(len(page)-1, int(min(list[i].keys, int64(count))), 1)
		if count <= 0 && i+1 < len(list) {
			return uint64(list[i+1].slot), found, ""
		}
	}
	return 0, found, ""
}

// bulks returns the bulk strings in one of this server's replies, flattening any arrays.
func bulks(reply []byte) (list [][]byte) {
	for len(reply) > 0 {
		end := bytes.Index(reply, []byte("\r\n"))
		if end < 1 {
			return list
		}
		head := reply[:end]
		reply = reply[end+2:]
		if head[0] != '$' {
			continue
		}
		n, err := strconv.Atoi(string(head[1:]))
		if err != nil || n < 0 || n+2 > len(reply) {
			continue
		}
		list = append(list, reply[:n])
		reply = reply[n+2:]
	}
	return list
}

func (c *client) keys(args [][]byte) {
	_, found, fault := c.scanFrom(0, math.MaxInt, []string{"match", string(args[1])})
	if fault != "" {
		c.w.Error(fault)
		return
	}
	c.writeKeys(found)
}

func (c *client) writeKeys(list [][]byte) {
	c.w.Array(len(list))
	for _, key := range list {
		c.w.Bulk(key)
	}
}
