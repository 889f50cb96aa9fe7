package router

import (
	"slices"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
)

// A Terminated and the reply to an AskThen go straight to the entity's actor. The earlier tells of their sender go
// to the entity's ref, so they may wait in its queue, and after a move they may wait for a closed route or travel by
// the former home. The entity holds such a message back until the tells from its node are in the mailbox. If the
// entity moves first, its watch takes a Terminated along, and the callback of a reply is dropped.

// heldMessage is a message that waits for the tells from a node.
type heldMessage struct {
	msg  any
	node string // its address, or "" for this node
}

// PostBehindTells puts msg into the mailbox once that has the tells that a node has sent to the entity so far. Any
// goroutine may call it.
func (e *entity) PostBehindTells(msg any, node string) {
	q := e.queue
	q.lock()
	if e.isDetached() || e.has(ended) {
		q.unlock()
		e.Box.PostUserMessage(msg)
		return
	}
	defer q.unlock()
	if len(q.held) == 0 && q.hasTellsOf(node) {
		e.Box.PostUserMessage(msg)
		return
	}
	if len(q.held) == 0 {
		go pollEach(e.tokens.waits.Load().ctx, []*queue{q}, func(q *queue) bool {
			q.lock()
			defer q.unlock()
			return e.isDetached() || e.releaseHeld()
		})
	}
	q.held = append(q.held, heldMessage{msg, node})
	e.releaseHeld() // it must not wait for the tells of a slower node
}

// releaseHeld posts the held messages that are due, and reports whether none is left. Callers hold the lock.
func (e *entity) releaseHeld() bool {
	q, due := e.queue, map[string]bool{} // one decision for each node keeps its messages in order
	q.held = slices.DeleteFunc(q.held, func(h heldMessage) bool {
		if _, decided := due[h.node]; !decided {
			due[h.node] = q.hasTellsOf(h.node)
		}
		if due[h.node] {
			e.Box.PostUserMessage(h.msg)
		}
		return due[h.node]
	})
	return len(q.held) == 0
}

// hasTellsOf reports whether the running entity has the tells that a node has sent. Otherwise it starts to fetch
// them. Callers hold the lock.
func (q *queue) hasTellsOf(node string) bool {
	t, s := q.entity.tokens, q.slot
	if len(q.inbound) > 0 || q.parked != nil {
		return false
	}
	if !s.host.unsettled[s.slot] {
		return len(q.local) == 0
	}
	if t.View().MemberAt(node) != nil {
		return t.confirmOpen(s, node)
	}
	// The tells of a client that is connected here take this node's route too.
	rt := t.table.lookup(s.key)
	if rt.isClosed() {
		t.startOpening(s.kind, rt)
	}
	return !rt.isClosed() && len(q.local) == 0
}

// confirmOpen reports whether another member has opened its route to an unsettled slot, and its messages have arrived.
// The first call asks the member, because settling may be far off, and waits for all members. Callers hold the lock.
func (t *Tokens) confirmOpen(s *slot, address string) bool {
	open, asked := s.openOn[address]
	if asked {
		return open
	}
	if s.openOn == nil {
		s.openOn = map[string]bool{}
	}
	s.openOn[address] = false
	ctx, openOn := t.waits.Load().ctx, s.openOn
	go func() {
		set := slotset.SetOf(s.slot)
		t.awaitFormerHomes(ctx, s.kind, set)
		if m := t.View().MemberAt(address); m != nil {
			t.ask(ctx, m.Node, openID, t.describe(s.kind, set))
		}
		s.shard.Lock()
		defer s.shard.Unlock()
		openOn[address] = true
	}()
	return false
}

// markSettled is called once the messages that any member has held for the slots have arrived.
func (t *Tokens) markSettled(kind string, set *slotset.Set) {
	for number := range set.Slots() {
		sh := t.shard(key{kind, number})
		sh.Lock()
		t.kinds[kind].unsettled[number] = false
		sh.Unlock()
	}
}
