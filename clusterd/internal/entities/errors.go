package entities

import (
	"errors"
	"fmt"
	"strings"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/node/sentinel"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// Package durable exports and documents these errors.
var (
	ErrNotDone        = errors.New("durable: the message was not handled")
	ErrUnknownOutcome = sentinel.Match(sentinel.ErrUnknownOutcome, errors.New("durable: it is unknown whether the message was handled"))
	ErrNoPrimary      = router.WithReason(router.ErrNoHome, fmt.Errorf("%w: its shard has no primary", ErrNotDone))
	ErrFull           = router.WithReason(router.ErrFull, fmt.Errorf("%w: too many wait for its shard", ErrNotDone))
	ErrDiskFull       = sentinel.Match(sentinel.ErrDiskFull, fmt.Errorf("%w: the disks of its shard are full", ErrNotDone))
	ErrMemoryFull     = sentinel.Match(sentinel.ErrMemoryFull, fmt.Errorf("%w: a node of its shard has reached its memory limit", ErrNotDone))
	ErrStopped        = router.WithReason(router.ErrStopped, fmt.Errorf("%w: the node has stopped", ErrNotDone))
	ErrTooLarge       = fmt.Errorf("%w: its change is too large", ErrNotDone)
	ErrBadID          = router.WithReason(router.ErrBadID, fmt.Errorf("%w: the id is not 1 to 512 bytes of UTF-8, or the node of its shard does not host the kind", ErrNotDone))
)

// codes are how an error travels to a caller on another node.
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
	{"durable.not-done", ErrNotDone},
	{"durable.unknown-outcome", ErrUnknownOutcome},
}

// transient tells whether a message that has ended with err may be handled at another try.
func transient(err error) bool {
	return errors.Is(err, ErrNotDone) && !errors.Is(err, ErrTooLarge) && !errors.Is(err, ErrBadID)
}

// lacksSpace reports whether err is a refusal for lack of disk space or memory.
func lacksSpace(err error) bool { return errors.Is(err, ErrDiskFull) || errors.Is(err, ErrMemoryFull) }

// failure is the form in which an error travels.
func failure(err error) *actor.Failure {
	for _, c := range codes {
		if errors.Is(err, c.err) {
			return &actor.Failure{Code: c.code, Text: err.Error()}
		}
	}
	return &actor.Failure{Text: err.Error()}
}

// Outcome puts an ask's error into the words of this package.
func Outcome(err error) error {
	if err == nil {
		return nil
	}
	var f *actor.Failure
	var a *actor.AskError
	switch {
	case errors.As(err, &f):
		for _, c := range codes {
			if f.Code == c.code {
				// ErrMemoryFull travels as ErrNotDone, because release 0.8.0 has no code for it.
				if c.err == ErrNotDone && strings.Contains(f.Text, ErrMemoryFull.Error()) {
					c.err = ErrMemoryFull
				}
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

// logError translates an error of the commit log, which may be nil.
func logError(err error) error {
	switch {
	case err == nil:
	case errors.As(err, new(commitlog.TooLargeError)):
		return fmt.Errorf("%w: %w", ErrTooLarge, err)
	case errors.Is(err, commitlog.ErrKeysFull):
		return fmt.Errorf("%w: %w", ErrFull, err)
	}
	return err
}
