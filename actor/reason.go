package actor

import (
	"context"
	"errors"
	"fmt"
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor/internal/actorpb"
	"github.com/pando-go/pando/actor/proclimit"
)

// reasons maps the reasons on the wire to sentinels, in the order in which they are tried.
var reasons = [...]struct {
	wire actorpb.Reason
	err  error
}{
	{actorpb.Reason_REASON_NO_ACTOR, ErrNoActor},
	{actorpb.Reason_REASON_STOPPED, ErrStopped},
	{actorpb.Reason_REASON_MAILBOX_FULL, ErrMailboxFull},
	{actorpb.Reason_REASON_NODE_REMOVED, ErrNodeRemoved},
	{actorpb.Reason_REASON_TIMEOUT, ErrTimeout},
	{actorpb.Reason_REASON_MESSAGE_TYPE, ErrMessageType},
	{actorpb.Reason_REASON_NOT_PORTABLE, ErrNotPortable},
	{actorpb.Reason_REASON_UNKNOWN_KIND, ErrUnknownKind},
	{actorpb.Reason_REASON_NAME_TAKEN, ErrNameTaken},
	{actorpb.Reason_REASON_NOT_EXPOSED, ErrNotExposed},
}

// refusal is what an asker gets when its ask was not delivered.
func refusal(reason error) *actorpb.Failure {
	answered := errors.Is(reason, ErrAnswerLost)
	for _, r := range reasons {
		if errors.Is(reason, r.err) {
			f := &actorpb.Failure{Reason: r.wire, Answered: answered}
			if reason != r.err {
				f.Text = reason.Error()
			}
			return f
		}
	}
	return &actorpb.Failure{Reason: actorpb.Reason_REASON_OTHER, Text: fmt.Sprint(reason), Answered: answered}
}

// behaviorFailure is what an asker gets when the behavior failed or called Fail.
func behaviorFailure(asker *pa.PID, err error) *actorpb.Failure {
	// Sprint recovers if Error panics, as it may for a nil pointer in an error.
	out := &actorpb.Failure{Reason: actorpb.Reason_REASON_FAILED, Text: fmt.Sprint(err)}
	_ = safeCall(func() error { // Unwrap may panic too, and the asker still needs an answer
		if f, ok := errors.AsType[*Failure](err); ok {
			out.Code = f.Code
		} else if _, ack := Acknowledgement(asker); ack && errors.Is(err, context.Canceled) {
			out.Code = CodeCanceled
		}
		return nil
	})
	return out
}

// reportLostAnswer tells an asker that its answer cannot be delivered. If the answer is a
// failure, it is sent again with a shortened text. The result is then true, since nothing is
// lost.
func (s *System) reportLostAnswer(to *pa.PID, answer any, reason error) bool {
	if !isAsker(to) || !errors.Is(reason, ErrNotPortable) && !errors.Is(reason, ErrMailboxFull) {
		return false
	}
	f, failed := answer.(*actorpb.Failure)
	if !failed {
		f = refusal(fmt.Errorf("%w: %w", ErrAnswerLost, reason))
	}
	short := &actorpb.Failure{Reason: f.Reason, Answered: f.Answered, Code: proclimit.Shorten(f.Code), Text: proclimit.Shorten(f.Text)}
	if failed && short.Code == f.Code && short.Text == f.Text {
		return false // it was tried
	}
	s.send(s.localizeAsker(to), short)
	return failed
}

// asError is the inverse of refusal and behaviorFailure.
func asError(ref string, f *actorpb.Failure) error {
	if f.GetReason() == actorpb.Reason_REASON_FAILED {
		return &Failure{Code: f.GetCode(), Text: f.GetText()}
	}
	for _, r := range reasons {
		if r.wire == f.GetReason() {
			err := r.err
			if err == ErrTimeout {
				err = errAskTimeout
			}
			if f.GetAnswered() {
				err = fmt.Errorf("%w: %w", ErrAnswerLost, err)
			}
			return &AskError{Ref: ref, Err: withText(err, f.GetText())}
		}
	}
	if f.GetAnswered() {
		return &AskError{Ref: ref, Err: withText(ErrAnswerLost, f.GetText())}
	}
	return &AskError{Ref: ref, Err: errors.New(f.GetText())}
}

// reasonError matches a sentinel but has a more specific text.
type reasonError struct {
	text string
	err  error
}

func (e *reasonError) Error() string { return e.text }
func (e *reasonError) Unwrap() error { return e.err }

// Is matches the error of a service, such as sharding.ErrNobody, of which only the sentinel
// and the words reach an asker.
func (e *reasonError) Is(target error) bool {
	for _, r := range reasons {
		if errors.Is(e.err, r.err) && errors.Is(target, r.err) {
			return strings.HasPrefix(e.text, target.Error())
		}
	}
	return false
}

func withText(err error, text string) error {
	if text == "" || text == err.Error() {
		return err
	}
	return &reasonError{text, err}
}

// IsRefusal reports whether a reply is a notice that the request failed or was not delivered.
// Package remote admits these small replies even to a full queue, so that the caller stops waiting.
//
// It is for Pando's own packages.
func IsRefusal(answer any) bool {
	switch answer.(type) {
	case *actorpb.Failure, *pa.DeadLetterResponse:
		return true
	}
	return false
}
