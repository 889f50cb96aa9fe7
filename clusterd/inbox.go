package clusterd

import (
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/seedjoin/member"
)

// packetLimit is how many received control packets may wait for the loop.
// Beyond it the newest are dropped: every control protocol repeats itself.
const packetLimit = 8192

// newInbox returns the loop's queue. Only packets count against the limit; commands are few.
func newInbox() *inbox.Inbox { return inbox.Limited(packetLimit) }

// Items of the inbox. Others are declared beside their handlers.
type (
	// packet came from another node.
	packet struct {
		service string
		from    member.Node
		to      uint64 // the UID that this node had when it came
		payload []byte
	}
	// sendFailed reports that a posted packet was not delivered.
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
	leaveRequest   struct{}
	tickRequest    struct{ service string }
	serviceDrained struct{ service string }
)
