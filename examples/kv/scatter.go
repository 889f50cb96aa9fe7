package main

import (
	"bytes"
	"strconv"

	"github.com/pando-go/pando/examples/kv/internal/store"
)

// With -proxy, multi-key commands that treat each key independently may span slots. The slots run
// their parts concurrently, and the command is not atomic.

// scatters reports whether a command can be split by key.
func scatters(name string) bool {
	switch name {
	case "mget", "mset", "del", "unlink", "exists", "touch":
		return true
	}
	return false
}

// scatter runs one command as a pipeline of single keys, and makes one reply of
// theirs: values for MGET, OK for MSET, a sum for the others.
func (c *client) scatter(cmd *store.Command, args [][]byte) {
	if cmd.Step == 2 && len(args)%2 == 0 {
		c.w.Error(cmd.WrongArity())
		return
	}
	single := args[0]
	if cmd.Name == "mget" {
		single = []byte("@get")
	}
	total := gathered{limit: int64(c.srv.limits.output)}
	for i := 1; i < len(args); i += cmd.Step {
		words := append([][]byte{single}, args[i:i+cmd.Step]...)
		if c.pipeline.full(words) && !c.collect(&total) {
			return
		}
		slot := slotOfKey(args[i])
		c.pipeline.add(slot, words, c.w.V3)
		c.recordWrite(slot, cmd)
	}
	if !c.collect(&total) {
		return
	}
	switch cmd.Name {
	case "mset":
		c.w.OK()
	case "mget":
		c.w.Array(len(args) - 1)
		c.w.Raw(total.values)
	default:
		c.w.Int(total.sum)
	}
}

// gathered accumulates the slots' replies.
type gathered struct {
	values []byte
	sum    int64
	limit  int64
}

// collect runs one chunk of a scattered command. On an error it writes the reply and returns false.
func (c *client) collect(total *gathered) (ok bool) {
	defer c.pipeline.reset()
	c.pipeline.run(c.srv.backend, total.limit)
	before := len(total.values)
	for _, p := range c.pipeline.parts {
		if p.batch.fault == errOutput || total.limit > 0 && int64(len(total.values)) > total.limit {
			c.overflow()
			return false
		}
		if p.batch.fault != "" {
			c.w.Error(p.batch.fault)
			return false
		}
		reply := p.batch.next()
		if reply[0] == '-' {
			c.w.Raw(reply)
			return false
		}
		total.values = append(total.values, reply...)
		if n, err := strconv.ParseInt(string(bytes.TrimSpace(reply[1:])), 10, 64); err == nil && reply[0] == ':' {
			total.sum += n
		}
	}
	c.pipeline.adaptChunkLen(len(total.values) - before)
	return true
}
