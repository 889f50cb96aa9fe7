package admin

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/seedjoin/member"
)

func (h *Handler) shards(r *http.Request) (any, error) {
	wanted, kinds := r.FormValue("kind"), allKinds(h.node)
	stored := storedKinds(h.node)
	var nodes []adminapi.Report
	if s := storeOf(h.node); s != nil && s.Replicas == 0 { // a proxy does not know the replication factor
		nodes = h.reports(r.Context())
	}
	switch {
	case wanted == "":
		return h.placements(h.clusterShards(r.Context(), nodes)), nil
	case slices.Contains(kinds, wanted):
		return adminapi.Shards{Kinds: []adminapi.Placement{placementOf(h.node, wanted, true)}}, nil
	case slices.Contains(stored, wanted): // all durable kinds are in the same shards
		return adminapi.Shards{Kinds: []adminapi.Placement{}, Shards: h.clusterShards(r.Context(), nodes)}, nil
	}
	return nil, refuse(http.StatusNotFound, "no member hosts entities of kind %q; the kinds are: %s", wanted, cmp.Or(abbreviate(slices.Concat(stored, kinds)), "none"))
}

// placements returns the placements of all kinds, together with the given durable shards.
func (h *Handler) placements(shards []adminapi.Shard) adminapi.Shards {
	answer := adminapi.Shards{Kinds: []adminapi.Placement{}, Shards: shards}
	for _, kind := range allKinds(h.node) {
		answer.Kinds = append(answer.Kinds, placementOf(h.node, kind, false))
	}
	return answer
}

// lacksShards reports whether other members keep durable shards of which this node hears nothing: it has
// neither durable.Host nor durable.Proxy.
func (h *Handler) lacksShards() bool {
	return entities.Of(h.node.System()) == nil && slices.ContainsFunc(h.node.View().Members, func(m clusterd.Member) bool {
		return keepsData(m, "durable") || slices.Contains(m.Info.Meta, entities.PostgresMeta)
	})
}

// shardsHost returns a member that keeps durable shards and has replied, or "". It prefers a healthy one.
func shardsHost(nodes []adminapi.Report) (address string) {
	for _, n := range nodes {
		switch {
		case n.Database == nil && !n.HostsShards():
		case n.Healthy:
			return n.Address
		case address == "":
			address = n.Address
		}
	}
	return address
}

// clusterShards returns the durable shards as this node knows them if it is a host, and otherwise as a
// host does. A host that has just started asks another too, because it knows no primaries yet.
func (h *Handler) clusterShards(ctx context.Context, nodes []adminapi.Report) []adminapi.Shard {
	var reply adminapi.Shards
	own := adminapi.Report{Store: storeOf(h.node)}
	starting := slices.ContainsFunc(nodes, func(n adminapi.Report) bool { return n.Address == h.node.Self().Address && isStarting(&n) })
	knows := (own.HostsShards() || databaseOf(h.node) != nil) && !starting
	if host := shardsHost(nodes); host != "" && !knows && h.get(ctx, host, "/shards", &reply) == nil {
		return reply.Shards
	}
	return durableShards(h.node)
}

// durableShards returns this node's table, which is empty without durable entities.
func durableShards(n *clusterd.Node) (all []adminapi.Shard) {
	if s, ok := databaseStatus(n); ok {
		all = databaseShards(s)
	} else {
		all = replicatedShards(n)
	}
	available := map[string]bool{}
	for _, m := range n.View().Members {
		available[m.Address] = m.Reachable && m.Status == member.Up
	}
	for i, s := range all {
		if s.Primary == "" || !available[s.MovingTo] { // the move is only planned, and may never happen
			all[i].MovingTo = ""
		}
	}
	return all
}

// replicatedShards returns the shards that the members store themselves.
func replicatedShards(n *clusterd.Node) (all []adminapi.Shard) {
	status, _ := durable.StatusOf(n)
	for _, row := range durableRows(n) {
		s := adminapi.Shard{Shard: row.Shard, First: row.First, Last: row.Last, Replicas: append([]string{}, row.Replicas...), Epoch: row.Epoch}
		if row.Voters > 0 { // otherwise its replicas are not known yet, so it must not look complete
			s.Primary, s.MovingTo = row.Primary, row.To
			s.Missing = max(max(row.Voters, status.Replicas)-boolInt(s.Primary != "")-len(s.Replicas), 0)
		}
		all = append(all, s)
	}
	return all
}

// durableRows returns the table of durable shards, without the replicas of removed members. It is empty
// without durable entities.
func durableRows(n *clusterd.Node) []durable.Row {
	members := map[string]bool{}
	for _, m := range n.View().Members {
		members[m.Address] = true
	}
	removed := func(address string) bool { return !members[address] }
	self := n.Self().Address
	rows, _ := durable.Table(n)
	for i := range rows {
		row := &rows[i]
		if row.Primary == "" && !slices.Contains(row.Replicas, self) && hasCopy(n, row.First) { // it has heard of no primary since its start
			row.Replicas = append(row.Replicas, self)
			slices.Sort(row.Replicas)
		}
		if removed(row.Primary) { // the table names it until another replica takes over
			row.Primary = ""
		}
		row.Replicas = slices.DeleteFunc(row.Replicas, removed)
	}
	return rows
}

// hasCopy reports whether a node keeps the durable shard that a slot is in.
func hasCopy(n *clusterd.Node, slot uint16) bool {
	_, err := durable.Count(n, "", slot)
	return err == nil
}

// withoutPrimary counts the shards whose entities are unavailable because there is no primary.
func withoutPrimary(shards []adminapi.Shard) (n int) {
	for _, s := range shards {
		if s.Primary == "" {
			n++
		}
	}
	return n
}

// missingCopies counts the copies that are gone or are being filled.
func missingCopies(shards []adminapi.Shard) (n int) {
	for _, s := range shards {
		n += s.Missing
	}
	return n
}

// allKinds returns the sorted names of the kinds that the members host.
func allKinds(n *clusterd.Node) []string {
	var all []string
	for _, m := range n.View().Members {
		all = append(all, m.Info.Kinds...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func placementOf(n *clusterd.Node, kind string, ranges bool) adminapi.Placement {
	p := adminapi.Placement{Kind: kind, Slots: map[string]int{}}
	for _, r := range sharding.Table(n, kind) {
		p.Slots[r.Address] += int(r.Last-r.First) + 1
		if ranges {
			p.Ranges = append(p.Ranges, adminapi.Range{First: r.First, Last: r.Last, Address: r.Address, Epoch: r.Epoch})
		}
	}
	return p
}
