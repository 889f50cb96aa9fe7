package durable

import (
	"fmt"
	"runtime"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
)

// draft is the next command of a run. It takes up what messages change until the log has
// the command before it. So a change that comes alone does not wait, and those that come
// together share an entry of the log, a write to the disk and a packet.
type draft struct {
	*durablepb.Command // nil: there is none
	size, cost         int
	level              Level
	messages           int  // that it is for
	gathered           bool // the home has yielded for it, see gather

	framed *durablepb.Change // the newest with a large state
	frame  []byte            // of that state, see encodeState
}

const (
	draftBytes  = 64 << 10 // beyond it the next command is begun
	commandCost = 32       // bytes of a command beside its changes, at most
)

// reserve returns the draft, with room for size more bytes and at this level at least. Changes at All
// get commands of their own, since they may wait for an absent member.
func (h *home) reserve(level Level, size int) *durablepb.Command {
	d := &h.draft
	if d.Command != nil && (d.size+size > draftBytes || (d.level == All) != (level == All)) {
		h.submit()
	}
	if d.Command == nil {
		h.seq++
		*d = draft{Command: &durablepb.Command{Run: h.run, Seq: h.seq}, level: level}
	}
	d.size, d.level = d.size+size, stronger(d.level, level)
	d.messages++
	h.asked[level] = h.seq
	return d.Command
}

// propose puts a change into the shard's log; an error if it is too large for that.
func (h *home) propose(e *entity, level Level, ch *durablepb.Change) error {
	size := proto.Size(ch)
	if size+commandCost > maxCommand {
		return fmt.Errorf("%w: a change of %d bytes, the limit is %d", ErrTooLarge, size, maxCommand)
	}
	e.rec = e.rec.applyInPlace(ch)
	h.forgetTimerFailures(e.key, ch)
	if h.supersedes(e, ch) {
		h.draft.size -= proto.Size(h.draft.Changes[e.draftIndex])
	}
	cmd := h.reserve(level, size)
	if h.supersedes(e, ch) { // unless reserve has begun the next command
		cmd.Changes[e.draftIndex] = ch
		return nil
	}
	cost := costOf(ch, size)
	h.draft.cost += cost
	h.charge(cost)
	if last := h.drafted(e); onlyEvents(ch) && onlyEvents(last) {
		last.Events = append(last.Events, ch.Events...)
		return nil
	}
	e.lastSeq, e.draftIndex = h.seq, len(cmd.Changes)
	cmd.Changes = append(cmd.Changes, ch)
	return nil
}

// supersedes tells whether a change takes the place of the entity's last one, which is still in
// the draft. A command counts whole or not at all, so nobody could find the state between the
// two. Thus a busy entity has its state stored and sent once for many messages: with 8 KiB
// it handles twice as many (BenchmarkBusyEntity).
func (h *home) supersedes(e *entity, ch *durablepb.Change) bool {
	return onlyState(ch) && onlyState(h.drafted(e))
}

// drafted returns the entity's last change if that is still in the draft, else nil.
func (h *home) drafted(e *entity) *durablepb.Change {
	if h.draft.Command == nil || e.lastSeq != h.draft.Seq {
		return nil
	}
	return h.draft.Changes[e.draftIndex]
}

// onlyState tells whether a change is a new state and nothing else. What is sent or taken keeps
// its place among the changes of other entities.
func onlyState(ch *durablepb.Change) bool {
	return ch.GetReplace() && ch.GetTaken() == nil && len(ch.GetTimers())+len(ch.GetSends()) == 0
}

// onlyEvents tells whether a change adds events and does nothing else. Two in a row are one.
func onlyEvents(ch *durablepb.Change) bool {
	return len(ch.GetEvents()) > 0 && !ch.GetReplace() && ch.GetTaken() == nil && len(ch.GetPart())+len(ch.GetTimers())+len(ch.GetSends()) == 0
}

// flush gives the command to the shell if the log has all before it.
func (h *home) flush() {
	switch d := &h.draft; {
	case d.Command == nil || h.reached[Async] < d.Seq-1 || h.gathering:
	case h.shared > 0 && !d.gathered:
		h.gather()
	default:
		h.submit()
	}
}

// gather lets the goroutines that are ready run first, and submits the draft after what they have sent.
// Go runs a woken goroutine next, so else the first message of each burst would get a round of
// replication to itself. With 17 askers of one shard at Quorum this saves a tenth of the nodes'
// CPU time. Waiting on a timer until all these askers are back would save
// another tenth there, but would delay messages that come at random times by milliseconds.
func (h *home) gather() {
	h.draft.gathered, h.gathering = true, true
	runtime.Gosched()
	h.self.Tell(gathered{})
}

// sharedFor is for how many commands a home gathers after one that several messages shared. The
// homes of quiet shards do not yield, so that their commands reach the shell together.
const sharedFor = 8

func (h *home) submit() {
	d := h.draft
	h.draft = draft{}
	if h.shared = max(h.shared-1, 0); d.messages > 1 {
		h.shared = sharedFor
	}
	data := d.encode()
	h.inflight = append(h.inflight, weight{len(data), d.cost})
	h.bytes += len(data)
	h.svc.shell.propose(proposal{h.shard, d.level, d.Command, data})
}
