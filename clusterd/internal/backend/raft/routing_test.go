package raft

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/planner"
	"github.com/pando-go/pando/seedjoin/member"
)

// A replica that cannot store its vote is alone in its new term for as long as its disk fails. It must forward
// messages to the primary of the earlier term, because clients still call through it.
func TestCandidateFollowsRoute(t *testing.T) {
	for name, fault := range map[string]func(*tracedShard){
		"no known fault":  func(*tracedShard) {},
		"stalled disk":    (*tracedShard).stallDisk,
		"unwritable disk": func(s *tracedShard) { s.dr.step(time.Now(), diskStats{fullness: full, refuses: true}) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newTracedShard(t)
				dr := s.dr
				s.writeUntilIdle()
				dr.membership.ByID = map[uint64]planner.Host{
					7: {ID: 7, Node: member.Node{Address: "b:1", UID: 1}},
					8: {ID: 8, Node: member.Node{Address: "c:1", UID: 1}},
				}
				dr.setRoute(multiraft.Route{Epoch: s.term, Index: 1, Primary: 7})
				s.term++ // a primary that renews its term skips one, which the others may then use
				s.beginTerm(multiraft.Replica)
				fault(s)
				dr.tick(time.Now())
				if got := dr.groups.Primary(0); got != "b:1" {
					t.Errorf("messages go to %q, want b:1", got)
				}
				dr.mergeRoutes(time.Now(), []multiraft.Route{{Epoch: s.term - 1, Index: 1, Primary: 8}}, false)
				if got := dr.groups.Primary(0); got != "c:1" {
					t.Errorf("after an election among the others, messages go to %q, want c:1", got)
				}
			})
		})
	}
}
