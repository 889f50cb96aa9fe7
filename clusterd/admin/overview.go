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
	Member string `json:"member"` // "" = the cluster as a whole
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
		all = append(all, Problem{"", "no member is left that keeps " + data.name,
			"start those nodes again with their directories; if the data is not needed any more, restart the other nodes", true})
	}
	return all
}

// problems finds what is wrong in what the nodes tell: what is urgent first, and of that
// what is about the whole cluster.
func problems(o Overview) []Problem {
	all := []Problem{}
	say := func(urgent bool, about, text, remedy string) { all = append(all, Problem{about, text, remedy, urgent}) }
	if o.Cluster.ShuttingDown {
		say(false, "", "the whole cluster is shutting down", "wait until all nodes have ended, then start them again")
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
			"finalize it, in a new cluster too, once nobody wants to go back to the release before")
	}
	for _, l := range o.Cluster.BrokenLinks {
		say(true, "", fmt.Sprintf("the link between %s and %s is broken, though others reach both", l[0], l[1]),
			"look at their logs for a certificate that is refused, else at the network between them: if it stays broken, one of them is removed until it works")
	}
	gone := map[string]bool{}
	for _, m := range o.Cluster.Members {
		if m.Reachable {
			continue
		}
		gone[m.Address] = true
		say(true, m.Address, "it does not answer: its process has ended or is held still, or the network is cut",
			"start it again at the same address, or have it removed: "+removalRemedy)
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
	const wait = "stop no other node until they are there; if a node is gone, start it again, or another one"
	say := func(urgent bool, text, remedy string) { all = append(all, Problem{"", text, remedy, urgent}) }
	if n := withoutPrimary(shards); n > 0 {
		say(true, fmt.Sprintf("%d durable shards have no primary: their entities do not answer", n), primaryRemedy(nodes))
	}
	if n := missingCopies(shards); n > 0 {
		say(false, fmt.Sprintf("%d copies of durable shards are gone or being made", n), wait)
	}
	if n := missingOfRing(nodes); n > 0 {
		say(false, fmt.Sprintf("%d copies of the ring's ranges are gone or being made", n), wait)
	}
	if i := slices.IndexFunc(nodes, func(n Report) bool { return n.Ring != nil && n.Ring.NoQuorum > 0 }); i >= 0 {
		say(true, fmt.Sprintf("%d ranges of the ring have lost most of their copies: calls at Quorum fail", nodes[i].Ring.NoQuorum), ringRemedy)
	} else if i := slices.IndexFunc(nodes, func(n Report) bool { return n.Ring != nil && n.Ring.NodesMissing > 0 }); i >= 0 {
		say(false, fmt.Sprintf("nodes missing in the ring: %d; if one more stops, calls at Quorum may fail", nodes[i].Ring.NodesMissing),
			"start the node that is gone, or another one")
	}
	return all
}

// ringRemedy is what helps ranges of the ring that have lost most of their copies.
const ringRemedy = "start the nodes that are gone, with their directories, or at their addresses if they had none. If the directories are lost, restore what is left into a new cluster"

// primaryRemedy is what helps shards without a primary. Those of a cluster that still waits for
// its first nodes have lost nothing.
func primaryRemedy(nodes []Report) string {
	waits := slices.IndexFunc(nodes, func(n Report) bool { return n.Store != nil && n.Store.WaitingFor != "" })
	if waits >= 0 && !slices.ContainsFunc(nodes, func(n Report) bool { return n.Store != nil && n.Store.Ready }) {
		return "they have not begun yet: " + nodes[waits].Store.WaitingFor
	}
	return "start the nodes that have their copies, the one that was stopped last among them; it passes by itself while a majority of them is left. If they are gone for good, restore what is left into a new cluster"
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
		return []Problem{{r.Address, r.Reason, "its health is not known: upgrade it, or have its program serve package admin", false}}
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
		{!r.Healthy, !passing, r.Reason, "it takes no work until this is over; pandoctl why " + r.Address + " tells more"},
		{ring.StoreFault != "", true, "the ring cannot write to its disk: " + ring.StoreFault, "free disk space or repair the disk; if that does not help: " + replace},
		{ring.DiskFull && ring.StoreFault == "", true, "the ring's disk is full", "delete keys, add a node, or enlarge the disk"},
		{r.ReplicatedFault != "", true, "changes of replicated data are in memory only: " + r.ReplicatedFault, "free disk space or repair the disk, and keep the node running meanwhile"},
		{store.Unused, true, "its store is not used: " + store.Fault, unused},
		{store.Fault != "" && !store.Unused && !store.Full, true, "its store has failed: " + store.Fault, "look at its disk, and restart it with the same directory; if that does not help: " + replace},
		{store.Full && store.Fault == "", true, "its disk is full: it takes only what deletes", "delete entities, or move its directory to a larger disk"},
		{store.Full && store.Fault != "", true, "its disk is full, and takes not even what deletes", "make room on it; the node goes on by itself"},
		{len(store.FailedShards) > 0, true, fmt.Sprintf("it cannot read its copies of %d shards", len(store.FailedShards)), replace},
		{store.SlowWrites != "", true, "a write to its disk takes " + store.SlowWrites, "look at the disk; other nodes run its entities meanwhile"},
		{store.Undelivered > 0, false, fmt.Sprintf("%d messages of durable entities were handled by nobody", store.Undelivered), "its log tells for whom they were, and why; they do not come again"},
		{store.Recovering > 0, false, fmt.Sprintf("%d of its copies are being filled", store.Recovering), "stop no other node until it is done"},
	} {
		if p.is {
			all = append(all, Problem{r.Address, p.text, p.remedy, p.urgent})
		}
	}
	return all
}
