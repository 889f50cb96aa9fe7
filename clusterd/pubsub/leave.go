package pubsub

import (
	"context"
	"errors"
	"sync"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
)

// Routers and groups avoid a node once they know that it is leaving. But its removal needs only a quorum,
// and can finish while their last messages are still on a slow link. So a leaving node with subscribers
// asks each member to confirm that those have arrived.

// leaveID is the id at which a node takes that request.
const leaveID = "$subscribers-leave/"

var errHandOver = errors.New("pubsub: leave: publications to subscribers that have moved may be lost")

// leave waits until other nodes have taken over its outlets, and for the messages that are in its routers or
// on their way to its subscribers.
func (h *mediator) leave(ctx context.Context) error {
	ctx, cancel := leavetime.WithinHook(ctx)
	defer cancel()
	handedOver := inbox.Poll(ctx, func() bool { return !h.entities.awaitsTakeOver() && h.handOvers.releases.Load() == 0 })
	h.flushRouters(ctx)
	h.subscribeMu.Lock()
	hasSubscribers := len(h.subscribers) > 0
	h.subscribeMu.Unlock()
	if hasSubscribers && !h.staying()[h.sys.Address()] { // in a cluster shutdown, all members stay Up
		h.awaitSenders(ctx)
	}
	h.fanOut.drain(ctx)
	if !handedOver {
		leavetime.Of(h.sys).ReportLoss(errHandOver)
		return errHandOver
	}
	return nil
}

func (h *mediator) awaitSenders(ctx context.Context) {
	var asks sync.WaitGroup
	defer asks.Wait()
	for _, peer := range h.peers() {
		asks.Go(func() { _ = barrier.Ask(ctx, h.sys, pa.NewPID(peer.Address, leaveID), nil) }) // the leave continues anyway
	}
}

func (h *mediator) receiveLeave(_ *pa.PID, msg any) {
	if sender := pa.UnwrapEnvelopeSender(msg); sender != nil {
		go h.confirmLeave(sender)
	}
}

// confirmLeave replies once this node avoids the sender's node, and its earlier messages have arrived.
func (h *mediator) confirmLeave(sender *pa.PID) {
	ctx, cancel := context.WithTimeout(h.ctx, barrier.Timeout)
	defer cancel()
	inbox.Poll(ctx, func() bool { return !h.staying()[sender.Address] })
	h.flush(sender)
}

// flush replies once the sender's node has what this one has published or routed to it so far.
func (h *mediator) flush(sender *pa.PID) {
	h.handOvers.publishers.await()
	_ = barrier.Flush(h.ctx, h.sys, sender.Address) // the reply says only that waiting is over
	h.sys.Proto().Root.Send(sender, actor.ProtocolBytes{})
}

// flushRouters waits until this node's routers follow its view, and have passed on their earlier messages.
func (h *mediator) flushRouters(ctx context.Context) {
	routers, _ := actor.Ask[[]*routeeSet](ctx, h.watcher.With(refreshRouters{})) // none if the node is stopping
	for _, f := range routers {
		f.flush(ctx)
	}
}
