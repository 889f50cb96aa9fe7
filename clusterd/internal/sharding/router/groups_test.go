package router

import (
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/seedjoin/member"
)

// The caller of SetPrimary also sends the heartbeats of the replica groups.
func TestSetPrimaryDoesNotWaitForForwarding(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newAlone(t, Options{}, 0)
		g, err := NewGroups(GroupsConfig{
			System: a.sys, Poke: func() {}, HasKind: func(kind string) bool { return kind == "account" }, Shards: 1, Wait: time.Minute,
			IsTyped: func(string) bool { return false },
			Refuse:  func(_, _ string, msg any, reason error) { t.Errorf("message %v refused: %v", msg, reason) },
		})
		if err != nil {
			t.Fatal(err)
		}
		defer g.Stop()
		sent := make(chan any, 3)
		a.sys.Proto().ProcessRegistry.RegisterAddressResolver(func(*pa.PID) (pa.Process, bool) {
			return ProcessFunc(func(_ string, msg any) {
				time.Sleep(time.Second) // encoding
				sent <- msg
			}), true
		})
		g.route(target{kind: "account", id: "a"}, 0)
		g.route(target{kind: "account", id: "a"}, 1)

		began := time.Now()
		g.SetPrimary(0, member.Node{Address: "primary:1", UID: 2}, 1, nil)
		if took := time.Since(began); took != 0 || !g.Backlogged() {
			t.Errorf("SetPrimary took %v (backlogged: %t), want it to return during the forwarding", took, g.Backlogged())
		}
		g.route(target{kind: "account", id: "a"}, 2)
		for want := range cap(sent) {
			if got := <-sent; got != want {
				t.Errorf("got message %v, want %d", got, want)
			}
		}
	})
}
