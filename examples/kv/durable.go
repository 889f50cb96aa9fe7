package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding/boltstore"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/examples/kv/internal/store"
	"github.com/pando-go/pando/examples/kv/kvpb"
)

// replicated keeps each slot on several nodes: what a command changes is an event
// that they agree on before the reply leaves, as far as the level says. The
// primary of a slot's shard runs its entity.
type replicated struct {
	node *clusterd.Node
	cfg  durable.Config
	kind durable.Kind[kvpb.Command]
	refs []actor.Ref[kvpb.Command]
	ids  []string
	here *shelf
	data *boltstore.Store // nil: in memory
	farewells
	full   atomic.Bool // a slot has found the disks of its shard full
	looked time.Time   // when the sweep, which owns it, last looked at full

	mu     sync.Mutex
	cached *table
	until  time.Time
}

// durableSlot is the entity of a slot that is replicated.
type durableSlot struct {
	*slot
	started bool
	stored  bool         // the replicas have a state of it
	fresh   *kvpb.Change // what this message did, so it is not done again
	broken  error        // the id is not that of a slot
	full    *atomic.Bool // the node's
	trims   int          // empty changes since its keys last changed
	keys    int          // how many it had then
}

// Receive handles one message. A slot that has become empty leaves nothing behind.
func (s *durableSlot) Receive(c *durable.Context, m kvpb.Command) error {
	if s.broken != nil {
		return s.broken
	}
	if !s.started {
		s.started = true
		s.start()
	}
	if b, ok := m.(*kvpb.Batch); ok && b.GetWait() > 0 {
		c.Level(waitLevel(int(b.GetWait())))
	}
	if err := c.Room(); err != nil {
		s.full.Store(true)
		if b, ok := m.(*kvpb.Batch); ok {
			if b.GetWhole() && needsRoom(b) {
				return err
			}
			s.store.Refuse(errDiskFull)
			defer s.store.Refuse("")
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

func needsRoom(b *kvpb.Batch) (needs bool) {
	eachCommand(b.GetWords(), b.GetLengths(), func(words [][]byte) { needs = needs || store.NeedsRoom(words[0]) })
	return needs
}

// On full disks all slots get a tick every trimEvery. One that has not changed answers maxTrims of
// them with an empty change: not each change is weighed against a snapshot, and each takes room.
const (
	trimEvery = 10 * time.Second
	maxTrims  = 4
)

// persist stores a change. A slot whose keys have all expired is deleted at the next tick,
// so that it frees the disks and no read depends on a write. On full disks a tick also stores an
// empty change: with it a snapshot takes the place of what has expired or was deleted.
func (s *durableSlot) persist(c *durable.Context, m kvpb.Command, change *kvpb.Change) error {
	_, tick := m.(*kvpb.Tick)
	if keys := s.store.Len(); change != nil || keys != s.keys {
		s.keys, s.trims = keys, 0
	}
	switch empty := s.keys == 0; {
	case empty && (change != nil || tick && s.stored):
		c.Delete()
	case change != nil:
		s.fresh = change
		return c.Persist(change)
	case tick && s.stored && s.trims < maxTrims && c.Room() != nil:
		s.trims++
		return c.Persist(&kvpb.Change{})
	case empty && s.stored:
		s.size.due.Store(1)
	}
	return nil
}

// Apply repeats a change, unless it was just made.
func (s *durableSlot) Apply(event proto.Message) error {
	change, ok := event.(*kvpb.Change)
	if !ok {
		return fmt.Errorf("kv: event of a slot is a %T", event)
	}
	if change != s.fresh {
		s.repeat(change)
	}
	s.fresh, s.stored = nil, true
	return nil
}

// Snapshot is the whole slot.
func (s *durableSlot) Snapshot() (proto.Message, error) { return s.store.Snapshot(), nil }

// Restore takes one up.
func (s *durableSlot) Restore(m proto.Message) error {
	state, ok := m.(*kvpb.Slot)
	if !ok {
		return fmt.Errorf("kv: state of a slot is a %T", m)
	}
	s.stored = true
	return s.store.Restore(state)
}

// clientWait is how long a command waits for a slot's primary before the client
// is told that there is none. It is shorter than what clients wait for a reply:
// who gives up by himself does not know whether the command was carried out.
const clientWait = time.Second

// snapshotEvery is small, since most slots hold few keys: events beyond that, and
// beyond the size of the slot, give way to a snapshot.
const snapshotEvery = 16

// newReplicated returns the backend and what the node must host for it. dir "" is
// memory. Before start nothing may be asked.
func newReplicated(level durable.Level, replicas int, dir string) (*replicated, []clusterd.Service, error) {
	r := &replicated{ids: slotIDs(), here: new(shelf)}
	r.cfg = durable.Config{Replicas: replicas, Idle: 1000 * time.Hour, MaxLive: slots.Count, MaxWait: clientWait}
	r.kind = durable.Kind[kvpb.Command]{Name: kindName, Level: level, SnapshotEvery: snapshotEvery, New: func(id string) durable.Behavior[kvpb.Command] {
		s, err := newSlot(id, r.here)
		if size := r.here[s.number].Load(); size != nil {
			size.epoch.Store(0) // it may count the keys of a change that is being undone
		}
		return &durableSlot{slot: s, broken: err, full: &r.full}
	}}
	if dir != "" {
		data, err := boltstore.Open(dir)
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
	asked := durable.AskFuture[proto.Message](context.Background(), r.refs[slot].With(m).Within(askTime))
	return func() (proto.Message, error) {
		answer, err := asked.Result()
		switch {
		case errors.Is(err, durable.ErrTooLarge):
			return nil, errTooBig
		case errors.Is(err, durable.ErrDiskFull):
			return nil, errNoRoom
		case errors.Is(err, durable.ErrNotDone):
			return nil, errNotServed
		case err != nil:
			return nil, errUnknown
		}
		return answer, nil
	}
}

func (r *replicated) tell(slot uint16, m kvpb.Command) { r.refs[slot].Tell(m) }

// home is the primary. While there is none this node takes the command, which
// waits here until there is one.
func (r *replicated) home(slot uint16) (string, bool) {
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

// filled asks the slots that are not in memory, since this node has just become
// their primary, how many keys they have.
func (r *replicated) filled() (list []filled) {
	rows, err := durable.Table(r.node)
	if err != nil {
		return nil
	}
	for _, row := range rows {
		for slot := int(row.First); row.Primary == r.node.System().Address() && slot <= int(row.Last); slot++ {
			if n := r.keys(uint16(slot), row.Epoch); n > 0 {
				list = append(list, filled{uint16(slot), n})
			}
		}
	}
	return list
}

func (r *replicated) keys(slot uint16, epoch uint64) int64 {
	if !r.mayHave(slot) {
		return 0
	}
	if size := r.here[slot].Load(); size != nil && size.epoch.Load() == epoch {
		return size.keys.Load()
	}
	b := &batch{slot: slot, msg: &kvpb.Batch{Words: [][]byte{[]byte("@count")}, Lengths: []uint32{1}}}
	if b.run(r); b.fault != "" {
		return 0
	}
	size := r.here[slot].Load()
	if size == nil {
		return 0
	}
	size.epoch.Store(epoch)
	return size.keys.Load()
}

// mayHave asks the replica, so that a slot whose primary changes is known to others
// that keep it. The shelf knows of writes that the replica has yet to apply.
func (r *replicated) mayHave(slot uint16) bool {
	n, err := durable.Count(r.node, kindName, slot)
	return err == nil && n > 0 || r.here.keys(slot) > 0
}

// expired lists slots of which this node is the primary. On full disks it now and then lists all
// that have keys: their events may hold values that went while there was room.
func (r *replicated) expired(now time.Time) (list []uint16) {
	if now.Sub(r.looked) >= trimEvery {
		r.looked = now
		if all := r.led(); r.full.Swap(false) {
			return all
		} else if len(all) > 0 { // only a slot can tell: the full disks may be those of other nodes
			list = append(list, all[rand.N(len(all))])
		}
	}
	for _, slot := range r.here.expired(now) {
		if _, here := r.home(slot); here {
			list = append(list, slot)
		} else {
			r.here[slot].Store(nil)
		}
	}
	return list
}

// led lists the slots that may have keys and whose primary this node is.
func (r *replicated) led() (list []uint16) {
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

// waitLevel is what WAIT for so many replicas waits for.
func waitLevel(n int) durable.Level {
	if n > 1 {
		return durable.All
	}
	return durable.Quorum
}

// wait is WAIT for one slot: how many replicas have all of it.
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
		return row.Voters - 1
	}
	return row.Voters / 2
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
