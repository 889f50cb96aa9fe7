package admin

import (
	"context"
	"net/http"
	"slices"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/seedlist"
)

// Overview is the response to GET /overview: everything that the page shows.
type Overview struct {
	Cluster  Cluster   `json:"cluster"`
	Nodes    []Report  `json:"nodes"`
	Shards   Shards    `json:"shards"`
	Problems []Problem `json:"problems"`
}

func (h *Handler) overview(r *http.Request) (any, error) {
	o := h.survey(r.Context())
	return struct {
		Overview
		inspect.AbsentSeeds
	}{o, absentSeeds(seedlist.Of(h.node.System()).Addresses, o.Cluster)}, nil
}

// survey asks all members for their reports, and finds the problems of the cluster.
func (h *Handler) survey(ctx context.Context) Overview {
	o := Overview{Nodes: h.reports(ctx)}
	o.Shards = h.placements(h.clusterShards(ctx, o.Nodes))
	o.Cluster = currentCluster(h.node) // after the reports, since a dead node's report takes a while
	o.Cluster.Removed = h.removals.list(o.Cluster, h.earlierRemovals(ctx, o))
	o.Problems = allProblems(h.node, o)
	return o
}

// allProblems returns the list of problems, which is never nil.
func allProblems(n *clusterd.Node, o Overview) []Problem {
	return append(dataWithoutMembers(n, o), problems(o)...)
}

// dataWithoutMembers finds data whose last node is gone, and which no report mentions any more.
func dataWithoutMembers(n *clusterd.Node, o Overview) problemList {
	all, members := problemList{}, n.View().Members
	for _, data := range []struct {
		service, name string
		reports       func(Report) bool
	}{
		{"durable", "shards", func(r Report) bool { return r.Store != nil && r.Store.Ready }},
		{"ring", "the ring", func(r Report) bool { return r.hostsRing() }},
	} {
		kept := slices.ContainsFunc(members, func(m clusterd.Member) bool { return keepsData(m, data.service) })
		if kept || len(members) == 0 || o.Cluster.ShuttingDown || !n.ServiceHandle().ClusterHasData(data.service) || slices.ContainsFunc(o.Nodes, data.reports) {
			continue
		}
		all.add(health.DataWithoutMembers, "", "no remaining member stores "+data.name,
			"restart those nodes with their directories; if the data is no longer needed, restart the other nodes instead")
	}
	return all
}

// report returns the report of a member, or a zero Report.
func (o Overview) report(address string) Report {
	if i := slices.IndexFunc(o.Nodes, func(n Report) bool { return n.Address == address }); i >= 0 {
		return o.Nodes[i]
	}
	return Report{}
}
