package admin

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// snapshotOf returns the node's current membership snapshot.
func snapshotOf(ctx context.Context, n *clusterd.Node) clusterd.Snapshot {
	for e := range n.Events(ctx) {
		if s, ok := e.(clusterd.Snapshot); ok { // the first event is always a snapshot
			return s
		}
	}
	return clusterd.Snapshot{}
}

func (h *Handler) cluster(*http.Request) (any, error) {
	c := currentCluster(h.node)
	c.Removed = h.removals.list(c, nil)
	return c, nil
}

// currentCluster returns a node's view of the membership, without removals. It does not block.
func currentCluster(n *clusterd.Node) adminapi.Cluster {
	c := clusterOf(n.Self().Address, snapshotOf(context.Background(), n))
	c.Name = n.System().Name()
	c.NoQuorum = !n.MayAct() && len(c.Unreachable()) > 0 // a node that is joining or leaving holds no lease either
	return c
}

func clusterOf(node string, s clusterd.Snapshot) adminapi.Cluster {
	c := adminapi.Cluster{
		ID: s.Identity.Cluster.String(), Node: node, Leader: s.Leader, View: s.View,
		Converged: s.Converged, FinalizedProtocol: s.Finalized, ShuttingDown: s.Shutdown, Members: []adminapi.Member{},
	}
	age := map[string]int{}
	for i, m := range s.ByAge() {
		age[m.Address] = i + 1
	}
	for _, m := range s.Members {
		row := memberOf(m)
		row.AgeRank, row.Leader = age[m.Address], m.Address == s.Leader
		c.Members = append(c.Members, row)
	}
	for _, l := range s.BrokenLinks {
		c.BrokenLinks = append(c.BrokenLinks, [2]string{l.A.Address, l.B.Address})
	}
	return c
}

// clusterKeepsData reports whether the cluster is more than one of actors.
func clusterKeepsData(c adminapi.Cluster) bool {
	return slices.ContainsFunc(c.Members, func(m adminapi.Member) bool { return inspect.KeepsData(m.Meta) })
}

// uidRandomBits is the number of bits that follow the time in a UID; see member.NextUID.
const uidRandomBits = 20

// memberOf converts a member. AgeRank and Leader stay zero, since they depend on the others.
func memberOf(m clusterd.Member) adminapi.Member {
	row := adminapi.Member{
		Address: m.Address, UID: strconv.FormatUint(m.UID, 16), Status: m.Status.String(), Reachable: m.Reachable,
		Roles: m.Info.Roles, Zone: m.Info.Zone, Version: m.Info.Version, Kinds: m.Info.Kinds, Protocol: m.Info.Speaks(),
		Started: time.UnixMilli(int64(m.UID >> uidRandomBits)).UTC(),
	}
	for _, p := range m.Info.Meta {
		if row.Meta == nil {
			row.Meta = map[string]string{}
		}
		row.Meta[p.Key] = p.Value
	}
	return row
}

// findMember returns the member at an address.
func (h *Handler) findMember(ctx context.Context, address string) (clusterd.Member, error) {
	members := snapshotOf(ctx, h.node).Members
	i := slices.IndexFunc(members, func(m clusterd.Member) bool { return m.Address == address })
	if i < 0 {
		return clusterd.Member{}, refuse(http.StatusNotFound, "no member has the address %q; %s", address, describeMembers(members))
	}
	return members[i], nil
}

// describeMembers counts and lists members for a message.
func describeMembers(members []clusterd.Member) string {
	var all []string
	for _, m := range members {
		all = append(all, m.Address)
	}
	if len(all) == 0 {
		return "there are 0"
	}
	return fmt.Sprintf("there are %d: %s", len(all), abbreviate(all))
}

// maxShown is the number of members that a sentence lists.
const maxShown = 8

// abbreviate lists the first maxShown addresses, and counts the rest.
func abbreviate(addresses []string) string {
	if len(addresses) > maxShown {
		return fmt.Sprintf("%s and %d others", strings.Join(addresses[:maxShown], ", "), len(addresses)-maxShown)
	}
	return strings.Join(addresses, ", ")
}
