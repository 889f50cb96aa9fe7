// Package barrier keeps a sender's messages in order when the sender changes its route, as a moving
// entity or a client that switches gateways does. The old route calls [Wait] before the new one is used.
package barrier

import (
	"context"
	"time"

	"github.com/asynkron/protoactor-go/extensions"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/leavetime"
)

// Timeout is the longest that [Wait] blocks. It is well below the default timeout of an ask. A
// leaving node waits less if its time is running out.
const Timeout = 2 * time.Second

// Wait blocks until the tells, asks and publications that sys has sent so far were handed to their
// receivers on other nodes. That takes one round trip to the peers that have yet to acknowledge any.
// It returns false if it gave up on a peer: ctx ended, Timeout passed, the peer cannot be dialed,
// or the peer has not caught up since an earlier call timed out.
//
// Wait is safe for concurrent use, but must not be called by the reader of a connection.
func Wait(ctx context.Context, sys *actor.System) bool { return wait(ctx, sys, false) }

// WaitWithReplies is like [Wait], but also waits for replies and typed calls. These need no order, but
// are lost if the removal of their node overtakes them.
func WaitWithReplies(ctx context.Context, sys *actor.System) bool { return wait(ctx, sys, true) }

func wait(ctx context.Context, sys *actor.System, replies bool) bool {
	limit := leavetime.Of(sys).Allow(time.Now(), Timeout, leavetime.Third)
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	buffersCtx, cancelBuffers := context.WithTimeout(ctx, limit/2) // a stuck buffer must leave time for the transport
	defer cancelBuffers()
	for _, flush := range buffersOf(sys) {
		flush(buffersCtx)
	}
	flushed := buffersCtx.Err() == nil
	process, _ := sys.Proto().ProcessRegistry.GetLocal(transportID)
	t, connected := process.(transport)
	return (!connected || t.AwaitDelivery(ctx, Timeout, replies)) && flushed
}

// AddBuffer registers a queue in front of the transport. flush returns once the messages that are in
// the queue have left it, or its context ends. Call AddBuffer before sys has traffic.
func AddBuffer(sys *actor.System, flush func(context.Context)) {
	sys.Proto().Extensions.Register(append(buffersOf(sys), flush))
}

// transport is the process that package remote registers under transportID.
type transport interface {
	AwaitDelivery(ctx context.Context, timeout time.Duration, replies bool) bool
}

const transportID = "$transport"

// buffers holds the functions that were passed to AddBuffer.
type buffers []func(context.Context)

func buffersOf(sys *actor.System) buffers {
	b, _ := sys.Proto().Extensions.Get(extensionID).(buffers)
	return b
}

var extensionID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (buffers) ExtensionID() extensions.ExtensionID { return extensionID }
