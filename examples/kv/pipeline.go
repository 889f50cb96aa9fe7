package main

import (
	"cmp"
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/examples/kv/internal/resp"
	"github.com/pando-go/pando/examples/kv/kvpb"
)

// pipeline holds commands on keys that arrived together. The commands for one slot form one
// message. Slots run concurrently, and replies keep the order of the commands.
type pipeline struct {
	batches  []*batch
	parts    []part // in the order of the commands
	bytes    int    // size of all arguments
	chunkLen int    // commands that run together; 0 = firstChunkLen
}

// chunkBytes is the size at which a pipeline runs before more is added. Its changes to a slot form
// one log entry, whose size is limited.
const chunkBytes = 1 << 20

// firstChunkLen is how many commands run together before the size of their replies is known.
const firstChunkLen = 16

// full reports whether the pipeline must run before args is added. A slow reader thus makes the
// server hold only one chunk of replies at a time.
func (p *pipeline) full(args [][]byte) bool {
	return len(p.parts) > 0 && (p.bytes+size(args) > chunkBytes || len(p.parts) >= cmp.Or(p.chunkLen, firstChunkLen))
}

// adaptChunkLen adjusts chunkLen to the size of the last chunk's replies.
func (p *pipeline) adaptChunkLen(replies int) {
	switch many := len(p.parts); {
	case replies > chunkBytes:
		p.chunkLen = max(many*chunkBytes/replies, 1)
	case many >= cmp.Or(p.chunkLen, firstChunkLen):
		p.chunkLen = min(2*many, maxChunkLen)
	}
}

// maxChunkLen bounds chunkLen.
const maxChunkLen = 1 << 12

func size(args [][]byte) (n int) {
	for _, a := range args {
		n += len(a)
	}
	return n
}

// batch is the commands of a pipeline for one slot.
type batch struct {
	slot    uint16
	msg     *kvpb.Batch
	asked   func() (proto.Message, error) // waits for answers
	answers *kvpb.Answers
	fault   string // error reply, instead of answers
	taken   int    // replies written so far
}

// part is the source of one command's reply: a batch or an error.
type part struct {
	batch *batch
	fault string
}

func (p *pipeline) fail(text string) { p.parts = append(p.parts, part{fault: text}) }

func (p *pipeline) add(slot uint16, args [][]byte, resp3 bool) {
	p.bytes += size(args)
	b := p.batch(slot, resp3)
	b.add(args)
	p.parts = append(p.parts, part{batch: b})
}

func (b *batch) add(args [][]byte) {
	b.msg.Words = appendWords(b.msg.Words, args)
	b.msg.Lengths = append(b.msg.Lengths, uint32(len(args)))
}

// appendWords is append that does not copy the first command, which is often the only one.
func appendWords(words, command [][]byte) [][]byte {
	if words == nil {
		return slices.Clip(command)
	}
	return append(words, command...)
}

// lastSlotIs reports whether the newest batch is for slot.
func (p *pipeline) lastSlotIs(slot uint16) bool {
	n := len(p.batches)
	return n > 0 && p.batches[n-1].slot == slot
}

func (p *pipeline) batch(slot uint16, resp3 bool) *batch {
	for _, b := range p.batches {
		if b.slot == slot && b.msg.Resp3 == resp3 {
			return b
		}
	}
	b := &batch{slot: slot, msg: &kvpb.Batch{Resp3: resp3}}
	p.batches = append(p.batches, b)
	return b
}

// run sends all batches and waits for them. limit bounds the replies of each, in bytes.
func (p *pipeline) run(to backend, limit int64) {
	for _, b := range p.batches {
		b.msg.ReplyLimit = uint64(limit)
		b.ask(to)
	}
	for _, b := range slices.Backward(p.batches) { // once the last has answered, most others have too
		b.wait()
	}
}

func (b *batch) run(to backend) {
	b.ask(to)
	b.wait()
}

func (b *batch) ask(to backend) { b.asked = to.ask(b.slot, b.msg) }

// wait waits for the answer to ask.
func (b *batch) wait() {
	answer, err := b.asked()
	answers, ok := answer.(*kvpb.Answers)
	switch {
	case err != nil:
		b.fault = errorReply(err)
	case answers.GetOverflow():
		b.fault = errOutput
	case !ok || len(answers.GetEnds()) != len(b.msg.GetLengths()) && !answers.GetAborted():
		b.fault = "ERR the slot's reply does not match the request"
	default:
		b.answers = answers
	}
}

// errorReply maps a backend error to the reply for the client.
func errorReply(err error) string {
	switch {
	case errors.Is(err, errNotServed):
		return errNotCovered
	case errors.Is(err, errTooBig):
		return errTooLarge
	case errors.Is(err, errNoSpace):
		return errDiskFull
	case errors.Is(err, errNoMemory):
		return errMemoryFull
	}
	return errOutcome
}

// overflows reports whether a slot's replies exceeded the output buffer limit.
func (p *pipeline) overflows() bool {
	return slices.ContainsFunc(p.batches, func(b *batch) bool { return b.fault == errOutput })
}

// write writes the replies in the order of the commands.
func (p *pipeline) write(w *resp.Writer) {
	for _, part := range p.parts {
		if part.batch == nil {
			w.Error(part.fault)
		} else {
			part.batch.writeNext(w)
		}
	}
}

// writeNext writes the reply of the batch's next command, or the error of the whole batch.
func (b *batch) writeNext(w *resp.Writer) {
	if b.fault != "" {
		w.Error(b.fault)
	} else {
		w.Raw(b.next())
	}
}

// next is the reply of the batch's next command.
func (b *batch) next() []byte {
	from := uint32(0)
	if b.taken > 0 {
		from = b.answers.Ends[b.taken-1]
	}
	to := b.answers.Ends[b.taken]
	b.taken++
	if to < from || int(to) > len(b.answers.Replies) {
		return []byte("-ERR the slot's reply does not match the request\r\n")
	}
	return b.answers.Replies[from:to]
}

func (p *pipeline) reset() {
	clear(p.batches)
	clear(p.parts)
	p.batches, p.parts, p.bytes = p.batches[:0], p.parts[:0], 0
}
