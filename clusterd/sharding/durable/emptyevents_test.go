package durable_test

import (
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// replayed is a total that counts the events that it is given.
type replayed struct {
	total
	events *int
}

func (r *replayed) Apply(ev proto.Message) error {
	*r.events++
	return r.total.Apply(ev)
}

// TestEmptyEventsAreFolded: events without fields have no bytes. Snapshots take their place all
// the same, so an entity does not keep and replay all that it ever had.
func TestEmptyEventsAreFolded(t *testing.T) {
	events := 0
	kind := durable.NewKind("replayed", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &replayed{events: &events} })
	kind.SnapshotEvery = 10
	durabletest.Run(t, func(k *durabletest.Kit) {
		persist := func() {
			if _, err := durable.Ask[*wrapperspb.Int64Value](k.Context(), kind.Ref(k.System(), "r").With(wrapperspb.Int64(0))); err != nil {
				k.Fatal(err)
			}
		}
		for range 1000 {
			persist()
		}
		k.Restart()
		events = 0
		if persist(); events > 50 {
			k.Errorf("a start and one message apply %d events, want at most 50", events)
		}
	}, kind)
}
