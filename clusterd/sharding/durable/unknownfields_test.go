package durable

import (
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/unknownfields"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/store"
)

// TestLaterFieldsAreSkipped: a control packet does the same with fields that a later
// version adds, at any depth. One whose whole body is new does nothing.
func TestLaterFieldsAreSkipped(t *testing.T) {
	b := host{id: 7, node: member.Node{Address: "b:1", UID: 2}}
	still := func() *shell {
		sh := newStillShell(t, new(store.Memory))
		sh.membership = membership{hosts: []host{b}, byID: map[uint64]host{7: b}, foreign: map[member.Node]bool{}}
		sh.bootstrap.answers = map[member.Node]*storeIdentity{}
		return sh
	}
	identity := &storeIdentity{Id: 2, Shards: 1}
	for _, c := range []struct {
		name   string
		packet *durablepb.Packet
		done   func(*shell) bool
	}{
		{"answer", &durablepb.Packet{Body: &durablepb.Packet_Answer{Answer: &durablepb.Census{Charter: identity}}},
			func(sh *shell) bool { return sh.bootstrap.answers[b.node].GetId() == 2 }},
		{"identity", &durablepb.Packet{Body: &durablepb.Packet_Charter{Charter: identity}},
			func(sh *shell) bool { return sh.bootstrap.writing }},
		{"rows", &durablepb.Packet{Body: &durablepb.Packet_Rows{Rows: &durablepb.Rows{Rows: []*durablepb.Row{{Epoch: 1, Index: 1, Primary: 7}}}}},
			func(sh *shell) bool { return sh.rows[0].Primary == 7 }},
		{"plan", &durablepb.Packet{Body: &durablepb.Packet_Plan{Plan: &durablepb.Plan{Rows: []*durablepb.PlanRow{{Primary: 7}}}}},
			func(sh *shell) bool { return sh.plannedPrimaries[0] == 7 }},
		{"move", &durablepb.Packet{Body: &durablepb.Packet_Move{Move: &durablepb.Move{To: 7}}},
			func(sh *shell) bool { return sh.planner.pins[0] == 7 }},
		{"health", &durablepb.Packet{Body: &durablepb.Packet_Health{Health: &durablepb.Health{Full: true}}},
			func(sh *shell) bool { return sh.health.disks[7] != nil && sh.health.disks[7].full }},
		{"foreign", &durablepb.Packet{Body: &durablepb.Packet_Foreign{Foreign: &durablepb.Foreign{}}},
			func(sh *shell) bool { return sh.membership.foreign[b.node] }},
	} {
		t.Run(c.name, func(t *testing.T) {
			sh := still()
			sh.handleControl(sh.base, controlPacket{b.node, protowire.AppendBytes(protowire.AppendTag(nil, 1000, protowire.BytesType), []byte("new"))})
			if c.done(sh) {
				t.Fatal("a body that is not known here did what this one does")
			}
			unknownfields.Add(c.packet.ProtoReflect())
			sh.handleControl(sh.base, controlPacket{b.node, marshal(c.packet)})
			if !c.done(sh) {
				t.Error("the packet did nothing")
			}
		})
	}
}
