package commitlog

import (
	"fmt"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// Config configures a [Log].
type Config struct {
	Shard   int
	Run     uint64
	Backend Proposer
	// Encode sets Proposal.Data, for a backend that stores commands as bytes.
	Encode bool
	// Budget is shared by the logs of a node.
	Budget *Budget
	// Ledger is a copy of the committed ledger, which the log takes over.
	Ledger shardstate.Ledger
}

// Log holds the uncommitted commands of one shard during one run, and the outputs of type T that wait
// for them.
type Log[T any] struct {
	shard   int
	run     uint64
	backend Proposer
	encode  bool

	// seq is the number of the newest command, including the batch.
	seq uint64
	// applied is the number of the newest command in the committed state. It never exceeds seq.
	applied uint64
	// asked is the number of the newest command that was proposed at each level.
	asked [levels]uint64
	// batch collects changes for the next command.
	batch batch
	// gatherFor is the number of further commands that will be gathered.
	gatherFor int
	// gathering is set between a Flush that returns true and Gathered.
	gathering bool

	// deferred holds the confirmations that wait for a command.
	deferred []*durablepb.Confirmed

	load     load
	held     heldOutputs[T]
	receipts Receipts
}

// Position is what a log knows about one entity. The zero value has no uncommitted changes. The caller
// must keep it until [Log.Settled].
type Position struct {
	// seq is the entity's newest command, and index is the place of its newest change in that.
	seq   uint64
	index int
	// The entity's newest held output waits until command heldSeq reaches heldLevel.
	heldSeq   uint64
	heldLevel Level
}

// Seq returns the number of the entity's newest command, or 0.
func (p *Position) Seq() uint64 { return p.seq }

// Write is what one turn stores. It commits atomically.
type Write struct {
	Level  Level
	Change *durablepb.Change
	// Receipt is the outcome of the call, or nil.
	Receipt *durablepb.Receipt
	// Unparked removes parked sends.
	Unparked []*durablepb.Confirmed
	// PurgedReplies are removed from their keys. The new receipts depend on the command's time, so the caller
	// must call [Log.Submit] before the next write.
	PurgedReplies []shardstate.StoredReply
	// Frame is the result of [EncodeState] for the change's state, or nil.
	Frame []byte
	// FeedBytes is the size of what the caller will add through [Log.Feed].
	FeedBytes int
}

// TooLargeError is the size of a write that does not fit into a command.
type TooLargeError int

func (e TooLargeError) Error() string {
	return fmt.Sprintf("a change of %d bytes, the limit is %d", int(e), MaxCommand)
}

// New returns the log of a run.
func New[T any](cfg Config) *Log[T] {
	return &Log[T]{
		shard: cfg.Shard, run: cfg.Run, backend: cfg.Backend, encode: cfg.Encode,
		load: load{budget: cfg.Budget}, receipts: Receipts{ledger: cfg.Ledger, limit: cfg.Budget.receiptBytes},
	}
}

// Seq returns the number of the newest command, which may not be submitted yet.
func (l *Log[T]) Seq() uint64 { return l.seq }

// Accepted returns the number of the newest command that the backend has accepted.
func (l *Log[T]) Accepted() uint64 { return l.held.reached[Async] }

// Applied returns the number of the newest command in the committed state.
func (l *Log[T]) Applied() uint64 { return l.applied }

// Lagging reports whether the committed state lacks an acknowledged command, as on a primary whose disk is full.
func (l *Log[T]) Lagging() bool { return l.applied < l.held.reached[Quorum] }

// Receipts returns the outcomes of recent calls, including the uncommitted ones.
func (l *Log[T]) Receipts() *Receipts { return &l.receipts }

// Propose adds a write to the batch, which keeps its messages. It returns a [TooLargeError] or an error
// of [Receipts.Check], and then has no effect.
func (l *Log[T]) Propose(p *Position, w Write) error {
	entity := shardstate.Key{Kind: w.Change.Kind, ID: w.Change.Id}
	if w.Receipt != nil {
		if err := l.receipts.Check(entity, w.Receipt); err != nil {
			return err
		}
	}
	size, extra := proto.Size(w.Change), shardstate.ReceiptSize(w.Receipt)+w.FeedBytes
	purged := make([]*durablepb.Receipt, len(w.PurgedReplies))
	for i, reply := range w.PurgedReplies {
		purged[i] = reply.Overwrite(entity, l.receipts.Time())
	}
	extra += sizeOfAll(purged) + sizeOfAll(w.Unparked)
	if size+extra+CommandOverhead > MaxCommand {
		return TooLargeError(size + extra)
	}
	if w.Receipt != nil {
		l.proposeDelivered()
	}
	b := &l.batch
	if last := b.lastChange(p); supersedes(w.Change, last) {
		b.size -= proto.Size(last)
	}
	l.Reserve(w.Level, size+extra)
	if superseded := b.addChange(p, w.Change); !superseded {
		extra += costOf(w.Change, size)
	}
	l.load.charge(extra)
	if w.Frame != nil {
		b.framed, b.frame = w.Change, w.Frame
	}
	b.Confirmed = append(b.Confirmed, w.Unparked...)
	l.addReceipts(purged...)
	if w.Receipt != nil {
		l.addReceipts(w.Receipt)
	}
	return nil
}

func (l *Log[T]) addReceipts(receipts ...*durablepb.Receipt) {
	for _, r := range receipts {
		l.batch.addReceipt(r, l.receipts.Time())
		l.receipts.add(r)
	}
}

// sizeOfAll bounds the bytes that messages add to a command.
func sizeOfAll[M proto.Message](messages []M) (size int) {
	for _, m := range messages {
		size += proto.Size(m) + CommandOverhead
	}
	return size
}

// proposeDelivered adds the results of [Receipts.Delivered] to the batch, unless they have expired.
func (l *Log[T]) proposeDelivered() {
	for _, r := range l.receipts.delivered {
		if l.receipts.Session(r.Session) == r {
			l.Reserve(Async, proto.Size(r)+CommandOverhead)
			l.batch.addReceipt(r, l.receipts.Time())
		}
	}
	l.receipts.delivered = nil
}

// Reserve makes sure that there is a batch of at least this level, and counts size more bytes for it.
// Changes at All get commands of their own, since they may wait for an absent replica.
func (l *Log[T]) Reserve(level Level, size int) {
	b := &l.batch
	if b.size+size > batchBytes || (b.level == All) != (level == All) {
		l.Submit()
	}
	if b.Command == nil {
		l.seq++
		*b = newBatch(l.run, l.seq, level)
	}
	b.size, b.level = b.size+size, Stronger(b.level, level)
	b.writes++
	l.asked[level] = l.seq
}

// Feed returns the feed's part of the batch. The caller has just called Propose or Reserve.
func (l *Log[T]) Feed() *durablepb.FeedChange {
	if l.batch.Feed == nil {
		l.batch.Feed = new(durablepb.FeedChange)
	}
	return l.batch.Feed
}

// Confirm proposes to remove delivered sends from the outbox.
func (l *Log[T]) Confirm(c *durablepb.Confirmed) {
	l.Reserve(Async, proto.Size(c))
	l.batch.Confirmed = append(l.batch.Confirmed, c)
}

// ConfirmLater is like Confirm, but waits for the next command that has space, or for ConfirmDeferred.
func (l *Log[T]) ConfirmLater(c *durablepb.Confirmed) {
	const maxDeferred = 32
	l.deferred = append(l.deferred, c)
	if len(l.deferred) >= maxDeferred {
		l.ConfirmDeferred()
	}
}

// HasDeferred reports whether a confirmation waits for a command.
func (l *Log[T]) HasDeferred() bool { return len(l.deferred) > 0 }

// ConfirmDeferred proposes the confirmations that wait for a command.
func (l *Log[T]) ConfirmDeferred() {
	deferred := l.deferred
	l.deferred = nil
	for _, c := range deferred {
		l.Confirm(c)
	}
}

// ForgetReceipts proposes to forget the receipts that have expired by [Receipts.Time].
func (l *Log[T]) ForgetReceipts() {
	if l.batch.GetLedger() != nil { // a command forgets before it adds
		l.Submit()
	}
	l.Reserve(Async, CommandOverhead)
	l.batch.Ledger = &durablepb.LedgerChange{Time: l.receipts.Time(), Forget: l.receipts.Time()}
	l.receipts.forget(l.batch.Ledger)
}

// GatherCommands is the number of commands that are gathered after one that several writes have shared.
// Quiet shards do not gather, so that their commands reach the backend together.
const GatherCommands = 8

// Flush submits the batch if the backend has accepted all earlier commands. In a busy shard it first
// returns true: the caller should let the work that is ready join the batch, and then call Gathered.
func (l *Log[T]) Flush() (gather bool) {
	switch b := &l.batch; {
	case b.Command == nil || l.Accepted() < b.Seq-1 || l.gathering:
	case l.gatherFor > 0 && !b.gathered:
		b.gathered, l.gathering = true, true
		return true
	default:
		l.Submit()
	}
	return false
}

// Gathered lets the next Flush submit the batch.
func (l *Log[T]) Gathered() { l.gathering = false }

// Submit passes the batch to the backend immediately, if there is one.
func (l *Log[T]) Submit() {
	if l.batch.Command == nil {
		return
	}
	b := l.batch
	l.batch = batch{}
	if b.size < MaxCommand/2 {
		b.Confirmed, l.deferred = append(b.Confirmed, l.deferred...), nil
	}
	l.gatherFor = max(l.gatherFor-1, 0)
	if b.writes > 1 {
		l.gatherFor = GatherCommands
	}
	p := Proposal{Shard: l.shard, Level: b.level, Command: b.Command, Size: b.size}
	if l.encode {
		p.Data = b.encode()
		p.Size = len(p.Data)
	}
	l.load.submitted(p.Size)
	l.backend.Propose(p)
}

// Hold keeps an output until the entity's changes have reached a level. It returns false if they
// already have, so that the caller releases the output itself. own is the command with the change of
// the output's message, or 0 if it made none.
func (l *Log[T]) Hold(p *Position, level Level, own uint64, output T) (held bool) {
	seq, reached := p.seq, &l.held.reached
	if p.heldSeq > reached[p.heldLevel] { // earlier outputs still wait
		level, seq = Stronger(level, p.heldLevel), max(seq, p.heldSeq)
	}
	if seq <= reached[level] {
		return false
	}
	if level != Async && seq > l.asked[level] { // the backend reports a level only for commands that ask for it
		l.Reserve(level, 0)
		seq = l.seq
	}
	p.heldSeq, p.heldLevel = seq, level
	l.held.add(level, seq, own, output)
	return true
}

// HoldForNextRun keeps an output that is never released. TakeUnfinished returns it to be repeated.
func (l *Log[T]) HoldForNextRun(output T) { l.held.addUnreleasable(output) }

// Advance records the backend's progress, and calls release for each output whose level is reached.
// release must not call the log.
func (l *Log[T]) Advance(p Progress, release func(T)) {
	if p.Applied > l.applied {
		l.load.applied(int(p.Applied - l.applied))
		l.applied = p.Applied
	}
	// The later outputs of an entity wait at the stronger levels.
	l.held.advance(Async, p.Accepted, release)
	l.held.advance(Quorum, p.Quorum, release)
	l.held.advance(All, p.All, release)
}

// AwaitsAccepted reports whether the batch or an output waits for the backend to accept a command.
func (l *Log[T]) AwaitsAccepted() bool {
	return len(l.held.queues[Async]) > 0 || l.batch.GetSeq() > l.Accepted()+1
}

// Settled reports whether an entity's changes are applied and its outputs are released.
func (l *Log[T]) Settled(p *Position) bool {
	return p.seq <= l.applied && p.heldSeq <= l.held.reached[p.heldLevel]
}

// Reached reports whether an entity's changes have reached a level.
func (l *Log[T]) Reached(p *Position, level Level) bool { return p.seq <= l.held.reached[level] }

// Busy reports whether new work at a level should wait, for the shard's limits or for the node's budget.
// A busy log has unfinished commands, so the backend will report progress.
func (l *Log[T]) Busy(level Level) bool { return l.Full(level) || l.load.overBudget() }

// Full reports whether the shard has reached one of its own limits for work at a level.
func (l *Log[T]) Full(level Level) bool { return l.load.full() || l.held.full(level) }

// TakeUnfinished removes all held outputs, after the run's last Advance. A command that the backend has
// accepted may still commit, so the outcome of its messages is unknown. The other commands never will,
// so their messages can be repeated, in the order returned.
func (l *Log[T]) TakeUnfinished() (unknown, repeat []T) { return l.held.takeAll() }

// Close discards the batch, and frees the log's part of the node's budget.
func (l *Log[T]) Close() {
	l.batch = batch{}
	l.load.close()
}
