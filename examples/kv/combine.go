package main

import (
	"bytes"
	"runtime"
	"slices"
	"sync"

	"github.com/pando-go/pando/examples/kv/internal/store"
	"github.com/pando-go/pando/examples/kv/kvpb"
)

// combiner runs the concurrent writes of one slot's clients as one batch, as if they were a
// pipeline: one message, one event, one answer. The first client leads the batch, and the others
// wait for it. No timer is involved. This saves CPU time on a hot slot.
type combiner struct {
	mu        sync.Mutex
	open      *sharedBatch // that others may join; nil: none
	running   int32        // batches without an answer
	contended int32        // for how many more batches the leader lets others join
}

// sharedBatch has one command of each of its clients.
type sharedBatch struct {
	batch
	answered sync.WaitGroup
}

const (
	maxCombined      = 64      // commands of a batch
	maxCombinedWords = 64      // of one command
	maxCombinedBytes = 4 << 10 // of one command
	contendedFor     = 8       // batches after two writes have overlapped
)

// combines reports whether a command may share a batch with those of other clients. A batch fails as
// a whole if its change or its replies are too large, so both must be small whatever the keys hold.
func combines(cmd *store.Command, args [][]byte) bool {
	if len(args) > maxCombinedWords || size(args) > maxCombinedBytes {
		return false
	}
	switch cmd.Name {
	case "set":
		return !slices.ContainsFunc(args[3:], func(option []byte) bool { return bytes.EqualFold(option, []byte("get")) })
	case "setex", "psetex", "setnx", "mset", "append", "incr", "incrby", "decr", "decrby", "del", "unlink", "expire", "pexpire",
		"hset", "hdel", "hincrby", "lpush", "rpush", "sadd", "srem":
		return true
	}
	return false
}

// run runs one command. The next reply of the batch that it returns is the command's.
func (c *combiner) run(to backend, slot uint16, args [][]byte, resp3 bool) batch {
	c.mu.Lock()
	c.contended = max(c.contended-1, 0)
	if c.running > 0 {
		c.contended = contendedFor
	}
	if b := c.open; b != nil && b.msg.Resp3 == resp3 && len(b.msg.Lengths) < maxCombined {
		place := len(b.msg.Lengths)
		b.add(args)
		c.mu.Unlock()
		b.answered.Wait()
		return batch{answers: b.answers, fault: b.fault, taken: place}
	}
	b := &sharedBatch{slot: slot, msg: &kvpb.Batch{Resp3: resp3}}
	b.answered.Add(1)
	defer b.answered.Done()
	b.add(args)
	c.running++
	if c.contended > 0 {
		c.gather(b)
	}
	c.mu.Unlock()

	b.run(to)

	c.mu.Lock()
	defer c.mu.Unlock()
	c.running--
	return b.batch
}

// gather lets the clients whose commands have arrived run, for as long as more of them join. c.mu is
// held, and released meanwhile.
func (c *combiner) gather(b *sharedBatch) {
	const usual = 8 // commands
	b.msg.Words, b.msg.Lengths = slices.Grow(b.msg.Words, usual*len(b.msg.Words)), slices.Grow(b.msg.Lengths, usual)
	c.open = b
	for n := 0; n < len(b.msg.Lengths); {
		n = len(b.msg.Lengths)
		c.mu.Unlock()
		runtime.Gosched()
		c.mu.Lock()
	}
	if c.open == b {
		c.open = nil
	}
}
