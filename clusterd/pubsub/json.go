package pubsub

import (
	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/clusterd/internal/topics"
)

// NewJSONTopic is like [NewTopic], but the topic encodes its messages with encoding/json. M can
// therefore be a plain struct, and nodes and clients need no codec for it. Each subscriber receives
// its own copy. All publishers and subscribers of a name must use the same constructor.
//
// Messages sent through a [Router] or to a [Member] are ordinary actor messages, and still need a
// codec to reach another node.
func NewJSONTopic[M any](name string) Topic[M] { return Topic[M]{name: name, json: true} }

// decoderKey identifies the subscriptions of a local actor to one topic.
type decoderKey struct{ topic, actorID string }

// decoder returns the decoder for the topic's subscribers, or nil if they need none.
func (t Topic[M]) decoder() topics.Decoder {
	if !t.json {
		return nil
	}
	return topics.JSON[M]{}
}

// send sends a message to a subscriber or to another node. It decodes the message for a local
// subscriber of a JSON topic.
func (h *mediator) send(to *pa.PID, name string, msg any) {
	m, header := topics.Unwrap(msg)
	if data, ok := m.([]byte); ok {
		if d, ok := h.decoders.Load(decoderKey{name, to.Id}); ok {
			d.(topics.Decoder).Deliver(h.sys, to, data, header)
			return
		}
	}
	if len(header) > 0 {
		msg = topics.Wrap(m, header) // each receiver owns its headers
	}
	h.sys.Proto().Root.Send(to, msg)
}

// dropDecoders removes the decoders of a stopped subscriber.
func (h *mediator) dropDecoders(s *subscriber, who *pa.PID) {
	for topic := range s.groups { // order: each by itself
		h.decoders.Delete(decoderKey{topic, who.Id})
	}
}
