package router

import (
	"maps"
	"slices"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/seedjoin/member"
)

// A leaving node may end before a straggler does, which would lose the states and messages of the
// whole slot. So it detaches the straggler: the slot moves without it, but with its unhandled
// messages and a placeholder for its state. The slot's holder does not start the entity until the
// straggler has sent its state and stopped, or its node has been removed.

// lateStatePartSize is the number of bytes of state in one message.
const lateStatePartSize = 32 << 10

// detachSignal is the system message that makes an entity detach itself.
type detachSignal struct{}

// handleDetach detaches the stragglers of stalled slots. The machine repeats the action while any
// are left.
func (t *Tokens) handleDetach(a placement.Detach) {
	t.background.Go(func() {
		for number := range a.Slots.Slots() {
			t.detachStragglers(t.lockSlot(key{a.Kind, number}))
		}
	})
}

// detachStragglers is called with the lock and releases it.
func (t *Tokens) detachStragglers(s *slot) {
	if s.isReopened() { // its other entities can stop normally until the action is repeated
		s.beginClosing(time.Now())
		s.shard.Unlock()
		s.stopForHandOff()
		return
	}
	list := slices.Collect(maps.Values(s.queues))
	s.deleteIfUnused()
	s.shard.Unlock()
	for _, q := range list {
		q.lock()
		switch e := q.entity; {
		case e == nil || !e.mayDetach():
			q.unlock()
		case e.activity.seize():
			t.detach(e)
		default: // for example, it waits for its children
			e.Box.PostSystemMessage(detachSignal{})
			q.unlock()
		}
	}
}

// mayDetach reports whether an entity holds up the move of its slot. Callers hold the lock.
func (e *entity) mayDetach() bool {
	q := e.queue
	return !e.isDetached() && e.has(moving) && !e.has(ended|awaitsCallbacks) && q.state == stopping && q.slot.state == closing && !q.dropped
}

// isDetached reports whether an entity no longer belongs to its queue. Callers hold the lock.
func (e *entity) isDetached() bool { return e.queue.entity != e }

// detachItself handles a detachSignal.
func (e *entity) detachItself() {
	e.queue.lock()
	if e.mayDetach() {
		e.tokens.detach(e)
	} else {
		e.queue.unlock()
	}
}

// detach separates an entity from its slot. The caller is the entity's goroutine, or has seized the
// entity. It is called with the lock and releases it.
func (t *Tokens) detach(e *entity) {
	q, s := e.queue, e.queue.slot
	unhandled := make([]any, 0, len(e.unhandled)+e.Box.UserMessageCount())
	take := func(msg any) bool {
		if !isUserMessage(pa.UnwrapEnvelopeMessage(msg)) || !e.stopping && e.isLocal(msg) { // see [finish]
			return false
		}
		unhandled = append(unhandled, msg)
		return true
	}
	e.unhandled = slices.DeleteFunc(e.unhandled, take)
	e.Box.Discard(take)
	t.requeue(q, t.rebuffer(q).append(nil, unhandled))
	q.restored = new(shardpb.Entity)
	if e.has(stateFinal) && e.state != nil {
		q.restored = withoutData(e.state)
		q.restored.State = e.state.GetState()
	}
	q.restored.Id, q.restored.DetachedOn = q.id, t.wireSelf()
	q.state, q.entity = idle, nil
	s.liveEntities--
	closed, states := t.tryFinishClosing(s)
	t.drain(q)
	if closed {
		t.reportStopped(s, states)
	}
}

func (t *Tokens) wireSelf() *shardpb.Node { return &shardpb.Node{Address: t.self, Uid: t.sys.UID()} }

func nodeOf(n *shardpb.Node) member.Node {
	return member.Node{Address: n.GetAddress(), UID: n.GetUid()}
}

