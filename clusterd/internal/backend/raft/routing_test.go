package raft

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/planner"
)

// A replica that cannot store its vote is alone in its new term. Once its disk has stalled, it must forward
// messages to the primary of the earlier term, because clients still call through it.
func TestStalledCandidateFollowsRoute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newTracedShard(t)
		dr := s.dr
		s.writeUntilIdle()
		dr.membership.ByID = map[uint64]planner.Host{7: {ID: 7, Node: member.Node{Address: "b:1", UID: 1}}}
		dr.setRoute(multiraft.Route{Epoch: s.term, Index: 1, Primary: 7})
		s.beginTerm(multiraft.Replica)
		dr.tick(time.Now())
		if got := dr.groups.Primary(0); got != "" {
			t.Errorf("during the election, messages go to %q, want them to wait", got)
		}
		s.stallDisk()
		dr.tick(time.Now())
		if got := dr.groups.Primary(0); got != "b:1" {
			t.Errorf("during the stall, messages go to %q, want b:1", got)
		}
	})
}
