package pubsub

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// outletPrefix begins the id of an outlet:
//
//	$subscriber/NAME
//	$subscriber/NAME/KIND/ID/   for an entity that takes the topic's messages as they are
const outletPrefix = "$subscriber/"

// outlet subscribes for a receiver that can change nodes, which is an entity or an actor of a client. It is a
// process without a mailbox. It passes publications on until the outlet on the receiver's next node takes over.
type outlet struct {
	inbox.Func // nil; supplies Stop
	mediator   *mediator
	subscription
	self, to *pa.PID
	drain    func(context.Context) // waits until the messages that were passed on have arrived
	binding  atomic.Pointer[binding]

	from, until atomic.Int64  // marks; until is 0 unless the outlet is closing
	ready       chan struct{} // closed once it has taken over
	missed      atomic.Bool   // the takeover has failed
	predecessor *outlet       // if not nil, it shares the takeover of this closed outlet; owned by the takeover

	endsIfMissed bool // its receiver may still get publications from the former outlet then

	closed, releasing bool // under subscribeMu

	holds     atomic.Bool // cleared under mu
	mu        sync.Mutex  // guards what follows
	held      []payload   // the broadcasts that have arrived during the takeover
	heldBytes int64
}

// binding is the part of an outlet that depends on the current behavior of its entity.
type binding struct {
	adapter *pa.PID           // nil if the entity itself has subscribed
	convert router.Conversion // of the adapter
	decoder topics.Decoder    // nil unless the topic is a JSON topic
	backlog *backlog
}

// open subscribes an outlet. If former is not nil, it takes over from that one. Otherwise it receives nothing
// that was published earlier, if resumed is set. Callers hold subscribeMu.
func (h *mediator) open(o *outlet, name string, former *pa.PID, resumed bool) error {
	h.pending.hadOutlet.Store(true)
	o.mediator, o.ready = h, make(chan struct{})
	o.self = pa.NewPID(h.sys.Address(), outletPrefix+name)
	o.ref = actor.RefOf[any](h.sys, o.self).String()
	o.holds.Store(former != nil && o.group == "")
	if resumed && former == nil && o.group == "" {
		h.marks.issue(&o.from)
	}
	value := ""
	if from := mark(o.from.Load()); from != 0 {
		value = from.String()
	}
	h.sys.Proto().ProcessRegistry.Add(o, o.self.Id)
	if err := h.write(o.row(value)); err != nil {
		h.sys.Proto().ProcessRegistry.Remove(o.self)
		return err
	}
	if former == nil {
		close(o.ready)
	} else {
		go h.takeOver(o, former)
	}
	return nil
}

func (o *outlet) row(value string) gossipstore.Write {
	return gossipstore.Write{Table: table, Key: o.key(), Value: value, Owned: true, Suffix: len(o.ref)}
}

// setRow changes the outlet's row, unless it is closed.
func (o *outlet) setRow(value string) {
	o.mediator.subscribeMu.Lock()
	defer o.mediator.subscribeMu.Unlock()
	if !o.closed {
		_ = o.mediator.write(o.row(value)) // it fails only if the tables are full or stopped
	}
}

// close ends the subscription. Callers hold subscribeMu.
func (o *outlet) close() {
	if o.closed {
		return
	}
	o.closed = true
	if o.holds.Load() {
		o.mediator.handOvers.abandoned[o.receiver()] = o
	}
	row := o.row("")
	row.Deleted = true
	_ = o.mediator.write(row) // it fails only if the node has stopped
	o.mediator.sys.Proto().ProcessRegistry.Remove(o.self)
}

// receiver is what a subscription has in common with the one that replaces it.
type receiver struct {
	id, topic string
	adapted   bool
}

func (o *outlet) receiver() receiver {
	return receiver{o.to.Id, o.topic, o.binding.Load().adapter != nil}
}

// outletAt returns the open outlet with an id on this node, or nil.
func (h *mediator) outletAt(pid *pa.PID) *outlet {
	if pid.Address != h.sys.Address() || !strings.HasPrefix(pid.Id, outletPrefix) {
		return nil
	}
	o, _ := inbox.ProcessOf(h.sys.Proto(), pid).(*outlet)
	return o
}

// entityOf returns the name of the entity that an outlet's id contains, if any.
func entityOf(outletID string) (name string, ok bool) {
	if rest, ok := strings.CutPrefix(outletID, outletPrefix); ok {
		_, name, ok = strings.Cut(rest, "/")
		return strings.TrimSuffix(name, "/"), ok
	}
	return "", false
}

// offer takes a publication from the topic.
func (o *outlet) offer(p *payload) {
	if o.holds.Load() && o.hold(p) {
		return
	}
	o.pass(p)
}

// hold keeps a broadcast until the takeover ends, or returns false if it has ended.
func (o *outlet) hold(p *payload) bool {
	size := p.measure()
	o.mu.Lock()
	holds, full := o.holds.Load(), o.heldBytes >= maxBacklogBytes
	if holds && !full {
		o.held, o.heldBytes = append(o.held, *p), o.heldBytes+size
	}
	o.mu.Unlock()
	if holds && full {
		o.mediator.dropForSlow(o.to, o.topic, p.message)
	}
	return holds
}

// passHeld ends the hold. It sends without the lock, because a handler of dead letters may publish.
func (o *outlet) passHeld() {
	o.mu.Lock()
	for len(o.held) > 0 {
		list := o.held
		o.held, o.heldBytes = nil, 0
		o.mu.Unlock()
		for i := range list {
			o.pass(&list[i])
		}
		o.mu.Lock()
	}
	o.holds.Store(false)
	o.mu.Unlock()
}

// pass sends a publication to the receiver, unless its mark assigns it to another outlet.
func (o *outlet) pass(p *payload) {
	if until := mark(o.until.Load()); p.precedes(mark(o.from.Load())) || until != 0 && p.mark >= until {
		return
	}
	b := o.binding.Load()
	if m, ok := o.mediator.admit(o.to, b.backlog, b.decoder, o.topic, p); ok {
		o.send(b, topics.Wrap(m, p.header))
	}
}

func (o *outlet) send(b *binding, msg any) {
	sys := o.mediator.sys
	if b.convert != nil {
		header, bare, from := pa.UnwrapEnvelope(msg)
		m, err := b.convert(bare)
		if err != nil {
			sys.ServiceHandle().DeadLetter(o.to, from, bare, err)
			return
		}
		if msg = m; header != nil || from != nil {
			envelope := &pa.MessageEnvelope{Message: m, Sender: from}
			if header != nil && header.Length() > 0 {
				envelope.Header = header.ToMap()
			}
			msg = envelope
		}
	}
	sys.Proto().Root.Send(o.to, msg)
}

// SendUserMessage takes a message from a [Router], or through the ref of a [Member].
func (o *outlet) SendUserMessage(_ *pa.PID, msg any) { o.send(o.binding.Load(), msg) }

// watchAdapter must be called without subscribeMu, because an adapter that has stopped replies at once.
func (o *outlet) watchAdapter() {
	if adapter := o.binding.Load().adapter; adapter != nil {
		if p := inbox.ProcessOf(o.mediator.sys.Proto(), adapter); p != nil {
			p.SendSystemMessage(adapter, &pa.Watch{Watcher: o.self})
		}
	}
}

// SendSystemMessage learns that the outlet's adapter has stopped.
func (o *outlet) SendSystemMessage(_ *pa.PID, msg any) {
	if stopped, ok := msg.(*pa.Terminated); ok {
		o.mediator.entities.adapterStopped(o, stopped.Who)
	}
}
