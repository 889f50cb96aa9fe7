package entities

import (
	"fmt"
	"runtime"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// pendingBatch is the next command of a run. It takes up what messages change until the log has
// the command before it. So a change that comes alone does not wait, and those that come
// together share an entry of the log, a write to the disk and a packet.
type pendingBatch struct {
	*durablepb.Command // nil: there is none
	size, cost         int
	level              Level
	messages           int  // that it is for
	gathered           bool // the shard actor has yielded for it, see gather

	framed *durablepb.Change // the newest with a large state
	frame  []byte            // of that state, see encodeState
}

const (
	batchBytes  = 64 << 10 // beyond it the next command is begun
	commandCost = 32       // bytes of a command beside its changes, at most
)

// reserve returns the batch, with room for size more bytes and at this level at least. Changes at All
// get commands of their own, since they may wait for an absent member.
func (sa *shardActor) reserve(level Level, size int) *durablepb.Command {
	d := &sa.batch
	if d.Command != nil && (d.size+size > batchBytes || (d.level == All) != (level == All)) {
		sa.submit()
	}
	if d.Command == nil {
		sa.seq++
		*d = pendingBatch{Command: &durablepb.Command{Run: sa.run, Seq: sa.seq}, level: level}
	}
	d.size, d.level = d.size+size, stronger(d.level, level)
	d.messages++
	sa.asked[level] = sa.seq
	return d.Command
}

// propose puts a change into the shard's log; an error if it is too large for that.
func (sa *shardActor) propose(e *entity, level Level, ch *durablepb.Change) error {
	return sa.proposeBeside(e, level, ch, 0)
}

// proposeBeside is like propose, and leaves extra bytes of space in the same command. Sends get their
// numbers here, so that number order is commit order however long a handler has taken.
func (sa *shardActor) proposeBeside(e *entity, level Level, ch *durablepb.Change, extra int) error {
	for _, s := range ch.Sends {
		if s.Number == 0 {
			s.Number = sa.nextSendNumber()
		}
	}
	size := proto.Size(ch)
	if size+extra+commandCost > MaxCommand {
		return fmt.Errorf("%w: a change of %d bytes, the limit is %d", ErrTooLarge, size+extra, MaxCommand)
	}
	e.rec = e.rec.ApplyInPlace(ch)
	sa.forgetTimerFailures(e.key, ch)
	if sa.supersedes(e, ch) {
		sa.batch.size -= proto.Size(sa.batch.Changes[e.batchIndex])
	}
	cmd := sa.reserve(level, size+extra)
	if sa.supersedes(e, ch) { // unless reserve has begun the next command
		cmd.Changes[e.batchIndex] = ch
		return nil
	}
	cost := costOf(ch, size)
	sa.batch.cost += cost
	sa.charge(cost)
	if last := sa.batchedChange(e); onlyEvents(ch) && onlyEvents(last) {
		last.Events = append(last.Events, ch.Events...)
		return nil
	}
	e.lastSeq, e.batchIndex = sa.seq, len(cmd.Changes)
	cmd.Changes = append(cmd.Changes, ch)
	return nil
}

// supersedes tells whether a change takes the place of the entity's last one, which is still in
// the batch. A command counts whole or not at all, so nobody could find the state between the
// two. Thus a busy entity has its state stored and sent once for many messages: with 8 KiB
// it handles twice as many (BenchmarkBusyEntity).
func (sa *shardActor) supersedes(e *entity, ch *durablepb.Change) bool {
	return onlyState(ch) && onlyState(sa.batchedChange(e))
}

// batchedChange returns the entity's last change if that is still in the batch, else nil.
func (sa *shardActor) batchedChange(e *entity) *durablepb.Change {
	if sa.batch.Command == nil || e.lastSeq != sa.batch.Seq {
		return nil
	}
	return sa.batch.Changes[e.batchIndex]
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

// flush gives the command to the backend if the log has all before it.
func (sa *shardActor) flush() {
	switch d := &sa.batch; {
	case d.Command == nil || sa.reached[Async] < d.Seq-1 || sa.gathering:
	case sa.shared > 0 && !d.gathered:
		sa.gather()
	default:
		sa.submit()
	}
}

// gather lets the goroutines that are ready run first, and submits the batch after what they have sent.
// Go runs a woken goroutine next, so else the first message of each burst would get a round of
// replication to itself. With 17 callers of one shard at Quorum this saves a tenth of the nodes'
// CPU time. Waiting on a timer until all these callers are back would save
// another tenth there, but would delay messages that come at random times by milliseconds.
func (sa *shardActor) gather() {
	sa.batch.gathered, sa.gathering = true, true
	runtime.Gosched()
	sa.self.Tell(gathered{})
}

// sharedFor is for how many commands a shard actor gathers after one that several messages shared. The
// shard actors of quiet shards do not yield, so that their commands reach the backend together.
const sharedFor = 8

func (sa *shardActor) submit() {
	d := sa.batch
	sa.batch = pendingBatch{}
	if sa.shared = max(sa.shared-1, 0); d.messages > 1 {
		sa.shared = sharedFor
	}
	p := Proposal{Shard: sa.shard, Level: d.level, Command: d.Command, Size: d.size}
	if sa.rt.store == nil {
		p.Data = d.encode()
		p.Size = len(p.Data)
	}
	sa.inflight = append(sa.inflight, weight{p.Size, d.cost})
	sa.bytes += p.Size
	sa.rt.backend.Propose(p)
}
