package admin

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/pando-go/pando/clusterd"
)

// Cluster is the answer to GET /cluster: what one node knows of all.
type Cluster struct {
	ID        string   `json:"id"`        // "" before the node has joined
	Node      string   `json:"node"`      // who answers
	Leader    string   `json:"leader"`    // "" = none is known
	View      uint64   `json:"view"`      // number of the newest active one
	Converged bool     `json:"converged"` // no newer one is on its way
	Finalized uint32   `json:"finalized"` // the protocol version that the last upgrade has finalized
	Stopping  bool     `json:"stopping"`  // the whole cluster shuts down
	Members   []Member `json:"members"`   // by address

	BrokenLinks [][2]string `json:"broken_links,omitempty"` // members of which one does not hear the other, though the rest reaches both
}

// Member is one of them.
type Member struct {
	Address   string            `json:"address"`
	UID       string            `json:"uid"` // of the incarnation, in hexadecimal
	Status    string            `json:"status"`
	Reachable bool              `json:"reachable"`
	Leader    bool              `json:"leader"`
	Age       int               `json:"age"` // 1 is the oldest; 0 was never Up
	Roles     []string          `json:"roles,omitempty"`
	Zone      string            `json:"zone,omitempty"`
	Version   string            `json:"version,omitempty"` // of the program
	Protocol  uint32            `json:"protocol"`          // the newest version that it speaks
	Kinds     []string          `json:"kinds,omitempty"`   // of entities that it hosts
	Meta      map[string]string `json:"meta,omitempty"`
}

// snapshotOf returns what the node knows now.
func snapshotOf(ctx context.Context, n *clusterd.Node) clusterd.Snapshot {
	for e := range n.Events(ctx) {
		if s, ok := e.(clusterd.Snapshot); ok { // the first one is
			return s
		}
	}
	return clusterd.Snapshot{}
}

func clusterOf(node string, s clusterd.Snapshot) Cluster {
	c := Cluster{
		ID: s.Identity.Cluster.String(), Node: node, Leader: s.Leader, View: s.View,
		Converged: s.Converged, Finalized: s.Finalized, Stopping: s.Shutdown, Members: []Member{},
	}
	age := map[string]int{}
	for i, m := range s.ByAge() {
		age[m.Address] = i + 1
	}
	for _, m := range s.Members {
		row := memberOf(m)
		row.Age, row.Leader = age[m.Address], m.Address == s.Leader
		c.Members = append(c.Members, row)
	}
	for _, l := range s.BrokenLinks {
		c.BrokenLinks = append(c.BrokenLinks, [2]string{l.A.Address, l.B.Address})
	}
	return c
}

// memberOf is a member without what only the others tell: its age, and whether it leads.
func memberOf(m clusterd.Member) Member {
	row := Member{
		Address: m.Address, UID: strconv.FormatUint(m.UID, 16), Status: m.Status.String(), Reachable: m.Reachable,
		Roles: m.Info.Roles, Zone: m.Info.Zone, Version: m.Info.Version, Kinds: m.Info.Kinds, Protocol: m.Info.Speaks(),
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

// abbreviate names as many addresses as there is room for in a sentence.
func abbreviate(addresses []string) string {
	const maxShown = 8
	if len(addresses) > maxShown {
		return fmt.Sprintf("%s and %d others", strings.Join(addresses[:maxShown], ", "), len(addresses)-maxShown)
	}
	return strings.Join(addresses, ", ")
}
