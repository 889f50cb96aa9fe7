package durable

import (
	"encoding/binary"
	"encoding/hex"
	"maps"
	"slices"
	"strings"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
	"github.com/pando-go/pando/clusterd/sharding/internal/router"
)

// A store's id stays the same over restarts, which its member's UID and perhaps its
// address do not. Each host shows its id to all members; the newest active view
// tells which member has which id.

// membership is what the newest active view says of the hosts and other members.
type membership struct {
	view    uint64
	members []member.Node        // all others, whether they host or not
	present map[string]bool      // their addresses
	hosts   []host               // by address, this node among them
	byID    map[uint64]host      // of hosts; an address stays known after its member is gone, while its store has a copy
	foreign map[member.Node]bool // members whose stores belong to other data
}

func newMembership() membership {
	return membership{byID: map[uint64]host{}, foreign: map[member.Node]bool{}}
}

// host is a member that keeps shards.
type host struct {
	id       uint64
	node     member.Node
	zone     string
	leaving  bool
	standby  bool   // it is never a primary
	recovers bool   // it answers replicas that recover, unlike the first release
	upNumber uint64 // the order in which members became Up
	version  string // of its program
}

// handleView updates the membership from a new active view.
func (sh *shell) handleView(now time.Time, v viewChanged) {
	c := &sh.membership
	if sh.status.Fault == ErrForeignStore { // also under the UID of a rejoin, or it might be the coordinator
		c.foreign[member.Node{Address: sh.svc.address, UID: sh.svc.sys.UID()}] = true
		sh.planner.nextRowBroadcast = now.Add(rowBroadcastInterval) // a joiner of the first release panics if it is told before its view
	}
	known := map[member.Node]bool{}
	for _, m := range c.members {
		known[m] = true
	}
	before := c.hosts
	c.view, c.members, c.hosts, c.present = v.epoch, nil, nil, map[string]bool{}
	fresh := false
	for _, m := range v.Members {
		if m.Address != sh.svc.address {
			c.members = append(c.members, m.Node)
			c.present[m.Address] = true
			fresh = fresh || !known[m.Node]
		}
		id, ok := idOf(m)
		if !ok || c.foreign[m.Node] || m.Status != member.Up && m.Status != member.Leaving {
			continue
		}
		h := host{id: id, node: m.Node, zone: m.Info.Zone, leaving: m.Status == member.Leaving, standby: isStandby(m), upNumber: m.UpNumber, version: m.Info.Version}
		h.recovers = m.Info.Protocol > 1
		c.hosts = append(c.hosts, h)
	}
	sh.refuseDuplicates()
	sh.planner.noteHosts(now, before, c.hosts)
	sh.forgetStores(v.Members)
	sh.dropIfGivenUp()
	if !slices.Equal(c.hosts, before) {
		sh.planner.units = nil // the next plan goes on from where the shards are
	}
	sh.storeProtocol(v.Finalized)
	sh.publishAddresses()
	sh.updateRoutes()
	sh.bootstrap.reset()
	clear(sh.planner.departed) // the hosts are asked again
	if fresh {
		sh.broadcastOwnRows()
	}
	sh.nextPeriodic = now
}

// forgetStores forgets the stores that no member shows and that have no copy, by the table or
// by the plan. Where disks go with their nodes, each node that ever joined brought another one.
func (sh *shell) forgetStores(members []clusterd.Member) {
	current, _, _ := sh.currentPlacement()
	needed := holders(append(current, sh.planner.units...))
	for _, m := range members {
		if id, ok := idOf(m); ok {
			needed[nodeOf(id)] = true
		}
	}
	maps.DeleteFunc(sh.membership.byID, func(id uint64, _ host) bool { return !needed[nodeOf(id)] })
	maps.DeleteFunc(sh.planner.goneSince, func(id uint64, _ time.Time) bool { return !needed[nodeOf(id)] })
	maps.DeleteFunc(sh.health.disks, func(id uint64, _ *diskHistory) bool { return !needed[nodeOf(id)] })
}

// forgetLeaves is for a node that misses views: a host that it saw leave may come back and crash
// meanwhile, and a group is never made smaller for a crash.
func (c *membership) forgetLeaves() {
	for id, h := range c.byID { // order: each is for itself
		h.leaving = false
		c.byID[id] = h
	}
}

// idOf reads the id that a host shows.
func idOf(m clusterd.Member) (uint64, bool) {
	for _, p := range m.Info.Meta {
		if p.Key == serviceName {
			id := parseID(p.Value)
			return id, id != 0
		}
	}
	return 0, false
}

// standbyKey is in the metadata of a host that is never a primary.
const standbyKey = serviceName + ".standby"

func isStandby(m clusterd.Member) bool {
	return slices.ContainsFunc(m.Info.Meta, func(p member.Pair) bool { return p.Key == standbyKey })
}

// parseID is the inverse of formatID; 0 if text is none.
func parseID(text string) uint64 {
	b, err := hex.DecodeString(text)
	if err != nil || len(b) != 8 {
		return 0
	}
	return binary.BigEndian.Uint64(b)
}

func formatID(id uint64) string { return hex.EncodeToString(binary.BigEndian.AppendUint64(nil, id)) }

