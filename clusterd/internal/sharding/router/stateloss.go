package router

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/clusterd/slots"
)

// The reasons why a move discards an entity's state.
var (
	lossNoMover  = "the behavior does not implement Mover"
	lossBecome   = "the behavior was replaced with Become"
	lossSnapshot = "Snapshot failed"
	lossNoHost   = "no other member hosts the kind"
)

// stateLoss returns why a move would discard the state of the current behavior, or nil.
func (b *behavior[M]) stateLoss() *string {
	if !b.hasFirstBehavior() {
		return &lossBecome
	}
	if _, ok := b.user.(mover); !ok {
		return &lossNoMover
	}
	return nil
}

// countDiscarded counts n states for LogDiscarded. Any goroutine may call it.
func (k *kind) countDiscarded(n int64, reason *string) {
	k.discardReason.Store(reason)
	k.discarded.Add(n)
}

// countDropped counts the snapshots that no member can take over.
func (k *kind) countDropped(states []placement.SlotState) {
	for _, s := range states {
		var c shardpb.Cargo
		_ = proto.Unmarshal(s.Data, &c) // this node has encoded it
		for _, e := range c.GetEntities() {
			if e.GetType() != "" {
				k.countDiscarded(1, &lossNoHost)
			}
		}
	}
}

// CountStranded counts the running entities of the kinds that no other member hosts. It is for a node
// that stops, since the last member of a cluster leaves without releasing its slots.
func (t *Tokens) CountStranded() {
	for name, k := range t.kinds { // order: kinds do not matter to each other
		if !slices.ContainsFunc(t.View().Hosts(name), func(h slots.Member) bool { return string(h.Node) != t.self }) {
			k.countDiscarded(k.entities.Load(), &lossNoHost)
		}
	}
}

// LogDiscarded logs how many states of each kind have been discarded by moves since the last call. The
// view's number keeps the throttled log from taking two membership changes for one.
func (t *Tokens) LogDiscarded(kinds ...string) {
	for _, name := range kinds {
		k := t.kinds[name]
		if n := k.discarded.Swap(0); n > 0 {
			t.log.Warn("entity states discarded", "kind", name, "count", n, "reason", *k.discardReason.Load(), "view", t.View().Number)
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
