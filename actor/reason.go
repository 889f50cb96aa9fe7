package actor

import (
	"errors"
	"fmt"
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor/internal/actorpb"
)

// reasons pairs what travels with what errors.Is finds, in the order in which
// they are tried.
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

// refusal is what an asker gets when its question was not delivered.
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

// failed is what an asker gets when the behavior said no.
func failed(err error) *actorpb.Failure {
	// Sprint outlives an Error that panics, as that of a nil pointer in an error does.
	out := &actorpb.Failure{Reason: actorpb.Reason_REASON_FAILED, Text: fmt.Sprint(err)}
	_ = guarded(func() error { // so may its Unwrap, and the asker must be told all the same
		if f, ok := errors.AsType[*Failure](err); ok {
			out.Code = f.Code
		}
		return nil
	})
	return out
}

// longestText is what is kept of a failure's text when all of it is too much for another node.
const longestText = 1024

// answerAnyway tells an asker that the answer cannot reach it. It reports whether that
// was a failure, which then goes with a text that can travel: nothing is lost.
func (s *System) answerAnyway(to *pa.PID, answer any, reason error) bool {
	if !isAsker(to) || !errors.Is(reason, ErrNotPortable) && !errors.Is(reason, ErrMailboxFull) {
		return false
	}
	f, failed := answer.(*actorpb.Failure)
	if !failed {
		f = refusal(fmt.Errorf("%w: %w", ErrAnswerLost, reason))
	}
	short := &actorpb.Failure{Reason: f.Reason, Answered: f.Answered, Code: portable(f.Code), Text: portable(f.Text)}
	if failed && short.Code == f.Code && short.Text == f.Text {
		return false // it was tried
	}
	s.send(s.comeHome(to), short)
	return failed
}

// portable is a text that any node can take.
func portable(text string) string {
	return strings.ToValidUTF8(text[:min(len(text), longestText)], "\uFFFD")
}

// asError is the asker's end of refusal and failed.
func asError(ref string, f *actorpb.Failure) error {
	if f.GetReason() == actorpb.Reason_REASON_FAILED {
		return &Failure{Code: f.GetCode(), Text: f.GetText()}
	}
	for _, r := range reasons {
		if r.wire == f.GetReason() {
			err := r.err
			if err == ErrTimeout {
				err = errLate
			}
			if f.GetAnswered() {
				err = fmt.Errorf("%w: %w", ErrAnswerLost, err)
			}
			return &AskError{Ref: ref, Err: explain(err, f.GetText())}
		}
	}
	return &AskError{Ref: ref, Err: errors.New(f.GetText())}
}

// reasonText is a sentinel in the words of who met it.
type reasonText struct {
	text string
	err  error
}

func (e *reasonText) Error() string { return e.text }
func (e *reasonText) Unwrap() error { return e.err }

// Is matches the error of a service, such as sharding.ErrNobody, of which only the sentinel
// and the words reach an asker.
func (e *reasonText) Is(target error) bool {
	for _, r := range reasons {
		if errors.Is(e.err, r.err) && errors.Is(target, r.err) {
			return strings.HasPrefix(e.text, target.Error())
		}
	}
	return false
}

func explain(err error, text string) error {
	if text == "" || text == err.Error() {
		return err
	}
	return &reasonText{text, err}
}

// IsRefusal tells an answer that stands for "not delivered" or "failed". It is small, and
// remote lets it pass where a queue is full: who asked must not wait for nothing.
func IsRefusal(answer any) bool {
	switch answer.(type) {
	case *actorpb.Failure, *pa.DeadLetterResponse:
		return true
	}
	return false
}
