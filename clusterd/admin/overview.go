package admin

import (
	"context"
	"net/http"
	"slices"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

func (h *Handler) overview(r *http.Request) (any, error) {
	o := h.survey(r.Context())
	return struct {
		adminapi.Overview
		inspect.AbsentSeeds
	}{o, absentSeeds(h.node.ServiceHandle().Seeds(), o.Cluster)}, nil
}

// survey asks all members for their reports, and finds the problems of the cluster.
func (h *Handler) survey(ctx context.Context) adminapi.Overview {
	o := adminapi.Overview{Nodes: h.reports(ctx)}
	o.Shards = h.placements(h.clusterShards(ctx, o.Nodes))
	o.Cluster = currentCluster(h.node) // after the reports, since a dead node's report takes a while
	o.Cluster.Removed = h.removals.list(o.Cluster, h.earlierRemovals(ctx, o))
	o.Problems = allProblems(h.node, o)
	return o
}

// allProblems returns the list of problems, which is never nil.
func allProblems(n *clusterd.Node, o adminapi.Overview) []adminapi.Problem {
	return append(dataWithoutMembers(n, o), problems(o)...)
}

// dataWithoutMembers finds data whose last node is gone, and which no report mentions any more.
func dataWithoutMembers(n *clusterd.Node, o adminapi.Overview) problemList {
	all, members := problemList{}, n.View().Members
	for _, data := range []struct {
		service, name string
		reports       func(adminapi.Report) bool
	}{
		{"durable", "shards", func(r adminapi.Report) bool { return r.Store != nil && r.Store.Ready }},
		{"ring", "the ring", func(r adminapi.Report) bool { return r.HostsRing() }},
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