// finalizeState declares that e.state no longer changes, and sends it after the slot if the entity
// is detached. The state then survives even if Stopped or background work hangs. It runs on the
// entity's goroutine.
func (e *entity) finalizeState() {
	e.queue.lock()
	send := e.isDetached() && !e.has(stateFinal) && e.state.GetType() != ""
	e.flags |= stateFinal
	e.queue.unlock()
	if !send {
		return
	}
	data, offset := e.state.GetState(), 0
	for ; len(data)-offset > lateStatePartSize; offset += lateStatePartSize {
		e.sendLateState(&shardpb.LateState{Offset: uint32(offset), Data: data[offset : offset+lateStatePartSize]})
	}
	e.sendLateState(&shardpb.LateState{Offset: uint32(offset), Data: data[offset:], Type: e.state.GetType(), Rest: withoutData(e.state)})
}

// withoutData returns a shallow copy of a snapshot, without the encoded state.
func withoutData(state *shardpb.Entity) *shardpb.Entity {
	rest := new(shardpb.Entity)
	state.ProtoReflect().Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		rest.ProtoReflect().Set(f, v)
		return true
	})
	rest.State = nil
	return rest
}

// handleDetachedStopped lets the successor of a detached entity start. unhandled is what was sent to
// the actor itself since it was detached.
func (e *entity) handleDetachedStopped(unhandled []any) {
	for _, msg := range unhandled {
		if isUserMessage(pa.UnwrapEnvelopeMessage(msg)) {
			e.sendToSuccessor(msg)
		}
	}
	e.tokens.AwaitSent() // the successor must not overtake what the entity has sent
	e.sendLateState(&shardpb.LateState{Stopped: true})
}

func (e *entity) sendLateState(part *shardpb.LateState) {
	part.From = e.tokens.wireSelf()
	e.sendToSuccessor(part)
}

// sendToSuccessor routes a message as a forwarded one, which waits for room in the send queue.
func (e *entity) sendToSuccessor(msg any) {
	e.tokens.route(target{kind: e.queue.slot.kind, id: e.queue.id, hops: 1}, msg)
}

// The rest of this file runs on the slot's new holder.

// lateStateOf returns nil unless msg is from a detached entity.
func lateStateOf(msg any) *shardpb.LateState {
	part, _ := msg.(*shardpb.LateState)
	return part
}

// awaitsDetached reports whether the entity may still run on a leaving node. Callers hold the lock.
func (q *queue) awaitsDetached() bool { return q.restored.GetDetachedOn() != nil }

// addLateState adds a part to the placeholder. If a part is missing, the placeholder never gets a
// type, and the entity starts without a state. Callers hold the lock.
func (q *queue) addLateState(part *shardpb.LateState) {
	switch state := q.restored; {
	case !q.awaitsDetached() || nodeOf(part.GetFrom()) != nodeOf(state.GetDetachedOn()):
	case part.GetStopped():
		q.stopAwaitingDetached()
	case int(part.GetOffset()) == len(state.State):
		state.State, state.Type = append(state.State, part.GetData()...), part.GetType()
		proto.Merge(state, part.GetRest())
	}
}

// stopAwaitingDetached lets the entity start. Callers hold the lock.
func (q *queue) stopAwaitingDetached() {
	q.advanceLateStash()
	q.restored.DetachedOn = nil
	if q.restored.GetType() == "" && !q.slot.host.Remember {
		q.restored = nil
	}
}

// stepDetached ends the wait for a detached entity if its node has been removed, and reports whether
// it did. It is called with the lock, which it may release meanwhile.
func (t *Tokens) stepDetached(q *queue) bool {
	node, stateless := nodeOf(q.restored.GetDetachedOn()), q.restored.GetType() == ""
	if t.View().Find(node) != nil {
		return false
	}
	q.stopAwaitingDetached()
	if stateless {
		q.unlock()
		t.log.Warn("entity did not stop before its node left; restarting it without state", "kind", q.slot.kind, "id", q.id, "from", node.Address,
			"remedy", "give the blocking calls of handlers a timeout, or run them with actor.Go")
		q.lock()
	}
	return true
}
