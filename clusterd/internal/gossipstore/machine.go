package gossipstore

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/clusterd/internal/primitives/rtt"
	"github.com/pando-go/pando/seedjoin/member"
)

// Config describes a [Machine].
type Config struct {
	Self member.Node
	Rand *rand.Rand // required
	// GCGrace is the minimum lifetime of a tombstone, and the lifetime of that of an owned row. 0 = 10 min.
	GCGrace time.Duration
	// Retention is the lifetime of the other tombstones, while they take at most RetainedBytes. A removed member
	// may rejoin with its former state for half of their lifetime. 0 = 10 days.
	Retention time.Duration
	// RetainedBytes is the size of those tombstones beyond which the oldest are purged early. 0 = 32 MiB.
	RetainedBytes int
	// PullInterval is how often a node compares its tables with another one; 0 = 1 s.
	PullInterval time.Duration
	// Merge combines two values that were written as Merged. It must be commutative, associative and
	// idempotent. If it is nil or returns false, the newer value wins.
	Merge func(table, a, b string) (string, bool)
	// MaxBytes is the size of the tables beyond which local writes fail. It includes the tombstones
	// that exceed RetainedBytes. Writes of other members are always accepted. 0 = 1 GiB.
	MaxBytes int

	off rules // the protocol rules that a test disables
}

// The limits of one write.
const (
	MaxKey   = 1 << 10 // bytes of a key, and of a table's name
	MaxValue = 1 << 20 // bytes
)

// The reasons for which a write is refused.
var (
	ErrFull     = errors.New("no room for more replicated data or subscriptions")
	ErrTooLarge = errors.New("too large")
)

// Machine is the state machine that replicates the tables of one node.
type Machine struct {
	cfg             Config
	now             time.Time
	clock           clock
	tree            hashTree
	purgedUpTo      int64 // tombstones up to this time were purged, after all members had them
	ownedPurgedUpTo int64 // the same for the tombstones of owned rows
	crowded         bool  // see SetGarbage
	bootstrappedAt  int64 // when the tables were bootstrapped
	inherited       int64 // the restored store was complete up to this time
	joinedAt        int64 // when this node finished joining
	view            View
	restored        *spreadpb.Checkpoint // the store's checkpoint, until this node finishes joining
	removedAt       map[uint64]int64     // members that were removed recently, and when
	formerUIDs      []uint64             // the UIDs that this node has written under before
	active          map[uint64]bool      // the members that are known to have copied the tables
	marks           watermarks
	voters          []*spreadpb.Voters // the members of earlier views that still count for Most, see levelReached
	history         history
	givenUp         bool // see GiveUpState
	flush           flushes
	join            join
	push            push
	pull            *pull
	round           int64 // the round of the latest pull
	rtt             rtt.Estimator
	out             Ready
}

// View is the active view of the cluster.
type View struct {
	Number  uint64
	Members []member.Node   // the members with tables, including this one; in the same order on all nodes
	Stored  map[uint64]bool // by UID: the members that have a store and confirm writes to it
}

func (v *View) index(n member.Node) int { return slices.Index(v.Members, n) }

func (v *View) uids() (list []uint64) {
	for _, n := range v.Members {
		list = append(list, n.UID)
	}
	return list
}

func (v *View) voters() *spreadpb.Voters { return &spreadpb.Voters{Uids: v.uids()} }

func (v *View) hasUID(uid uint64) bool {
	return slices.ContainsFunc(v.Members, func(n member.Node) bool { return n.UID == uid })
}

// others returns all members except this one.
func (m *Machine) others() []member.Node {
	return slices.DeleteFunc(slices.Clone(m.view.Members), func(n member.Node) bool { return n == m.cfg.Self })
}

// New returns a machine without a view. It buffers writes until it has one.
func New(cfg Config) *Machine {
	cfg.GCGrace = cmp.Or(cfg.GCGrace, 10*time.Minute)
	cfg.Retention = cmp.Or(cfg.Retention, 10*24*time.Hour)
	cfg.RetainedBytes = cmp.Or(cfg.RetainedBytes, 32<<20)
	cfg.PullInterval = cmp.Or(cfg.PullInterval, time.Second)
	cfg.MaxBytes = cmp.Or(cfg.MaxBytes, 1<<30)
	m := &Machine{cfg: cfg, removedAt: map[uint64]int64{}, active: map[uint64]bool{}, history: newHistory(), flush: newFlushes(0)}
	m.push = m.newPush(cfg.Self)
	m.join = newJoin(&spreadpb.FormerState{})
	return m
}

// SetView sets the active view. It ignores an older view, and one without this node.
func (m *Machine) SetView(now time.Time, v View) {
	m.now = now
	if v.index(m.cfg.Self) < 0 || v.Number < m.view.Number {
		return
	}
	if len(m.view.Members) > 0 && !slices.Equal(v.Members, m.view.Members) && !m.cfg.off.moves {
		m.voters = append(m.voters, m.view.voters())
	}
	m.recordRemovals(v)
	maps.DeleteFunc(m.push.backlogs, func(_ member.Node, b *backlog) bool { return !now.Before(b.lostAt) }) // the tree's links change
	m.marks = m.marks.next(len(v.Members))
	m.view = v
	m.join.unreadyPeers = map[member.Node]int64{}
	m.dropOwned()
	m.bootstrap()
	m.raiseWatermark()
}

