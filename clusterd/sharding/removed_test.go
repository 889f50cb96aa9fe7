package sharding_test

import (
	"context"
	"testing"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/slots"
)

type mute struct{}

func (mute) Receive(*actor.Context[*number], *number) error { return nil }

// TestLocateAfterRemoval: a node that was removed, and does not join again, names itself as the home
// of nothing. It still tells where the other slots were, so that a program can send its clients there.
func TestLocateAfterRemoval(t *testing.T) {
	kind := actor.NewKind("mute", func(string) actor.Behavior[*number] { return mute{} })
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{StopWhenRemoved: true, Services: []clusterd.Service{sharding.Host(kind)}}
	}, func(k *clustertest.Kit) {
		n := k.Node(3)
		count := func() (own, local, listed, others int) {
			for slot := range uint16(slots.Count) {
				at := sharding.LocateSlot(n, kind.Name, slot)
				if at.Address == k.Address(3) {
					own++
				} else if at.Address != "" {
					others++
				}
				if at.Local || at.Moving {
					local++
				}
			}
			for _, r := range sharding.Table(n, kind.Name) {
				if r.Address == k.Address(3) {
					listed++
				}
			}
			return own, local, listed, others
		}
		k.Eventually("node 3 has slots", func() bool { own, _, _, _ := count(); return own > 0 })
		check := func(when string) {
			if own, local, listed, others := count(); own+local+listed > 0 || others == 0 {
				k.T.Errorf("%s: it is the home of %d slots, %d are here, Table lists it %d times, others have %d; want slots of others only",
					when, own, local, listed, others)
			}
		}
		n.OnLeave(clusterd.AfterLeave, "check", func(context.Context) error { check("after leave"); return nil })
		if err := k.Node(1).Down(k.T.Context(), k.Address(3)); err != nil {
			k.T.Fatal(err)
		}
		<-n.Done()
		check("at the end")
	})
}
