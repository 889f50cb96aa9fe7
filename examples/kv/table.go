package main

import (
	"cmp"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// Metadata keys of a member: its client address and its node ID.
const (
	metaClients = "kv.clients" // HOST:PORT
	metaID      = "kv.id"      // 40 hexadecimal digits; never changes
)

// span is the slots from first to last.
type span struct{ first, last uint16 }

// clusterNode is one node as clients see it.
type clusterNode struct {
	address     string // for the other nodes
	id          string
	host        string // for clients
	port        int    // for clients
	busPort     int    // the port of address
	self        bool
	status      member.Status
	unreachable bool   // unreachable for this node
	epoch       uint64 // config epoch: the member's up number, unique and constant
	spans       []span // that it is the primary of
}

// clientAddress is HOST:PORT as Redis writes it: without brackets around an IPv6 address.
func (p *clusterNode) clientAddress() string { return p.host + ":" + strconv.Itoa(p.port) }

// slotRange is a range of slots with the same primary and replicas.
type slotRange struct {
	span
	primary  *clusterNode
	replicas []*clusterNode
	noQuorum bool // no majority of its voters is available
}

func (r slotRange) reachableReplicas() (n int) {
	for _, p := range r.replicas {
		if !p.unreachable && p.status != member.Down {
			n++
		}
	}
	return n
}

// table is the slot map as clients see it. Nodes are sorted by ID and ranges by slot.
type table struct {
	nodes        []*clusterNode
	ranges       []slotRange
	self         *clusterNode // nil before this node is a member
	currentEpoch uint64       // the highest epoch of any node
	covered      int          // number of assigned slots
}

// newTable returns a table of the members, without slots.
func newTable(n *clusterd.Node) *table {
	t := &table{}
	for _, m := range n.View().Members {
		if p := clusterNodeOf(m); p != nil && m.Status != member.Removed {
			p.self = m.Address == n.Self().Address
			t.nodes = append(t.nodes, p)
			t.currentEpoch = max(t.currentEpoch, m.UpNumber)
			if p.self {
				t.self = p
			}
		}
	}
	slices.SortFunc(t.nodes, func(a, b *clusterNode) int { return cmp.Compare(a.id, b.id) })
	return t
}

// add appends a range, which must follow all earlier ones. voters is the size of its replica group,
// including lost nodes, or 0 for slots in memory.
func (t *table) add(first, last uint16, primary string, replicas []string, voters int) {
	p := t.byAddress(primary)
	if p == nil {
		return
	}
	r := slotRange{span: span{first, last}, primary: p}
	for _, address := range replicas {
		if replica := t.byAddress(address); replica != nil {
			r.replicas = append(r.replicas, replica)
		}
	}
	r.noQuorum = 2*(1+r.reachableReplicas()) <= voters
	t.covered += int(last-first) + 1
	if n := len(p.spans); n > 0 && p.spans[n-1].last+1 == first {
		p.spans[n-1].last = last
	} else {
		p.spans = append(p.spans, r.span)
	}
	if n := len(t.ranges); n > 0 {
		if before := &t.ranges[n-1]; before.last+1 == first && before.primary == p && before.noQuorum == r.noQuorum && slices.Equal(before.replicas, r.replicas) {
			before.last = last
			return
		}
	}
	t.ranges = append(t.ranges, r)
}

// clusterNodeOf converts a member. It returns nil if the member serves no clients.
func clusterNodeOf(m clusterd.Member) *clusterNode {
	p := &clusterNode{address: m.Address, status: m.Status, unreachable: !m.Reachable, epoch: m.UpNumber}
	clients := ""
	for _, pair := range m.Info.Meta {
		switch pair.Key {
		case metaClients:
			clients = pair.Value
		case metaID:
			p.id = pair.Value
		}
	}
	host, port, err := net.SplitHostPort(clients)
	if err != nil || p.id == "" {
		return nil
	}
	p.host, p.port = host, number(port)
	if i := strings.LastIndexByte(m.Address, ':'); i >= 0 {
		p.busPort = number(m.Address[i+1:])
	}
	return p
}

func number(s string) int {
	n, _ := strconv.Atoi(s) // 0 if s is not a number
	return n
}

// byAddress returns a member's node, or nil if it serves no clients.
func (t *table) byAddress(address string) *clusterNode {
	i := slices.IndexFunc(t.nodes, func(p *clusterNode) bool { return p.address == address })
	if i < 0 {
		return nil
	}
	return t.nodes[i]
}

// owner returns the address of a slot's primary, or "" if it has none.
func (t *table) owner(slot uint16) string {
	for _, p := range t.nodes {
		i, _ := slices.BinarySearchFunc(p.spans, slot, func(s span, slot uint16) int { return cmp.Compare(s.last, slot) })
		if i < len(p.spans) && p.spans[i].first <= slot {
			return p.address
		}
	}
	return ""
}

// handedOff reports whether other nodes own all slots.
func (t *table) handedOff() bool {
	return t.covered == slots.Count && (t.self == nil || len(t.self.spans) == 0)
}

// byID returns the node with an ID, or nil.
func (t *table) byID(id string) *clusterNode {
	i := slices.IndexFunc(t.nodes, func(p *clusterNode) bool { return p.id == id })
	if i < 0 {
		return nil
	}
	return t.nodes[i]
}

// primaries returns the nodes that own slots.
func (t *table) primaries() (list []*clusterNode) {
	for _, p := range t.nodes {
		if len(p.spans) > 0 {
			list = append(list, p)
		}
	}
	return list
}

// flags returns the flags field of CLUSTER NODES.
func (p *clusterNode) flags() string {
	var list []string
	if p.self {
		list = append(list, "myself")
	}
	list = append(list, "master") // each may be the primary of some slots and a replica of others
	switch {
	case p.status == member.Down:
		list = append(list, "fail")
	case p.unreachable:
		list = append(list, "fail?")
	}
	return strings.Join(list, ",")
}
