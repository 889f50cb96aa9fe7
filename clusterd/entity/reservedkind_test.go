package entity_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/health"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// sourcedCounter is like counter, but stores events.
type sourcedCounter struct{ n int64 }

func (b *sourcedCounter) Apply(proto.Message) error        { b.n++; return nil }
func (b *sourcedCounter) Snapshot() (proto.Message, error) { return wrapperspb.Int64(b.n), nil }
func (b *sourcedCounter) Restore(m proto.Message) error {
	b.n = m.(*wrapperspb.Int64Value).Value
	return nil
}

func (b *sourcedCounter) Receive(c *durable.Context, m *wrapperspb.StringValue) error {
	err := c.Persist(m)
	if m.Value == "delete" {
		c.Delete()
	}
	c.Reply(fmt.Sprint(b.n))
	return err
}

// Earlier releases let a durable kind have the prefix of typed kinds.
func TestUnhostedDurableKindWithTypedPrefixIsNotConverted(t *testing.T) {
	type behavior = durable.Behavior[*wrapperspb.StringValue]
	for name, create := range map[string]func(string) behavior{
		"events": func(string) behavior { return new(sourcedCounter) },
		"state":  func(string) behavior { return new(counter) },
	} {
		t.Run(name, func(t *testing.T) {
			c, hosted := newDiskCluster(1), "typed:old"
			restartWith := func(kind string) {
				hosted = kind
				c.powerCycle()
				c.finalize()
				advance(2 * time.Second)
			}
			ask := func(command string) string {
				ref := actor.EntityRef[*wrapperspb.StringValue](c.System(), "typed:old", "a")
				return fmt.Sprint(actor.Ask[string](c.Context(), ref.With(wrapperspb.String(command))))
			}
			onCluster(t, 1, func(int) clusterd.Config {
				return nodeWith(durable.Host(durable.Config{Store: c.disks[0], Shards: 1, Replicas: 1}, durable.NewKind(hosted, create)))
			}, func(running *cluster) {
				c.cluster = running
				equal(c, "the first count", ask("add"), "1<nil>")
				restartWith("other")
				equal(c, "the status names the kind", strings.Contains(c.finding(1, health.StoreConverting), `"typed:old"`), true)
				restartWith("typed:old")
				equal(c, "the second count", ask("add"), "2<nil>")

				ask("delete")
				restartWith("other")
				equal(c, "generations after the remedy", c.disks[0].generations(), 1)
				restartWith("typed:old")
				equal(c, "rows refuse the kind", strings.Contains(ask("add"), "reserved"), true)
			})
		})
	}
}
