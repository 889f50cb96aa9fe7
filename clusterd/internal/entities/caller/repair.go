package caller

import (
	"context"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

// Dump returns a page of an entity's records, which cover all [shardstate.Parts] but the stored replies. It
// does not wait for a running turn.
func (c *Caller) Dump(ctx context.Context, key shardstate.Key, r *durablepb.DumpRequest) (page *durablepb.DumpPage, failure *durablepb.Outcome) {
	outcome := c.Call(ctx, Request{Kind: key.Kind, ID: key.ID, Method: typed.DumpQuery, Data: shardstate.Marshal(r), Query: true, FromTurn: true})
	if outcome.Status != durablepb.Outcome_OK {
		return nil, outcome
	}
	page = new(durablepb.DumpPage)
	if err := proto.Unmarshal(outcome.Result, page); err != nil {
		return nil, typed.Failed(err)
	}
	return page, nil
}

// EditableState returns an entity's state as JSON. It does not wait for a running turn.
func (c *Caller) EditableState(ctx context.Context, key shardstate.Key) (s inspect.EditableState, failure *durablepb.Outcome) {
	outcome := c.Call(ctx, Request{Kind: key.Kind, ID: key.ID, Method: typed.StateQuery, Query: true, FromTurn: true})
	if outcome.Status != durablepb.Outcome_OK {
		return s, outcome
	}
	header, state, err := typed.SplitHeader[inspect.StateHeader](outcome.Result)
	if err != nil {
		return s, typed.Failed(err)
	}
	return inspect.EditableState{StateHeader: header, State: string(state)}, nil
}

// PreviewRepair checks a repair without waiting for a running turn. The result describes its effect.
func (c *Caller) PreviewRepair(ctx context.Context, key shardstate.Key, r typed.Repair) *durablepb.Outcome {
	return c.Call(ctx, Request{Kind: key.Kind, ID: key.ID, Method: typed.PreviewQuery, Data: typed.JoinHeader(r, r.State), Query: true, FromTurn: true})
}

// Repair checks and applies a repair in one turn.
func (c *Caller) Repair(ctx context.Context, key shardstate.Key, r typed.Repair) *durablepb.Outcome {
	return c.Call(ctx, Request{Kind: key.Kind, ID: key.ID, Method: typed.RepairMethod, Data: typed.JoinHeader(r, r.State)})
}
