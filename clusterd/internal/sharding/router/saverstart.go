package router

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor/plainjson"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
)

// This file gives a saved entity its state: from a move, from the behavior that has failed, or from the copy.

// restore precedes the user's Started. The caller calls afterStarted if that succeeds, and then endStart in any case.
func (s *saver) restore(ctx context.Context, behavior any, isRestart bool) (afterStarted func(), err error) {
	s.touch()
	state := s.kind.StateOf(behavior)
	if err := s.copy.Accepts(state); err != nil {
		return nil, fmt.Errorf("saved: %T %w", behavior, err)
	}
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	kept := s.entity.state
	timers, inCopy := kept.GetTimers(), true
	if mustLoad(kept) {
		timers, err = s.load(ctx, state)
	} else {
		inCopy, err = s.takeOver(ctx, behavior, kept)
	}
	if err != nil {
		return nil, err
	}
	s.state = state
	afterStarted = s.entity.restoreAttachments(timers, isRestart || kept.GetType() == "")
	if inCopy {
		s.ledger.sums = s.current().sums
	}
	return afterStarted, nil
}

// mustLoad reports whether the copy counts, and not a snapshot, which may be nil. A snapshot without the field Saved
// is from a node that does not save the kind, and is newer than any copy.
func mustLoad(snapshot *shardpb.Entity) bool {
	return snapshot.GetType() == "" || snapshot.GetSaved() != nil && len(snapshot.GetSaved().GetTokens()) == 0
}

// load sets the state from the copy, if that has one, and returns the timers.
func (s *saver) load(ctx context.Context, state any) (timers []byte, err error) {
	s.ledger, s.frozen = ledger{}, nil
	var restored any
	err = s.claim(ctx, func(c Content) (err error) {
		if timers, restored = c.Timers, nil; c.State != nil {
			restored, err = s.copy.Decode(ctx, c.Version, c.State)
		}
		return err
	})
	if err == nil && restored != nil {
		s.kind.Saving.SetState(state, restored)
	}
	return timers, err
}

// claim makes the copy this run's, if accept returns nil for its content.
//
// The claim names the fence that was read while this node had its lease. One that arrives late, from an attempt
// that has timed out or a node that was paused, therefore cannot displace a newer run.
func (s *saver) claim(ctx context.Context, accept func(Content) error) error {
	for {
		c, fence, err := s.copy.Read(ctx)
		if err == nil && !s.entity.tokens.mayAct() {
			err = errLeaseLost
		}
		if err == nil {
			err = accept(c)
		}
		next := newLedger(nil, c.State != nil)
		if err == nil {
			err = s.copy.Claim(ctx, next.Token, fence, s.grace())
		}
		if err == nil {
			s.ledger, s.rewake = next, c.Timers != nil
			return nil
		} else if !errors.Is(err, ErrReplaced) {
			return fmt.Errorf("saved: load: %w", err)
		}
	}
}

// takeOver sets the state from a snapshot, and reports whether that is known to equal the copy.
func (s *saver) takeOver(ctx context.Context, behavior any, snapshot *shardpb.Entity) (inCopy bool, err error) {
	var data wrapperspb.BytesValue
	if snapshot.GetType() != movableType || proto.Unmarshal(snapshot.GetState(), &data) != nil {
		return false, fmt.Errorf("saved: the moved state is a %s, which Movable did not make", snapshot.GetType())
	}
	saved := snapshot.GetSaved()
	plain, hasLinks := plainjson.FlattenState(data.GetValue())
	restored, err := any(nil), errOnlyLinks
	if len(plain) > 0 {
		restored, err = s.copy.Decode(ctx, int(saved.GetVersion()), plain)
	}
	switch {
	case err == nil:
		s.kind.Saving.SetState(s.kind.StateOf(behavior), restored)
		if hasLinks || len(data.ProtoReflect().GetUnknown()) > 0 {
			s.restoreLinks(behavior, snapshot)
		}
	case saved != nil && !saved.GetUnstorable() || !s.restoreUnstorable(behavior, snapshot):
		if saved.GetUnstorable() { // no attempt would do better, so the next one loads the copy
			s.reportLoss(fmt.Errorf("%w, nor read by this program: %w", ErrUnstorable, err))
			s.abandon()
		}
		return false, fmt.Errorf("saved: moved state: %w", err)
	}
	switch {
	case s.ledger.Token != 0: // this run has had a behavior, or an attempt to start one
		return false, nil
	case saved == nil:
		return false, s.claim(ctx, func(Content) error { return nil })
	}
	s.ledger = newLedger(saved.GetTokens(), saved.GetStored())
	return saved.GetUnchanged(), nil
}

var errOnlyLinks = errors.New("it has a cycle, or is too large without its sharing")

// restoreLinks replaces the state that the copy has decoded with the one that has its sharing. Movable converts no
// versions, so a state of another version stays as a load would give it.
func (s *saver) restoreLinks(behavior any, snapshot *shardpb.Entity) {
	version, _, _ := s.encode(s.kind.StateOf(behavior))
	err := errors.New("it has another version")
	if from := int(snapshot.GetSaved().GetVersion()); from == 0 || from == version {
		err = restore(behavior, snapshot)
	}
	if q := s.entity.queue; err != nil {
		s.entity.tokens.log.Warn("moved state has copies in place of its shared values", "kind", q.slot.kind, "id", q.id, "error", err,
			"remedy", "restore the shared pointers and maps in Started")
	}
}

// restoreUnstorable lets Movable restore a state with a value that only it can encode, such as NaN. It reports whether
// that was the case. Movable converts no versions, and must not admit any other state that the copy has refused.
func (s *saver) restoreUnstorable(behavior any, snapshot *shardpb.Entity) bool {
	if restore(behavior, snapshot) != nil {
		return false
	}
	version, data, err := s.encode(s.kind.StateOf(behavior))
	from := int(snapshot.GetSaved().GetVersion())
	return cmp.Or(err, s.copy.Fits(Content{State: data})) != nil && (from == 0 || from == version)
}

// movableType is the type of a Movable's snapshot. A saved entity uses it too, so that it can move to a node that
// does not save its kind.
const movableType = "google.protobuf.BytesValue"

// endStart follows each attempt to start a behavior. s may be nil.
func (s *saver) endStart() {
	switch {
	case s == nil:
	case s.entity.started:
		s.frozen = nil
	default:
		s.state = nil // Started may have changed half of it
	}
}
