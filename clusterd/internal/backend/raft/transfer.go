package raft

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// Transfer makes the node at an address the shard's primary. It may be called from any goroutine.
func (dr *Driver) Transfer(ctx context.Context, shard int, to string) error {
	for {
		if dr.Describe(shard).Primary == to {
			return nil
		}
		done := make(chan error, 1)
		dr.put(transferRequest{shard, to, done})
		select {
		case err := <-done:
			if err != nil {
				return err
			}
		case <-ctx.Done():
			return ctx.Err()
		case <-dr.quit:
			return entities.ErrStopped
		}
		if err := dr.awaitPrimary(ctx, shard, to); err != nil {
			return err
		}
	}
}

// transferPoll is how often Transfer checks the shard's route.
const transferPoll = 5 * time.Millisecond

// awaitPrimary waits until a node is the primary, or until the request should be repeated.
func (dr *Driver) awaitPrimary(ctx context.Context, shard int, to string) error {
	timer := time.NewTicker(transferPoll)
	defer timer.Stop()
	for end := time.Now().Add(dr.cfg.Timing.Retry); time.Now().Before(end); {
		select {
		case <-timer.C:
			if dr.Describe(shard).Primary == to {
				return nil
			}
		case <-ctx.Done():
			return ctx.Err()
		case <-dr.quit:
			return entities.ErrStopped
		}
	}
	return nil
}

// handleTransfer checks a request and passes it to the coordinator.
func (dr *Driver) handleTransfer(now time.Time, in transferRequest) error {
	coordinator, ok := dr.membership.Coordinator()
	route := dr.routes.Route(in.shard)
	for _, h := range dr.membership.Hosts {
		switch {
		case h.Node.Address != in.to || h.Leaving || !ok:
		case h.Standby:
			return ErrStandby
		case slices.Contains(dr.membership.Unfit, h.ID):
			return fmt.Errorf("%w while it lacks stored types, its clock is wrong or its store is unreadable", ErrStandby)
		case route.Index > 0 && !slices.Contains(route.Replicas, h.ID) && !slices.Contains(route.Learners, h.ID):
			return ErrNoReplica // the planner would ignore it
		case coordinator.ID == dr.self:
			dr.planner.Pin(in.shard, h.ID)
			dr.replan(now)
			return nil
		default:
			dr.sendControl(coordinator.Node, &durablepb.Packet{Body: &durablepb.Packet_Move{Move: &durablepb.Move{Shard: uint32(in.shard), To: h.ID}}})
			return nil
		}
	}
	return ErrNoReplica
}
