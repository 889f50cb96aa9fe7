package actor

import pa "github.com/asynkron/protoactor-go/actor"

// postTerminated queues t behind the messages of the actor that has stopped. Any goroutine may call it.
func (c *core) postTerminated(t *pa.Terminated) {
	switch e := c.entity(); {
	case e == nil:
		c.postUser((*queuedTerminated)(t))
	case t.Who == nil || c.sys.isLocal(t.Who):
		e.PostBehindTells((*queuedTerminated)(t), "")
	default:
		e.PostBehindTells((*queuedTerminated)(t), t.Who.Address)
	}
}

// postFrom is post for an answer that stays behind the tells of a node.
func (a *askContinuation) postFrom(node string, answer any) {
	if e := a.core.entity(); e != nil {
		a.answer = answer
		e.PostBehindTells(a, node)
	} else {
		a.post(answer)
	}
}

// The router of entities finds this method by type assertion.
var _ interface{ CarriesReply() } = (*askContinuation)(nil)

// CarriesReply distinguishes the message from the result of Go.
func (*askContinuation) CarriesReply() {}
