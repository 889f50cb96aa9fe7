package clusterd

import (
	"context"
	"slices"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/seedjoin/member"
)

// In a cluster shutdown nothing moves, so a node that stopped its actors as soon as they were idle would miss what
// those of a busier node still send. The members therefore finish their queued work together, in rounds.

const (
	// finishedService is the control message with which a member ends a round. Its one byte is the round.
	finishedService = "$finished"
	// finishRounds is how often a message may pass from one member to another.
	finishRounds = 3
)

// finishedRound is the report of a member.
type finishedRound struct {
	by    member.Node
	round byte
}

// finishedRounds is the set of the reports that have arrived. It is safe for concurrent use.
type finishedRounds struct{ set sync.Map }

func (f *finishedRounds) add(by member.Node, payload []byte) {
	if len(payload) == 1 {
		f.set.Store(finishedRound{by, payload[0]}, nil)
	}
}

func (f *finishedRounds) has(by member.Node, round byte) bool {
	_, ok := f.set.Load(finishedRound{by, round})
	return ok
}

// finishTogether runs the rounds if the cluster is shutting down, in half of the remaining time. It does not fail for
// another member that is late, since that reports its own unfinished work.
func (n *Node) finishTogether(ctx context.Context) {
	if !n.hub.snapshot().Shutdown {
		return
	}
	rounds, cancel := n.budget.WithTimeout(ctx, n.cfg.LeaveTimeout, leavetime.Half)
	defer cancel()
	for round := range byte(finishRounds) {
		if rounds.Err() == nil && n.unfinishedErr == nil {
			n.awaitActors(ctx, leavetime.Half)
			_ = barrier.WaitWithReplies(rounds, n.sys) // flushSendQueues reports what remains
		}
		for _, m := range n.otherUpMembers() {
			n.ServiceHandle().Post(m.Node, finishedService, []byte{round})
		}
		inbox.Poll(rounds, func() bool {
			return !slices.ContainsFunc(n.otherUpMembers(), func(m Member) bool { return m.Reachable && !n.finished.has(m.Node, round) })
		})
	}
	if n.unfinishedErr == nil {
		n.awaitActors(ctx, leavetime.Half)
	}
}

func (n *Node) otherUpMembers() []Member {
	self := n.self()
	return slices.DeleteFunc(n.View().Members, func(m Member) bool { return m.Node == self || m.Status != member.Up })
}
