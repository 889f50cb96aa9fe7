package admin

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/seedjoin/member"
)

// This file derives the list of problems from an Overview. It is applied to the reports of all members
// for status and the page, and to a node's own report for its metrics.

type problemList []adminapi.Problem

func (l *problemList) add(c *health.Condition, member, text, remedy string) {
	*l = append(*l, adminapi.Problem{Member: member, Text: text, Remedy: remedy, Urgent: c.Severity == health.Critical, Code: c.Code})
}

// problems lists urgent problems first, and within each group those of the whole cluster.
func problems(o adminapi.Overview) []adminapi.Problem {
	all := membershipProblems(o)
	if i := slices.IndexFunc(o.Nodes, func(n adminapi.Report) bool { return n.OtherCluster != "" }); i >= 0 { // all reports agree
		all.add(health.SeparateCluster, "", o.Nodes[i].OtherCluster, yieldRemedy)
	}
	all = slices.Concat(all, shardProblems(o), ringProblems(o))
	gone := o.Cluster.Unreachable()
	for _, address := range gone {
		all.add(health.MembersUnreachable, address, "it is not responding: its process has exited or is paused, or the network is partitioned", unreachableRemedy(o))
	}
	for _, n := range o.Nodes {
		if !slices.Contains(gone, n.Address) {
			all = append(all, reportProblems(&n, o)...)
		}
	}
	behind := replicasBehind(o)
	for _, m := range o.Cluster.Members {
		if n := behind[m.Address]; n > 0 && m.Reachable {
			all.add(health.StoreReplicasBehind, m.Address, fmt.Sprintf("%d of its replicas are catching up", n), catchUpRemedy)
		}
	}
	slices.SortStableFunc(all, func(a, b adminapi.Problem) int { return boolInt(b.Urgent) - boolInt(a.Urgent) })
	return all
}

func membershipProblems(o adminapi.Overview) (all problemList) {
	c := o.Cluster
	switch {
	case c.ShuttingDown:
		all.add(health.ShuttingDown, "", "the whole cluster is shutting down", "wait until all nodes have stopped, then start them again")
	case c.NoQuorum:
		all.add(health.QuorumLost, "", fmt.Sprintf("%s has no quorum because it cannot reach %s", c.Node, abbreviate(c.Unreachable())), quorumRemedy(o))
	case !c.Converged && len(c.Members) > 0:
		all.add(health.ViewPending, "", "a new view is pending", "wait a few seconds; if it persists, run pandoctl status on other nodes to find unreachable members")
	}
	for _, l := range c.BrokenLinks {
		all.add(health.LinkBroken, "", fmt.Sprintf("the link between %s and %s is broken, although other nodes reach both", l[0], l[1]),
			"check their logs for a rejected certificate, then "+connectionFault(o)+" between them; if the link stays broken, one of them is removed until it is restored")
	}
	return all
}

// shardProblems returns the problems with the redundancy of durable shards.
func shardProblems(o adminapi.Overview) (all problemList) {
	onlyOwnReport := len(o.Nodes) == 1 && len(o.Cluster.Members) > 1                                          // as when it has joined during the survey
	if len(o.Cluster.Members) == 0 || onlyOwnReport && (o.Nodes[0].Status == "" || isStarting(&o.Nodes[0])) { // it knows of no primary yet
		return nil
	}
	if n := withoutPrimary(o.Shards.Shards); n > 0 {
		all.add(health.ShardsWithoutPrimary, "", fmt.Sprintf("%d shards have no primary, so their entities are unavailable", n), primaryRemedy(o))
	}
	if m := o.Cluster.Members; len(m) == 1 && m[0].Meta[health.DevelopmentKey] != "" {
		return all
	}
	if s := referenceStore(o); s.NodesMissing > 0 && !o.Cluster.ShuttingDown {
		all.add(health.StoreNodesMissing, "", fmt.Sprintf("entities are stored on only %d of the %d nodes that their replication factor requires", s.Replicas-s.NodesMissing, s.Replicas),
			missingNodesRemedy(o.Cluster)+pauseNote(o.Cluster))
	}
	if n := missingCopies(o.Shards.Shards); n > 0 {
		all.add(health.StoreReplicasMissing, "", fmt.Sprintf("%d replicas of shards are missing or catching up", n), rebuildRemedy)
	}
	return all
}

