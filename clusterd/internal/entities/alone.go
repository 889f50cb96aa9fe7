package entities

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// Alone is a [Backend] for tests. It has one shard, and commits each command immediately, in memory.
type Alone struct {
	rt      *Runtime
	shard   *shard
	run     atomic.Uint64
	replica Replica
	propose func(Proposal) // apply, unless a test delays commits

	commits, crashBefore, crashAfter atomic.Int64

	mu      sync.Mutex
	sent    []Sent
	emitted []*durablepb.FeedEntry
}

// Replica holds the only shard of an [Alone]. It is safe for concurrent use.
type Replica interface {
	Store
	// State returns the committed state, which Restart replaces.
	State() *shardstate.State
	// Commit applies a command, unless it is out of sequence.
	Commit(*durablepb.Command) (ok bool)
	// Restart discards everything that is not stored.
	Restart() error
}

// Sent is a committed message of [Context.Send].
type Sent struct {
	Kind, ID string
	Message  proto.Message
}

// RunAlone starts a runtime on an empty replica.
func RunAlone(cfg Config, replica Replica) (*Alone, error) {
	a := &Alone{replica: replica}
	return a, a.start(cfg)
}

// Successor starts another runtime on the stored data, after [Alone.Close]. It continues the count of
// commits, the planned crashes and the lists of what was sent and emitted.
func (a *Alone) Successor(cfg Config) (*Alone, error) {
	if err := a.replica.Restart(); err != nil {
		return nil, fmt.Errorf("reopen the stored data: %w", err)
	}
	next := &Alone{replica: a.replica, sent: a.Sent(), emitted: a.Emitted()}
	next.run.Store(a.run.Load())
	next.commits.Store(a.commits.Load())
	next.crashBefore.Store(a.crashBefore.Load())
	next.crashAfter.Store(a.crashAfter.Load())
	return next, next.start(cfg)
}

func (a *Alone) start(cfg Config) (err error) {
	cfg.Shards, cfg.Poke, cfg.requirePortable = 1, func() {}, true
	a.propose = a.apply
	if a.rt, err = New(cfg, a); err != nil {
		return err
	}
	a.shard = newShard(a.rt, 0)
	if err := spawnShardActor(a.shard); err != nil {
		return err
	}
	a.rt.shards[0].Store(a.shard)
	a.begin()
	return nil
}

// Runtime returns the runtime that uses the backend.
func (a *Alone) Runtime() *Runtime { return a.rt }

// Close stops the runtime for good, and commits nothing more.
func (a *Alone) Close() {
	a.run.Add(1)
	a.rt.Stop()
}

// These methods implement [Backend].

var _ clusterd.Starting = (*Alone)(nil)

func (a *Alone) Propose(p Proposal)          { a.propose(p) }
func (a *Alone) State(int) *shardstate.State { return a.replica.State() }
func (*Alone) MayServe(int) bool             { return true }
func (*Alone) Capacity(int) Capacity         { return Capacity{} }
func (*Alone) FreeSpace() (int64, bool)      { return 0, false }
func (*Alone) Reachable(int) bool            { return true }
func (*Alone) Generation() uint64            { return 0 }
func (*Alone) Upgrading() bool               { return false }
func (*Alone) Waiting() string               { return "" }

// begin starts a run.
func (a *Alone) begin() {
	run := a.run.Add(1)
	a.shard.BeginRun(run, a.replica.State(), a.replica)
	a.rt.groups.SetPrimary(0, member.Node{Address: a.rt.sys.Address(), UID: a.rt.sys.UID()}, run, a.shard)
}

// apply commits a command, unless its run has ended.
func (a *Alone) apply(p Proposal) {
	if p.Command.GetRun() != a.run.Load() {
		return
	}
	if a.crashBefore.CompareAndSwap(a.commits.Load()+1, 0) {
		a.crash(p)
		return
	}
	if !a.replica.Commit(p.Command) {
		return
	}
	a.record(p.Command)
	seq := p.Command.GetSeq()
	if a.commits.Add(1) != a.crashAfter.Load() {
		a.shard.Advance(Progress{Accepted: seq, Applied: seq, Quorum: seq, All: seq})
		return
	}
	a.crash(p)
}

// crash restarts the shard, which does not learn whether p was committed.
func (a *Alone) crash(p Proposal) {
	a.shard.notify(func(n *updates) { n.progress.Accepted = p.Command.GetSeq() })
	if err := a.Restart(); err != nil {
		panic(err) // the replica cannot read what it has stored
	}
}

// Commits returns the number of commands that have been committed.
func (a *Alone) Commits() int { return int(a.commits.Load()) }

// CrashBefore restarts the shard instead of making its nth commit.
func (a *Alone) CrashBefore(n int) { a.crashBefore.Store(int64(n)) }

// CrashAfter restarts the shard right after its nth commit, before that commit is acknowledged.
func (a *Alone) CrashAfter(n int) { a.crashAfter.Store(int64(n)) }

// record keeps what a command sends and emits.
func (a *Alone) record(cmd *durablepb.Command) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.emitted = append(a.emitted, cmd.GetFeed().GetEntries()...)
	for _, ch := range cmd.GetChanges() {
		for _, s := range ch.GetSends() {
			if m, err := shardstate.Decode(shardstate.Message{Type: s.GetType(), Data: s.GetData()}); err == nil {
				sent := Sent{s.GetKind(), s.GetId(), m}
				if sent.Kind == "" {
					sent.ID = withCluster(sent.ID, a.rt.sys.Name())
				}
				a.sent = append(a.sent, sent)
			}
		}
	}
}

// Sent returns what entities have sent each other so far, in order.
func (a *Alone) Sent() []Sent {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.sent)
}

// Emitted returns the feed entries that have been committed so far, in order.
func (a *Alone) Emitted() []*durablepb.FeedEntry {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.emitted)
}

// Stop ends all behaviors. Messages wait for [Alone.Restart].
func (a *Alone) Stop() {
	a.rt.process.Renew()
	a.rt.groups.SetPrimary(0, member.Node{}, a.run.Load(), nil)
	a.shard.expectReturn()
	a.shard.notify(func(n *updates) { n.changeRun(runChange{last: n.progress}) })
}

// Restart ends all behaviors and continues with what is stored, as after a crash of all
// nodes. Messages that wait are handled afterwards.
func (a *Alone) Restart() error {
	a.Stop()
	if err := a.replica.Restart(); err != nil {
		return fmt.Errorf("durable: restart: %w", err)
	}
	a.begin()
	return nil
}

// RetryStarts ends the pause of entities that always run and could not start.
func (a *Alone) RetryStarts() { a.shard.mailbox.Tell(retryStarts{}) }
