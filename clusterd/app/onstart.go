package app

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/seedjoin/member"
)

const (
	startupService = "app"
	startupReason  = "OnStart has not returned"
	healthPoll     = 20 * time.Millisecond
	slowStart      = 10 * time.Second
)

// startup runs Config.OnStart. It is a service of the node, so that probes, systemd, metrics and safe-to-stop
// all see that the node is not ready until OnStart has returned. It must be the last service that can wait.
type startup struct {
	onStart  func(context.Context, *clusterd.Node) error
	node     *clusterd.Node
	finished atomic.Bool
	failed   chan error
}

func newStartup(onStart func(context.Context, *clusterd.Node) error) *startup {
	return &startup{onStart: onStart, failed: make(chan error, 1)}
}

// begin calls OnStart in the background, and then next. If either fails, it makes the node leave.
// The caller must cancel ctx once the node has stopped.
func (s *startup) begin(ctx context.Context, next func() error) {
	ctx, cancel := context.WithCancel(ctx)
	returned := make(chan struct{})
	s.node.OnLeave(clusterd.BeforeLeave, "OnStart", func(limit context.Context) error {
		cancel()
		select {
		case <-returned:
			return nil
		case <-limit.Done():
			return errors.New("it ignores the cancellation of its context")
		}
	})
	go func() {
		err := s.run(ctx, next)
		s.failed <- err
		close(returned)
		if err != nil {
			_ = s.node.Close() // Run reports the first error
		}
	}()
}

// run returns nil if a stop interrupts the start.
func (s *startup) run(ctx context.Context, next func() error) (err error) {
	if !s.awaitReady(ctx) {
		return nil
	}
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic during the start: %v\n%s", p, debug.Stack())
		}
	}()
	log := s.node.System().Log()
	slow := time.AfterFunc(slowStart, func() { log.Info("the node is not ready until OnStart returns") })
	defer slow.Stop()
	err = s.onStart(ctx, s.node)
	switch {
	case ctx.Err() != nil:
		if err != nil && !errors.Is(err, context.Canceled) {
			log.Warn("OnStart failed while the node was stopping", "error", err)
		}
		return nil
	case err != nil:
		return fmt.Errorf("OnStart: %w", err)
	}
	err = next()
	s.finished.Store(err == nil)
	return err
}

// awaitReady waits until the node lacks nothing but OnStart. Healthy reports the first service that waits.
func (s *startup) awaitReady(ctx context.Context) bool {
	for ctx.Err() == nil && s.node.Ready(ctx) == nil {
		if waiting, ok := errors.AsType[*core.ServiceWaitingError](s.node.Healthy()); ok && waiting.Service == startupService {
			return true
		}
		time.Sleep(healthPoll)
	}
	return false
}

// err returns why the start has failed, or nil.
func (s *startup) err() error {
	select {
	case err := <-s.failed:
		return err
	default:
		return nil
	}
}

// Install implements clusterd.Service.
func (s *startup) Install(n *clusterd.Node) error {
	s.node = n
	return n.ServiceHandle().Attach(startupService, s)
}

var _ clusterd.Starting = (*startup)(nil)

// Waiting implements clusterd.Starting.
func (s *startup) Waiting() string {
	if s.finished.Load() {
		return ""
	}
	return startupReason
}

// The remaining methods implement clusterd.Attached for a service that has nothing to hand off.

func (s *startup) Leaving()                            { s.node.ServiceHandle().Drained(startupService) }
func (*startup) ViewActive(clusterd.ViewActive)        {}
func (*startup) Receive(member.Node, []byte)           {}
func (*startup) SendFailed(member.Node, []byte, error) {}
func (*startup) Fenced(bool)                           {}
func (*startup) Tick(time.Time) time.Time              { return time.Time{} }
func (*startup) Removed(context.Context) error         { return nil }
func (*startup) Stop(context.Context)                  {}
