package router

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/clusterd/slots"
)

// An entity's timers and watches accompany its state through a move or restart. After a move they resume behind the
// mailbox, which arrives later than the state. Otherwise a timeout would overtake the message that cancels it, and
// a Terminated the last messages of its actor.

// attachments is the part of [cell] for timers and watches.
type attachments interface {
	HasTimers() bool
	SaveTimers(now time.Time) (data []byte, next time.Time, complete bool)
	RestoreTimers(data []byte, stored bool) (afterStarted func() (lost, unknown []error))
	ResumeTimers()
	SaveWatches() []byte
	RestoreWatches(data []byte) error
	ResumeWatches()
}

// Package actor finds these methods by type assertion.
func _[M any]() {
	var _ interface {
		MovesTimers() (bool, bool)
		Behaviors() (any, any)
	} = (*behavior[M])(nil)
}

// MovesTimers reports whether a timer that is set now is to move with the entity, and whether Started is running.
func (b *behavior[M]) MovesTimers() (moves, inStarted bool) {
	e := b.entity
	_, isMover := b.user.(mover)
	return isMover && !e.stopping && !e.failed, !e.started
}

// Behaviors returns the user's behavior that has the state, and the one from Become. Either may be nil.
func (b *behavior[M]) Behaviors() (owner, installed any) {
	if b.first == nil {
		return b.owner, nil
	}
	return b.owner, b.user
}

// snapshot takes the state from m, with the entity's timers and watches. Without a state it returns nil.
func (b *behavior[M]) snapshot(m mover) (state *shardpb.Entity, err error) {
	if q := b.entity.queue; q.saver != nil {
		state, err = q.saver.snapshot(m)
	} else {
		state, err = b.entity.snapshot(m)
	}
	if state != nil {
		state.Timers, _, _ = b.entity.SaveTimers(time.Now())
		state.Watches = b.entity.SaveWatches()
	}
	return state, err
}

// restoreAttachments gives the entity timers, and the watches of e.state, once the behavior has its state. It precedes
// the user's Started. The caller calls the result if that succeeds. hasMailbox is false after a move.
func (e *entity) restoreAttachments(timers []byte, hasMailbox bool) (afterStarted func()) {
	watches := e.state.GetWatches()
	if len(timers)+len(watches) == 0 {
		return nil
	}
	q := e.queue
	if err := e.RestoreWatches(watches); err != nil {
		e.tokens.log.Warn("entity watch discarded", "kind", q.slot.kind, "id", q.id, "error", err)
	}
	replaceRenewed := e.RestoreTimers(timers, q.saver != nil)
	return func() {
		lost, unknown := replaceRenewed()
		if len(unknown) > 0 {
			e.tokens.log.Warn("saved timers cannot be decoded, and are kept", "kind", q.slot.kind, "id", q.id, "count", len(unknown), "error", unknown[0],
				"remedy", "deploy a program that knows the message")
		}
		if len(lost) > 0 {
			e.tokens.log.Warn("entity timers discarded", "kind", q.slot.kind, "id", q.id, "count", len(lost), "error", lost[0])
		}
		switch {
		case q.arrival != nil: // it has restarted before its mailbox was complete
		case hasMailbox:
			e.resumeAttachments()
		default:
			q.arrival = new(shardpb.Arrived)
			e.tokens.route(target{kind: q.slot.kind, id: q.id}, q.arrival)
		}
	}
}

// handleArrived resumes the timers and watches, unless the marker is that of an earlier instance.
func (e *entity) handleArrived(marker *shardpb.Arrived) {
	if e.queue.arrival == marker {
		e.queue.arrival = nil
		e.resumeAttachments()
	} else if s := e.queue.saver; s != nil && marker.GetWake() {
		s.handleWake()
	}
}

func (e *entity) resumeAttachments() {
	e.ResumeTimers()
	e.ResumeWatches()
}

// bypassQueue gives an entity the marker that its queue has refused, since its timers and watches depend on that.
func (t *Tokens) bypassQueue(to target, marker *shardpb.Arrived) {
	s := t.lockSlot(key{to.kind, slots.Of(to.id)})
	defer s.shard.Unlock()
	if q := s.queues[to.id]; q != nil && q.entity != nil {
		q.entity.Box.PostUserMessage(marker)
	}
	s.deleteIfUnused()
}

// warnOfDiscardedTimers is called before an entity is passivated.
func (e *entity) warnOfDiscardedTimers() {
	if q := e.queue; q.saver == nil && e.HasTimers() && !q.slot.host.discardsTimers.Swap(true) {
		e.tokens.log.Warn("passivation discarded the timers of an entity", "kind", q.slot.kind, "id", q.id,
			"remedy", "timers do not count as activity; if they must fire, remove PassivateAfter and AtMost, and let the entity stop itself")
	}
}
