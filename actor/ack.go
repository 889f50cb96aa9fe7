package actor

import (
	"strconv"
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/emptypb"
)

// ackSuffix ends the id of an asker that wants an acknowledgement.
const ackSuffix = "!"

// CodeCanceled is the [Failure.Code] of an ask made with [Envelope.Ack] whose behavior failed with
// context.Canceled and did not set a code. It means that the work was interrupted rather than
// rejected.
const CodeCanceled = "actor.canceled"

// Ack requests an acknowledgement: if the actor handles the message without replying, the ask
// completes with an *emptypb.Empty. A stashed message counts as handled only after it is unstashed.
// If the actor takes a [Replier], the ask completes when the Replier is used.
func (e Envelope) Ack() Envelope {
	e.ack = true
	return e
}

// replyTarget returns where the answer to e goes, given its correlation id.
func (e Envelope) replyTarget(corr uint64) replyTarget {
	if !e.ack {
		return replyTarget{corr: corr}
	}
	pid := askerPID(corr)
	pid.Id += ackSuffix
	return replyTarget{asker: pid}
}

// correlationOf reads the correlation of an asker's id; 0 if there is none.
func correlationOf(id string) uint64 {
	corr, _ := strconv.ParseUint(strings.TrimSuffix(id, ackSuffix), 36, 64)
	return corr
}

// Acknowledgement returns the reply to send when a message was handled without an explicit reply, and
// reports whether the caller requested one with [Envelope.Ack].
//
// It is for Pando's own packages.
func Acknowledgement(asker *pa.PID) (answer any, wanted bool) {
	if isAsker(asker) && strings.HasSuffix(asker.Id, ackSuffix) {
		return &emptypb.Empty{}, true
	}
	return nil, false
}

// isAck reports whether answer is an acknowledgement. A late one is not a dead letter.
func isAck(id string, answer any) bool {
	_, ok := answer.(*emptypb.Empty)
	return ok && strings.HasSuffix(id, ackSuffix)
}

// acknowledge is called when the current message was handled and its asker still waits. If the
// behavior took the Replier, its answer serves as the acknowledgement.
func (c *core) acknowledge() {
	if c.x != nil && c.x.forwardedAsker != nil && c.x.forwardedAsker == c.replyTo.asker {
		c.x.forwardedAsker = nil // the message may come back
		return
	}
	if answer, wanted := Acknowledgement(c.replyTo.asker); wanted && c.replyTo.replier == nil {
		c.replyTo.reply(c, answer)
	}
}
