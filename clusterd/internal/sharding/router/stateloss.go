package router

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/seedjoin/member"
)

// The reasons why a move discards an entity's state.
var (
	lossNoMover  = "the behavior does not implement Mover; embed sharding.Movable in it"
	lossSnapshot = "Snapshot failed"
	lossNoHost   = "no other member hosts the kind"
)

// stateLoss returns why a move would discard the entity's state, or nil.
func (b *behavior[M]) stateLoss() *string {
	if _, ok := b.owner.(mover); !ok {
		return &lossNoMover
	}
	return nil
}

// countDiscarded counts n states for LogDiscarded. Any goroutine may call it.
func (k *kind) countDiscarded(n int64, reason *string) {
	k.discardReason.Store(reason)
	k.discarded.Add(n)
}

// noteSnapshotError records the first failed snapshot that another host was waiting for.
func (e *entity) noteSnapshotError(err error) {
	t, q := e.tokens, e.queue
	if e.isMoving() && !t.isLastHost(q.slot.kind) {
		err = fmt.Errorf("sharding: entity %q of kind %q moved without its state, because Snapshot failed: %w", q.id, q.slot.kind, err)
		t.snapshotErr.CompareAndSwap(nil, &err)
	}
}

// SnapshotError returns the first error that has cost a moving entity its state, or nil. Any goroutine may call it.
func (t *Tokens) SnapshotError() error {
	if err := t.snapshotErr.Load(); err != nil {
		return *err
	}
	return nil
}

// countDropped counts the snapshots that no member can take over.
func (k *kind) countDropped(states []placement.SlotState) {
	for _, s := range states {
		var c shardpb.Cargo
		_ = proto.Unmarshal(s.Data, &c) // this node has encoded it
		for _, e := range c.GetEntities() {
			if e.GetType() != "" && e.GetSaved() == nil {
				k.countDiscarded(1, &lossNoHost)
				k.unstrand()
			}
		}
	}
}

// noteIfStranded records a state that has nowhere to go, when its entity stops with a snapshot for a
// move or with its node. The last member of a cluster stops without waiting for its slots to be dropped.
func (e *entity) noteIfStranded() {
	t, s := e.tokens, e.queue.slot
	hasState := t.stopped.Load() && !e.failed
	if e.isMoving() {
		hasState = e.state.GetType() != ""
	}
	if hasState && s.host.Saving == nil && t.isLastHost(s.kind) {
		s.host.stranded.Add(1)
	}
}

// unstrand undoes noteIfStranded for a snapshot that was dropped, or restored on this node.
func (k *kind) unstrand() {
	if k.stranded.Load() > 0 {
		k.stranded.Add(-1)
	}
}

// DiscardStranded counts the stranded states as discarded. It is called after Stop.
func (t *Tokens) DiscardStranded() {
	for name, k := range t.kinds { // order: kinds do not matter to each other
		if n := k.stranded.Load(); n > 0 && t.isLastHost(name) {
			k.countDiscarded(n, &lossNoHost)
		}
	}
}

func (t *Tokens) isLastHost(kind string) bool {
	return !slices.ContainsFunc(t.View().Members, func(m placement.Member) bool {
		return m.Address != t.self && m.Status == member.Up && m.Hosts(kind)
	})
}

// LogDiscarded logs how many states and behaviors of each kind moves have discarded since the last call. The
// view's number keeps the throttled log from taking two membership changes for one.
func (t *Tokens) LogDiscarded(kinds ...string) {
	for _, name := range kinds {
		k := t.kinds[name]
		if n := k.discarded.Swap(0); n > 0 {
			t.log.Warn("entity states discarded", "kind", name, "count", n, "reason", *k.discardReason.Load(), "view", t.View().Number,
				"remedy", "keep the state in a sharding.Movable, and save it or start another host first; a kind that has nothing to lose can embed sharding.Movable[struct{}]")
		}
		if n := k.reverted.Swap(0); n > 0 {
			t.log.Warn("entity behaviors from Become discarded", "kind", name, "count", n, "view", t.View().Number,
				"remedy", "a moved entity continues with its state and the constructor's behavior; keep its phase in the state")
		}
	}
}

// KindsToHandOff returns the kinds with running entities that would continue on another host. Any
// goroutine may call it.
func (t *Tokens) KindsToHandOff() (names []string) {
	for _, name := range t.Kinds() {
		if k := t.kinds[name]; k.entities.Load() > 0 && (k.hasMovers.Load() || k.Remember) {
			names = append(names, name)
		}
	}
	return names
}