// recordRemovals notes which members the view no longer has.
func (m *Machine) recordRemovals(v View) {
	t := m.clock.read(m.now)
	for _, n := range m.view.Members {
		if v.index(n) < 0 {
			m.removedAt[n.UID] = t
			delete(m.active, n.UID)
			delete(m.flush.confirmed, n.UID)
			m.push.tree.Lost(m.now, n)
		}
	}
	for uid, at := range m.removedAt { // order: the iterations are independent
		if at < t-int64(m.cfg.GCGrace) && at < m.purgedUpTo {
			delete(m.removedAt, uid)
		}
	}
}

// Rejoin gives the machine a new identity after its incarnation was removed. The machine then asks the
// members whether it may keep its state.
func (m *Machine) Rejoin(now time.Time, next member.Node) {
	m.now = now
	m.recordRemovals(View{})
	before := m.join
	m.join = newJoin(before.former)
	if before.ready {
		m.join.former = m.formerState()
	} else {
		m.join.earlyWrites, m.join.earlyBytes = before.earlyWrites, before.earlyBytes
		m.join.old, m.join.rejected, m.join.stored = before.old, before.rejected, before.stored
	}
	m.tree.eachOwned(func(e *Entry) { // rewrite this node's owned rows under its next UID
		if !e.Deleted && e.Stamp.Node == m.cfg.Self.UID && m.join.earlyWrites[Name{e.Table, e.Key}] == nil {
			m.join.bufferWrite(e)
		}
	})
	m.cfg.Self, m.formerUIDs = next, append(m.formerUIDs, m.cfg.Self.UID)
	m.view, m.voters, m.pull, m.marks = View{}, nil, nil, watermarks{stable: m.marks.stable}
	waiting, number := m.push.waiting, m.push.number
	m.push = m.newPush(next)
	m.push.waiting, m.push.number = waiting, number
	m.flush = newFlushes(m.flush.number + 1)
	clear(m.history.newest) // it may have missed earlier writes of these members
}

// formerState describes the current tables for a later join.
func (m *Machine) formerState() *spreadpb.FormerState {
	return &spreadpb.FormerState{Uid: m.cfg.Self.UID, LowWatermark: m.marks.stable, Purged: m.purgedUpTo, Kept: true}
}

// Receive handles a message from another member. It refuses other senders: a removed node must be
// ignored, and one that is not in the view yet will resend.
func (m *Machine) Receive(now time.Time, msg *spreadpb.Packet) error {
	m.now = now
	from, self := msg.From, m.cfg.Self.UID
	i := slices.IndexFunc(m.view.Members, func(n member.Node) bool { return n.UID == from })
	switch {
	case i < 0 || from == self || msg.To != self:
		return fmt.Errorf("gossipstore: from UID %x to %x: this is %x in view %d", from, msg.To, self, m.view.Number)
	case msg.Time < 0 || msg.Purged < 0 || msg.Body == nil:
		return ErrMalformed
	}
	peer := m.view.Members[i]
	if m.join.ready {
		m.observe(msg.Time)
	}
	if m.join.ready && m.missedPurge(msg) {
		m.catchUp(peer, msg.Purged)
	}
	if m.join.ready {
		m.purge(msg.Purged)
		m.purgeOwned(msg.OwnedPurged)
	}
	if msg.Time > 0 && !m.active[from] {
		m.active[from] = true
		m.completeWaits()
	}
	switch body := msg.Body.(type) {
	case *spreadpb.Packet_Push:
		m.handlePush(peer, body.Push)
	case *spreadpb.Packet_Report:
		m.handleReport(peer, body.Report)
	case *spreadpb.Packet_Pull:
		m.handlePull(peer, body.Pull)
	case *spreadpb.Packet_PullReply:
		m.handlePullReply(peer, msg, body.PullReply)
	case *spreadpb.Packet_Flush:
		m.handleFlush(from, body.Flush)
	case *spreadpb.Packet_Flushed:
		m.handleFlushed(from, body.Flushed)
	}
	m.dispatch(m.push.tree.Flush())
	return nil
}

// Size counts keys and their bytes.
type Size struct{ Keys, Bytes int }

// TotalSize returns the size of all tables, tombstones included, in constant time.
func (m *Machine) TotalSize() Size { return Size{m.tree.root.n, m.tree.bytes} }

// Sizes returns the size of each table without tombstones. It visits every entry.
func (m *Machine) Sizes() map[string]Size {
	all := map[string]Size{}
	m.eachBelow(Prefix{}, func(e *Entry) {
		s := all[e.Table]
		all[e.Table] = Size{s.Keys + 1, s.Bytes + e.Size()}
	})
	return all
}

// Self is the UID that this node writes under.
func (m *Machine) Self() uint64 { return m.cfg.Self.UID }

// Tick runs the pushes, pulls and retries that are due.
func (m *Machine) Tick(now time.Time) {
	m.now = now
	m.tickPull()
	m.tickPush()
}

// Ready returns and clears the pending output.
func (m *Machine) Ready() Ready {
	m.sendFlushes()
	out := m.out
	out.Flush = m.flushDue()
	m.out = Ready{}
	if len(m.view.Members) > 1 {
		out.Wake = earliest(m.push.wake(m.join.ready), m.pullWake())
	}
	return out
}

func earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

func (m *Machine) send(to member.Node, b spreadpb.Body) {
	msg := &spreadpb.Packet{From: m.cfg.Self.UID, To: to.UID, View: m.view.Number, Body: b}
	if m.join.ready { // before that, these values may come from another cluster
		msg.Time, msg.Purged, msg.OwnedPurged = m.clock.read(m.now), m.purgedUpTo, m.ownedPurgedUpTo
	}
	m.out.Packets = append(m.out.Packets, Packet{to, msg})
}

func (m *Machine) emit(e Event) { m.out.Events = append(m.out.Events, e) }
