package raft

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/planner"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestStoresThatAreGoneAreForgotten: hosts come and go, each with a store of its own. One
// that still has a copy stays known.
func TestStoresThatAreGoneAreForgotten(t *testing.T) {
	for name, address := range map[string]func(id uint64) string{
		"new addresses": func(id uint64) string { return fmt.Sprintf("pod%d:1", id) },
		"one address":   func(id uint64) string { return fmt.Sprintf("pod%d:1", min(id, 2)) },
	} {
		t.Run(name, func(t *testing.T) {
			dr, now := newManualDriver(t, nil), time.Now()
			for id := uint64(1); id <= 100; id++ {
				m := clusterd.Member{Address: address(id), UID: id, Status: member.Up}
				m.Info.Meta = []member.Pair{{Key: ServiceName, Value: planner.FormatID(id)}}
				dr.handleView(now, viewChanged{clusterd.ViewActive{Members: []clusterd.Member{m}}, id})
				dr.setRoute(multiraft.Route{Epoch: id, Index: id, Primary: id, Replicas: []uint64{1, id}})
			}
			for what, got := range map[string]int{
				"hosts": len(dr.membership.ByID), "addresses": len(dr.membership.addresses()),
			} {
				if got > 3 {
					t.Errorf("got %d %s, want the one that is there and the two with a copy at most", got, what)
				}
			}
			if got := dr.Describe(0).Replicas; len(got) != 1 || got[0] != address(1) {
				t.Errorf("the first host has a copy still: got replicas %v, want %s", got, address(1))
			}
		})
	}
}
