package actor

import (
	"strconv"
	"strings"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/types/known/emptypb"
)

// ackMark ends the id of an asker who wants to know that its message was handled.
const ackMark = "!"

// Ack has the ask end also when the actor has handled the message without an answer: with
// an *emptypb.Empty. A message that was stashed is handled when it comes out again, and one
// whose [Replier] was taken when that answers. A node of the first release tells nothing.
func (e Envelope) Ack() Envelope {
	e.ack = true
	return e
}

// asker is who waits for the answer to e under a correlation.
func (e Envelope) asker(corr uint64) question {
	if !e.ack {
		return question{corr: corr}
	}
	pid := askerPID(corr)
	pid.Id += ackMark
	return question{asker: pid}
}

// corrOf reads the correlation of an asker's id; 0 if there is none.
func corrOf(id string) uint64 {
	corr, _ := strconv.ParseUint(strings.TrimSuffix(id, ackMark), 36, 64)
	return corr
}

// Acknowledgement returns what to answer an asker whose message was handled without an
// answer; false if that is to get none. For services that handle messages themselves.
func Acknowledgement(asker *pa.PID) (answer any, wanted bool) {
	if isAsker(asker) && strings.HasSuffix(asker.Id, ackMark) {
		return &emptypb.Empty{}, true
	}
	return nil, false
}

// isAck tells an acknowledgement, which nobody misses who does not wait for it any more.
func isAck(id string, answer any) bool {
	_, ok := answer.(*emptypb.Empty)
	return ok && strings.HasSuffix(id, ackMark)
}

// acknowledge is called when the message in hand was handled and somebody still waits. Who
// has taken the Replier says by the answer when that is so.
func (c *core) acknowledge() {
	if c.x != nil && c.x.passed != nil && c.x.passed == c.asked.asker {
		c.x.passed = nil // the message may come back
		return
	}
	if answer, wanted := Acknowledgement(c.asked.asker); wanted && c.asked.rep == nil {
		c.asked.reply(c, answer)
	}
}
