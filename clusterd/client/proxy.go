package client

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/mailbox"
)

// proxy is a gateway's actor that receives publications for an actor of a client, and its mailbox. A publisher
// easily outruns the proxies, since each encodes the message. So the mailbox is bounded, in bytes:
// a count would either refuse bursts of small messages or hold gigabytes of large ones.
type proxy struct {
	topics.ClosableMailbox
	sys               *actor.System
	to                *pa.PID
	queued            atomic.Int64 // bytes, by topics.SizeOf
	posted, forwarded atomic.Uint64
	self              actor.Ref[any]
	outlet            topics.Outlet
}

// defaultQueueBytes is the default size of a send queue, and so of the buffers in front of one.
const defaultQueueBytes = 16 << 20

// startProxy subscribes for the actor of a client.
func startProxy(sys *actor.System, mediator topics.Mediator, to *pa.PID, s topics.Subscription) (*proxy, error) {
	p := &proxy{ClosableMailbox: new(mailbox.Box), sys: sys, to: to}
	self, err := actor.Spawn(sys, "", func() actor.Behavior[any] { return p }, actor.WithMailbox(func() pa.Mailbox { return p }))
	if err != nil {
		return nil, err
	}
	p.self, s.To, s.Drain = self, self.PID(), p.drain
	if p.outlet, err = mediator.Open(s); err != nil {
		sys.Proto().Root.Stop(self.PID())
		return nil, err
	}
	return p, nil
}

// outletName returns the name of a client's subscription at its gateway, which the next gateway can derive.
func outletName(client string, s subscription) string {
	sum := sha256.Sum256([]byte(client + "\x00" + topics.Key(s.Topic, s.Group, s.Actor)))
	return hex.EncodeToString(sum[:16])
}

func (p *proxy) stop() {
	p.outlet.Close()
	p.sys.Proto().Root.Stop(p.self.PID())
}

// drain waits until the client has the messages that were queued so far, or has stopped reading.
func (p *proxy) drain(ctx context.Context) {
	posted := p.posted.Load()
	inbox.Poll(ctx, func() bool {
		return p.forwarded.Load() >= posted || inbox.ProcessOf(p.sys.Proto(), p.self.PID()) == nil
	})
	_ = barrier.Flush(ctx, p.sys, p.to.Address) // a silent client abandons this gateway
}

// PostUserMessage queues a message, or makes it a dead letter.
func (p *proxy) PostUserMessage(msg any) {
	if _, internal := msg.(mailbox.Exempt); internal { // it never reaches Receive
		p.ClosableMailbox.PostUserMessage(msg)
		return
	}
	if p.queued.Load() > defaultQueueBytes {
		p.sys.ServiceHandle().DeadLetter(p.to, nil, msg, actor.ErrMailboxFull)
		return
	}
	p.queued.Add(topics.SizeOf(pa.UnwrapEnvelopeMessage(msg)))
	p.posted.Add(1)
	p.ClosableMailbox.PostUserMessage(msg)
}

// Receive forwards a message to the client, with its asker if it comes from a router.
func (p *proxy) Receive(c *actor.Context[any], m any) error {
	p.queued.Add(-topics.SizeOf(m))
	defer p.forwarded.Add(1)
	c.Proto().Forward(p.to) // without a ref, which would ask for the registration of each type
	return nil
}
