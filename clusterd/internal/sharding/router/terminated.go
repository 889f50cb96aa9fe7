package router

import "github.com/pando-go/pando/clusterd/slots"

// A Terminated goes straight to the entity's actor. The last tells of the actor that has stopped go to the entity's
// ref, and in a move they wait for a closed route or travel by the former home. So an entity holds a Terminated back
// until its slot has settled. If it moves first, its watch takes the Terminated along.

// holdTerminated sets msg aside if it is a Terminated that might overtake messages, and reports whether it has.
func (e *entity) holdTerminated(msg any) bool {
	if !e.EndsWatchOfOther(msg) {
		return false
	}
	q := e.queue
	q.lock()
	defer q.unlock()
	if q.slot.isSettled() {
		return false
	}
	if q.terminated = append(q.terminated, msg); len(q.terminated) == 1 {
		go e.releaseTerminated()
	}
	return true
}

// releaseTerminated returns the held messages to the mailbox once the slot has settled.
func (e *entity) releaseTerminated() {
	var held []any
	pollEach(e.tokens.waits.Load().ctx, []*queue{e.queue}, func(q *queue) bool {
		q.lock()
		defer q.unlock()
		if q.entity == e && q.slot.isSettled() {
			held, q.terminated = q.terminated, nil
		}
		return held != nil || q.entity != e
	})
	for _, msg := range held {
		e.Box.PostUserMessage(msg)
	}
}

// isSettled reports whether no move delays the messages for the slot. Callers hold the lock.
func (s *slot) isSettled() bool { return s.state == here && !s.host.unsettled[s.slot] }

// markSettled is called once the messages that any member has held for the slots have arrived.
func (t *Tokens) markSettled(kind string, set *slots.Set) {
	for number := range set.Slots() {
		sh := t.shard(key{kind, number})
		sh.Lock()
		t.kinds[kind].unsettled[number] = false
		sh.Unlock()
	}
}
