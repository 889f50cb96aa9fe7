package remote_test

import (
	"errors"
	"testing"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/remote/memnet"
)

// raw is a message that is its own encoding.
type raw []byte

// carelessCodec panics when it is asked about an int, and returns a raw in place of appending it.
type carelessCodec struct{}

func (carelessCodec) Name() string { return "careless" }

func (carelessCodec) TypeOf(msg any) (string, bool) {
	if _, ok := msg.(int); ok {
		panic("no luck")
	}
	_, ok := msg.(raw)
	return "raw", ok
}

func (carelessCodec) Append(_ []byte, _ string, msg any) ([]byte, error) { return msg.(raw), nil }
func (carelessCodec) Decode(_ string, payload []byte) (any, error)       { return string(payload), nil }

// withCarelessCodec runs f with an actor of another node, which answers "int" with one, and all else with itself.
func withCarelessCodec(t *testing.T, f func(t *testing.T, echo actor.Ref[any])) {
	t.Helper()
	members(t, func(t *testing.T, _ *memnet.Network, a, b member) {
		echo, err := actor.Spawn(b.System, "echo", actor.Func(func(c *actor.Context[any], m any) error {
			if m == "int" {
				m = 1
			}
			c.Reply(m)
			return nil
		}))
		if err != nil {
			t.Fatal(err)
		}
		f(t, onNode(t, a.System, echo))
	}, func(_ *actor.Config, c *remote.Config) { c.Codecs = []remote.Codec{carelessCodec{}} })
}

// TestTypeOfPanics: the message cannot be sent, and its asker hears so. The sender may be a
// service, such as the home of all durable entities of a shard.
func TestTypeOfPanics(t *testing.T) {
	withCarelessCodec(t, func(t *testing.T, echo actor.Ref[any]) {
		if _, err := actor.Ask[any](t.Context(), echo.With("int")); !errors.Is(err, actor.ErrNotPortable) {
			t.Errorf("got %v, want %v", err, actor.ErrNotPortable)
		}
	})
}

// TestCodecOutputIsNotReusedAsBuffer: later messages are not encoded into the user's memory.
func TestCodecOutputIsNotReusedAsBuffer(t *testing.T) {
	withCarelessCodec(t, func(t *testing.T, echo actor.Ref[any]) {
		mine := raw("mine")
		for range 20 { // a pool of buffers may drop one
			echo.Tell(mine)
			echo.Tell("next")
		}
		if string(mine) != "mine" {
			t.Errorf("the sender's message has become %q", mine)
		}
	})
}
