package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store/datadir"
	"github.com/pando-go/pando/examples/kv/internal/store"
	"github.com/pando-go/pando/examples/kv/kvpb"
)

// replicated is the backend that keeps each slot on several nodes. Each change is an event,
// replicated as far as the level requires before the reply is sent. The primary of a slot's shard
// runs its entity.
type replicated struct {
	node  *clusterd.Node
	cfg   durable.Config
	kind  durable.Kind[kvpb.Command]
	refs  []actor.Ref[kvpb.Command]
	ids   []string
	local *localSlots
	data  datadir.Store // nil: in memory
	frozenTable
	full        atomic.Bool // a slot has found the disks of its shard full
	fullChecked time.Time   // when full was last read; owned by the sweep

	mu     sync.Mutex
	cached *table
	until  time.Time
}

// durableSlot is the entity of a slot that is replicated.
type durableSlot struct {
	*slot
	started bool
	stored  bool         // the replicas hold state for it
	applied *kvpb.Change // already executed by Receive, so Apply skips it
	idErr   error        // the id is not that of a slot
	full    *atomic.Bool // shared by all slots of the node
	trims   int          // empty changes since its keys last changed
	keys    int          // number of keys at that time
}

// Receive handles one message. The stored state of a slot that becomes empty is deleted.
func (s *durableSlot) Receive(c *durable.Context, m kvpb.Command) error {
	if s.idErr != nil {
		return s.idErr
	}
	if !s.started {
		s.started = true
		s.start()
	}
	if b, ok := m.(*kvpb.Batch); ok && b.GetWait() > 0 {
		c.Level(waitLevel(int(b.GetWait())))
	}
	if err := c.CheckSpace(); err != nil {
		s.full.Store(true)
		if b, ok := m.(*kvpb.Batch); ok {
			if b.GetTransaction() && mayGrow(b) {
				return err
			}
			s.store.RefuseGrowth(growthRefusal(err))
			defer s.store.RefuseGrowth("")
		}
	}
	answer, change := s.handle(m)
	if err := s.persist(c, m, change); err != nil {
		return err
	}
	if answer != nil {
		c.Reply(answer)
	}
	return nil
}

// growthRefusal returns Redis's reply for an error of CheckSpace.
func growthRefusal(err error) string {
	if errors.Is(err, durable.ErrMemoryFull) {
		return errMemoryFull
	}
	return errDiskFull
}

func mayGrow(b *kvpb.Batch) (needs bool) {
	eachCommand(b.GetWords(), b.GetLengths(), func(words [][]byte) { needs = needs || store.MayGrow(words[0]) })
	return needs
}

// While disks are full, every slot gets a tick each trimEvery. An unchanged slot persists up to
// maxTrims empty changes: not every change triggers a snapshot check, and each one takes space.
const (
	trimEvery = 10 * time.Second
	maxTrims  = 4
)

// persist stores a change. A slot whose keys have all expired is deleted at the next tick, so that
// no read depends on a write. On full disks a tick also stores an empty change. That triggers a
// snapshot, which frees the space of expired and deleted values.
func (s *durableSlot) persist(c *durable.Context, m kvpb.Command, change *kvpb.Change) error {
	_, tick := m.(*kvpb.Tick)
	if keys := s.store.Len(); change != nil || keys != s.keys {
		s.keys, s.trims = keys, 0
	}
	switch empty := s.keys == 0; {
	case empty && (change != nil || tick && s.stored):
		c.Delete()
	case change != nil:
		s.applied = change
		return c.Persist(change)
	case tick && s.stored && s.trims < maxTrims && c.CheckSpace() != nil:
		s.trims++
		return c.Persist(&kvpb.Change{})
	case empty && s.stored:
		s.stats.nextExpiry.Store(1)
	}
	return nil
}

// Apply replays a change, unless Receive has just executed it.
func (s *durableSlot) Apply(event proto.Message) error {
	change, ok := event.(*kvpb.Change)
	if !ok {
		return fmt.Errorf("kv: unexpected slot event type %T", event)
	}
	if change != s.applied {
		s.replay(change)
	}
	s.applied, s.stored = nil, true
	return nil
}

// Snapshot returns the slot's whole state.
func (s *durableSlot) Snapshot() (proto.Message, error) { return s.store.Snapshot(), nil }

// Restore loads a snapshot.
func (s *durableSlot) Restore(m proto.Message) error {
	state, ok := m.(*kvpb.Slot)
	if !ok {
		return fmt.Errorf("kv: unexpected slot state type %T", m)
	}
	s.stored = true
	return s.store.Restore(state)
}

