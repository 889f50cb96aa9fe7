package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/examples/kv/internal/store"
	"github.com/pando-go/pando/seedjoin/member"
)

// This file implements CLUSTER. Its output comes from the table, which reflects the actual
// placement of slots.

func clusterSubs() []*serverCommand {
	list := []*serverCommand{
		{name: "backup", arity: 2, run: func(c *client, _ [][]byte) { c.backup() }},
		{name: "backup-all", arity: 2, run: func(c *client, _ [][]byte) { c.backupAll() }},
		{name: "count-failure-reports", arity: 3, run: (*client).clusterReports},
		{name: "countkeysinslot", arity: 3, run: (*client).countKeysInSlot},
		{name: "failover", arity: -2, run: (*client).clusterFailover},
		{name: "finalize-upgrade", arity: 2, run: (*client).clusterFinalize},
		{name: "forget", arity: 3, run: (*client).clusterForget},
		{name: "getkeysinslot", arity: 4, run: (*client).getKeysInSlot},
		{name: "info", arity: 2, run: func(c *client, _ [][]byte) { c.w.Verbatim(c.clusterInfo()) }},
		{name: "keyslot", arity: 3, run: func(c *client, args [][]byte) { c.w.Int(int64(slotOfKey(args[2]))) }},
		{name: "links", arity: 2, run: func(c *client, _ [][]byte) { c.w.Array(0) }},
		{name: "meet", arity: -4, run: (*client).clusterMeet},
		{name: "myid", arity: 2, run: func(c *client, _ [][]byte) { c.w.Text(c.srv.id) }},
		{name: "nodes", arity: 2, run: func(c *client, _ [][]byte) { c.w.Verbatim(clusterNodes(c.srv.backend.table())) }},
		{name: "replicas", arity: 3, run: (*client).clusterReplicas},
		{name: "shards", arity: 2, run: (*client).clusterShards},
		{name: "slaves", arity: 3, run: (*client).clusterReplicas},
		{name: "slots", arity: 2, run: (*client).clusterSlots},
	}
	for _, s := range unsupportedClusterSubs {
		list = append(list, &serverCommand{name: s.name, arity: s.arity, run: func(c *client, _ [][]byte) {
			c.w.Error("ERR CLUSTER " + strings.ToUpper(s.name) + " is not supported: " + s.why)
		}})
	}
	return subs("cluster", list...)
}

// Hints for the subcommands that this cluster does not need, because it manages slots itself.
// redis-cli --cluster prints them.
const (
	hintSlots    = "slots are rebalanced automatically when nodes join or leave"
	hintReplicas = "replicas are placed automatically; -replicas sets their number"
	hintLeave    = "stop the node with SIGTERM: it hands over its slots and leaves"
	hintEpochs   = "epochs and the slot table are managed automatically"
)

var unsupportedClusterSubs = []struct {
	name  string
	arity int
	why   string
}{
	{"addslots", -3, hintSlots}, {"addslotsrange", -4, hintSlots}, {"delslots", -3, hintSlots},
	{"delslotsrange", -4, hintSlots}, {"flushslots", 2, hintSlots}, {"setslot", -4, hintSlots},
	{"replicate", 3, hintReplicas}, {"reset", -2, hintLeave},
	{"bumpepoch", 2, hintEpochs}, {"saveconfig", 2, hintEpochs}, {"set-config-epoch", 3, hintEpochs},
}

// clusterSlots lists only primaries. Clients keep one role per node, and would omit a node that is also
// a replica from commands on all keys. Replicas serve no reads anyway.
func (c *client) clusterSlots([][]byte) {
	t := c.srv.backend.table()
	c.w.Array(len(t.ranges))
	for _, r := range t.ranges {
		c.w.Array(3)
		c.w.Int(int64(r.first))
		c.w.Int(int64(r.last))
		c.endpoint(r.primary)
	}
}

func (c *client) endpoint(p *clusterNode) {
	c.w.Array(4)
	c.w.Text(p.host)
	c.w.Int(int64(p.port))
	c.w.Text(p.id)
	c.w.Map(0)
}

