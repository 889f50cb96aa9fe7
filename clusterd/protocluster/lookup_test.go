package protocluster

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

func ignore(_, _, _ string) {}

func TestAnyKindAndIdentity(t *testing.T) {
	names := []string{"", "a", "a/b#1$2 %ü", "{a}", hash("{a}"), strings.Repeat("x", 600)}
	var kinds []*cluster.Kind
	for _, name := range names {
		kinds = append(kinds, probeKind(name, ignore))
	}
	runWorld(t, 2, hosting(kinds...), func(w *world) {
		for _, kind := range names {
			for _, id := range names {
				a, b := w.call(1, kind, id, "call"), w.call(2, kind, id, "call")
				if gotKind, gotID := parseActorName(a.Id); !a.Equal(b) || gotKind != kind || gotID != id {
					t.Errorf("kind %q, identity %q: reached %v and %v", kind, id, a, b)
				}
			}
		}
	})
}

func TestOwnerNamesNeverChange(t *testing.T) {
	got := []string{ownerKind("a/b c"), ownerID("a/b c"), ownerID("")}
	want := []string{"grain.a%2Fb+c", "a/b c", "sha256=e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLookupFailsQuickly(t *testing.T) {
	broken := cluster.NewKind("broken", pa.PropsFromProducer(func() pa.Actor { panic("in the producer") }))
	runWorld(t, 2, hosting(broken, probeKind("probe", ignore)), func(w *world) {
		for kind, id := range map[string]string{"unknown": "a", "broken": w.identityOn(2, "broken"), "probe": "\xff"} {
			began := time.Now()
			if pid := w.cluster(1).Get(id, kind); pid != nil || time.Since(began) > time.Second {
				t.Errorf("kind %s: got %v after %v, want nil immediately", kind, pid, time.Since(began))
			}
		}
	})
}

func TestMembersWithDifferentKindsAndAClient(t *testing.T) {
	roles := []role{
		{kinds: []*cluster.Kind{probeKind("a", ignore)}},
		{kinds: []*cluster.Kind{probeKind("b", ignore)}},
		{kinds: []*cluster.Kind{probeKind("a", ignore)}, client: true},
	}
	runWorld(t, 3, func(i int) role { return roles[i-1] }, func(w *world) {
		check := func(id string) {
			for from := 1; from <= 3; from++ {
				list := w.cluster(from).MemberList
				for i, kind := range []string{"a", "b"} {
					got, listed := w.call(from, kind, id, "call").Address, list.GetActivatorMember(kind, "")
					if want := grpcAddress(i + 1); got != want || listed != want {
						t.Errorf("kind %s from node %d: runs on %s and is listed on %s, want %s", kind, from, got, listed, want)
					}
				}
				if n := list.Length(); n != 2 {
					t.Errorf("node %d lists %d members, want 2", from, n)
				}
			}
		}
		check("before")
		uid := w.Node(3).Self().Node.UID
		w.Split([]int{1, 2}, []int{3})
		time.Sleep(15 * time.Second)
		w.HealAll()
		w.Eventually("the client rejoins", func() bool { return w.Node(3).Self().Node.UID != uid })
		w.Settle()
		check("after")
	})
}

func TestTopicKeepsItsSubscribers(t *testing.T) {
	if race.Enabled {
		t.Skip("protoactor-go's topics read the member list without its lock")
	}
	l := newLedger(t)
	runWorld(t, 3, hosting(probeKind("probe", l.record)), func(w *world) {
		c, topic := w.cluster(1), w.identityOn(3, cluster.TopicActorKind)
		var received atomic.Int32
		if _, err := c.SubscribeWithReceive(topic, func(c pa.Context) {
			if _, ok := c.Message().(*wrapperspb.StringValue); ok {
				received.Add(1)
			}
		}); err != nil {
			w.T.Fatal(err)
		}
		if _, err := c.SubscribeByClusterIdentity(topic, cluster.NewClusterIdentity("a", "probe")); err != nil {
			w.T.Fatal(err)
		}
		w.Kill(3)
		w.Settle()
		if _, err := c.Publisher().Publish(w.T.Context(), topic, wrapperspb.String("news")); err != nil {
			w.T.Fatal(err)
		}
		w.Eventually("both subscribers have the message", func() bool { return received.Load() == 1 && l.count(called) == 1 })
	})
}

// protoactor-go dials a departed process for ten seconds, and its Shutdown waits for that.
func TestStoppingGrainDoesNotContactDepartedCallers(t *testing.T) {
	kinds := []*cluster.Kind{probeKind("probe", ignore)}
	runWorld(t, 5, func(i int) role { return role{kinds: kinds, client: i >= 4} }, func(w *world) {
		id := w.identityOn(1, "probe")
		var grain *pa.PID
		for caller := 2; caller <= 5; caller++ {
			grain = w.call(caller, "probe", id, "call")
		}
		w.Kill(3)
		w.Kill(5)
		w.Settle()
		w.contacted.Clear()
		w.cluster(1).ActorSystem.Root.Poison(grain)
		time.Sleep(time.Second)
		for _, departed := range []int{3, 5} {
			if _, ok := w.contacted.Load(grpcAddress(departed)); ok {
				t.Errorf("node %d was contacted after its removal", departed)
			}
		}
		for _, present := range []int{2, 4} {
			if _, ok := w.cluster(present).PidCache.Get(id, "probe"); ok {
				t.Errorf("node %d still caches the stopped grain", present)
			}
		}
	})
}

func TestRejoinedClientForgetsGrainsThatStoppedMeanwhile(t *testing.T) {
	kinds := []*cluster.Kind{probeKind("probe", ignore)}
	runWorld(t, 3, func(i int) role { return role{kinds: kinds, client: i == 3} }, func(w *world) {
		w.call(3, "probe", "a", "call")
		uid := w.Node(3).Self().Node.UID
		w.Split([]int{1, 2}, []int{3})
		time.Sleep(15 * time.Second)
		w.call(1, "probe", "a", "passivate")
		time.Sleep(time.Second)
		w.HealAll()
		w.Eventually("the client rejoins", func() bool { return w.Node(3).Self().Node.UID != uid })
		w.Settle()
		w.Eventually("the client has evicted the grain", func() bool {
			_, cached := w.cluster(3).PidCache.Get("a", "probe")
			return !cached
		})
	})
}
