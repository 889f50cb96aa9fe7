package router

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/seedjoin/member"
)

// This file accounts for the states that a leave loses to its receivers: those that none has memory for, and those
// that one crashes with.

var lossNoMemory = "no other host has memory for them"

// leaveLosses is what the receivers have cost a leave.
type leaveLosses struct {
	begun   atomic.Bool           // the leave has begun, although the node may still be Up
	unfit   atomic.Int64          // states for which no host had memory
	crashed atomic.Pointer[error] // the first crash that has lost states

	// Owned by the node's goroutine.
	receivers  map[member.Node]bool // those that have taken over states that are not saved
	lostMember string               // the address of a member that has crashed during the leave
}

// BeginLeave starts the account of [Tokens.LeaveError] and [Tokens.SnapshotError], because earlier moves are not
// part of the leave. Any goroutine may call it.
func (t *Tokens) BeginLeave() {
	t.snapshotErr.Store(nil)
	t.losses.begun.Store(true)
}

// LeaveError returns an error if the receivers of this node's leave have cost it states. Any goroutine may call it.
func (t *Tokens) LeaveError() error {
	var errs []error
	if n := t.losses.unfit.Load(); n > 0 {
		errs = append(errs, fmt.Errorf("sharding: the states of %d entities are lost, because no other host had memory for them; add a node before you stop another", n))
	}
	if err := t.losses.crashed.Load(); err != nil {
		errs = append(errs, *err)
	}
	return errors.Join(errs...)
}

// Fits is [placement.Config.Fits].
func (t *Tokens) Fits(size, promised int) bool {
	// While states are decoded, they exist in two more copies. Those may use the tenth of the limit that is not room.
	live, limit := t.memory.Reading()
	needed := uint64(size + promised)
	if limit == 0 || needed <= t.memory.Room() && live+needed+2*uint64(size) <= limit {
		return true
	}
	t.log.Warn("moving entities refused, because this node is near its memory limit", "remedy", "give the node more memory, or add nodes")
	return false
}

// handleDiscard gives up states, in the background because it waits for the last writes of saved entities.
func (t *Tokens) handleDiscard(a placement.Discard) {
	t.background.Go(func() {
		var rest []placement.SlotState
		for _, s := range a.States {
			var c shardpb.Cargo
			_ = proto.Unmarshal(s.Data, &c) // this node has encoded it
			if c.Entities = t.discard(t.kinds[a.Kind], c.GetEntities()); len(c.GetEntities()) > 0 {
				data, _ := proto.Marshal(&c) // it has just been decoded
				rest = append(rest, placement.SlotState{Slot: s.Slot, Data: data})
			}
		}
		t.cfg.Step(placement.Discarded{Kind: a.Kind, Slots: a.Slots, States: rest})
	})
}

// discard counts the snapshots that are lost, and returns what has to move in their place. A saved entity starts at
// its next message or timer, like one that was passivated.
func (t *Tokens) discard(k *kind, snapshots []*shardpb.Entity) (rest []*shardpb.Entity) {
	for _, e := range snapshots {
		if e.GetDetachedOn() != nil || e.GetType() == "" {
			rest = append(rest, e)
			continue
		}
		if saved := e.GetSaved(); saved != nil && !saved.GetUnstorable() && k.movedWrites.await(e.GetId()) {
			continue
		}
		k.countDiscarded(1, &lossNoMemory)
		t.losses.unfit.Add(1)
		if k.Remember && k.Saving == nil {
			rest = append(rest, &shardpb.Entity{Id: e.GetId()})
		}
	}
	return rest
}

// movedWrites holds the last writes of a kind's moving entities, from ID to *movedWrite. No successor waits for such a
// write if it gets the snapshot, but one that has to load the copy must.
type movedWrites struct{ sync.Map }

type movedWrite struct {
	done   chan struct{}
	failed bool // set before done is closed
}

// begin records a write, and returns the function that ends it. Only a write that has failed stays recorded.
func (m *movedWrites) begin(id string) (end func(failed bool)) {
	w := &movedWrite{done: make(chan struct{})}
	m.Store(id, w)
	return func(failed bool) {
		if w.failed = failed; !failed {
			m.CompareAndDelete(id, w)
		}
		close(w.done)
	}
}

// await reports whether the copy of an entity that has stopped has its last changes.
func (m *movedWrites) await(id string) bool {
	v, ok := m.Load(id)
	if !ok {
		return true
	}
	w := v.(*movedWrite)
	<-w.done
	return !w.failed
}

// losesInCrash reports whether the moved states of a kind exist only in the memory of their receiver.
func (k *kind) losesInCrash() bool { return k.Saving == nil && k.hasMovers.Load() }

// noteReceiver records who has taken over states in a leave.
func (t *Tokens) noteReceiver(a placement.Forward) {
	if a.HadStates && t.losses.begun.Load() && t.kinds[a.Kind].losesInCrash() {
		if t.losses.receivers == nil {
			t.losses.receivers = map[member.Node]bool{}
		}
		t.losses.receivers[a.To] = true
	}
}

// noteCrashes compares the next view of a leaving node with the active one. A member that leaves gracefully needs this
// node's confirmation, and so is never removed while this node still knows it as Up.
func (t *Tokens) noteCrashes(next *View) {
	if !t.losses.begun.Load() || !slices.ContainsFunc(next.Members, func(m placement.Member) bool { return m.Address == t.self }) {
		return
	}
	for _, m := range t.View().Members {
		if m.Status == member.Up && len(m.Kinds) > 0 && next.Find(m.Node) == nil {
			t.losses.lostMember = m.Address
			if t.losses.receivers[m.Node] {
				t.reportCrash("after it had taken them over")
			}
		}
	}
}

// noteDrop fails a leave whose states have no host left because of a crash.
func (t *Tokens) noteDrop(a placement.Drop) {
	if len(a.States) > 0 && t.losses.lostMember != "" && t.kinds[a.Kind].losesInCrash() {
		t.reportCrash("and no other host remains")
	}
}

func (t *Tokens) reportCrash(detail string) {
	t.losses.crashed.CompareAndSwap(nil, new(fmt.Errorf("sharding: entity states are lost, because %s crashed during the leave, %s", t.losses.lostMember, detail)))
}
