// Package queuedwork lets a leaving node wait until its actors have finished the work that is queued for them.
package queuedwork

import (
	"context"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/leavetime"
)

// guardian is the process that package actor registers under guardianID.
type guardian interface{ AwaitQueues(context.Context) error }

// stoppingGuardian is the same process.
type stoppingGuardian interface {
	StopStoppers(context.Context) (bool, error)
}

const guardianID = "$guardian"

// Await waits until the actors of sys, which include in-memory entities and their children, have handled their
// queued and stashed messages, and answered the asks that wait for Go or AskThen. The actors keep running. It
// returns an error if that takes more than a share of the leave's remaining time, or ctx ends.
func Await(ctx context.Context, sys *actor.System, share leavetime.Share) error {
	budget := leavetime.Of(sys)
	ctx, cancel := budget.WithTimeout(ctx, budget.Timeout(), share)
	defer cancel()
	process, _ := sys.Proto().ProcessRegistry.GetLocal(guardianID)
	return process.(guardian).AwaitQueues(ctx)
}

// StopStoppers gracefully stops the spawned actors that have a Stopped method, and reports whether there were any. It
// returns an error if they leave work unfinished, take more than a share of the leave's remaining time, or ctx ends.
func StopStoppers(ctx context.Context, sys *actor.System, share leavetime.Share) (found bool, err error) {
	budget := leavetime.Of(sys)
	ctx, cancel := budget.WithTimeout(ctx, budget.Timeout(), share)
	defer cancel()
	process, _ := sys.Proto().ProcessRegistry.GetLocal(guardianID)
	return process.(stoppingGuardian).StopStoppers(ctx)
}
