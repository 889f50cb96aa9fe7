package pubsub

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/seedjoin/member"
)

// A subscription changes nodes in these steps, while publishers keep sending one copy per node:
//
//  1. The new outlet subscribes, and holds its broadcasts. Once all members know it, it asks the former outlet
//     for a release.
//  2. The former outlet waits for the broadcasts that have missed the new one, and takes a [mark] above theirs.
//     Its row now says that it is closing at that mark, so groups and routers stop choosing it.
//  3. Once all members know that, it waits for their earlier messages, and then until the receiver has them.
//     It closes, and replies with the mark.
//  4. The new outlet passes on the broadcasts from that mark on, beginning with those that it holds.

// The ids at which a node takes requests. It confirms any other with the prefix, such as the probe of release 0.8.0.
const (
	handOverPrefix = "$subscribers/"
	flushID        = handOverPrefix + "flush"
	releaseID      = handOverPrefix + "release" // the request is the id of an outlet
	endID          = handOverPrefix + "end"     // likewise
)

// releaseTimeout ends the wait for a node that has failed, if it is not removed sooner.
const releaseTimeout = time.Minute

// handOvers is the state that the hand-overs of a node share.
type handOvers struct {
	publishing atomic.Pointer[atomic.Int64] // counts the running publishers; see [mediator.awaitPublishers]
	releases   atomic.Int64                 // those in progress

	publishers, members, delivery rounds

	// abandoned has the outlets that have closed during their takeover, until that ends. The former outlet still
	// passes on broadcasts meanwhile. It is guarded by subscribeMu.
	abandoned map[receiver]*outlet
}

func (h *mediator) initHandOvers() {
	h.handOvers.publishing.Store(new(atomic.Int64))
	h.handOvers.abandoned = map[receiver]*outlet{}
	h.handOvers.publishers.run = h.awaitPublishers
	h.handOvers.members.run = h.flushMembers
	h.handOvers.delivery.run = func() { _ = barrier.Wait(h.ctx, h.sys) } // the hand-over continues anyway
	h.sys.ServiceHandle().HandlePrefix(handOverPrefix, inbox.Func(h.receiveHandOver))
	h.sys.ServiceHandle().HandlePrefix(outletPrefix, inbox.Func(func(to *pa.PID, msg any) { h.sys.Proto().Root.Send(to, msg) }))
	barrier.AddBuffer(h.sys, h.confirmClosing)
}

// peers returns the other members that have topics and are reachable.
func (h *mediator) peers() (list []member.Node) {
	for _, m := range h.node.View().Members {
		if m.Reachable && m.Address != h.sys.Address() && tables.HostedBy(m.Info) {
			list = append(list, m.Node)
		}
	}
	return list
}

// takeOver runs steps 1 and 4. If the former outlet is gone, the held broadcasts may have passed through it.
func (h *mediator) takeOver(o *outlet, former *pa.PID) {
	defer h.endTakeOver(o)
	from := mark(o.from.Load()) // zero if the subscription has moved with its receiver
	if o.predecessor != nil {
		<-o.predecessor.ready
		from = max(from, mark(o.predecessor.from.Load()))
	} else {
		h.confirm(o.key(), degradedWait)
		request := actor.RefOf[actor.ProtocolBytes](h.sys, pa.NewPID(former.Address, releaseID)).With([]byte(former.Id))
		reply, _ := actor.Ask[[]byte](h.ctx, request.Within(releaseTimeout)) // an error leaves no mark
		from = max(from, parseMark(string(reply)))
	}
	if from == 0 {
		o.missed.Store(true)
		if o.endsIfMissed {
			o.Close()
			return
		}
		from = h.marks.issue(nil)
	}
	if o.group == "" {
		o.from.Store(int64(from))
		o.setRow(from.String()) // for members that have missed the closing row
		o.passHeld()
	}
}

func (h *mediator) endTakeOver(o *outlet) {
	h.subscribeMu.Lock()
	defer h.subscribeMu.Unlock()
	if h.handOvers.abandoned[o.receiver()] == o {
		delete(h.handOvers.abandoned, o.receiver())
	}
	o.predecessor = nil
	close(o.ready)
}

