package movetest

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/slots"
)

// fieldCounter keeps its count in an ordinary field.
type fieldCounter struct{ n int }

func (b *fieldCounter) Receive(c *actor.Context[note], m note) error {
	switch m.Op {
	case "set":
		b.n++
	case "get":
		c.Reply(b.n)
	}
	return nil
}

func fieldCounters(name string) actor.Kind[note] {
	return actor.NewKind(name, func(string) actor.Behavior[note] { return &fieldCounter{} })
}

// emptyStruct acquires what a note names.
type emptyStruct struct{}

func (emptyStruct) Receive(c *actor.Context[note], m note) (err error) {
	switch m.Op {
	case "timer":
		c.After(time.Hour, note{})
	case "watch":
		c.Watch(m.To)
	case "subscription":
		err = pubsub.NewTopic[note]("pins").Subscribe(clusterd.NodeOf(c.System()), c.Self())
	case "child":
		_, err = actor.Spawn(c, "", func() actor.Behavior[note] { return emptyStruct{} })
	case "Become":
		c.Become(&fieldCounter{})
	}
	return err
}

// runServices starts nodes that have the same services.
func runServices(t *testing.T, nodes int, f func(*clustertest.Kit), services ...clusterd.Service) {
	clustertest.Run(t, nodes, func(int) clusterd.Config {
		return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: services}
	}, func(k *clustertest.Kit) {
		time.Sleep(3 * time.Second)
		f(k)
	})
}

func tellEach(k *clustertest.Kit, kind actor.Kind[note], ids []string, m note) {
	for _, id := range ids {
		sharding.Ref(k.Node(1), kind, id).Tell(m)
	}
	time.Sleep(100 * time.Millisecond)
}

func countAt(k *clustertest.Kit, node int, kind actor.Kind[note], ids []string) (n int) {
	for _, id := range ids {
		if sharding.Home(k.Node(1), kind.Name, id) == k.Address(node) {
			n++
		}
	}
	return n
}

// expectNoMoves checks that the nodes have completed their plans.
func expectNoMoves(k *clustertest.Kit, nodes int) {
	k.T.Helper()
	for i := 1; i <= nodes; i++ {
		ctx, cancel := context.WithCancel(k.T.Context())
		time.AfterFunc(time.Millisecond, cancel)
		for p := range sharding.Events(ctx, k.Node(i)) {
			if p.Left > 0 {
				k.T.Errorf("node %d has yet to move %d slots of %s", i, p.Left, p.Kind)
			}
		}
	}
}

func TestStateWithoutMovableSurvivesAJoin(t *testing.T) {
	plain, moving := fieldCounters("plain"), things("moving", func(*thing, *actor.Context[note], note) {})
	runServices(t, 3, func(k *clustertest.Kit) {
		ids := append(idsOn(k, plain, 1, 100), idsOn(k, plain, 3, 100)...)
		tellEach(k, plain, ids, note{Op: "set"})
		tellEach(k, moving, ids, note{})
		byJoin(k, plain, ids)
		expectAll(k, plain, ids, 1, "their state")
		if n := countAt(k, 4, moving, ids); n > 0 {
			k.T.Errorf("%d colocated entities have moved", n)
		}
		if got := sharding.Stats(k.Node(4)).Kinds[0].Slots; got != slots.Count/4 {
			k.T.Errorf("the new node has %d slots, want its share", got)
		}
		expectNoMoves(k, 4)

		byLeave(k, plain, ids)
		expectAll(k, plain, ids[:100], 1, "their state")
		expectAll(k, plain, ids[100:], 0, "their restart")
	}, sharding.Host(plain), sharding.Host(moving))
}

// The coordinator's first plan does not know these entities.
func TestEntitiesThatStartDuringAJoinStay(t *testing.T) {
	kind := fieldCounters("plain")
	runServices(t, 2, func(k *clustertest.Kit) {
		ids := idsOn(k, kind, 2, 300)
		k.Slow(1, 2, 5*time.Millisecond)
		k.Slow(2, k.Begin(), 5*time.Millisecond)
		for _, id := range ids {
			sharding.Ref(k.Node(1), kind, id).Tell(note{Op: "set"})
			time.Sleep(5 * time.Millisecond)
		}
		time.Sleep(3 * time.Second)
		expectAll(k, kind, ids, 1, "their state")
		expectNoMoves(k, 3)
	}, sharding.Host(kind))
}

