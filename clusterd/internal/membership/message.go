package membership

import (
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/seedjoin/member"
)

// Message goes from one engine to another. It is immutable once handed over:
// several messages may share one body.
type Message struct {
	From     member.Node     // the sending incarnation
	To       member.Node     // the receiving incarnation; another one refuses it
	Identity member.Identity // the sender's cluster; foreign ones are refused
	Body     Body            // never nil
}

// The bodies of a [Message] and their parts: see package message.
type (
	Body        = message.Body
	Heartbeat   = message.Heartbeat
	Digest      = message.Digest
	Request     = message.Request
	Delta       = message.Delta
	Aside       = message.Aside
	Welcome     = message.Welcome
	Leg         = message.Leg
	Tally       = message.Tally
	Prepare     = message.Prepare
	Promise     = message.Promise
	Accept      = message.Accept
	Ack         = message.Ack
	Known       = message.Known
	Lack        = message.Lack
	Refusal     = message.Refusal
	Commit      = message.Commit
	Pending     = message.Pending
	Poll        = message.Poll
	Vouch       = message.Vouch
	PingRequest = message.PingRequest
	PingAck     = message.PingAck
	Gone        = message.Gone
	Ended       = message.Ended
	Recovered   = message.Recovered
	Page        = message.Page
)
