package durable

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
)

// TestStoresThatAreGoneAreForgotten: hosts come and go, each with a store of its own. One
// that still has a copy stays known, and so does since when it is missed.
func TestStoresThatAreGoneAreForgotten(t *testing.T) {
	for name, address := range map[string]func(id uint64) string{
		"new addresses": func(id uint64) string { return fmt.Sprintf("pod%d:1", id) },
		"one address":   func(id uint64) string { return fmt.Sprintf("pod%d:1", min(id, 2)) },
	} {
		t.Run(name, func(t *testing.T) {
			sh, now := newStillHome(t).svc.shell, time.Now()
			for id := uint64(1); id <= 100; id++ {
				m := clusterd.Member{Node: member.Node{Address: address(id), UID: id}, Status: member.Up}
				m.Info.Meta = []member.Pair{{Key: serviceName, Value: formatID(id)}}
				sh.handleView(now, viewChanged{clusterd.ViewActive{Members: []clusterd.Member{m}}, id})
				current, _, _ := sh.currentPlacement()
				sh.candidates(now, current)
				sh.health.record(now, id, diskProblem{full: true})
				sh.rows[0] = multiraft.Row{Epoch: id, Index: id, Primary: id, Replicas: []uint64{1, id}}
			}
			for what, got := range map[string]int{
				"hosts": len(sh.membership.byID), "addresses": len(sh.addresses), "missed hosts": len(sh.planner.goneSince), "disks": len(sh.health.disks),
			} {
				if got > 3 {
					t.Errorf("got %d %s, want the one that is there and the two with a copy at most", got, what)
				}
			}
			if got := sh.row(0).Replicas; len(got) != 1 || got[0] != address(1) || sh.planner.goneSince[1] != now {
				t.Errorf("the first host has a copy still: got replicas %v, missed since %v, want %s and %v", got, sh.planner.goneSince[1], address(1), now)
			}
		})
	}
}
