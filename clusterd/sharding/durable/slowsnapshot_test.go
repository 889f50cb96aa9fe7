package durable_test

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// document has a large text of which each event replaces the beginning.
type document struct {
	text               string
	applied, snapshots *int
}

func (d *document) Receive(c *durable.Context, m *wrapperspb.StringValue) error {
	if m.Value == "" {
		c.Reply(wrapperspb.String(d.text))
		return nil
	}
	return c.Persist(m)
}

func (d *document) Apply(ev proto.Message) error {
	edit := ev.(*wrapperspb.StringValue).Value
	d.text = edit + d.text[min(len(edit), len(d.text)):]
	*d.applied++
	return nil
}

func (d *document) Snapshot() (proto.Message, error) {
	*d.snapshots++
	return wrapperspb.String(d.text), nil
}

func (d *document) Restore(m proto.Message) error {
	d.text = m.(*wrapperspb.StringValue).Value
	return nil
}

// TestSnapshotOfAQuietEntity: a large snapshot comes to its end also where the entity leaves
// the memory between any two of its messages.
func TestSnapshotOfAQuietEntity(t *testing.T) {
	applied, snapshots := 0, 0
	kind := durable.NewKind("document", func(string) durable.Behavior[*wrapperspb.StringValue] {
		return &document{applied: &applied, snapshots: &snapshots}
	})
	durabletest.Run(t, func(k *durabletest.Kit) {
		ref := kind.Ref(k.System(), "d")
		ref.Tell(wrapperspb.String(strings.Repeat("a", 400<<10)))
		for range 30 {
			k.Advance(10 * time.Minute)
			ref.Tell(wrapperspb.String(strings.Repeat("b", 50<<10)))
		}
		k.Restart()
		applied = 0
		text, err := durable.Ask[*wrapperspb.StringValue](k.Context(), ref.With(wrapperspb.String("")))
		if want := strings.Repeat("b", 50<<10) + strings.Repeat("a", 350<<10); text.GetValue() != want || err != nil {
			k.Errorf("got another text, of %d bytes: %v", len(text.GetValue()), err)
		}
		if applied > 8 || snapshots > 5 {
			k.Errorf("%d events are kept after %d snapshots, want at most 8 and 5", applied, snapshots)
		}
	}, kind)
}
