package admin

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/seedjoin/member"
)

// This file derives the list of problems from an Overview. It is applied to the reports of all members
// for status and the page, and to a node's own report for its metrics.

// Problem describes a fault and its remedy.
type Problem struct {
	Member string `json:"member"` // "" if the problem affects the whole cluster
	Text   string `json:"text"`
	Remedy string `json:"remedy"`
	Urgent bool   `json:"urgent"` // false if it resolves itself, or does no harm yet
	// Code identifies the kind of problem, as in the metric pando_problems. Unlike Text, it is stable.
	Code string `json:"code"`
}

type problemList []Problem

func (l *problemList) add(c *health.Condition, member, text, remedy string) {
	*l = append(*l, Problem{Member: member, Text: text, Remedy: remedy, Urgent: c.Severity == health.Critical, Code: c.Code})
}

// problems lists urgent problems first, and within each group those of the whole cluster.
func problems(o Overview) []Problem {
	all := o.membershipProblems()
	if i := slices.IndexFunc(o.Nodes, func(n Report) bool { return n.OtherCluster != "" }); i >= 0 { // all reports agree
		all.add(health.SeparateCluster, "", o.Nodes[i].OtherCluster, yieldRemedy)
	}
	all = slices.Concat(all, o.shardProblems(), o.ringProblems())
	gone := o.Cluster.unreachable()
	for _, address := range gone {
		all.add(health.MembersUnreachable, address, "it is not responding: its process has exited or is paused, or the network is partitioned", o.unreachableRemedy())
	}
	for _, n := range o.Nodes {
		if !slices.Contains(gone, n.Address) {
			all = append(all, n.problems(o)...)
		}
	}
	behind := o.replicasBehind()
	for _, m := range o.Cluster.Members {
		if n := behind[m.Address]; n > 0 && m.Reachable {
			all.add(health.StoreReplicasBehind, m.Address, fmt.Sprintf("%d of its replicas are catching up", n), catchUpRemedy)
		}
	}
	slices.SortStableFunc(all, func(a, b Problem) int { return boolInt(b.Urgent) - boolInt(a.Urgent) })
	return all
}

func (o Overview) membershipProblems() (all problemList) {
	c := o.Cluster
	switch {
	case c.ShuttingDown:
		all.add(health.ShuttingDown, "", "the whole cluster is shutting down", "wait until all nodes have stopped, then start them again")
	case c.NoQuorum:
		all.add(health.QuorumLost, "", fmt.Sprintf("%s has no quorum because it cannot reach %s", c.Node, abbreviate(c.unreachable())), o.quorumRemedy())
	case !c.Converged && len(c.Members) > 0:
		all.add(health.ViewPending, "", "a new view is pending", "wait a few seconds; if it persists, run pandoctl status on other nodes to find unreachable members")
	}
	for _, l := range c.BrokenLinks {
		all.add(health.LinkBroken, "", fmt.Sprintf("the link between %s and %s is broken, although other nodes reach both", l[0], l[1]),
			"check their logs for a rejected certificate, then "+o.connectionFault()+" between them; if the link stays broken, one of them is removed until it is restored")
	}
	return all
}

// shardProblems returns the problems with the redundancy of durable shards.
func (o Overview) shardProblems() (all problemList) {
	if len(o.Cluster.Members) == 0 { // a node that has not joined knows of no primary
		return nil
	}
	if n := withoutPrimary(o.Shards.Shards); n > 0 {
		all.add(health.ShardsWithoutPrimary, "", fmt.Sprintf("%d shards have no primary, so their entities are unavailable", n), o.primaryRemedy())
	}
	if m := o.Cluster.Members; len(m) == 1 && m[0].Meta[health.DevelopmentKey] != "" {
		return all
	}
	if s := o.referenceStore(); s.NodesMissing > 0 && !o.Cluster.ShuttingDown {
		all.add(health.StoreNodesMissing, "", fmt.Sprintf("entities are stored on only %d of the %d nodes that their replication factor requires", s.Replicas-s.NodesMissing, s.Replicas),
			o.Cluster.missingNodesRemedy()+o.Cluster.pauseNote())
	}
	if n := missingCopies(o.Shards.Shards); n > 0 {
		all.add(health.StoreReplicasMissing, "", fmt.Sprintf("%d replicas of shards are missing or catching up", n), rebuildRemedy)
	}
	return all
}

// referenceStore returns the store of a full member that hosts shards, or a zero Store.
func (o Overview) referenceStore() Store {
	for _, n := range o.Nodes {
		if n.hostsShards() && n.Status == member.Up.String() {
			return *n.Store
		}
	}
	return Store{}
}

// replicasBehind counts the replicas that are catching up, by the address of their node.
func (o Overview) replicasBehind() map[string]int {
	behind := map[string]int{}
	for _, n := range o.Nodes {
		for address, count := range cmp.Or(n.Store, &Store{}).Behind {
			behind[address] += count
		}
	}
	for _, n := range o.Nodes { // primaries may have counted the same replicas
		behind[n.Address] = max(behind[n.Address], cmp.Or(n.Store, &Store{}).Recovering)
	}
	return behind
}

