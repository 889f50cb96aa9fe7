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
)

// Cluster is the response to GET /cluster: one node's view of the membership.
type Cluster struct {
	ID                string   `json:"id"`                 // "" before the node has joined
	Node              string   `json:"node"`               // address of the responding node
	Leader            string   `json:"leader"`             // "" if no leader is known
	View              uint64   `json:"view"`               // number of the newest active view
	Converged         bool     `json:"converged"`          // no newer view is pending
	FinalizedProtocol uint32   `json:"finalized_protocol"` // the protocol version that the last upgrade has finalized
	ShuttingDown      bool     `json:"shutting_down"`      // the whole cluster is shutting down
	Members           []Member `json:"members"`            // sorted by address

	BrokenLinks [][2]string `json:"broken_links,omitempty"` // pairs of members that cannot reach each other, although others reach both

	Name     string    `json:"name,omitempty"`      // clusterd.Config.Name
	NoQuorum bool      `json:"no_quorum,omitempty"` // unreachable members have left the responding node without a quorum
	Removed  []Removal `json:"removed,omitempty"`   // the latest removals of the last week, newest first
}

// Member is one member of a [Cluster].
type Member struct {
	Address   string            `json:"address"`
	UID       string            `json:"uid"` // UID of the incarnation, in hexadecimal
	Status    string            `json:"status"`
	Reachable bool              `json:"reachable"`
	Leader    bool              `json:"leader"`
	AgeRank   int               `json:"age_rank"` // 1 for the oldest member; 0 if it was never Up
	Roles     []string          `json:"roles,omitempty"`
	Zone      string            `json:"zone,omitempty"`
	Version   string            `json:"version,omitempty"` // application version
	Protocol  uint32            `json:"protocol"`          // newest supported protocol version
	Kinds     []string          `json:"kinds,omitempty"`   // entity kinds that it hosts
	Meta      map[string]string `json:"meta,omitempty"`
	Started   time.Time         `json:"started,omitzero"` // when it started or last rejoined, by its own clock
}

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
func currentCluster(n *clusterd.Node) Cluster {
	c := clusterOf(n.Self().Address, snapshotOf(context.Background(), n))
	c.Name = n.System().Name()
	c.NoQuorum = !n.MayAct() && len(c.unreachable()) > 0 // a node that is joining or leaving holds no lease either
	return c
}

func clusterOf(node string, s clusterd.Snapshot) Cluster {
	c := Cluster{
		ID: s.Identity.Cluster.String(), Node: node, Leader: s.Leader, View: s.View,
		Converged: s.Converged, FinalizedProtocol: s.Finalized, ShuttingDown: s.Shutdown, Members: []Member{},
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

// member returns the member at an address.
func (c Cluster) member(address string) (Member, bool) {
	if i := slices.IndexFunc(c.Members, func(m Member) bool { return m.Address == address }); i >= 0 {
		return c.Members[i], true
	}
	return Member{}, false
}

// keepsData reports whether the cluster is more than one of actors.
func (c Cluster) keepsData() bool {
	return slices.ContainsFunc(c.Members, func(m Member) bool { return inspect.KeepsData(m.Meta) })
}

func (c Cluster) unreachable() (addresses []string) {
	for _, m := range c.Members {
		if !m.Reachable {
			addresses = append(addresses, m.Address)
		}
	}
	return addresses
}

// uidRandomBits is the number of bits that follow the time in a UID; see member.NextUID.
const uidRandomBits = 20

// memberOf converts a member. AgeRank and Leader stay zero, since they depend on the others.
func memberOf(m clusterd.Member) Member {
	row := Member{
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
