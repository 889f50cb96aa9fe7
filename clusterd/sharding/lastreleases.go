package sharding

import (
	"context"
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
)

// A moving entity takes its mailbox along. If no host of its kind stays, nobody would handle those messages. So
// a leaving node postpones the first release of such slots until its actors have finished their queued work.

// lastReleases is the state of that wait. It is owned by the node's goroutine.
type lastReleases struct {
	postponed []placement.Release
	result    chan error // nil until the wait begins
	cancel    context.CancelFunc
	ended     bool
	err       error // the result
}

// postponeRelease reports whether it has kept a release for later.
func (s *service) postponeRelease(a placement.Release) bool {
	l := &s.last
	if l.ended || s.halted.Load() || s.tokens.View().Hosted(a.Kind) {
		return false
	}
	if _, entities := s.tokens.Count(a.Kind); entities == 0 {
		return false
	}
	l.postponed = append(l.postponed, a)
	if l.result == nil {
		var ctx context.Context
		ctx, l.cancel = context.WithCancel(context.Background())
		result := make(chan error, 1)
		l.result = result
		go func() {
			sys := s.node.System()
			budget := leavetime.Of(sys)
			ctx, cancel := budget.WithTimeout(ctx, budget.Timeout(), leavetime.Half)
			defer cancel()
			result <- sys.ServiceHandle().AwaitQueues(ctx)
			s.node.Poke(serviceName)
		}()
	}
	return true
}

// resumeReleases applies the postponed releases if the wait has ended.
func (s *service) resumeReleases() {
	l := &s.last
	if l.ended || len(l.result) == 0 {
		return
	}
	if l.end(); l.err != nil {
		s.log.Warn("leaving with unfinished work", "error", l.err, "remedy", "raise LeaveTimeout")
	}
	for _, a := range l.postponed {
		s.apply(a)
	}
	l.postponed = nil
}

// end cancels the wait, if there is one, and takes its result.
func (l *lastReleases) end() {
	if l.result == nil || l.ended {
		return
	}
	l.cancel()
	l.ended = true
	if err := <-l.result; err != nil {
		l.err = fmt.Errorf("sharding: no other host stays, and %w", err)
	}
}
