package sharding

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/seedjoin/member"
)

const (
	// joinGrace is how long the last host of a kind waits for a successor that is not yet a member. A
	// node that has just started needs several round trips to become one.
	joinGrace     = 500 * time.Millisecond
	successorPoll = 10 * time.Millisecond
	stopPoll      = time.Millisecond
)

var (
	_ core.Finisher   = (*service)(nil)
	_ core.EntityHost = (*service)(nil)
)

// FinishWork keeps the last host of a kind Up while another host is joining, so that the states can
// move there. It runs on its own goroutine.
func (s *service) FinishWork(ctx context.Context) {
	s.stopsGracefully.Store(true)
	s.tokens.BeginLeave()
	for began := time.Now(); s.awaitsSuccessor(time.Since(began) < joinGrace); {
		select {
		case <-time.After(successorPoll):
		case <-ctx.Done():
			return
		}
	}
}

// StopEntities implements core.EntityHost. It polls, because only the node's goroutine may wait on the tokens.
func (s *service) StopEntities(ctx context.Context) bool {
	s.halted.Store(true)
	s.tokens.Halt()
	for s.tokens.Running.Load() > 0 {
		select {
		case <-time.After(stopPoll):
		case <-ctx.Done():
			return false
		}
	}
	return true
}

var errUnconfirmed = errors.New("sharding: messages may be lost or out of order, because they were still under way when the leave ran out of time; raise LeaveTimeout")

// HandOffError implements core.EntityHost.
func (s *service) HandOffError() error {
	if !s.stopsGracefully.Load() {
		return nil
	}
	errs := []error{s.tokens.SnapshotError(), s.tokens.LeaveError(), s.tokens.ChildrenError(), s.last.err}
	if s.tokens.TimedOut() || s.unconfirmed.Load() {
		errs = append(errs, errUnconfirmed)
	}
	return errors.Join(errs...)
}

func (s *service) awaitsSuccessor(inGrace bool) bool {
	if s.tokens.View().Shutdown {
		return false
	}
	members, self := s.node.View().Members, s.self()
	if s.tokens.Saves() && slices.ContainsFunc(members, func(m clusterd.Member) bool { return m.Status == member.Leaving }) {
		inGrace = false // the last saves may need that member's replicas, and it waits only for members that leave too
	}
	hasOtherHost := func(kind string, statuses ...member.Status) bool {
		return slices.ContainsFunc(members, func(m clusterd.Member) bool {
			return m.Node != self && m.Reachable && slices.Contains(statuses, m.Status) && slices.Contains(m.Info.Kinds, kind)
		})
	}
	return slices.ContainsFunc(s.tokens.KindsToHandOff(), func(kind string) bool {
		return !hasOtherHost(kind, member.Up) && (inGrace || hasOtherHost(kind, member.Joining, member.WeaklyUp))
	})
}
