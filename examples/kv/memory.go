package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/examples/kv/kvpb"
)

// backend hosts the entities of the slots. It is safe for concurrent use.
type backend interface {
	// ask sends a message to a slot's entity on any node. The returned function waits for the
	// answer or one of the errors below.
	ask(slot uint16, m kvpb.Command) (wait func() (proto.Message, error))
	// owner returns the address of the member that serves a slot, or "" if none does. here reports
	// whether this node accepts the slot's commands.
	owner(slot uint16) (address string, here bool)
	// serving reports whether this node may answer at all: it has joined and is not cut off.
	serving() bool
	// table returns the current slot map. Callers must not modify it.
	table() *table
	// tell is ask without an answer, for a slot that runs on this node.
	tell(slot uint16, m kvpb.Command)
	// keyCounts lists this node's non-empty slots in order, with their numbers of keys. A slot that
	// cannot be counted is listed as unknown, so that no command takes it for empty.
	keyCounts() []keyCount
	// mayHave reports whether this node has a copy of a slot's keys, or had one recently.
	mayHave(slot uint16) bool
	// wait waits until this many replicas have all writes to a slot, and returns how many do.
	wait(slot uint16, replicas int, limit time.Duration) int
	// failover makes this node the primary of all slots that it is a replica of.
	failover(ctx context.Context) (moved int, err error)
	// start is called once, before any of the others, when the node runs.
	start(n *clusterd.Node)
	// freeze makes t the final table, once the node has handed off its slots.
	freeze(t *table)
	// expired lists the slots that have expired keys.
	expired(now time.Time) []uint16
}

// keyCount is the number of keys in a slot.
type keyCount struct {
	slot    uint16
	keys    int64
	unknown bool // the slot was not counted; keys is 0
}

// frozenTable is the slot map that a backend keeps after its node has left.
type frozenTable struct{ last atomic.Pointer[table] }

// freeze makes t the final table. From then on this node only redirects clients.
func (f *frozenTable) freeze(t *table) { f.last.Store(t) }

var (
	// errNotServed: the message was not handled.
	errNotServed = errors.New("kv: nobody serves the slot at present")
	// errTooBig: the message was not handled, because its change is too large to replicate.
	errTooBig = errors.New("kv: the change is too large")
	// errNoSpace: the message was not handled, because the disks are full.
	errNoSpace = errors.New("kv: the disks are full")
	// errNoMemory: the message was not handled, because a node has reached -maxmemory.
	errNoMemory = errors.New("kv: the memory limit is reached")
	// errUnknown: the message may or may not have been handled.
	errUnknown = errors.New("kv: no answer in time")
)

// askTimeout bounds the wait for an entity's answer.
const askTimeout = 5 * time.Second

// memory is the backend that keeps each slot in the memory of the node that holds its token. A
// planned move takes the keys along; a crash loses them.
type memory struct {
	node  *clusterd.Node
	refs  []actor.Ref[kvpb.Command]
	ids   []string
	local *localSlots

	frozenTable

	mu     sync.Mutex
	cached *table
	until  time.Time
}

// memorySlot is the entity of a slot in memory.
type memorySlot struct {
	*slot
	idErr error // the id is not that of a slot
}

// newKind makes the entities of one node.
func newKind(local *localSlots) actor.Kind[kvpb.Command] {
	return actor.NewKind(kindName, func(id string) actor.Behavior[kvpb.Command] {
		s, err := newSlot(id, local)
		return &memorySlot{s, err}
	})
}

// Started registers the slot in localSlots.
func (s *memorySlot) Started(*actor.Context[kvpb.Command]) error {
	if s.idErr == nil {
		s.start()
	}
	return s.idErr
}

// Stopped unregisters the slot.
func (s *memorySlot) Stopped(*actor.Context[kvpb.Command], error) { s.stop() }

// Receive handles one message.
func (s *memorySlot) Receive(c *actor.Context[kvpb.Command], m kvpb.Command) error {
	answer, _ := s.handle(m)
	if answer != nil {
		c.Reply(answer)
	}
	return nil
}

// Snapshot returns the state that migrates with the slot.
func (s *memorySlot) Snapshot() (proto.Message, error) { return s.store.Snapshot(), nil }

// Restore loads a snapshot.
func (s *memorySlot) Restore(m proto.Message) error {
	state, ok := m.(*kvpb.Slot)
	if !ok {
		return fmt.Errorf("kv: unexpected slot state type %T", m)
	}
	return s.store.Restore(state)
}

// newMemory returns the backend and the services that the node must host. Call start before any
// other method.
func newMemory() (*memory, []clusterd.Service) {
	m := &memory{ids: slotIDs(), local: new(localSlots)}
	return m, []clusterd.Service{sharding.Host(newKind(m.local), sharding.MaxQueue(maxQueue))}
}

func (m *memory) start(n *clusterd.Node) {
	m.node = n
	kind := newKind(m.local)
	m.refs = make([]actor.Ref[kvpb.Command], slots.Count)
	for s, id := range m.ids {
		m.refs[s] = sharding.Ref(n, kind, id)
	}
}

func (m *memory) ask(slot uint16, msg kvpb.Command) (wait func() (proto.Message, error)) {
	asked := actor.AskFuture[proto.Message](context.Background(), m.refs[slot].With(msg).Within(askTimeout))
	return func() (proto.Message, error) {
		answer, err := asked.Result()
		return answer, askError(err)
	}
}

// askError distinguishes messages that were not handled from those that may have been.
func askError(err error) error {
	var ask *actor.AskError
	switch {
	case err == nil:
		return nil
	case errors.Is(err, actor.ErrAnswerLost), errors.Is(err, actor.ErrNodeRemoved):
		return errUnknown
	case errors.Is(err, actor.ErrNotPortable): // for a command, only its size can be the reason
		return errTooBig
	case errors.As(err, &ask) && !errors.Is(err, context.DeadlineExceeded):
		return errNotServed
	}
	return errUnknown
}

// owner returns the holder of the slot's token. While the slot migrates from this node, commands
// wait here and are then forwarded.
func (m *memory) owner(slot uint16) (string, bool) {
	if t := m.last.Load(); t != nil {
		return t.owner(slot), false
	}
	at := sharding.LocateSlot(m.node, kindName, slot)
	return at.Address, at.Local || at.Moving || at.Address == m.node.System().Address()
}

func (m *memory) serving() bool { return m.last.Load() != nil || m.node.MayAct() }

func (m *memory) tell(slot uint16, msg kvpb.Command) { m.refs[slot].Tell(msg) }

func (m *memory) keyCounts() []keyCount { return m.local.keyCounts() }

func (m *memory) mayHave(slot uint16) bool { return m.local.mayHave(slot) }

func (m *memory) expired(now time.Time) []uint16 { return m.local.expired(now) }

// wait returns 0, because slots in memory have no replicas.
func (m *memory) wait(uint16, int, time.Duration) int { return 0 }

func (m *memory) failover(context.Context) (int, error) { return 0, nil }

// tableAge is how long the table that CLUSTER prints is cached. Redirections do not take the slot's
// owner from it.
const tableAge = 50 * time.Millisecond

func (m *memory) table() *table {
	if t := m.last.Load(); t != nil {
		return t
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if now := time.Now(); m.cached == nil || now.After(m.until) {
		m.cached = newTable(m.node)
		for _, r := range sharding.Table(m.node, kindName) {
			m.cached.add(r.First, r.Last, r.Address, nil, 0)
		}
		m.until = now.Add(tableAge)
	}
	return m.cached
}
