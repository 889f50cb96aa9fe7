package router

import (
	"context"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/sharding/meter"
	"github.com/pando-go/pando/clusterd/slots"
)

// Inspector is sharding.Inspector.
type Inspector interface{ InspectState() any }

// inspectSignal is the system message that asks an entity for its state. It overtakes queued messages.
type inspectSignal chan<- *inspect.Contents

// inspectTimeout is how long a lookup waits for a running handler.
const inspectTimeout = time.Second

// Lookup describes a plain entity of this node without starting it.
func (r *Router) Lookup(ctx context.Context, kind, id string, withContents bool) inspect.Entity {
	k := key{kind, slots.Of(id)}
	found := inspect.Entity{Kind: kind, ID: id, Node: r.self, API: "plain", Slot: int(k.slot)}
	var e *entity
	sh := r.shard(k)
	sh.RLock()
	if s := sh.slots[k]; s != nil && s.queues[id] != nil {
		q := s.queues[id]
		found.Queued = q.depth()
		if q.state > starting {
			e = q.entity
		}
	}
	sh.RUnlock()
	if e != nil {
		if h, inCall := r.tokens.watchdog.watchlist.Load().check(e); inCall {
			found.Running = []inspect.Handler{h}
		}
	}
	if withContents {
		found.Contents = contentsOf(ctx, e, len(found.Running) > 0 && found.Running[0].Seconds >= inspect.StuckAfter.Seconds())
	}
	return found
}

func contentsOf(ctx context.Context, e *entity, stuck bool) *inspect.Contents {
	if e == nil {
		return inspect.Note("the entity is not running")
	}
	if !stuck { // signals to a stuck entity would pile up
		reply := make(chan *inspect.Contents, 1)
		e.Box.PostSystemMessage(inspectSignal(reply))
		select {
		case c := <-reply:
			return c
		case <-time.After(inspectTimeout):
		case <-ctx.Done():
		}
	}
	return inspect.Note("the state of an in-memory entity cannot be read while its handler is running")
}

// readContents runs on the entity's goroutine.
func (e *entity) readContents() *inspect.Contents {
	current, owner := e.runningBehaviors()
	if current == nil || e.mustPause() {
		return inspect.Note("the entity is starting, stopping or waiting for its node's lease")
	}
	k := e.queue.slot.host
	read := k.stateReader(current, owner)
	if read == nil {
		return inspect.Note("the entity is running; to show its state, embed sharding.Movable or implement sharding.Inspector")
	}
	e.beginCall()
	defer e.endCall()
	c := new(inspect.Contents)
	meter.Run(e, func() { c.SetState(read) })
	if k.Saving != nil {
		c.Notef("this is the state in memory; its last save is the entity of the kind %s with this ID", k.Saving.Store)
	}
	return c
}

// stateReader returns the function that reads what operators see of an entity, or nil. An Inspector may hide a part of
// the state, so that of the owner still applies after Become.
func (k *kind) stateReader(current, owner any) func() (any, error) {
	for _, behavior := range []any{current, owner} {
		if i, ok := behavior.(Inspector); ok {
			return func() (any, error) { return i.InspectState(), nil }
		}
	}
	if state := k.StateOf(owner); state != nil {
		return func() (any, error) {
			data, err := k.Encode(state)
			return inspect.JSON(data), err
		}
	}
	return nil
}