// ringProblems returns the problems with the redundancy of the ring.
func (o Overview) ringProblems() (all problemList) {
	var sum Ring
	for _, n := range o.Nodes {
		if n.Ring == nil {
			continue
		}
		sum.Missing, sum.Filling = sum.Missing+n.Ring.Missing, sum.Filling+n.Ring.Filling
		if n.Status == member.Up.String() && !o.Cluster.ShuttingDown { // a joining node has no view yet
			sum.NoQuorum, sum.NodesMissing = max(sum.NoQuorum, n.Ring.NoQuorum), max(sum.NodesMissing, n.Ring.NodesMissing)
		}
	}
	if sum.NoQuorum > 0 {
		all.add(health.RingQuorumLost, "", fmt.Sprintf("%d ring ranges have lost a majority of their replicas, so calls at Quorum fail", sum.NoQuorum), ringRemedy)
	} else if sum.NodesMissing > 0 {
		all.add(health.RingNodesMissing, "", fmt.Sprintf("nodes missing in the ring: %d; if one more stops, calls at Quorum may fail", sum.NodesMissing), o.Cluster.missingNodesRemedy())
	}
	if n := max(sum.Missing, sum.Filling); n > 0 { // both count the replicas that are being filled
		all.add(health.RingReplicasMissing, "", fmt.Sprintf("%d replicas of ring ranges are missing or catching up", n), rebuildRemedy)
	}
	return all
}

// problems returns the problems of one node. Their remedies depend on the rest of the cluster.
func (r *Report) problems(o Overview) (all problemList) {
	switch {
	case r.Healthy:
	case r.NoAdmin:
		all.add(health.Unknown, r.Address, r.Reason, "its health is unknown: start the admin service in its program")
	case r.inTransition():
		all.add(health.NodeInTransition, r.Address, r.Reason, r.unhealthyRemedy())
	default:
		all.add(health.NodeUnhealthy, r.Address, r.Reason, r.unhealthyRemedy())
	}
	all = append(all, r.storeProblems(o)...)
	for _, p := range r.Findings {
		if p.isDamage() {
			p.Remedy += "; " + o.damagedStoreRemedy(r.Address)
		}
		all = append(all, p)
	}
	return all
}

func (p Problem) isDamage() bool { return p.Code == health.StoreDamaged.Code }

// inTransition reports whether the node is joining or leaving. It drains before its status changes.
func (r *Report) inTransition() bool {
	statuses := []string{member.Joining.String(), member.WeaklyUp.String(), member.Leaving.String(), member.Exiting.String()}
	return slices.Contains(statuses, r.Status) || r.Reason == "this node is leaving"
}

func (r *Report) storeProblems(o Overview) (all problemList) {
	ring, store := cmp.Or(r.Ring, &Ring{}), cmp.Or(r.Store, &Store{})
	var replace, repair, unused string
	if !r.storesIntact() {
		replace, repair = o.replacementRemedy(r.Address), o.failedStoreRemedy(r.Address)
	}
	if store.Unused {
		unused = o.unusedStoreRemedy(r)
	}
	for _, p := range []struct {
		is           bool
		condition    *health.Condition
		text, remedy string
	}{
		{ring.StoreFault != "" && !slices.ContainsFunc(r.Findings, Problem.isDamage), health.RingStoreFailing, "the ring cannot write to or read from its disk: " + ring.StoreFault, "free disk space or repair the disk; if that does not help: " + replace},
		{ring.DiskFull && ring.StoreFault == "", health.RingStoreFailing, "the ring's disk is full", "delete keys, add a node, or enlarge the disk"},
		{r.ReplicatedFault != "", health.ReplicatedStoreFailing, "changes to replicated data are in memory only: " + r.ReplicatedFault, "free disk space or repair the disk, and keep the node running meanwhile"},
		{store.Unused, health.StoreUnused, "its store is not used: " + store.Fault, unused},
		{store.Fault != "" && !store.Unused && !store.Full, health.StoreFailing, "its store has failed: " + store.Fault, repair},
		{store.Full && store.Fault == "", health.StoreFull, "its disk is full, so it accepts only deletions", spaceRemedy},
		{store.Full && store.Fault != "", health.StoreFull, "its disk is full, and even deletions fail", "free disk space; the node then resumes automatically"},
		{store.NearlyFull && !store.Full, health.StoreNearlyFull, fmt.Sprintf("its disk is nearly full: %d MB are free", store.Free>>20), spaceRemedy},
		{len(store.FailedShards) > 0, health.StoreReplicasFailed, fmt.Sprintf("it cannot read its replicas of %d shards", len(store.FailedShards)), replace},
		{store.SlowWrites != "", health.StoreSlow, "a write to its disk takes " + store.SlowWrites, "check the disk; other nodes run its entities in the meantime"},
		{store.MemoryFull, health.StoreMemoryFull, "it has reached its memory limit, so its shards cannot grow", "delete entities, add nodes, or raise durable.Config.MemoryLimit if it is set, and otherwise the process's memory and GOMEMLIMIT"},
	} {
		if p.is {
			all.add(p.condition, r.Address, p.text, p.remedy)
		}
	}
	return all
}
