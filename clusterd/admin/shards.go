package admin

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// Shards is the response to GET /shards: the placement of entities as one node knows it.
type Shards struct {
	Kinds  []Placement `json:"kinds"`
	Shards []Shard     `json:"shards,omitempty"` // shards of durable entities, shared by all durable kinds
}

// Placement describes which nodes own the slots of a kind.
type Placement struct {
	Kind  string         `json:"kind"`
	Slots map[string]int `json:"slots"` // number of slots per node address
	// Ranges lists the slots. It is set only if the request named the kind.
	Ranges []Range `json:"ranges,omitempty"`
}

// Range is a sequence of consecutive slots on one node.
type Range struct {
	First   uint16 `json:"first"`
	Last    uint16 `json:"last"` // inclusive
	Address string `json:"address"`
	Epoch   uint64 `json:"epoch"` // a higher one is newer
}

// Shard is a group of slots whose durable entities are replicated together.
type Shard struct {
	Shard    int      `json:"shard"`
	First    uint16   `json:"first"`
	Last     uint16   `json:"last"`
	Primary  string   `json:"primary"`             // "" if no primary is known
	Replicas []string `json:"replicas"`            // the other nodes that have its data
	Missing  int      `json:"missing"`             // replicas that are gone or are catching up
	MovingTo string   `json:"moving_to,omitempty"` // the target of the primary's hand-off
	Epoch    uint64   `json:"epoch"`
}

func (h *Handler) shards(r *http.Request) (any, error) {
	wanted, kinds := r.FormValue("kind"), allKinds(h.node)
	stored := storedKinds(h.node)
	switch {
	case wanted == "":
		return h.placements(durableShards(h.node)), nil
	case slices.Contains(kinds, wanted):
		return Shards{Kinds: []Placement{placementOf(h.node, wanted, true)}}, nil
	case slices.Contains(stored, wanted): // all durable kinds are in the same shards
		return Shards{Kinds: []Placement{}, Shards: durableShards(h.node)}, nil
	}
	return nil, refuse(http.StatusNotFound, "no member hosts entities of kind %q; the kinds are: %s", wanted, cmp.Or(abbreviate(slices.Concat(stored, kinds)), "none"))
}

// placements are those of all kinds, and the durable shards.
func (h *Handler) placements(shards []Shard) Shards {
	answer := Shards{Kinds: []Placement{}, Shards: shards}
	for _, kind := range allKinds(h.node) {
		answer.Kinds = append(answer.Kinds, placementOf(h.node, kind, false))
	}
	return answer
}

// lacksShards reports whether other members keep durable shards of which this node hears nothing: it has
// neither durable.Host nor durable.Proxy.
func (h *Handler) lacksShards() bool {
	return storeOf(h.node) == nil && slices.ContainsFunc(h.node.View().Members, func(m clusterd.Member) bool { return keepsData(m, "durable") })
}

// shardsHost returns a member that keeps durable shards and answers, or "".
func shardsHost(nodes []Report) string {
	for _, n := range nodes {
		if n.Store != nil && n.Store.Ready && !n.Store.Unused {
			return n.Address
		}
	}
	return ""
}

// clusterShards are the durable shards as this node knows them, or else as another one does.
func (h *Handler) clusterShards(ctx context.Context, nodes []Report) []Shard {
	var reply Shards
	if host := shardsHost(nodes); host != "" && storeOf(h.node) == nil && h.get(ctx, host, "/shards", &reply) == nil {
		return reply.Shards
	}
	return durableShards(h.node)
}

// durableShards are none without durable entities.
func durableShards(n *clusterd.Node) (all []Shard) {
	for _, row := range durableRows(n) {
		if row.Voters == 0 { // its replicas are not known yet, so it must not look complete
			row.Primary = ""
		}
		s := Shard{Shard: row.Shard, First: row.First, Last: row.Last, Primary: row.Primary, Replicas: append([]string{}, row.Replicas...), Epoch: row.Epoch}
		if s.Primary != "" {
			s.MovingTo = row.To                                        // without a primary it is only planned, and may never be
			s.Missing = max(row.Voters-1-len(s.Replicas), row.Filling) // a copy that is being filled replaces one that is gone
		}
		all = append(all, s)
	}
	return all
}

// durableRows is the table of durable shards with the copies that members have; none without
// durable entities.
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
		if removed(row.Primary) { // until another one has taken over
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

// withoutPrimary counts the shards whose entities do not answer.
func withoutPrimary(shards []Shard) (n int) {
	for _, s := range shards {
		if s.Primary == "" {
			n++
		}
	}
	return n
}

// missingCopies counts the copies that are gone or are being filled.
func missingCopies(shards []Shard) (n int) {
	for _, s := range shards {
		n += s.Missing
	}
	return n
}

// allKinds returns what the members host, sorted.
func allKinds(n *clusterd.Node) []string {
	var all []string
	for _, m := range n.View().Members {
		all = append(all, m.Info.Kinds...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func placementOf(n *clusterd.Node, kind string, ranges bool) Placement {
	p := Placement{Kind: kind, Slots: map[string]int{}}
	for _, r := range sharding.Table(n, kind) {
		p.Slots[r.Address] += int(r.Last-r.First) + 1
		if ranges {
			p.Ranges = append(p.Ranges, Range{r.First, r.Last, r.Address, r.Epoch})
		}
	}
	return p
}
