package raft

import (
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/planner"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/testsupport/unknownfields"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestLaterFieldsAreSkipped: a control packet does the same with fields that a later
// version adds, at any depth. One whose whole body is new does nothing.
func TestLaterFieldsAreSkipped(t *testing.T) {
	b := planner.Host{ID: 7, Node: member.Node{Address: "b:1", UID: 2}}
	still := func() *Driver {
		dr := newManualDriver(t, new(store.Memory))
		dr.membership = membership{Hosts: []planner.Host{b}, ByID: map[uint64]planner.Host{7: b}, foreign: map[member.Node]bool{}}
		dr.routes.SetAddresses(dr.membership.addresses())
		dr.bootstrap.reset()
		return dr
	}
	identity := &layout.Identity{Id: 2, Shards: 1}
	for _, c := range []struct {
		name   string
		packet *durablepb.Packet
		done   func(*Driver) bool
	}{
		{"answer", &durablepb.Packet{Body: &durablepb.Packet_Answer{Answer: &durablepb.Census{Charter: identity}}},
			func(dr *Driver) bool { return dr.bootstrap.round.Next([]member.Node{b.Node}, 1).Record.GetId() == 2 }},
		{"identity", &durablepb.Packet{Body: &durablepb.Packet_Charter{Charter: identity}},
			func(dr *Driver) bool { return dr.bootstrap.writing }},
		{"rows", &durablepb.Packet{Body: &durablepb.Packet_Rows{Rows: &durablepb.Rows{Rows: []*durablepb.Row{{Epoch: 1, Index: 1, Primary: 7}}}}},
			func(dr *Driver) bool { return dr.routes.Route(0).Primary == 7 }},
		{"plan", &durablepb.Packet{Body: &durablepb.Packet_Plan{Plan: &durablepb.Plan{Rows: []*durablepb.PlanRow{{Primary: 7}}}}},
			func(dr *Driver) bool { return dr.Describe(0).To == b.Node.Address }},
		{"move", &durablepb.Packet{Body: &durablepb.Packet_Move{Move: &durablepb.Move{To: 8}}},
			func(dr *Driver) bool { return plannedPrimary(dr) == 8 }},
		{"health", &durablepb.Packet{Body: &durablepb.Packet_Health{Health: &durablepb.Health{Full: true}}},
			func(dr *Driver) bool { return plannedPrimary(dr) == 8 }},
		{"foreign", &durablepb.Packet{Body: &durablepb.Packet_Foreign{Foreign: &durablepb.Foreign{}}},
			func(dr *Driver) bool { return dr.membership.foreign[b.Node] }},
	} {
		t.Run(c.name, func(t *testing.T) {
			dr := still()
			dr.handleControl(dr.leases.base, controlPacket{b.Node, protowire.AppendBytes(protowire.AppendTag(nil, 1000, protowire.BytesType), []byte("new"))})
			if c.done(dr) {
				t.Fatal("a body that is not known here did what this one does")
			}
			unknownfields.Add(c.packet.ProtoReflect())
			dr.handleControl(dr.leases.base, controlPacket{b.Node, shardstate.Marshal(c.packet)})
			if !c.done(dr) {
				t.Error("the packet did nothing")
			}
		})
	}
}

// plannedPrimary returns the planner's choice for a shard on stores 7, 8 and 9 that 7 leads.
func plannedPrimary(dr *Driver) uint64 {
	s := planner.Situation{Hosts: []planner.Host{{ID: 7}, {ID: 8}, {ID: 9}}}
	s.Locate([]multiraft.Route{{Index: 1, Primary: 7, Replicas: []uint64{7, 8, 9}}}, nil)
	plan, _ := dr.planner.Next(dr.leases.base, s)
	return plan.Shards[0].Primary
}
