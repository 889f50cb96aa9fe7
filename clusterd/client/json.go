package client

import (
	"strconv"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
	"github.com/pando-go/pando/clusterd/pubsub"
)

func isJSON[M any](t pubsub.Topic[M]) bool { return t == pubsub.NewJSONTopic[M](t.Name()) }

// decoders names the decoders of JSON topics, so that a delivery id can select one. It has one
// entry per message type, and therefore never removes any.
type decoders struct {
	mu     sync.RWMutex
	byName map[string]topics.Decoder
}

// register returns the name of d.
func (ds *decoders) register(d topics.Decoder) string {
	ds.mu.Lock()
	defer ds.mu.Unlock()
	for name, known := range ds.byName { // order: at most one matches
		if known == d {
			return name
		}
	}
	if ds.byName == nil {
		ds.byName = map[string]topics.Decoder{}
	}
	name := strconv.Itoa(len(ds.byName))
	ds.byName[name] = d
	return name
}

// lookup returns the named decoder, or nil.
func (ds *decoders) lookup(name string) topics.Decoder {
	ds.mu.RLock()
	defer ds.mu.RUnlock()
	return ds.byName[name]
}
