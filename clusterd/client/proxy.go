package client

import (
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/topics"
	"github.com/pando-go/pando/mailbox"
)

// proxy is a gateway's actor that subscribes for an actor of a client, and its mailbox. A publisher
// easily outruns the proxies, since each encodes the message. So the mailbox is bounded, in bytes:
// a count would either refuse bursts of small messages or hold gigabytes of large ones.
type proxy struct {
	topics.ClosableMailbox
	sys    *actor.System
	to     *pa.PID
	queued atomic.Int64 // bytes, by topics.SizeOf
}

// defaultQueueBytes is the default size of a send queue, and so of the buffers in front of one.
const defaultQueueBytes = 16 << 20

func spawnProxy(sys *actor.System, to *pa.PID) (actor.Ref[any], error) {
	p := &proxy{ClosableMailbox: new(mailbox.Box), sys: sys, to: to}
	return actor.Spawn(sys, "", func() actor.Behavior[any] { return p }, actor.WithMailbox(func() pa.Mailbox { return p }))
}

// PostUserMessage queues a message, or makes it a dead letter.
func (p *proxy) PostUserMessage(msg any) {
	if p.queued.Load() > defaultQueueBytes {
		p.sys.DeadLetter(p.to, nil, msg, actor.ErrMailboxFull)
		return
	}
	p.queued.Add(topics.SizeOf(pa.UnwrapEnvelopeMessage(msg)))
	p.ClosableMailbox.PostUserMessage(msg)
}

// Receive forwards a message to the client, with its asker if it comes from a router.
func (p *proxy) Receive(c *actor.Context[any], m any) error {
	p.queued.Add(-topics.SizeOf(m))
	c.Proto().Forward(p.to) // without a ref, which would ask for the registration of each type
	return nil
}
