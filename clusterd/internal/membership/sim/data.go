package sim

import (
	"slices"

	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/member"
)

// A node may have data on its disk, which outlives its process. A node without data receives its cluster's,
// as it would from a durable service.

// SetData puts data on the disk of node id for its next start; "" wipes it.
func (s *Sim) SetData(id int, data string) {
	s.recordAction("data n%d %s", id, data)
	s.node(id).data = data
}

// SetNodeSeeds gives node id its own seed list for its next start.
func (s *Sim) SetNodeSeeds(id int, seeds ...int) {
	s.node(id).ownSeeds = nil
	for _, seed := range seeds {
		s.node(id).ownSeeds = append(s.node(id).ownSeeds, Address(seed))
	}
}

// storesFor returns the store identity of a disk with that data.
func storesFor(data string) seedjoin.Stores {
	if data == "" {
		return ""
	}
	return seedjoin.Stores("sim=" + data)
}

func infoWith(data string) member.Info {
	if data == "" {
		return member.Info{}
	}
	return member.Info{Meta: []member.Pair{{Key: core.StoresKey, Value: string(storesFor(data))}}}
}

// checkData checks that node n is in no cluster with other data than its own.
func (s *Sim) checkData(n *node, id member.Identity) {
	if id.IsZero() || n.data == "" {
		return
	}
	if kept, ok := s.oracle.data[id.Cluster]; ok && kept != n.data {
		s.fail("data", "%s has data %s, and is in a cluster that keeps %s", name(n.id), n.data, kept)
	}
	s.oracle.data[id.Cluster] = n.data
}

// copyClusterData gives a member the data of its cluster.
func (s *Sim) copyClusterData(n *node) {
	data, ok := s.oracle.data[n.seen.views.Identity.Cluster]
	if n.data != "" || !ok {
		return
	}
	n.data = data
	_ = s.step(n, core.SetStores{Stores: storesFor(data), Info: infoWith(data)}) // step records any error
}

// checkYield checks that no cluster with data ends in favour of one with other data.
func (s *Sim) checkYield(n *node, cause string) {
	if cause != causeDissolved {
		return
	}
	for _, address := range n.machine.RejoinState().Contacts { // the nodes that its members will join
		if to := s.node(idOf(address)); dataDiffers(n, to) {
			s.fail("data", "%s gives up a cluster that keeps %s for that of %s, which keeps %s", name(n.id), n.data, name(to.id), to.data)
		}
	}
}

// nodesByData groups the running nodes by their data. It returns nil if there are fewer than two groups.
func (s *Sim) nodesByData() [][]int {
	var kept []string
	var sides [][]int
	for _, n := range s.live(nil) {
		if n.data == "" {
			continue
		}
		i := slices.Index(kept, n.data)
		if i < 0 {
			i, kept, sides = len(kept), append(kept, n.data), append(sides, nil)
		}
		sides[i] = append(sides[i], n.id)
	}
	if len(sides) < 2 {
		return nil
	}
	return sides
}

// finishByData implements Finish for coexisting clusters with different data. Each must converge
// separately.
func (s *Sim) finishByData(sides [][]int) {
	for _, side := range sides {
		if what := s.whyNotCalm(side...); what != "" && s.mustConverge(side...) {
			s.fail("I8", "of those with data %s: %s", s.node(side[0]).data, what)
		}
	}
}

// runsWithOtherData reports whether o runs and keeps other data than n.
func (s *Sim) runsWithOtherData(n, o *node) bool { return o.running() && dataDiffers(n, o) }

func dataDiffers(n, o *node) bool { return n.data != "" && o.data != "" && n.data != o.data }
