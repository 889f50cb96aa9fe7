package commitlog

import "github.com/pando-go/pando/clusterd/internal/entities/durablepb"

const (
	// batchBytes is the size beyond which the next command begins.
	batchBytes = 64 << 10
	// CommandOverhead bounds the bytes of a command without its contents.
	CommandOverhead = 32
)

// batch is the next command. It collects writes until the backend has accepted the previous command. A
// lone write therefore does not wait, and concurrent ones share a log entry, a disk write and a packet.
type batch struct {
	*durablepb.Command // nil while the batch is empty
	level              Level
	size, writes       int
	gathered           bool // Flush has already waited for more writes

	// framed is the newest change with a large state, and frame is its buffer. See EncodeState.
	framed *durablepb.Change
	frame  []byte

	space *commandSpace
}

// commandSpace has all parts of a command with a single write, so that they take one allocation.
type commandSpace struct {
	command  durablepb.Command
	ledger   durablepb.LedgerChange
	changes  [1]*durablepb.Change
	receipts [1]*durablepb.Receipt
}

func newBatch(run, seq uint64, level Level) batch {
	s := new(commandSpace)
	s.command.Run, s.command.Seq, s.command.Changes, s.ledger.Receipts = run, seq, s.changes[:0], s.receipts[:0]
	return batch{Command: &s.command, level: level, space: s}
}

// lastChange returns an entity's newest change if that is in the batch, and otherwise nil.
func (b *batch) lastChange(p *Position) *durablepb.Change {
	if b.Command == nil || p.seq != b.Seq {
		return nil
	}
	return b.Changes[p.index]
}

// addChange adds a change, and reports whether it has replaced an earlier one.
func (b *batch) addChange(p *Position, ch *durablepb.Change) (superseded bool) {
	switch last := b.lastChange(p); {
	case supersedes(ch, last):
		b.Changes[p.index], ch.Prior = ch, last.Prior // replicas never see the state in between
		return true
	case onlyEvents(ch) && onlyEvents(last):
		last.Events = append(last.Events, ch.Events...)
	default:
		p.seq, p.index = b.Seq, len(b.Changes)
		b.Changes = append(b.Changes, ch)
	}
	return false
}

// addReceipt keeps receipts apart from changes, so that a busy entity's states still supersede each other.
func (b *batch) addReceipt(r *durablepb.Receipt, now int64) {
	if b.Ledger == nil {
		b.Ledger = &b.space.ledger
	}
	b.Ledger.Time, b.Ledger.Receipts = now, append(b.Ledger.Receipts, r)
}

// supersedes reports whether a change can replace its entity's last one, which may be nil. A command is
// atomic, so nobody could observe the state between the two. A busy entity's state is thus stored once
// for many messages, which doubles its rate at 8 KiB (BenchmarkBusyEntity of package durable).
func supersedes(ch, last *durablepb.Change) bool { return onlyState(ch) && onlyState(last) }

// onlyState reports whether a change is a new state and nothing else. One that sends or takes a message
// must keep its place among the changes of other entities.
func onlyState(ch *durablepb.Change) bool {
	return ch.GetReplace() && ch.Taken == nil && len(ch.Timers)+len(ch.Sends)+len(ch.Maps) == 0
}

// onlyEvents reports whether a change adds events and does nothing else.
func onlyEvents(ch *durablepb.Change) bool {
	return len(ch.GetEvents()) > 0 && !ch.Replace && ch.Taken == nil && len(ch.Part)+len(ch.Timers)+len(ch.Sends) == 0
}
