package durable

import (
	"errors"
	"fmt"
	"strings"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/internal/router"
)

// Errors of [Ask]. Each one that is not the behavior's own matches ErrNotDone or ErrUnknownOutcome,
// so an asker knows whether a retry can repeat an effect.
//
// Each error and its namesake in package sharding match each other. So do ErrNoPrimary and
// sharding.ErrNoHome.
var (
	// ErrNotDone: the message was not handled, and never will be. Ask again.
	ErrNotDone = errors.New("durable: the message was not handled")
	// ErrUnknownOutcome: the message may have been handled and its change may be
	// durable, or not: the primary was lost, or no answer came in time. It may also be handled
	// later, even after a read or another write. Retry a write only if the entity deduplicates it.
	ErrUnknownOutcome = errors.New("durable: it is unknown whether the message was handled")

	// ErrNoPrimary: the shard had no primary for too long, for instance since no
	// quorum of its group is reachable. Matches ErrNotDone.
	ErrNoPrimary = router.WithReason(router.ErrNoHome, fmt.Errorf("%w: its shard has no primary", ErrNotDone))
	// ErrFull: too many messages wait for the shard. Matches ErrNotDone.
	ErrFull = router.WithReason(router.ErrFull, fmt.Errorf("%w: too many wait for its shard", ErrNotDone))
	// ErrDiskFull: the disks of the shard's nodes have no room for more. Reads and deletions still
	// work. Matches ErrNotDone.
	ErrDiskFull = fmt.Errorf("%w: the disks of its shard are full", ErrNotDone)
	// ErrStopped: this node has stopped. Matches ErrNotDone.
	ErrStopped = router.WithReason(router.ErrStopped, fmt.Errorf("%w: the node has stopped", ErrNotDone))
	// ErrTooLarge: what a message changed does not fit into one command of 3 MiB.
	// Matches ErrNotDone.
	ErrTooLarge = fmt.Errorf("%w: its change is too large", ErrNotDone)
	// ErrBadID: the id is not 1 to 512 bytes of UTF-8, or the kind is not known
	// where the message arrived. Matches ErrNotDone.
	ErrBadID = router.WithReason(router.ErrBadID, fmt.Errorf("%w: the id is not 1 to 512 bytes of UTF-8, or the node of its shard does not host the kind", ErrNotDone))
)

// ErrForeignStore is logged, and reported in [Status], when this node's store belongs to another
// cluster's data. The node neither uses nor changes the store.
var ErrForeignStore = errors.New("durable: the store belongs to other data than the cluster's")

// codes are how an error travels to an asker on another node.
var codes = []struct {
	code string
	err  error
}{
	{"durable.no-primary", ErrNoPrimary},
	{"durable.full", ErrFull},
	{"durable.disk-full", ErrDiskFull},
	{"durable.stopped", ErrStopped},
	{"durable.bad-id", ErrBadID},
	{"durable.too-large", ErrTooLarge},
	{"durable.not-finalized", ErrNotFinalized},
	{"durable.not-done", ErrNotDone},
	{"durable.unknown-outcome", ErrUnknownOutcome},
}

// transient tells whether a message that has ended with err may be handled at another try.
func transient(err error) bool {
	return errors.Is(err, ErrNotDone) && !errors.Is(err, ErrTooLarge) && !errors.Is(err, ErrBadID)
}

// failure is the form in which an error travels.
func failure(err error) *actor.Failure {
	for _, c := range codes {
		if errors.Is(err, c.err) {
			return &actor.Failure{Code: c.code, Text: err.Error()}
		}
	}
	return &actor.Failure{Text: err.Error()}
}

// outcome puts an ask's error into the words of this package.
func outcome(err error) error {
	if err == nil {
		return nil
	}
	var f *actor.Failure
	var a *actor.AskError
	switch {
	case errors.As(err, &f):
		for _, c := range codes {
			if f.Code == c.code {
				if why, ok := strings.CutPrefix(f.Text, c.err.Error()); ok && why != "" {
					return fmt.Errorf("%w%s", c.err, why)
				}
				return c.err
			}
		}
	case errors.Is(err, actor.ErrClosed):
		return fmt.Errorf("%w: %w", ErrStopped, err)
	case errors.Is(err, actor.ErrAnswerLost):
		return fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
	case errors.As(err, &a):
		for _, never := range []error{actor.ErrNoActor, actor.ErrMailboxFull, actor.ErrNotPortable, actor.ErrMessageType} {
			if errors.Is(err, never) {
				return fmt.Errorf("%w: %w", ErrNotDone, err)
			}
		}
		return fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
	}
	return err
}
