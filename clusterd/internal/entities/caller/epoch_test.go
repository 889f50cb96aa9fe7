package caller

import (
	"context"
	"slices"
	"testing"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
)

func TestDetachedCallKeepsItsEpochWhenTheRunEnds(t *testing.T) {
	sys, err := actor.NewSystem(actor.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer sys.Close(context.Background())
	ctx, endRun := WithEpoch(t.Context(), sys, 7)
	defer endRun()
	var epochs []int64
	shard := inbox.Func(func(_ *pa.PID, envelope any) {
		_, call, sender := pa.UnwrapEnvelope(envelope)
		outcome := &durablepb.Outcome{Status: durablepb.Outcome_OK}
		if epochs = append(epochs, call.(*durablepb.Call).Epoch); len(epochs) == 1 {
			endRun()
			outcome = typed.Refused("the shard is moving")
		}
		sys.Proto().Root.Send(sender, &durablepb.Reply{Outcome: outcome})
	})
	sys.Proto().ProcessRegistry.RegisterAddressResolver(func(pid *pa.PID) (pa.Process, bool) {
		return shard, pid.Address == actor.EntityAddress
	})
	outcome := Of(sys).Call(context.WithoutCancel(ctx), Request{Kind: "k", ID: "a"})
	if outcome.Status != durablepb.Outcome_OK || !slices.Equal(epochs, []int64{7, 7}) {
		t.Errorf("got %v with the epochs %v, want OK with [7 7]", outcome, epochs)
	}
}