// A kind that only the new node hosts has all its slots there, until a deploy reaches another node.
func TestKindsThatArePinnedOnDifferentNodesBothStay(t *testing.T) {
	old, added := fieldCounters("old"), fieldCounters("added")
	clustertest.Run(t, 2, func(i int) clusterd.Config {
		cfg := clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{sharding.Host(old)}}
		if i != 2 {
			cfg.Services = append(cfg.Services, sharding.Host(added))
		}
		return cfg
	}, func(k *clustertest.Kit) {
		byJoin(k, old, nil)
		ids := idsOn(k, old, 3, 200)
		tellEach(k, old, ids, note{Op: "set"})
		tellEach(k, added, ids, note{Op: "set"})
		if err := leave(k, 2); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(time.Second)
		if countAt(k, 1, added, ids) == 0 {
			k.T.Fatal("all entities are colocated")
		}
		expectAll(k, old, ids, 1, "their state")
		expectAll(k, added, ids, 1, "their state")
		expectNoMoves(k, 1)
	})
}

func TestLoadMovesNothingByDefault(t *testing.T) {
	type mixed struct {
		sharding.Movable[counter]
		fieldCounter
	}
	kind := actor.NewKind("mixed", func(string) actor.Behavior[note] { return &mixed{} })
	run(t, hosting(kind), func(k *clustertest.Kit) {
		ids := idsOn(k, kind, 3, 16)
		tellEach(k, kind, ids, note{Op: "set"})
		byLoad(k, kind, ids)
		expectAll(k, kind, ids, 1, "the field beside their State")
	})
}

func TestJoinMovesOnlyKindsThatAcceptARestart(t *testing.T) {
	plain, empty := fieldCounters("kind"), actor.NewKind("kind", func(string) actor.Behavior[note] { return &emptyStruct{} })
	for name, tt := range map[string]struct {
		host  clusterd.Service
		moves bool
	}{
		"PassivateAfter": {sharding.Host(plain, sharding.PassivateAfter(time.Hour)), true},
		"AtMost":         {sharding.Host(plain, sharding.AtMost(1000)), true},
		"Remember":       {sharding.Host(plain, sharding.Remember()), true},
		"Always":         {sharding.Singleton(plain), true},
		"empty struct":   {sharding.Host(empty), true},
		"timer":          {sharding.Host(empty), false},
		"watch":          {sharding.Host(empty), false},
		"subscription":   {sharding.Host(empty), false},
		"child":          {sharding.Host(empty), false},
		"Become":         {sharding.Host(empty), false},
	} {
		t.Run(name, func(t *testing.T) {
			runServices(t, 1, func(k *clustertest.Kit) {
				ids := idsOn(k, plain, 1, 20)
				tellEach(k, plain, ids, note{Op: name, To: spawn(k, 1, 1, func(*actor.Context[note], note) {})})
				byJoin(k, plain, ids)
				if n := countAt(k, 2, plain, ids); (n > 0) != tt.moves {
					k.T.Errorf("%d of %d entities have moved", n, len(ids))
				}
			}, tt.host, pubsub.Host())
		})
	}
}

func TestUnderusedNodeIsReported(t *testing.T) {
	kind := fieldCounters("plain")
	runServices(t, 2, func(k *clustertest.Kit) {
		ids := make([]string, 2000)
		for i := range ids {
			ids[i] = fmt.Sprint(i)
		}
		reported := func(nodes int) (text string) {
			time.Sleep(25 * time.Second)
			for i := 1; i <= nodes; i++ {
				for _, f := range health.Findings(k.Node(i).System()) {
					text += f.Condition.Code + ": " + f.Text + "\n"
				}
			}
			return text
		}
		tellEach(k, kind, ids[:400], note{})
		if got := reported(2); got != "" {
			k.T.Errorf("before the join: got %q", got)
		}
		k.Add()
		if got := reported(3); !strings.HasPrefix(got, "node_underused: "+k.Address(3)) || strings.Count(got, "\n") != 1 {
			k.T.Errorf("after the join: got %q, want the new node", got)
		}
		tellEach(k, kind, ids[400:], note{})
		if got := reported(3); got != "" {
			k.T.Errorf("after more entities have started: got %q", got)
		}
	}, sharding.Host(kind))
}
