package raft

import (
	"slices"
	"strings"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/planner"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/seedjoin/member"
)

// Raft packets travel as user messages, whose lanes can split and buffer large ones. That keeps the control
// lane free for membership heartbeats; only express packets use it. The receiver is $durable.groups/TO/FROM,
// with the ids of both stores. A packet is thus dropped if its store is no longer at the address, and all
// packets between two stores share one lane and stay in order.
const groupPrefix = "$durable.groups/"

// sendGroupPacket sends a packet of the groups to another node.
func (dr *Driver) sendGroupPacket(p multiraft.Packet) {
	to := dr.memberOf(p.To).Address
	if !dr.membership.present[to] || p.To == dr.self {
		return // the store belongs to no current member; Raft retries
	}
	if p.Express {
		dr.sendControl(dr.memberOf(p.To), &durablepb.Packet{Body: &durablepb.Packet_Express{Express: &durablepb.Express{From: dr.self, Packet: p.Data}}})
		return
	}
	path := planner.AppendID(append(make([]byte, 0, 64), groupPrefix...), p.To)
	path = planner.AppendID(append(path, '/'), dr.self)
	dr.sys.Proto().Root.Send(&pa.PID{Address: to, Id: string(path)}, actor.FrozenBytes(p.Data))
}

// receiveGroupPacket queues a Raft packet, if it is addressed to this node's store.
func (dr *Driver) receiveGroupPacket(path string, msg any) {
	_, m, _ := pa.UnwrapEnvelope(msg)
	payload, ok := m.([]byte)
	to, from, cut := strings.Cut(strings.TrimPrefix(path, groupPrefix), "/")
	id := planner.ParseID(from)
	if !ok || !cut || id == 0 || dr.self == 0 || planner.ParseID(to) != dr.self {
		return
	}
	dr.put(groupPacket{id, payload})
}

// inlet is the process behind groupPrefix.
type inlet struct{ router.ProcessFunc }

var _ actor.DeadLetterSuppression = inlet{}

// SuppressDeadLetter implements actor.DeadLetterSuppression, because Raft resends lost packets.
func (inlet) SuppressDeadLetter() {}

// sendControl sends a control message to the service on another member.
func (dr *Driver) sendControl(to member.Node, p *durablepb.Packet) {
	p.View = dr.membership.view
	dr.node.Post(to, ServiceName, shardstate.Marshal(p))
}

// handleControl decodes a control message and dispatches it.
func (dr *Driver) handleControl(now time.Time, in controlPacket) {
	var p durablepb.Packet
	if err := proto.Unmarshal(in.payload, &p); err != nil {
		dr.log.Debug("durable packet refused", "from", in.from, "error", err)
		return
	}
	switch b := p.GetBody().(type) {
	case *durablepb.Packet_Express:
		dr.step(now, groupPacket{b.Express.GetFrom(), b.Express.GetPacket()})
	case *durablepb.Packet_Census:
		dr.requestDrain(now, in.from) // first, because a new coordinator plans as soon as it has all replies
		dr.replyIdentity(in.from)
	case *durablepb.Packet_Answer:
		dr.handleIdentityReply(in.from, p.GetView(), b.Answer)
	case *durablepb.Packet_Charter:
		if b.Charter.GetOpen() || p.GetView() >= dr.membership.view {
			dr.acceptIdentity(now, in.from, b.Charter)
		} // ignore an older view's proposal: the current coordinator may rely on the identity stored here
	case *durablepb.Packet_Rows:
		dr.handleRoutes(now, in.from, b.Rows)
	case *durablepb.Packet_Plan:
		dr.handlePlan(now, p.GetView(), b.Plan)
	case *durablepb.Packet_Move:
		dr.planner.Pin(int(b.Move.GetShard()), b.Move.GetTo())
		dr.replan(now)
	case *durablepb.Packet_Drain:
		dr.planner.RecordDrain(in.from, now.Add(time.Duration(b.Drain.GetMillis())*time.Millisecond))
	case *durablepb.Packet_Health:
		for _, h := range dr.membership.Hosts {
			if h.Node == in.from {
				dr.planner.RecordDisk(now, h.ID, planner.DiskProblem{Full: b.Health.GetFull(), Slow: time.Duration(b.Health.GetWriteMicros()) * time.Microsecond})
			}
		}
	case *durablepb.Packet_Foreign:
		dr.membership.foreign[in.from] = true
		for _, h := range dr.membership.Hosts {
			if h.Node == in.from {
				dr.forgetRoutes(h.ID)
			}
		}
		dr.membership.Hosts = slices.DeleteFunc(dr.membership.Hosts, func(h planner.Host) bool { return h.Node == in.from })
	}
}
