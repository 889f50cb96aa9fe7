package clusterd

import (
	"errors"

	"github.com/pando-go/pando/clusterd/internal/membership/core"
)

// lossService is the control message with which a leaving member reports that its leave has lost something. It has
// no details, because those may name entities.
const lossService = "$lost"

// handOffError returns what a leave has lost so far. The loop calls it while no phase runs.
func (n *Node) handOffError() error {
	errs := []error{n.unfinishedErr, n.unsentErr, n.budget.Loss()}
	for _, a := range n.attached {
		if s, ok := a.service.(core.EntityHost); ok {
			errs = append(errs, s.HandOffError())
		}
	}
	return errors.Join(errs...)
}

// announceLoss lets an operator who waits for the leave learn of a loss from any member. Called by the loop.
func (n *Node) announceLoss() {
	if n.handOffError() == nil {
		return
	}
	n.budget.NoteLossOf(n.address, n.self().UID)
	for _, m := range n.otherUpMembers() {
		n.ServiceHandle().Post(m.Node, lossService, nil)
	}
}