func (h *mediator) receiveHandOver(to *pa.PID, msg any) {
	_, m, sender := pa.UnwrapEnvelope(msg)
	request, _ := m.([]byte)
	o := h.outletAt(pa.NewPID(h.sys.Address(), string(request)))
	reply := func(text string) { h.sys.Proto().Root.Send(sender, actor.ProtocolBytes(text)) }
	switch {
	case to.Id == endID && o != nil:
		go o.Close()
	case sender == nil:
	case to.Id == releaseID && o != nil:
		h.handOvers.releases.Add(1)
		go func() {
			defer h.handOvers.releases.Add(-1)
			reply(h.release(o).String())
		}()
	case to.Id == flushID:
		go h.flush(sender)
	default:
		reply("")
	}
}

// Close ends the subscription, unless it is being released.
func (o *outlet) Close() {
	o.mediator.subscribeMu.Lock()
	defer o.mediator.subscribeMu.Unlock()
	if !o.releasing {
		o.close()
	}
}

// release runs steps 2 and 3. It returns no mark if the outlet is gone.
func (h *mediator) release(o *outlet) mark {
	h.subscribeMu.Lock()
	gone := o.closed || o.releasing
	o.releasing = true
	h.subscribeMu.Unlock()
	if gone {
		return 0
	}
	<-o.ready
	h.handOvers.members.await()
	until := h.marks.issue(&o.until)
	h.tables.RaiseMark(int64(until)) // a node that joins may find this row gone, and no mark in the next one yet
	o.setRow(closingPrefix + until.String())
	h.confirm(o.key(), degradedWait)
	h.handOvers.members.await()
	h.fanOut.await(h.ctx, o.topic)
	h.subscribeMu.Lock()
	o.close()
	h.subscribeMu.Unlock()
	o.drain(h.ctx)
	return until
}

// flushMembers waits until this node has what the members have published or routed to it so far.
func (h *mediator) flushMembers() {
	var asks sync.WaitGroup
	defer asks.Wait()
	for _, peer := range h.peers() {
		asks.Go(func() { _ = barrier.Ask(h.ctx, h.sys, pa.NewPID(peer.Address, flushID), nil) }) // it may have failed
	}
	h.handOvers.publishers.await()
}

// awaitPublishers waits until the messages whose targets this node has already chosen are in its queues.
func (h *mediator) awaitPublishers() {
	ctx, cancel := context.WithTimeout(h.ctx, barrier.Timeout) // a codec or a mailbox may block
	defer cancel()
	running := h.handOvers.publishing.Swap(new(atomic.Int64))
	inbox.Poll(ctx, func() bool { return running.Load() == 0 })
	h.pending.flush(ctx)
	h.flushRouters(ctx)
}

// confirmClosing is part of the barrier of a publisher that changes nodes. Its next node must know the marks
// that it has used here, or its later broadcasts would pass through a former outlet and arrive first.
func (h *mediator) confirmClosing(ctx context.Context) {
	var left atomic.Int64
	h.mu.RLock()
	for _, row := range h.closing { // order: all at once
		left.Add(1)
		go func() {
			defer left.Add(-1)
			h.confirm(row.Key, degradedWait)
		}()
	}
	h.mu.RUnlock()
	inbox.Poll(ctx, func() bool { return left.Load() == 0 })
}

func isClosing(value string) bool { return strings.HasPrefix(value, closingPrefix) }

// rounds lets concurrent callers share the runs of a function.
type rounds struct {
	run func()

	mu      sync.Mutex
	next    chan struct{} // closed at the end of the next run; nil if none is wanted
	running bool
}

// await returns after a run that has begun after the call.
func (r *rounds) await() {
	r.mu.Lock()
	if r.next == nil {
		r.next = make(chan struct{})
	}
	done := r.next
	if !r.running {
		r.running = true
		go r.loop()
	}
	r.mu.Unlock()
	<-done
}

func (r *rounds) loop() {
	for {
		r.mu.Lock()
		done := r.next
		r.next, r.running = nil, done != nil
		r.mu.Unlock()
		if done == nil {
			return
		}
		r.run()
		close(done)
	}
}
