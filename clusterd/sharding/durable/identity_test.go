package durable

import (
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
	"github.com/pando-go/pando/clusterd/store"
)

// TestForeignStoreIsNotRead: Peek, Keys and Total have nothing of a store that is
// refused, and its groups direct no messages.
func TestForeignStoreIsNotRead(t *testing.T) {
	sh := newStillShell(t, new(store.Memory))
	l := &sh.locals[0]
	l.replica.Store(newReplica(0, sh.span()))
	l.role = multiraft.RoleChange{Role: multiraft.Replica, Term: 9, Primary: sh.self}
	sh.becomeForeign(member.Node{Address: "b:1"})
	if sh.replica(0) != nil || l.role.Term != 0 {
		t.Errorf("replica %v, role %+v, want none", sh.replica(0), l.role)
	}
}

// TestRowsOfForeignStoreAreForgotten: a node with other data has led shards of its own
// until it was found out, in higher epochs than this cluster has.
func TestRowsOfForeignStoreAreForgotten(t *testing.T) {
	sh := newStillShell(t, new(store.Memory))
	b := host{id: 7, node: member.Node{Address: "b:1", UID: 2}}
	sh.membership = membership{hosts: []host{b}, byID: map[uint64]host{7: b}, foreign: map[member.Node]bool{}}
	sh.lead[0] = struct{}{}
	sh.locals[0].role, sh.locals[0].run = multiraft.RoleChange{Role: multiraft.Primary, Term: 3, Primary: sh.self}, 1
	sh.mergeRows([]multiraft.Row{{Epoch: 3, Index: 1, Primary: sh.self}}, true)
	sh.mergeRows([]multiraft.Row{{Epoch: 9, Index: 1, Primary: b.id}}, false)
	sh.handleControl(sh.base, controlPacket{b.node, marshal(&durablepb.Packet{Body: &durablepb.Packet_Foreign{Foreign: &durablepb.Foreign{}}})})
	if got := sh.rows[0].Primary; got != sh.self || sh.svc.groups.Primary(0) != sh.svc.address {
		t.Errorf("primary %d, messages go to %q, want this node", got, sh.svc.groups.Primary(0))
	}
}

// TestForeignBeforeTheFirstView: the other node may have the view with this one sooner.
func TestForeignBeforeTheFirstView(t *testing.T) {
	sh, b := newStillShell(t, new(store.Memory)), member.Node{Address: "b:1", UID: 2}
	sh.handleControl(sh.base, controlPacket{b, marshal(&durablepb.Packet{Body: &durablepb.Packet_Foreign{Foreign: &durablepb.Foreign{}}})})
	if !sh.membership.foreign[b] {
		t.Error("it is not noted")
	}
}

// TestLateIdentityIsNotHeld: the coordinator of the last view drew an identity too, and it comes
// late. This host has told the present one that it holds another, which may be in force.
func TestLateIdentityIsNotHeld(t *testing.T) {
	sh := newStillShell(t, new(store.Memory))
	sh.membership.view, sh.bootstrap.identity = 5, &storeIdentity{Id: 1, Shards: 1, View: 5}
	for view, want := range map[uint64]bool{4: false, 5: true} { // order: each is for itself
		sh.bootstrap.writing = false
		sh.handleControl(sh.base, controlPacket{member.Node{Address: "b:1"}, marshal(&durablepb.Packet{
			View: view, Body: &durablepb.Packet_Charter{Charter: &storeIdentity{Id: 2, Shards: 1, View: view}},
		})})
		if got := sh.bootstrap.writing; got != want {
			t.Errorf("an identity of view %d in view 5 is written: %v, want %v", view, got, want)
		}
	}
}

// posting is a still node that counts its packets.
type posting struct {
	still
	packets int
}

func (p *posting) Post(member.Node, string, []byte) { p.packets++ }

// TestHeldIdentityIsGivenUp: an identity that this host holds, or is writing, when it dissolves may be
// in force on other nodes. The coordinator of the other cluster does not hear of it, or it would go on with it.
func TestHeldIdentityIsGivenUp(t *testing.T) {
	held := &storeIdentity{Id: 1, Shards: 1}
	for _, tt := range []struct {
		name   string
		before bootstrap
		want   error
	}{
		{"none", bootstrap{}, nil},
		{"being written", bootstrap{writing: true}, ErrForeignStore},
		{"held", bootstrap{identity: held}, ErrForeignStore},
	} {
		sh, node := newStillShell(t, new(store.Memory)), new(posting)
		sh.svc.node, sh.bootstrap = node, tt.before
		sh.step(sh.base, dataGivenUp{})
		sh.bootstrap.identity, sh.bootstrap.writing = held, false // the write ends, or the other cluster gives one
		sh.handleControl(sh.base, controlPacket{member.Node{Address: "b:1"}, marshal(&durablepb.Packet{Body: &durablepb.Packet_Census{Census: &durablepb.Census{}}})})
		if got := sh.status.Fault; got != tt.want || (node.packets == 1) != (tt.want == nil) {
			t.Errorf("%s: got fault %v and %d answers, want %v, and an answer only without a fault", tt.name, got, node.packets, tt.want)
		}
	}
}

// TestStoreOfTheFuture: it says so before anything else of it is read.
func TestStoreOfTheFuture(t *testing.T) {
	k := clusterd.Config{
		Name: "test", Listen: "127.0.0.1:0", FoundAlone: true,
		Services: []clusterd.Service{Host(Config{Store: storeWith(t, store.Put(keyProtocol, []byte{0, 0, 0, 9}), store.Put([]byte("a new kind of key"), nil))})},
	}
	_, err := clusterd.Start(t.Context(), k)
	if want := "needs protocol version 9, and this release speaks versions up to 3"; err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

func storeWith(t *testing.T, ops ...store.Op) store.Store {
	t.Helper()
	m := new(store.Memory)
	if err := m.Apply(ops, true); err != nil {
		t.Fatal(err)
	}
	return m
}
