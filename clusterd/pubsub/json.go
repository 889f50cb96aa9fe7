package pubsub

import (
	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
)

// NewJSONTopic is like [NewTopic], but the publisher encodes each message, and each subscriber receives its
// own copy. M follows the rules for plain values, and must not be an interface; see remote.RegisterType. Gateways
// need not know it. All publishers and subscribers of a name must use the same constructor.
//
// The name of M does not travel with a message, so a subscriber may use another type with more or fewer
// fields. If each type lacks a field of the other, the message fails with actor.ErrMessageType.
//
// A node decodes a message once for all its subscribed actors if M consists only of booleans, numbers,
// strings, time.Time, and arrays and structs of these. Any other M is decoded once per subscriber.
//
// Messages sent through a [Router] or to a [Member] are ordinary actor messages. A gateway does not
// decode what its clients publish, so a ref in it to an actor of the client works only on that gateway.
func NewJSONTopic[M any](name string) Topic[M] { return Topic[M]{name: name, json: true} }

// decoderKey identifies the subscriptions of a local actor to one topic.
type decoderKey struct{ topic, actorID string }

// decoder returns the decoder for the topic's subscribers, or nil if they need none.
func (t Topic[M]) decoder() topics.Decoder {
	if !t.json {
		return nil
	}
	return topics.JSON[M]()
}

// payload is the message of one delivery.
type payload struct {
	message any
	header  map[string]string
	mark    mark           // of a broadcast
	size    int64          // in bytes; 0 until it is needed
	decoder topics.Decoder // the one that made decoded; nil if there is nothing to share
	decoded any

	unchecked bool  // it bypasses the backlogs; see [sampler]
	earlier   batch // the publications that have bypassed them since the last check
	refused   bool  // by a backlog
}

// measure returns the size of the message.
func (p *payload) measure() int64 {
	if p.size == 0 {
		p.size = deliveryBytes + topics.SizeOf(p.message)
	}
	return p.size
}

// precedes reports whether the message was broadcast before a mark.
func (p *payload) precedes(m mark) bool { return p.mark != 0 && p.mark < m }

// tell sends a message to a local subscriber.
func (h *mediator) tell(to *pa.PID, l local, name string, p *payload) {
	if l.outlet != nil {
		l.outlet.offer(p)
		return
	}
	var decoder topics.Decoder
	if _, ok := p.message.([]byte); ok {
		d, _ := h.decoders.Load(decoderKey{name, to.Id})
		decoder, _ = d.(topics.Decoder)
	}
	if m, ok := h.admit(to, l.backlog, decoder, name, p); ok {
		h.sys.Proto().Root.Send(to, topics.Wrap(m, p.header)) // each receiver owns its headers
	}
}

// admit returns the message for one subscriber, or makes it a dead letter. d may be nil.
func (h *mediator) admit(to *pa.PID, b *backlog, d topics.Decoder, name string, p *payload) (m any, ok bool) {
	m = p.message
	if data, ok := m.([]byte); ok && d != nil {
		var err error
		if m, err = p.decode(h.sys, d, data); err != nil {
			h.sys.ServiceHandle().DeadLetter(to, nil, data, err)
			return nil, false
		}
	}
	if !b.admit(p) {
		h.dropForSlow(to, name, m)
		return nil, false
	}
	return m, true
}

func (h *mediator) dropForSlow(to *pa.PID, name string, m any) {
	h.fanOut.log.Warn("subscriber of a topic is too slow; dropping its publications", "topic", name, "subscriber", to.Id,
		"remedy", "make it faster, or share its work in a group")
	h.sys.ServiceHandle().DeadLetter(to, nil, m, errSlowSubscriber)
}

// decode returns the previous subscriber's message if it can be shared, and otherwise a new one.
func (p *payload) decode(sys *actor.System, d topics.Decoder, data []byte) (any, error) {
	if d == p.decoder {
		return p.decoded, nil
	}
	m, shareable, err := d.Decode(sys, data)
	if shareable && err == nil {
		p.decoder, p.decoded = d, m
	}
	return m, err
}

// dropDecoders removes the decoders of a stopped subscriber.
func (h *mediator) dropDecoders(s *subscriber, who *pa.PID) {
	for topic := range s.groups { // order: each by itself
		h.decoders.Delete(decoderKey{topic, who.Id})
	}
}