// clusterShards lists one shard for each primary, without replicas, like clusterSlots.
func (c *client) clusterShards([][]byte) {
	primaries := c.srv.backend.table().primaries()
	c.w.Array(len(primaries))
	for _, p := range primaries {
		c.w.Map(2)
		c.w.Text("slots")
		c.w.Array(2 * len(p.spans))
		for _, s := range p.spans {
			c.w.Int(int64(s.first))
			c.w.Int(int64(s.last))
		}
		c.w.Text("nodes")
		c.w.Array(1)
		c.shardNode(p)
	}
}

func (c *client) shardNode(p *clusterNode) {
	health := "online"
	if p.unreachable || p.status == member.Down {
		health = "fail"
	}
	c.w.Map(7)
	for _, pair := range [][2]string{{"id", p.id}, {"port", ""}, {"ip", p.host}, {"endpoint", p.host}, {"role", "master"}, {"replication-offset", ""}, {"health", health}} {
		c.w.Text(pair[0])
		switch pair[0] {
		case "port":
			c.w.Int(int64(p.port))
		case "replication-offset":
			c.w.Int(0)
		default:
			c.w.Text(pair[1])
		}
	}
}

// clusterNodes returns one line for each node. Ping times are 0: the membership protocol monitors
// the links, and the flags show its findings.
func clusterNodes(t *table) string {
	var b strings.Builder
	for _, p := range t.nodes {
		link := "connected"
		if p.unreachable {
			link = "disconnected"
		}
		fmt.Fprintf(&b, "%s %s@%d %s - 0 0 %d %s", p.id, p.clientAddress(), p.busPort, p.flags(), p.epoch, link)
		for _, s := range p.spans {
			if s.first == s.last {
				fmt.Fprintf(&b, " %d", s.first)
			} else {
				fmt.Fprintf(&b, " %d-%d", s.first, s.last)
			}
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// clusterInfo is the state of the cluster as this node sees it.
func (c *client) clusterInfo() string {
	t := c.srv.backend.table()
	state, mine := "ok", uint64(0)
	if t.self != nil {
		mine = t.self.epoch
	}
	pfail, fail := 0, 0
	for _, r := range t.ranges {
		switch n := int(r.last-r.first) + 1; {
		case r.primary.status == member.Down || r.noQuorum && !r.primary.unreachable:
			fail += n
		case r.primary.unreachable:
			pfail += n
		}
	}
	if !c.srv.backend.serving() || t.covered-pfail-fail < slots.Count {
		state = "fail"
	}
	return lines(
		"cluster_state", state,
		"cluster_slots_assigned", t.covered,
		"cluster_slots_ok", t.covered-pfail-fail,
		"cluster_slots_pfail", pfail,
		"cluster_slots_fail", fail,
		"cluster_known_nodes", max(len(t.nodes), 1),
		"cluster_size", len(t.primaries()),
		"cluster_current_epoch", t.currentEpoch,
		"cluster_my_epoch", mine,
		"cluster_stats_messages_sent", 0,
		"cluster_stats_messages_received", 0,
		"total_cluster_links_buffer_limit_exceeded", 0,
	)
}

// lines writes key:value lines.
func lines(pairs ...any) string {
	var b strings.Builder
	for i := 0; i < len(pairs); i += 2 {
		fmt.Fprintf(&b, "%v:%v\r\n", pairs[i], pairs[i+1])
	}
	return b.String()
}

func (c *client) countKeysInSlot(args [][]byte) {
	switch slot, ok := store.ParseInt(args[2]); {
	case !ok:
		c.w.Error(errInteger)
	case slot < 0 || slot >= slots.Count:
		c.w.Error("ERR Invalid slot")
	default:
		if count := c.keysIn(uint16(slot)); !count.unknown {
			c.w.Int(count.keys)
		} else if reply, fault := c.askSlot(count.slot, "@count"); fault != "" {
			c.w.Error(fault)
		} else {
			c.w.Raw(reply)
		}
	}
}

// keysIn is the number of keys of a slot on this node.
func (c *client) keysIn(slot uint16) keyCount {
	list := c.srv.backend.keyCounts()
	if i, ok := slices.BinarySearchFunc(list, slot, func(f keyCount, s uint16) int { return cmp.Compare(f.slot, s) }); ok {
		return list[i]
	}
	return keyCount{slot: slot}
}

func (c *client) getKeysInSlot(args [][]byte) {
	number, ok := store.ParseInt(args[2])
	n, ok2 := store.ParseInt(args[3])
	switch {
	case !ok || !ok2:
		c.w.Error(errInteger)
		return
	case number < 0 || number >= slots.Count || n < 0:
		c.w.Error("ERR Invalid slot or number of keys")
		return
	}
	slot := uint16(number)
	if count := c.keysIn(slot); n == 0 || count.keys == 0 && !count.unknown {
		c.w.Array(0)
		return
	}
	var keys [][]byte
	for cursor := "0"; int64(len(keys)) < n; { // deleted and expired keys make a page short
		reply, fault := c.askSlot(slot, "@scan", cursor, "COUNT", strconv.FormatInt(max(n, minPage), 10))
		if fault != "" {
			c.w.Error(fault)
			return
		}
		page := bulks(reply)
		if len(page) == 0 {
			break
		}
		keys = append(keys, page[1:]...)
		cursor = string(page[0])
		if cursor == "0" {
			break
		}
	}
	c.writeKeys(keys[:min(n, int64(len(keys)))])
}

// minPage keeps a small count from costing one message for each deleted key.
const minPage = 256

// node finds a node by its id, or writes an error.
func (c *client) node(id []byte) *clusterNode {
	p := c.srv.backend.table().byID(string(id))
	if p == nil {
		c.w.Error("ERR Unknown node " + string(id))
	}
	return p
}

// clusterReports always replies 0, because the members agree on failures.
func (c *client) clusterReports(args [][]byte) {
	if c.node(args[2]) != nil {
		c.w.Int(0)
	}
}

// clusterReplicas lists the nodes that keep a copy of some slots of a node.
func (c *client) clusterReplicas(args [][]byte) {
	t := c.srv.backend.table()
	p := c.node(args[2])
	if p == nil {
		return
	}
	var list []*clusterNode
	for _, r := range t.ranges {
		for _, replica := range r.replicas {
			if r.primary.id == p.id && !slices.Contains(list, replica) {
				list = append(list, replica)
			}
		}
	}
	c.w.Array(len(list))
	for _, r := range list {
		c.w.Text(strings.TrimSuffix(clusterNodes(&table{nodes: []*clusterNode{r}}), "\n"))
	}
}

// clusterFailover performs a manual failover, in which no write is lost or repeated.
func (c *client) clusterFailover(args [][]byte) {
	if len(args) > 3 || len(args) == 3 && !strings.EqualFold(string(args[2]), "force") && !strings.EqualFold(string(args[2]), "takeover") {
		c.w.Error(errSyntax)
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), askTimeout)
	defer cancel()
	switch n, err := c.srv.backend.failover(ctx); {
	case err != nil:
		c.w.Error("ERR " + err.Error())
	case n == 0:
		c.w.Error("ERR You should send CLUSTER FAILOVER to a replica")
	default:
		c.w.OK()
	}
}

// clusterMeet only checks that a node is a member. Nodes join through their seeds.
func (c *client) clusterMeet(args [][]byte) {
	host, port := string(args[2]), string(args[3])
	for _, p := range c.srv.backend.table().nodes {
		if p.host == host && strconv.Itoa(p.port) == port {
			c.w.OK()
			return
		}
	}
	c.w.Error("ERR nodes join automatically: start the new node with this cluster's -seeds")
}

// forgetTimeout bounds how long CLUSTER FORGET waits for this node to accept the request.
const forgetTimeout = 2 * time.Second

// clusterForget takes a node out of the cluster.
func (c *client) clusterForget(args [][]byte) {
	p := c.node(args[2])
	switch {
	case p == nil:
	case p.self:
		c.w.Error("ERR I tried hard but I can't forget myself...")
	default:
		ctx, cancel := context.WithTimeout(context.Background(), forgetTimeout)
		defer cancel()
		if err := c.srv.down(ctx, p.address); err != nil {
			c.w.Error("ERR " + err.Error())
			return
		}
		c.w.OK()
	}
}

// finalizeTimeout bounds how long CLUSTER FINALIZE-UPGRADE waits for the members to agree.
const finalizeTimeout = 10 * time.Second

// clusterFinalize ends a rolling upgrade: from then on no node can go back to the
// release before.
func (c *client) clusterFinalize([][]byte) {
	ctx, cancel := context.WithTimeout(context.Background(), finalizeTimeout)
	defer cancel()
	if err := c.srv.finalize(ctx); err != nil {
		c.w.Error("ERR " + err.Error())
		return
	}
	c.w.OK()
}
