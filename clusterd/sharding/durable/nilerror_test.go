package durable_test

import (
	"io/fs"
	"testing"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// careless returns a nil pointer as an error from the method that its id names.
type careless struct{ id string }

func (b *careless) errorOf(method string) error {
	if b.id == "{a}"+method {
		return (*fs.PathError)(nil)
	}
	return nil
}

func (b *careless) Apply(proto.Message) error   { return nil }
func (b *careless) Restore(proto.Message) error { return b.errorOf("Restore") }

func (b *careless) Snapshot() (proto.Message, error) {
	return wrapperspb.Int64(1), b.errorOf("Snapshot")
}

func (b *careless) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	c.Reply(m)
	if err := c.Context().Err(); err != nil {
		return err
	}
	return c.Persist(m)
}

// TestNilPointerAsAnError: it fails its entity, and not the home of the whole shard.
func TestNilPointerAsAnError(t *testing.T) {
	kind := durable.NewKind("careless", func(id string) durable.Behavior[*wrapperspb.Int64Value] { return &careless{id} })
	kind.SnapshotEvery = 1
	for _, method := range []string{"Snapshot", "Restore"} {
		durabletest.Run(t, func(k *durabletest.Kit) {
			kind.Ref(k.System(), "{a}Restore").Tell(wrapperspb.Int64(1))
			k.Restart()
			if _, err := askKit(k, kind, "{a}"+method, 1); (err != nil) != (method == "Restore") {
				k.Errorf("%s: got %v; a message needs Restore, but no snapshot", method, err)
			}
			if _, err := askKit(k, kind, "{a}other", 1); err != nil {
				k.Errorf("after %s another entity of the shard fails: %v", method, err)
			}
		}, kind)
	}
}
