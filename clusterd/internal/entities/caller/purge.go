package caller

import (
	"bytes"
	"cmp"
	"context"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Purge removes all parts of an entity, and returns nil once they are gone.
func (c *Caller) Purge(ctx context.Context, key shardstate.Key) (failure *durablepb.Outcome) {
	if err := cmp.Or(typed.CheckName(typed.DeclaredName(key.Kind)), typed.CheckPurgeable(key.Kind), typed.CheckText("entity id", key.ID)); err != nil {
		return typed.BadCall(err)
	}
	if outcome := c.Call(ctx, Request{Kind: key.Kind, ID: key.ID, Method: typed.PurgeMethod}); outcome.Status != durablepb.Outcome_OK {
		return outcome
	}
	return c.awaitPurge(ctx, key)
}

// awaitPurge waits for the end of a purge, as long as that advances.
func (c *Caller) awaitPurge(ctx context.Context, key shardstate.Key) (failure *durablepb.Outcome) {
	var progress []byte
	var deadline time.Time
	for pause := minPause; ; pause = min(2*pause, maxPause) {
		switch status := c.retry(ctx, Request{Kind: key.Kind, ID: key.ID, Method: typed.PurgeQuery, Query: true, FromTurn: true}); {
		case status.Status != durablepb.Outcome_OK:
			return typed.Errorf(durablepb.Outcome_UNKNOWN, "the purge has begun, but may not have finished: %s", status.Text)
		case len(status.Result) == 0:
			return nil
		case !bytes.Equal(status.Result, progress):
			progress, deadline = status.Result, time.Now().Add(typed.MaxCallTime)
		case !time.Now().Before(deadline):
			in, _ := typed.DecodeInvocation(progress)
			return typed.Errorf(durablepb.Outcome_UNKNOWN, "the purge continues in the background, and has yet to remove the entity's %v", shardstate.Parts(in.Purge.GetPending()))
		}
		sleep(ctx, pause, 0, deadline)
	}
}
