package admin

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine/member"
)

// Overview is the response to GET /overview: everything that the page shows.
type Overview struct {
	Cluster  Cluster   `json:"cluster"`
	Nodes    []Report  `json:"nodes"`
	Shards   Shards    `json:"shards"`
	Problems []Problem `json:"problems"`
}

// Problem describes a fault and its remedy.
type Problem struct {
	Member string `json:"member"` // "" if the problem affects the whole cluster
	Text   string `json:"text"`
	Remedy string `json:"remedy"`
	Urgent bool   `json:"urgent"` // false if it resolves itself, or does no harm yet
}

func (h *Handler) overview(r *http.Request) (any, error) {
	o := Overview{Nodes: h.reports(r.Context())}
	o.Shards = h.placements(h.clusterShards(r.Context(), o.Nodes))
	o.Cluster = clusterOf(h.node.Self().Address, snapshotOf(r.Context(), h.node)) // at last: a dead node's report was waited for
	o.Problems = slices.Insert(problems(o), 0, h.dataWithoutMembers(o)...)
	return o, nil
}

// dataWithoutMembers finds data whose last node is gone, and of which no report tells any more.
func (h *Handler) dataWithoutMembers(o Overview) (all []Problem) {
	for _, data := range []struct {
		service, name string
		reports       func(Report) bool
	}{
		{"durable", "durable entities", func(r Report) bool { return r.Store != nil && r.Store.Ready }},
		{"ring", "the ring", func(r Report) bool { return r.Ring != nil && r.Ring.ID != "" }},
	} {
		members := h.node.View().Members
		kept := slices.ContainsFunc(members, func(m clusterd.Member) bool { return keepsData(m, data.service) })
		if kept || len(members) == 0 || o.Cluster.ShuttingDown || !h.node.ServiceHandle().ClusterHasData(data.service) || slices.ContainsFunc(o.Nodes, data.reports) {
			continue
		}
		all = append(all, Problem{"", "no remaining member stores " + data.name,
			"restart those nodes with their directories; if the data is no longer needed, restart the other nodes instead", true})
	}
	return all
}

// problems finds what is wrong in what the nodes tell: what is urgent first, and of that
// what is about the whole cluster.
func problems(o Overview) []Problem {
	all := []Problem{}
	say := func(urgent bool, about, text, remedy string) { all = append(all, Problem{about, text, remedy, urgent}) }
	if o.Cluster.ShuttingDown {
		say(false, "", "the whole cluster is shutting down", "wait until all nodes have stopped, then start them again")
	}
	if i := slices.IndexFunc(o.Nodes, func(n Report) bool { return n.OtherCluster != "" }); i >= 0 { // each that has heard of it says the same
		say(true, "", o.Nodes[i].OtherCluster, yieldRemedy)
	}
	shards := o.Shards.Shards
	if len(o.Cluster.Members) == 0 { // a node that has not joined knows of no primary
		shards = nil
	}
	all = append(all, replicationProblems(o.Nodes, shards)...)
	if unfinalized(o) {
		say(false, "", "timers and messages of durable entities are refused until the upgrade is finalized",
			"finalize the upgrade once you no longer need to roll back to the previous release; a new cluster needs this too")
	}
	for _, l := range o.Cluster.BrokenLinks {
		say(true, "", fmt.Sprintf("the link between %s and %s is broken, although other nodes reach both", l[0], l[1]),
			"check their logs for a rejected certificate, then the network between them; if the link stays broken, one of them is removed until it is restored")
	}
	gone := map[string]bool{}
	for _, m := range o.Cluster.Members {
		if m.Reachable {
			continue
		}
		gone[m.Address] = true
		say(true, m.Address, "it is not responding: its process has exited or is paused, or the network is partitioned",
			"restart it at the same address, or let it be removed: "+removalRemedy)
	}
	for _, n := range o.Nodes {
		if !gone[n.Address] {
			all = append(all, n.problems(o)...)
		}
	}
	slices.SortStableFunc(all, func(a, b Problem) int { return boolInt(b.Urgent) - boolInt(a.Urgent) })
	return all
}

// replicationProblems are the problems of durable shards and of the ring that lack copies.
func replicationProblems(nodes []Report, shards []Shard) (all []Problem) {
	const wait = "do not stop another node until they have caught up; if a node is down, restart it or add another node"
	say := func(urgent bool, text, remedy string) { all = append(all, Problem{"", text, remedy, urgent}) }
	if n := withoutPrimary(shards); n > 0 {
		say(true, fmt.Sprintf("%d durable shards have no primary, so their entities are unavailable", n), primaryRemedy(nodes))
	}
	if n := missingCopies(shards); n > 0 {
		say(false, fmt.Sprintf("%d replicas of durable shards are missing or catching up", n), wait)
	}
	if n := missingOfRing(nodes); n > 0 {
		say(false, fmt.Sprintf("%d replicas of ring ranges are missing or catching up", n), wait)
	}
	if i := slices.IndexFunc(nodes, func(n Report) bool { return n.Ring != nil && n.Ring.NoQuorum > 0 }); i >= 0 {
		say(true, fmt.Sprintf("%d ring ranges have lost a majority of their replicas, so calls at Quorum fail", nodes[i].Ring.NoQuorum), ringRemedy)
	} else if i := slices.IndexFunc(nodes, func(n Report) bool { return n.Ring != nil && n.Ring.NodesMissing > 0 }); i >= 0 {
		say(false, fmt.Sprintf("nodes missing in the ring: %d; if one more stops, calls at Quorum may fail", nodes[i].Ring.NodesMissing),
			"restart the missing node or add another one")
	}
	return all
}

