package pubsub

import (
	"strconv"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/topicname"
	"github.com/pando-go/pando/clusterd/internal/topics"
)

// A mark keeps a client that switches gateways from receiving a message through both. The copy for
// the new gateway's other subscribers may still be in transit when the client resumes there. The same
// applies to an entity that subscribes again after a move.
//
// The row of a resumed subscription holds a mark: the time in Unix nanoseconds, strictly increasing
// on each node. A broadcast carries the receiving node's highest mark that the publisher knows, and
// skips subscriptions with a higher one. So a resumed subscription receives only what was published
// after it began, and by then the client ignores its former gateway.
//
// Zero means no mark.
type mark int64

func parseMark(text string) mark {
	n, _ := strconv.ParseInt(text, 36, 64) // malformed text is no mark
	return mark(n)
}

func (m mark) String() string { return strconv.FormatInt(int64(m), 36) }

// broadcastPID returns the PID for broadcasts to a node whose marks are known up to the given one.
func broadcastPID(address, topic string, known mark) *pa.PID {
	return mediatorPID(address, max(known, 1).String(), "", topic) // zero would skip nothing
}

var _ topics.Mediator = (*mediator)(nil)

// Resume implements topics.Mediator.
func (h *mediator) Resume(topic string, who actor.Ref[any]) error {
	if err := topicname.Check(topic, ""); err != nil {
		return err
	}
	return h.subscribe(subscription{topic: topic, ref: who.String()}, who.PID(), nil, true)
}

// addMark records the mark of a subscription that was just added to the group.
func (g *group) addMark(who *pa.PID, m mark, self string) {
	if g.localMarks == nil {
		g.localMarks, g.nodeMarks = map[string]mark{}, map[string]mark{}
	}
	if who.Address == self {
		g.localMarks[who.Id] = m
	} else {
		g.nodeMarks[who.Address] = max(g.nodeMarks[who.Address], m)
	}
}
