// Package barrier keeps a sender's messages in order when the sender changes its route, as a moving
// entity or a client that switches gateways does. The old route calls [Wait] before the new one is used.
//
// A wait ends when the peers have confirmed it, however long that takes. It gives up only on a peer that
// makes no progress: one that is removed, cannot be dialed, or has acknowledged nothing on a lane for
// [Timeout]. Later waits skip that peer until it acknowledges again. Each wait returns nil, [ErrStalled], or
// the error of its context.
//
// The functions are safe for concurrent use, but the reader of a connection must not call those that wait.
package barrier

import (
	"cmp"
	"context"
	"errors"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/extensions"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
)

// Timeout is how long a peer may make no progress. It is well below the default timeout of an ask.
const Timeout = 2 * time.Second

// probeInterval is how often [Ask] checks that its peer makes progress.
const probeInterval = 100 * time.Millisecond

// ErrStalled means that a wait has given up on a peer that makes no progress. It has awaited the others.
var ErrStalled = errors.New("barrier: a peer makes no progress")

// Wait blocks until the tells, asks, publications and replies to actors that sys has sent so far were handed
// to their receivers on other nodes. On a leaving node, it takes at most three quarters of the remaining time.
func Wait(ctx context.Context, sys *actor.System) error {
	ctx, cancel := leavetime.Of(sys).ForOrder(ctx)
	defer cancel()
	return wait(ctx, sys, false)
}

// WaitWithReplies is like [Wait], but also waits for other replies, typed calls and forwarded messages, which
// are lost if the removal of this node overtakes them. It may take all the time of a leave.
func WaitWithReplies(ctx context.Context, sys *actor.System) error { return wait(ctx, sys, true) }

func wait(ctx context.Context, sys *actor.System, all bool) error {
	h := hooksOf(sys)
	for _, flush := range h.buffers {
		flush(ctx)
	}
	relayed := make(chan error, 1)
	if h.relay == nil || all {
		relayed <- nil
	} else {
		go func() { relayed <- h.relay(ctx) }()
	}
	t, connected := transportOf(sys)
	complete := !connected || t.AwaitDelivery(ctx, Timeout, all)
	err := <-relayed
	return cmp.Or(outcome(ctx, complete), err)
}

// Flush blocks until one peer has the messages that are in its send queues for actors and topics, including
// forwarded ones. For a client, it includes all other lanes too.
func Flush(ctx context.Context, sys *actor.System, address string) error {
	t, connected := transportOf(sys)
	return outcome(ctx, !connected || t.AwaitPeer(ctx, Timeout, address))
}

// Ask sends a request to a service of a peer, and blocks until that replies. The request may be repeated. The
// peer must have the service.
func Ask(ctx context.Context, sys *actor.System, to *pa.PID, request []byte) error {
	t, connected := transportOf(sys)
	if !connected || t.Stalled(Timeout, to.Address) {
		return ErrStalled
	}
	asking, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		defer cancel()
		for sleep(asking, probeInterval) && t.Probe(asking, Timeout-probeInterval, to.Address) {
		}
	}()
	envelope := actor.RefOf[actor.ProtocolBytes](sys, to).With(request)
	for limit := time.Minute; ; limit *= 2 { // a full send queue may have dropped the reply
		switch _, err := actor.Ask[any](asking, envelope.Within(limit)); {
		case err != nil && asking.Err() != nil:
			return outcome(ctx, false)
		case !errors.Is(err, actor.ErrTimeout):
			return err
		}
	}
}

// Stalled reports whether an earlier wait has given up on a peer that has made no progress since.
func Stalled(sys *actor.System, address string) bool {
	t, connected := transportOf(sys)
	return connected && t.Stalled(Timeout, address)
}

func outcome(ctx context.Context, complete bool) error {
	if complete {
		return ctx.Err() // a buffer may have given up
	}
	return cmp.Or(ctx.Err(), ErrStalled)
}

// sleep reports whether d has passed before ctx ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

// AddBuffer registers a queue in front of the transport. flush returns once the messages that are in the
// queue have left it, the queue makes no progress, or the context ends. Call AddBuffer before sys has traffic.
func AddBuffer(sys *actor.System, flush func(context.Context)) {
	h := hooksOf(sys)
	h.buffers = append(h.buffers, flush)
	sys.Proto().Extensions.Register(h)
}

// SetRelay registers a wait for the messages that peers pass on to further nodes. [Wait] calls it once the
// buffers are flushed. Call SetRelay before sys has traffic.
func SetRelay(sys *actor.System, wait func(context.Context) error) {
	h := hooksOf(sys)
	h.relay = wait
	sys.Proto().Extensions.Register(h)
}

// transport is the process that package remote registers under transportID.
type transport interface {
	AwaitDelivery(ctx context.Context, timeout time.Duration, all bool) bool
	AwaitPeer(ctx context.Context, timeout time.Duration, address string) bool
	Probe(ctx context.Context, timeout time.Duration, address string) bool
	Stalled(timeout time.Duration, address string) bool
}

const transportID = "$transport"

func transportOf(sys *actor.System) (_ transport, connected bool) {
	process, _ := sys.Proto().ProcessRegistry.GetLocal(transportID)
	t, connected := process.(transport)
	return t, connected
}

// hooks holds the functions that were passed to AddBuffer and SetRelay.
type hooks struct {
	buffers []func(context.Context)
	relay   func(context.Context) error
}

func hooksOf(sys *actor.System) hooks {
	h, _ := sys.Proto().Extensions.Get(extensionID).(hooks)
	return h
}

var extensionID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (hooks) ExtensionID() extensions.ExtensionID { return extensionID }
