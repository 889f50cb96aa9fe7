package entities

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
)

// note records the timers that fire.
type note struct {
	wrapperspb.Int64Value
	rang *[]int64
}

func (n *note) State() proto.Message { return &n.Int64Value }

func (n *note) Receive(c *Context, m *wrapperspb.Int64Value) error {
	if m.Value > 0 {
		return c.At(time.Now().Add(time.Duration(m.Value)), "ring", wrapperspb.Int64(-m.Value))
	}
	n.Value, *n.rang = m.Value, append(*n.rang, m.Value)
	return nil
}

// TestWallClockIsSet: a machine that starts with a clock that is late has it put right while a
// timer waits. To the timer that is as if it were due earlier.
func TestWallClockIsSet(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		var rang []int64
		kind := newKind("note", Quorum, func(string) Behavior[*wrapperspb.Int64Value] { return &note{rang: &rang} })
		a, err := RunAlone(testConfig(k.System(), kind), newWholeReplica())
		if err != nil {
			k.Fatal(err)
		}
		actor.EntityRef[*wrapperspb.Int64Value](k.System(), "note", "x").Tell(wrapperspb.Int64(int64(1000 * time.Hour)))
		k.Settle()
		state := a.State(0)
		ring, _ := state.PopDueTimer(time.Now().Add(1000 * time.Hour))
		ring.Due -= int64(1000 * time.Hour)
		state.RequeueFiring()
		k.Advance(maxAlarmDelay)
		if len(rang) != 1 {
			k.Errorf("got %d rings %v after it was due, want 1", len(rang), maxAlarmDelay)
		}
	})
}