// clientWait is how long a command waits for its slot to have a primary. It is shorter than
// clients' timeouts, because a client that times out cannot know whether its command ran.
const clientWait = time.Second

// snapshotEvery is small because most slots hold few keys. A snapshot replaces the events once they
// exceed both this number and the slot's size.
const snapshotEvery = 16

// maxQueue bounds the messages that wait for a slot, or for a durable shard. It leaves room for a tick
// to every slot, since all may be in one shard.
const maxQueue = 4 * slots.Count

// newReplicated returns the backend and the services that the node must host. An empty dir keeps
// the data in memory. Call start before any other method.
func newReplicated(level durable.Level, replicas, shards int, dir string, maxMemory int64, log *slog.Logger) (*replicated, []clusterd.Service, error) {
	r := &replicated{ids: slotIDs(), local: new(localSlots)}
	r.cfg = durable.Config{InMemory: dir == "", Replicas: replicas, Shards: shards, Idle: 1000 * time.Hour, MaxLive: slots.Count, MaxWait: clientWait, MemoryLimit: maxMemory}
	r.kind = durable.Kind[kvpb.Command]{Name: kindName, Level: level, SnapshotEvery: snapshotEvery, SkipReplayOnRefusal: true, New: func(id string) durable.Behavior[kvpb.Command] {
		s, err := newSlot(id, r.local)
		if stats := r.local[s.number].Load(); stats != nil {
			stats.epoch.Store(0) // it may count the keys of a change that is being undone
		}
		return &durableSlot{slot: s, idErr: err, full: &r.full}
	}}
	r.kind.MaxQueue = maxQueue
	if dir != "" {
		data, err := datadir.OpenWithLogger(dir, log)
		if err != nil {
			return nil, nil, err
		}
		r.cfg.Store, r.data = data, data
	}
	return r, []clusterd.Service{durable.Host(r.cfg, r.kind)}, nil
}

func (r *replicated) start(n *clusterd.Node) {
	r.node = n
	r.refs = make([]actor.Ref[kvpb.Command], slots.Count)
	for s, id := range r.ids {
		r.refs[s] = durable.Ref(n, r.kind, id)
	}
}

func (r *replicated) ask(slot uint16, m kvpb.Command) (wait func() (proto.Message, error)) {
	asked := durable.AskFuture[proto.Message](context.Background(), r.refs[slot].With(m).Within(askTimeout))
	return func() (proto.Message, error) {
		answer, err := asked.Result()
		switch {
		case errors.Is(err, durable.ErrTooLarge), errors.Is(err, durable.ErrNotDone) && errors.Is(err, actor.ErrNotPortable):
			return nil, errTooBig
		case errors.Is(err, durable.ErrMemoryFull):
			return nil, errNoMemory
		case errors.Is(err, durable.ErrDiskFull):
			return nil, errNoSpace
		case errors.Is(err, durable.ErrNotDone):
			return nil, errNotServed
		case err != nil:
			return nil, errUnknown
		}
		return answer, nil
	}
}

func (r *replicated) tell(slot uint16, m kvpb.Command) { r.refs[slot].Tell(m) }

// owner returns the slot's primary. While there is none, this node accepts the command and waits
// for one.
func (r *replicated) owner(slot uint16) (string, bool) {
	if t := r.last.Load(); t != nil {
		return t.owner(slot), false
	}
	row, err := durable.RowOf(r.node, slot)
	if err != nil {
		return "", false
	}
	return row.Primary, row.Primary == "" || row.Primary == r.node.System().Address()
}

func (r *replicated) serving() bool { return r.last.Load() != nil || r.node.MayAct() }

// keyCounts also asks the slots that are not in memory yet, because this node has just become their
// primary. Once one does not answer it asks no others, since each could take clientWait.
func (r *replicated) keyCounts() (list []keyCount) {
	rows, err := durable.Table(r.node)
	if err != nil {
		return nil
	}
	ask := true
	for _, row := range rows {
		for slot := int(row.First); row.Primary == r.node.System().Address() && slot <= int(row.Last); slot++ {
			if n, known := r.keys(uint16(slot), row.Epoch, ask); n > 0 || !known {
				ask = ask && known
				list = append(list, keyCount{slot: uint16(slot), keys: n, unknown: !known})
			}
		}
	}
	return list
}

