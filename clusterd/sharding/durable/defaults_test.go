package durable_test

import (
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// voucher begins with a credit of 100.
type voucher struct{ left wrapperspb.Int64Value }

func (v *voucher) State() proto.Message { return &v.left }

func (v *voucher) Receive(c *durable.Context, spend *wrapperspb.Int64Value) error {
	v.left.Value -= spend.Value
	c.Reply(&v.left)
	return nil
}

// TestSpentStaysSpent: what the constructor puts into the state does not come back in place of
// a zero that was stored.
func TestSpentStaysSpent(t *testing.T) {
	kind := durable.NewKind("voucher", func(string) durable.Behavior[*wrapperspb.Int64Value] {
		return &voucher{left: wrapperspb.Int64Value{Value: 100}}
	})
	durabletest.Run(t, func(k *durabletest.Kit) {
		for id, spent := range map[string][]int64{"at once": {100}, "in steps": {60, 40}} {
			for _, n := range spent {
				kind.Ref(k.System(), id).Tell(wrapperspb.Int64(n))
			}
			k.Advance(time.Hour)
			if left, err := askKit(k, kind, id, 0); left != 0 || err != nil {
				k.Errorf("spent %s: got %d, %v, want 0", id, left, err)
			}
		}
	}, kind)
}

// club has a list that begins with its owner.
type club struct{ members *structpb.ListValue }

func (b *club) State() proto.Message { return b.members }

func (b *club) Receive(c *durable.Context, _ *wrapperspb.Int64Value) error {
	c.Reply(wrapperspb.Int64(int64(len(b.members.Values))))
	return nil
}

func TestListIsNotDoubled(t *testing.T) {
	kind := durable.NewKind("club", func(id string) durable.Behavior[*wrapperspb.Int64Value] {
		return &club{&structpb.ListValue{Values: []*structpb.Value{structpb.NewStringValue(id)}}}
	})
	durabletest.Run(t, func(k *durabletest.Kit) {
		for starts := range 3 {
			if n, err := askKit(k, kind, "ada", 0); n != 1 || err != nil {
				k.Errorf("after %d restarts: got %d members, %v, want 1", starts, n, err)
			}
			k.Restart()
		}
	}, kind)
}

// shelf begins with an item in its map, and writes to that map without a look.
type shelf struct{ items *structpb.Struct }

func (s *shelf) State() proto.Message { return s.items }

func (s *shelf) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	c.Reply(wrapperspb.Int64(int64(len(s.items.Fields))))
	if clear(s.items.Fields); m.Value > 0 {
		s.items.Fields["new"] = structpb.NewBoolValue(true)
	}
	return nil
}

func TestEmptiedMapStaysEmptyAndAllocated(t *testing.T) {
	kind := durable.NewKind("shelf", func(string) durable.Behavior[*wrapperspb.Int64Value] {
		return &shelf{&structpb.Struct{Fields: map[string]*structpb.Value{"gift": structpb.NewBoolValue(true)}}}
	})
	durabletest.Run(t, func(k *durabletest.Kit) {
		for i, want := range []int64{1, 0, 1} {
			if n, err := askKit(k, kind, "s", int64(i)); n != want || err != nil {
				k.Errorf("message %d: got %d items, %v, want %d", i, n, err, want)
			}
			k.Restart()
		}
	}, kind)
}

// copier returns a copy from State, so what is restored does not reach it.
type copier struct{ sum int64 }

func (b *copier) State() proto.Message { return wrapperspb.Int64(b.sum) }

func (b *copier) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	b.sum += m.Value
	c.Reply(wrapperspb.Int64(b.sum))
	return nil
}

// TestStateThatIsACopy: the entity must not begin at zero and store that over what it had.
func TestStateThatIsACopy(t *testing.T) {
	kind := durable.NewKind("copier", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &copier{} })
	durabletest.Run(t, func(k *durabletest.Kit) {
		kind.Ref(k.System(), "a").Tell(wrapperspb.Int64(100))
		k.Restart()
		if got, err := askKit(k, kind, "a", 1); !errors.Is(err, durable.ErrNotDone) || !strings.Contains(err.Error(), "copier") {
			k.Errorf("got %d, %v, want ErrNotDone that names the behavior", got, err)
		}
		var stored wrapperspb.Int64Value
		if k.State(kind, "a", &stored); stored.Value != 100 {
			k.Errorf("%d is stored, want 100", stored.Value)
		}
	}, kind)
}

// wrapper makes a new message for each call of State, around the map that it keeps.
type wrapper struct{ seen map[string]*structpb.Value }

func (b *wrapper) State() proto.Message { return &structpb.Struct{Fields: b.seen} }

func (b *wrapper) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	b.seen[strconv.FormatInt(m.Value, 10)] = structpb.NewBoolValue(true)
	c.Reply(wrapperspb.Int64(int64(len(b.seen))))
	return nil
}

// TestStateThatWraps: what is restored reaches the behavior, so it starts.
func TestStateThatWraps(t *testing.T) {
	kind := durable.NewKind("wrapper", func(string) durable.Behavior[*wrapperspb.Int64Value] {
		return &wrapper{map[string]*structpb.Value{}}
	})
	durabletest.Run(t, func(k *durabletest.Kit) {
		kind.Ref(k.System(), "a").Tell(wrapperspb.Int64(1))
		k.Restart()
		if got, err := askKit(k, kind, "a", 2); got != 2 || err != nil {
			k.Errorf("got %d, %v, want 2", got, err)
		}
	}, kind)
}
