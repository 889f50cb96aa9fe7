package clusterd

import (
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/core"
	"github.com/pando-go/pando/clusterd/internal/inbox"
)

// packetLimit is how many received control packets may wait for the loop.
// Beyond it the newest are dropped: every control protocol repeats itself.
const packetLimit = 8192

// newInbox returns the loop's queue. A packet counts as one, a command as nothing: these
// are few.
func newInbox() *inbox.Inbox { return inbox.Limited(packetLimit) }

// What waits in it, beside what other files have.
type (
	// packet came from another node.
	packet struct {
		service string
		from    member.Node
		to      uint64 // the UID that this node had when it came
		payload []byte
	}
	// sendFailed is what became of a posted packet.
	sendFailed struct {
		service string
		from    uint64 // the UID that this node had when it posted
		to      member.Node
		payload []byte
		err     error
	}
	// command goes to the core; done receives its result.
	command struct {
		input core.Input
		done  chan<- error
	}
	leave   struct{}
	poked   struct{ service string }
	drained struct{ service string }
)
