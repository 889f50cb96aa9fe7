package raft

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/planner"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestForeignStoreIsNotRead: Peek, Keys and Total have nothing of a store that is
// refused, and its groups direct no messages.
func TestForeignStoreIsNotRead(t *testing.T) {
	dr := newManualDriver(t, new(store.Memory))
	l := &dr.locals[0]
	l.replica.Store(shardstate.New(0, dr.span()))
	l.primary.RoleChanged(multiraft.RoleChange{Role: multiraft.Replica, Term: 9, Primary: dr.self})
	dr.becomeForeign(member.Node{Address: "b:1"})
	if dr.State(0) != nil || l.primary.Role().Term != 0 {
		t.Errorf("replica %v, role %+v, want none", dr.State(0), l.primary.Role())
	}
}

// TestRoutesOfForeignStoreAreForgotten: a node with other data has led shards of its own
// until it was found out, in higher epochs than this cluster has.
func TestRoutesOfForeignStoreAreForgotten(t *testing.T) {
	dr := newManualDriver(t, new(store.Memory))
	b := planner.Host{ID: 7, Node: member.Node{Address: "b:1", UID: 2}}
	dr.membership = membership{Hosts: []planner.Host{b}, ByID: map[uint64]planner.Host{7: b}, foreign: map[member.Node]bool{}}
	dr.locals[0].primary = runningPrimary(3, 0)
	dr.mergeRoutes(time.Now(), []multiraft.Route{{Epoch: 3, Index: 1, Primary: dr.self}}, true)
	dr.mergeRoutes(time.Now(), []multiraft.Route{{Epoch: 9, Index: 1, Primary: b.ID}}, false)
	dr.handleControl(dr.leases.base, controlPacket{b.Node, shardstate.Marshal(&durablepb.Packet{Body: &durablepb.Packet_Foreign{Foreign: &durablepb.Foreign{}}})})
	if got := dr.routes.Route(0).Primary; got != dr.self || dr.groups.Primary(0) != dr.address {
		t.Errorf("primary %d, messages go to %q, want this node", got, dr.groups.Primary(0))
	}
}

// TestForeignBeforeTheFirstView: the other node may have the view with this one sooner.
func TestForeignBeforeTheFirstView(t *testing.T) {
	dr, b := newManualDriver(t, new(store.Memory)), member.Node{Address: "b:1", UID: 2}
	dr.handleControl(dr.leases.base, controlPacket{b, shardstate.Marshal(&durablepb.Packet{Body: &durablepb.Packet_Foreign{Foreign: &durablepb.Foreign{}}})})
	if !dr.membership.foreign[b] {
		t.Error("it is not noted")
	}
}

// TestLateIdentityIsNotHeld: the coordinator of the last view drew an identity too, and it comes
// late. This host has told the present one that it holds another, which may be in force.
func TestLateIdentityIsNotHeld(t *testing.T) {
	dr := newManualDriver(t, new(store.Memory))
	dr.membership.view, dr.bootstrap.identity = 5, &layout.Identity{Id: 1, Shards: 1, View: 5}
	for view, want := range map[uint64]bool{4: false, 5: true} { // order: each is for itself
		dr.bootstrap.writing = false
		dr.handleControl(dr.leases.base, controlPacket{member.Node{Address: "b:1"}, shardstate.Marshal(&durablepb.Packet{
			View: view, Body: &durablepb.Packet_Charter{Charter: &layout.Identity{Id: 2, Shards: 1, View: view}},
		})})
		if got := dr.bootstrap.writing; got != want {
			t.Errorf("an identity of view %d in view 5 is written: %v, want %v", view, got, want)
		}
	}
}

// posting is a still node that counts its packets.
type posting struct {
	idleNode
	packets int
}

func (p *posting) Post(member.Node, string, []byte) { p.packets++ }

// TestHeldIdentityIsGivenUp: an identity that this host holds, or is writing, when it dissolves may be
// in force on other nodes. The coordinator of the other cluster does not hear of it, or it would go on with it.
func TestHeldIdentityIsGivenUp(t *testing.T) {
	held := &layout.Identity{Id: 1, Shards: 1}
	for _, tt := range []struct {
		name   string
		before bootstrap
		want   error
	}{
		{"none", bootstrap{}, nil},
		{"being written", bootstrap{writing: true}, layout.ErrForeignStore},
		{"held", bootstrap{identity: held}, layout.ErrForeignStore},
	} {
		dr, node := newManualDriver(t, new(store.Memory)), new(posting)
		dr.node, dr.bootstrap = node, tt.before
		dr.step(dr.leases.base, dataGivenUp{})
		dr.bootstrap.identity, dr.bootstrap.writing = held, false // the write ends, or the other cluster gives one
		dr.handleControl(dr.leases.base, controlPacket{member.Node{Address: "b:1"}, shardstate.Marshal(&durablepb.Packet{Body: &durablepb.Packet_Census{Census: &durablepb.Census{}}})})
		if got := dr.status.Fault; got != tt.want || (node.packets == 1) != (tt.want == nil) {
			t.Errorf("%s: got fault %v and %d answers, want %v, and an answer only without a fault", tt.name, got, node.packets, tt.want)
		}
	}
}