// referenceStore returns the store of a full member that hosts shards, or a zero Store.
func referenceStore(o adminapi.Overview) adminapi.Store {
	for _, n := range o.Nodes {
		if n.HostsShards() && n.Status == member.Up.String() {
			return *n.Store
		}
	}
	return adminapi.Store{}
}

// replicasBehind counts the replicas that are catching up, by the address of their node.
func replicasBehind(o adminapi.Overview) map[string]int {
	behind := map[string]int{}
	for _, n := range o.Nodes {
		for address, count := range cmp.Or(n.Store, &adminapi.Store{}).Behind {
			behind[address] += count
		}
	}
	for _, n := range o.Nodes { // primaries may have counted the same replicas
		behind[n.Address] = max(behind[n.Address], cmp.Or(n.Store, &adminapi.Store{}).Recovering)
	}
	return behind
}

// ringProblems returns the problems with the redundancy of the ring.
func ringProblems(o adminapi.Overview) (all problemList) {
	var sum ring.Status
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
		all.add(health.RingNodesMissing, "", fmt.Sprintf("nodes missing in the ring: %d; if one more stops, calls at Quorum may fail", sum.NodesMissing), missingNodesRemedy(o.Cluster))
	}
	if n := max(sum.Missing, sum.Filling); n > 0 { // both count the replicas that are being filled
		all.add(health.RingReplicasMissing, "", fmt.Sprintf("%d replicas of ring ranges are missing or catching up", n), rebuildRemedy)
	}
	return all
}

// reportProblems returns the problems of one node. Their remedies depend on the rest of the cluster.
func reportProblems(r *adminapi.Report, o adminapi.Overview) (all problemList) {
	switch {
	case r.Healthy:
	case r.NoAdmin:
		all.add(health.Unknown, r.Address, r.Reason, "its health is unknown: start the admin service in its program")
	case inTransition(r):
		all.add(health.NodeInTransition, r.Address, r.Reason, unhealthyRemedy(r))
	default:
		all.add(health.NodeUnhealthy, r.Address, r.Reason, unhealthyRemedy(r))
	}
	all = append(all, storeProblems(r, o)...)
	for _, p := range r.Findings {
		if isDamage(p) {
			p.Remedy += "; " + damagedStoreRemedy(o, r.Address)
		}
		all = append(all, p)
	}
	return all
}

func isDamage(p adminapi.Problem) bool { return p.Code == health.StoreDamaged.Code }

// inTransition reports whether the node is joining, starting or leaving. It drains before its status changes.
func inTransition(r *adminapi.Report) bool {
	return isStarting(r) || r.Status == member.Leaving.String() || r.Status == member.Exiting.String() || r.Reason == "this node is leaving"
}

func isStarting(r *adminapi.Report) bool {
	return r.Starting || r.Status == member.Joining.String() || r.Status == member.WeaklyUp.String()
}

func storeProblems(r *adminapi.Report, o adminapi.Overview) (all problemList) {
	ring, store := cmp.Or(r.Ring, &ring.Status{}), cmp.Or(r.Store, &adminapi.Store{})
	var replace, repair, unused string
	if !storesIntact(r) {
		replace, repair = replacementRemedy(o, r.Address), failedStoreRemedy(o, r.Address)
	}
	if store.Unused {
		unused = unusedStoreRemedy(o, r)
	}
	for _, p := range []struct {
		is           bool
		condition    *health.Condition
		text, remedy string
	}{
		{ring.StoreFault != "" && !slices.ContainsFunc(r.Findings, isDamage), health.RingStoreFailing, "the ring cannot write to or read from its disk: " + ring.StoreFault, "free disk space or repair the disk; if that does not help: " + replace},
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
