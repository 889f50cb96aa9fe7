// Package barrier keeps a sender's messages in order when the sender changes its route, as a moving
// entity or a client that switches gateways does. The old route calls [Wait] before the new one is used.
//
// The package connects the transport to the cluster's services without being part of either's API.
package barrier

import (
	"context"
	"time"

	"github.com/asynkron/protoactor-go/extensions"

	"github.com/pando-go/pando/actor"
)

// Timeout is the longest that [Wait] blocks. It is well below the default timeout of an ask.
const Timeout = 2 * time.Second

// Wait blocks until the tells, asks and publications that sys has sent so far were handed to their
// receivers on other nodes. That takes one round trip to the peers that have yet to acknowledge any.
// It returns false if it gave up on a peer: ctx ended, Timeout passed, the peer cannot be dialed,
// or the peer has not caught up since an earlier call timed out.
//
// Wait is safe for concurrent use, but must not be called by the reader of a connection.
func Wait(ctx context.Context, sys *actor.System) bool {
	s := stagesOf(sys)
	ctx, cancel := context.WithTimeout(ctx, Timeout)
	defer cancel()
	buffersCtx, cancelBuffers := context.WithTimeout(ctx, Timeout/2) // a stuck buffer must leave time for the transport
	defer cancelBuffers()
	for _, flush := range s.buffers {
		flush(buffersCtx)
	}
	flushed := buffersCtx.Err() == nil
	return (s.transport == nil || s.transport(ctx)) && flushed
}

// AddBuffer registers a queue in front of the transport. flush returns once the messages that are in
// the queue have left it, or its context ends. Call AddBuffer before sys has traffic.
func AddBuffer(sys *actor.System, flush func(context.Context)) {
	s := stagesOf(sys)
	s.buffers = append(s.buffers, flush)
	sys.Proto().Extensions.Register(s)
}

// SetTransport registers the function that waits for the send queues. Call it before sys has traffic.
func SetTransport(sys *actor.System, wait func(context.Context) bool) {
	s := stagesOf(sys)
	s.transport = wait
	sys.Proto().Extensions.Register(s)
}

// stages are the places where a system's messages wait on their way to other nodes.
type stages struct {
	buffers   []func(context.Context)
	transport func(context.Context) bool
}

func stagesOf(sys *actor.System) stages {
	s, _ := sys.Proto().Extensions.Get(extensionID).(stages)
	return s
}

var extensionID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (stages) ExtensionID() extensions.ExtensionID { return extensionID }
