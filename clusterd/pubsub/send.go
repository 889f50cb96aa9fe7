package pubsub

import (
	"cmp"
	"errors"
	"fmt"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
)

// largeMessage is the size in memory below which no message exceeds the transport's limit, which is at least 1 MiB.
// JSON takes up to six bytes for each byte of a string.
const largeMessage = 1 << 20 / 8

// sendQueue is package remote's process for the actors of another node.
type sendQueue interface {
	// TrySend queues a message, or returns why not, without a dead letter.
	TrySend(to *pa.PID, msg any) error
}

// transport is the process that package remote registers under transportID.
type transport interface {
	// CheckMessage encodes a message, and returns why it could not be sent to any node, or nil.
	CheckMessage(msg any) error
}

const transportID = "$transport"

// broadcast sends a message to the mediators of other nodes, and returns the first error.
func (h *mediator) broadcast(nodes []*pa.PID, m any) (err error) {
	for _, node := range nodes {
		if err = cmp.Or(err, h.send(node, m)); errors.Is(err, actor.ErrNotPortable) {
			break
		}
	}
	return err
}

// send queues a message for the mediator of another node. It returns ErrNotPortable in place of a dead letter, and
// ErrMailboxFull in addition to one. A node that is gone has no subscribers, so that is no error.
func (h *mediator) send(to *pa.PID, m any) (err error) {
	process, _ := h.sys.Proto().ProcessRegistry.Get(to)
	if queue, ok := process.(sendQueue); ok {
		if err = queue.TrySend(to, m); err == nil || errors.Is(err, actor.ErrNotPortable) {
			return err
		}
	}
	h.sys.Proto().Root.Send(to, m) // the transport counts it and makes the dead letter
	if errors.Is(err, actor.ErrMailboxFull) {
		return fmt.Errorf("subscribers on %s may miss the message: %w", to.Address, err)
	}
	return nil
}

// checkMessage returns ErrNotPortable if a message could not be sent to another node.
func (h *mediator) checkMessage(m any) error {
	process, _ := h.sys.Proto().ProcessRegistry.GetLocal(transportID)
	if t, ok := process.(transport); ok {
		return t.CheckMessage(pa.UnwrapEnvelopeMessage(m))
	}
	return nil
}

// mayBeTooLarge reports whether a message is worth checking although it stays on this node, so that the mistake
// does not wait for the second one.
func mayBeTooLarge(m any) bool { return topics.SizeOf(pa.UnwrapEnvelopeMessage(m)) >= largeMessage }
