package client

import (
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/mailbox"
)

// proxy is a gateway's actor that subscribes for an actor of a client, and its mailbox. A publisher
// easily outruns the proxies, since each encodes the message. So the mailbox is bounded, in bytes:
// a count would either refuse bursts of small messages or hold gigabytes of large ones.
type proxy struct {
	closableMailbox
	sys    *actor.System
	to     *pa.PID
	queued atomic.Int64 // bytes, by sizeOf
}

// closableMailbox hides the other ways into a [mailbox.Box], which would bypass the count.
type closableMailbox interface {
	pa.Mailbox
	Close(each func(msg any))
}

// maxProxyBytes is the default size of the send queue that follows the mailbox.
const maxProxyBytes = 16 << 20

func spawnProxy(sys *actor.System, to *pa.PID) (actor.Ref[any], error) {
	p := &proxy{closableMailbox: new(mailbox.Box), sys: sys, to: to}
	return actor.Spawn(sys, "", func() actor.Behavior[any] { return p }, actor.WithMailbox(func() pa.Mailbox { return p }))
}

// PostUserMessage queues a message, or makes it a dead letter.
func (p *proxy) PostUserMessage(msg any) {
	if p.queued.Load() > maxProxyBytes {
		p.sys.DeadLetter(p.to, nil, msg, actor.ErrMailboxFull)
		return
	}
	p.queued.Add(sizeOf(pa.UnwrapEnvelopeMessage(msg)))
	p.closableMailbox.PostUserMessage(msg)
}

// Receive forwards a message to the client, with its asker if it comes from a router.
func (p *proxy) Receive(c *actor.Context[any], m any) error {
	p.queued.Add(-sizeOf(m))
	c.Forward(actor.RefOf[any](p.sys, p.to))
	return nil
}

// sizeOf estimates what a queued message takes.
func sizeOf(m any) int64 {
	const slot = 16
	switch m := m.(type) {
	case proto.Message:
		return slot + int64(proto.Size(m))
	case []byte:
		return slot + int64(len(m))
	case string:
		return slot + int64(len(m))
	}
	return 256 // only its codec knows
}