// publishAddresses makes the addresses of the stores known to other goroutines.
func (sh *shell) publishAddresses() {
	names := map[uint64]string{}
	for id, h := range sh.membership.byID { // order: into a map
		if !sh.membership.replaced(id) {
			names[id] = h.node.Address
		}
	}
	sh.mu.Lock()
	defer sh.mu.Unlock()
	sh.addresses = names
}

// coordinator is the one host that forms the store and plans: of those that stay, the one with
// the lowest address. It is a function of the view, so there is one for each.
func (c *membership) coordinator() (host, bool) {
	for _, h := range c.hosts {
		if !h.leaving {
			return h, true
		}
	}
	return host{}, false
}

// replaced tells that another store is now where this one was: its disk was lost.
func (c *membership) replaced(id uint64) bool {
	at := c.byID[id].node.Address
	i, ok := slices.BinarySearchFunc(c.hosts, at, func(h host, a string) int { return member.CompareAddress(h.node.Address, a) })
	return ok && c.hosts[i].id != id
}

// ids are the stores of the hosts.
func (c *membership) ids() (ids []uint64) {
	for _, h := range c.hosts {
		ids = append(ids, h.id)
	}
	return ids
}

// node returns where a store is, the zero node if that is not known.
func (sh *shell) node(id uint64) member.Node {
	if sh.isSelf(id) {
		return member.Node{Address: sh.svc.address, UID: sh.svc.sys.UID()}
	}
	return sh.membership.byID[id].node
}

// Packets of the groups travel as user messages: their lanes take large ones apart
// and have room, and the control lane with its heartbeats of the membership stays
// free. The receiver is $durable.groups/TO/FROM with the ids of both stores, so
// that a packet for a store that is no longer at this address goes nowhere, and all
// packets from one to the other take one lane, in order. Only express packets take the control lane.
const groupPrefix = "$durable.groups/"

// sendGroupPacket sends a packet of the groups to another node.
func (sh *shell) sendGroupPacket(p multiraft.Packet) {
	to := sh.node(p.To).Address
	if !sh.membership.present[to] || p.To == sh.self {
		return // it is not known where, or its member is gone; Raft asks again
	}
	if p.Express {
		sh.sendControl(sh.node(p.To), &durablepb.Packet{Body: &durablepb.Packet_Express{Express: &durablepb.Express{From: sh.self, Packet: p.Data}}})
		return
	}
	pid := &pa.PID{Address: to, Id: groupPrefix + formatID(p.To) + "/" + formatID(sh.self)}
	sh.svc.sys.Proto().Root.Send(pid, actor.FrozenBytes(p.Data))
}

// receiveGroupPacket takes a packet of another node's groups.
func (sh *shell) receiveGroupPacket(path string, msg any) {
	_, m, _ := pa.UnwrapEnvelope(msg)
	payload, ok := m.([]byte)
	to, from, cut := strings.Cut(strings.TrimPrefix(path, groupPrefix), "/")
	id := parseID(from)
	if !ok || !cut || id == 0 || sh.self == 0 || to != formatID(sh.self) {
		return
	}
	sh.put(groupPacket{id, payload})
}

// inlet is the process behind groupPrefix.
type inlet struct{ router.ProcessFunc }

// SuppressDeadLetter implements actor.DeadLetterSuppression: Raft sends again what it misses.
func (inlet) SuppressDeadLetter() {}

// sendControl sends a control message to the service on another member.
func (sh *shell) sendControl(to member.Node, p *durablepb.Packet) {
	p.View = sh.membership.view
	sh.svc.node.Post(to, serviceName, marshal(p))
}

// handleControl decodes a control message and dispatches it.
func (sh *shell) handleControl(now time.Time, in controlPacket) {
	var p durablepb.Packet
	if err := proto.Unmarshal(in.payload, &p); err != nil {
		sh.svc.log.Debug("durable packet refused", "from", in.from, "error", err)
		return
	}
	switch b := p.GetBody().(type) {
	case *durablepb.Packet_Express:
		sh.step(now, groupPacket{b.Express.GetFrom(), b.Express.GetPacket()})
	case *durablepb.Packet_Census:
		sh.replyIdentity(in.from)
	case *durablepb.Packet_Answer:
		sh.handleIdentityReply(in.from, p.GetView(), b.Answer)
	case *durablepb.Packet_Charter:
		if b.Charter.GetOpen() || p.GetView() >= sh.membership.view {
			sh.acceptIdentity(now, in.from, b.Charter)
		} // else the newer view's coordinator may count on what is held here
	case *durablepb.Packet_Rows:
		sh.handleRows(now, in.from, b.Rows)
	case *durablepb.Packet_Plan:
		sh.handlePlan(now, p.GetView(), b.Plan)
	case *durablepb.Packet_Move:
		sh.planner.pin(int(b.Move.GetShard()), b.Move.GetTo())
		sh.replan(now)
	case *durablepb.Packet_Health:
		for _, h := range sh.membership.hosts {
			if h.node == in.from {
				sh.health.record(now, h.id, diskProblem{b.Health.GetFull(), time.Duration(b.Health.GetWriteMicros()) * time.Microsecond})
			}
		}
	case *durablepb.Packet_Foreign:
		sh.membership.foreign[in.from] = true
		for _, h := range sh.membership.hosts {
			if h.node == in.from {
				sh.forgetRows(h.id)
			}
		}
		sh.membership.hosts = slices.DeleteFunc(sh.membership.hosts, func(h host) bool { return h.node == in.from })
	}
}