// ringRemedy is what helps ranges of the ring that have lost most of their copies.
const ringRemedy = "restart the missing nodes with their directories, or at their old addresses if they had no directory. If the directories are lost, restore the remaining data into a new cluster"

// primaryRemedy is what helps shards without a primary. Those of a cluster that still waits for
// its first nodes have lost nothing.
func primaryRemedy(nodes []Report) string {
	waits := slices.IndexFunc(nodes, func(n Report) bool { return n.Store != nil && n.Store.WaitingFor != "" })
	if waits >= 0 && !slices.ContainsFunc(nodes, func(n Report) bool { return n.Store != nil && n.Store.Ready }) {
		return "the shards have not started yet: " + nodes[waits].Store.WaitingFor
	}
	return "start the nodes that hold their replicas, including the node that stopped last; a shard recovers automatically if a majority of its replicas is running. If those nodes are permanently lost, restore the remaining data into a new cluster"
}

// missingOfRing counts the copies that are gone or being made. Of the latter the nodes that make
// them tell, too.
func missingOfRing(nodes []Report) int {
	missing, filling := 0, 0
	for _, n := range nodes {
		if n.Ring != nil {
			missing, filling = missing+n.Ring.Missing, filling+n.Ring.Filling
		}
	}
	return max(missing, filling)
}

// timersProtocol is the protocol version that the timers and sends of durable entities need.
const timersProtocol = 2

// unfinalized reports whether durable entities wait only for an operator to finalize the upgrade.
func unfinalized(o Overview) bool {
	old := func(m Member) bool { return m.Protocol < timersProtocol }
	durable := func(r Report) bool { return r.Store != nil }
	return o.Cluster.FinalizedProtocol < timersProtocol && len(o.Cluster.Members) > 0 && !slices.ContainsFunc(o.Cluster.Members, old) && slices.ContainsFunc(o.Nodes, durable)
}

// problems returns the problems of one node. Their remedies depend on the rest of the cluster.
func (r *Report) problems(o Overview) (all []Problem) {
	if r.NoAdmin { // as long as an upgrade goes on, for instance
		return []Problem{{r.Address, r.Reason, "its health is unknown: upgrade it, or start the admin service in its program", false}}
	}
	ring, store := cmp.Or(r.Ring, &Ring{}), cmp.Or(r.Store, &Store{})
	passing := slices.Contains([]string{member.Leaving.String(), member.Exiting.String(), member.Joining.String()}, r.Status)
	var replace, unused string
	if !r.storesIntact() {
		replace = o.replacementRemedy(r.Address)
	}
	if store.Unused {
		unused = o.unusedStoreRemedy(r)
	}
	for _, p := range []struct {
		is, urgent   bool
		text, remedy string
	}{
		{!r.Healthy, !passing, r.Reason, "it accepts no work until this is resolved; run pandoctl why " + r.Address + " for details"},
		{ring.StoreFault != "", true, "the ring cannot write to its disk: " + ring.StoreFault, "free disk space or repair the disk; if that does not help: " + replace},
		{ring.DiskFull && ring.StoreFault == "", true, "the ring's disk is full", "delete keys, add a node, or enlarge the disk"},
		{r.ReplicatedFault != "", true, "changes to replicated data are in memory only: " + r.ReplicatedFault, "free disk space or repair the disk, and keep the node running meanwhile"},
		{store.Unused, true, "its store is not used: " + store.Fault, unused},
		{store.Fault != "" && !store.Unused && !store.Full, true, "its store has failed: " + store.Fault, "check its disk and restart it with the same directory; if that does not help: " + replace},
		{store.Full && store.Fault == "", true, "its disk is full, so it accepts only deletions", "delete entities, or move its directory to a larger disk"},
		{store.Full && store.Fault != "", true, "its disk is full, and even deletions fail", "free disk space; the node then resumes automatically"},
		{len(store.FailedShards) > 0, true, fmt.Sprintf("it cannot read its replicas of %d shards", len(store.FailedShards)), replace},
		{store.SlowWrites != "", true, "a write to its disk takes " + store.SlowWrites, "check the disk; other nodes run its entities in the meantime"},
		{store.Undelivered > 0, false, fmt.Sprintf("%d messages sent by durable entities were never handled", store.Undelivered), "check its log for the recipients and reasons; these messages are not redelivered"},
		{store.Recovering > 0, false, fmt.Sprintf("%d of its replicas are catching up", store.Recovering), "do not stop another node until they have caught up"},
		{store.MemoryFull, true, "it has reached its memory limit, so its durable shards cannot grow", "delete entities, add nodes, or raise durable.Config.MemoryLimit"},
	} {
		if p.is {
			all = append(all, Problem{r.Address, p.text, p.remedy, p.urgent})
		}
	}
	return all
}
