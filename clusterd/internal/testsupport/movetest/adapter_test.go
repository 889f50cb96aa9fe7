package movetest

import (
	"errors"
	"testing"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
)

func adaptQuotes(c *actor.Context[note]) actor.Ref[int] {
	return actor.Adapt(c.Self(), func(n int) note { return note{Op: "quote", N: n} })
}

// adaptingReader creates its adapter in Started, and subscribes it in a handler.
type adaptingReader struct {
	quoteReader
	topic   pubsub.Topic[int]
	adapter actor.Ref[int]
}

func (b *adaptingReader) Started(c *actor.Context[note]) error {
	b.adapter = adaptQuotes(c)
	return nil
}

func (b *adaptingReader) Receive(c *actor.Context[note], m note) error {
	switch m.Op {
	case "set":
		return b.topic.Subscribe(clusterd.NodeOf(c.System()), b.adapter)
	case "unsubscribe":
		return b.topic.Unsubscribe(clusterd.NodeOf(c.System()), b.adapter)
	case "stop adapter":
		return actor.Stop(c.Trace(), b.adapter)
	}
	return b.quoteReader.Receive(c, m)
}

func TestAdapterThatAHandlerSubscribesMissesNothing(t *testing.T) {
	for name, tt := range map[string]struct {
		topic pubsub.Topic[int]
		move  cause
		end   string
	}{
		"a join and a leave": {rawQuotes, joinAndLeave, "unsubscribe"},
		"JSON":               {pubsub.NewJSONTopic[int]("quotes"), byLeave, "stop adapter"},
		"a restart":          {rawQuotes, byFailure, "unsubscribe"},
	} {
		t.Run(name, func(t *testing.T) {
			kind := actor.NewKind("reader", func(string) actor.Behavior[note] { return &adaptingReader{topic: tt.topic} })
			run(t, hosting(kind), func(k *clustertest.Kit) {
				ids, from := startReaders(k, kind), k.Node(1)
				publish := func(i int) error { return tt.topic.Publish(from, i) }
				sent := sendDuring(k, publish, func() { tt.move(k, kind, ids) })
				expectAll(k, kind, ids, sent, "publications")
				wantSubscriptions(k, len(ids))
				tellReaders(k, kind, ids, tt.end)
				expectAll(k, kind, ids, sent, "publications")
				sendDuring(k, publish, func() {})
				wantSubscriptions(k, 0)
			})
		})
	}
}

func TestAdapterThatCannotMoveIsRefusedOnOneNode(t *testing.T) {
	subscribe := func(c *actor.Context[note], adapter actor.Ref[int]) error {
		c.Reply(errors.Is(rawQuotes.Subscribe(clusterd.NodeOf(c.System()), adapter), actor.ErrNotPortable))
		return nil
	}
	subscribeNew := func(c *actor.Context[note]) error { return subscribe(c, adaptQuotes(c)) }
	for name, tt := range map[string]struct {
		behavior func() actor.Behavior[note]
		refused  bool
	}{
		"created in a handler": {func() actor.Behavior[note] { return &quoteReader{inHandler: subscribeNew} }, true},
		"two for one type": {func() actor.Behavior[note] {
			var adapter actor.Ref[int]
			return &quoteReader{
				inStarted: func(c *actor.Context[note]) error { _, adapter = adaptQuotes(c), adaptQuotes(c); return nil },
				inHandler: func(c *actor.Context[note]) error { return subscribe(c, adapter) },
			}
		}, true},
		"no state that moves": {actor.Func(func(c *actor.Context[note], _ note) error { return subscribeNew(c) }), false},
	} {
		t.Run(name, func(t *testing.T) {
			kind := actor.NewKind("reader", func(string) actor.Behavior[note] { return tt.behavior() })
			clustertest.Run(t, 1, func(int) clusterd.Config {
				return clusterd.Config{Services: []clusterd.Service{pubsub.Host(), sharding.Host(kind)}}
			}, func(k *clustertest.Kit) {
				refused, err := actor.Ask[bool](k.T.Context(), sharding.Ref(k.Node(1), kind, "a").With(note{Op: "set"}))
				if refused != tt.refused || err != nil {
					k.T.Errorf("got refused = %t and error %v, want refused = %t", refused, err, tt.refused)
				}
			})
		})
	}
}