func (r *replicated) keys(slot uint16, epoch uint64, ask bool) (n int64, known bool) {
	if !r.mayHave(slot) {
		return 0, true
	}
	if stats := r.local[slot].Load(); stats != nil && stats.epoch.Load() == epoch {
		return stats.keys.Load(), true
	}
	if !ask {
		return 0, false
	}
	b := batchOf(slot, "@count")
	b.run(r)
	if b.fault != "" {
		return 0, false
	}
	stats := r.local[slot].Load()
	if stats == nil {
		return 0, false
	}
	stats.epoch.Store(epoch)
	return stats.keys.Load(), true
}

// mayHave asks the local replica, so that a slot is still found while its primary changes. r.local
// covers writes that the replica has not applied yet.
func (r *replicated) mayHave(slot uint16) bool {
	n, err := durable.Count(r.node, kindName, slot)
	return err == nil && n > 0 || r.local.keys(slot) > 0
}

// expired lists only slots whose primary is this node. On full disks it periodically lists all that
// have keys, because their events may hold values that were removed earlier.
func (r *replicated) expired(now time.Time) (list []uint16) {
	if now.Sub(r.fullChecked) >= trimEvery {
		r.fullChecked = now
		if all := r.primarySlots(); r.full.Swap(false) {
			return all
		} else if len(all) > 0 { // probe one slot: the full disks may be on other nodes
			list = append(list, all[rand.N(len(all))])
		}
	}
	for _, slot := range r.local.expired(now) {
		if _, here := r.owner(slot); here {
			list = append(list, slot)
		} else {
			r.local[slot].Store(nil)
		}
	}
	return list
}

// primarySlots lists the slots that may have keys and whose primary this node is.
func (r *replicated) primarySlots() (list []uint16) {
	rows, _ := durable.Table(r.node) // none before the node has started
	for _, row := range rows {
		for slot := int(row.First); row.Primary == r.node.System().Address() && slot <= int(row.Last); slot++ {
			if r.mayHave(uint16(slot)) {
				list = append(list, uint16(slot))
			}
		}
	}
	return list
}

func (r *replicated) table() *table {
	if t := r.last.Load(); t != nil {
		return t
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if now := time.Now(); r.cached == nil || now.After(r.until) {
		r.cached = r.newTable()
		r.until = now.Add(tableAge)
	}
	return r.cached
}

func (r *replicated) newTable() *table {
	t := newTable(r.node)
	rows, err := durable.Table(r.node)
	if err != nil {
		return t
	}
	for _, row := range rows {
		t.add(row.First, row.Last, row.Primary, row.Replicas, row.Voters)
	}
	return t
}

// waitLevel returns the level at which WAIT waits for n replicas.
func waitLevel(n int) durable.Level {
	if n > 1 {
		return durable.All
	}
	return durable.Quorum
}

// wait implements WAIT for one slot. It returns how many replicas have all its writes.
func (r *replicated) wait(slot uint16, want int, limit time.Duration) int {
	row, err := durable.RowOf(r.node, slot)
	if err != nil || row.Voters == 0 {
		return 0
	}
	sure := 0
	if r.kind.Level != durable.Async {
		sure = row.Voters / 2 // which may be fewer than -replicas says
	}
	if want <= sure {
		return sure
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	if _, err := durable.Ask[proto.Message](ctx, r.refs[slot].With(&kvpb.Batch{Wait: uint32(want)})); err != nil {
		return sure
	}
	if waitLevel(want) == durable.All {
		return r.runningReplicas(row)
	}
	return row.Voters / 2
}

// runningReplicas counts a shard's replicas on members, without the primary. A write at All may have
// succeeded only because the shard has dropped the others.
func (r *replicated) runningReplicas(row durable.Row) int {
	holders := 0
	for _, m := range r.node.View().Members {
		if m.Address == row.Primary || slices.Contains(row.Replicas, m.Address) {
			holders++
		}
	}
	return max(min(holders, row.Voters)-1, 0)
}

// failover makes this node the primary of all that it keeps a replica of. The
// planner moves them again when that has unbalanced the nodes.
func (r *replicated) failover(ctx context.Context) (moved int, err error) {
	rows, err := durable.Table(r.node)
	if err != nil {
		return 0, err
	}
	self := r.node.System().Address()
	for _, row := range rows {
		for _, replica := range row.Replicas {
			if replica == self {
				if err := durable.Transfer(ctx, r.node, row.First, self); err != nil {
					return moved, err
				}
				moved++
			}
		}
	}
	return moved, nil
}
