package servicetest

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// countingEntity is a durable entity that counts its messages outside its state.
type countingEntity struct {
	state   wrapperspb.Int64Value
	handled *atomic.Int64
}

func (e *countingEntity) State() proto.Message { return &e.state }

func (e *countingEntity) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	e.handled.Add(1)
	c.Reply(m)
	return nil
}

const settingKeys = 100

// fillSettings gives node 1 so much replicated data that a copy over a slow link takes more than ten seconds.
func fillSettings(k *clustertest.Kit) {
	settings, value := replicated.NewMap[string]("settings"), strings.Repeat("x", 200<<10)
	for i := range settingKeys {
		if err := settings.At(k.Node(1)).Set(fmt.Sprint(i), value); err != nil {
			k.T.Fatal(err)
		}
	}
	time.Sleep(5 * time.Second)
}

// TestEntitiesWaitForReplicatedData: entities start on a joining node only when it has the data. If it is
// their only host, they lose no messages although copying takes longer than a message normally waits.
func TestEntitiesWaitForReplicatedData(t *testing.T) {
	type number = *wrapperspb.Int64Value
	for _, name := range []string{"plain", "plain always", "durable", "durable always"} {
		t.Run(name, func(t *testing.T) {
			var joiner atomic.Pointer[clusterd.Node]
			var started, early, handled atomic.Int64
			var always []string
			if strings.HasSuffix(name, "always") {
				always = sharding.Numbered(8)
			}
			start := func(node int) {
				if n := joiner.Load(); node == 2 {
					started.Add(1)
					if stats, _ := replicated.StatsOf(n); stats.Keys < settingKeys {
						early.Add(1)
					}
				}
			}
			plain := func(node int) actor.Kind[number] {
				return actor.NewKind("reader", func(string) actor.Behavior[number] {
					start(node)
					return actor.Func(func(*actor.Context[number], number) error { handled.Add(1); return nil })()
				})
			}
			clustertest.Run(t, 1, func(node int) clusterd.Config {
				host := sharding.Host(plain(node), sharding.Always(always...))
				stored, cfg := durable.Kind[number]{
					Name: "reader", Always: always,
					New: func(string) durable.Behavior[number] { start(node); return &countingEntity{handled: &handled} },
				}, durable.Config{Shards: 8, Replicas: 1}
				switch {
				case name == "plain" && node == 1:
					host = sharding.Proxy()
				case name == "durable" && node == 1:
					host = durable.Proxy(cfg, stored)
				case strings.HasPrefix(name, "durable"):
					host = durable.Host(cfg, stored)
				}
				return clusterd.Config{Services: []clusterd.Service{host, replicated.Host()}}
			}, func(k *clustertest.Kit) {
				fillSettings(k)
				joiner.Store(k.Node(k.Begin()))
				k.Slow(1, 2, 50*time.Millisecond)
				sent := int64(0)
				for ; always == nil && sent < 200; sent++ {
					plain(1).Ref(k.Node(1).System(), fmt.Sprint(sent)).Tell(wrapperspb.Int64(1))
					time.Sleep(100 * time.Millisecond)
				}
				time.Sleep(time.Minute)
				if started.Load() == 0 || early.Load() > 0 || handled.Load() != sent {
					k.T.Errorf("%d of %d entities started without the data, and %d of %d messages were handled", early.Load(), started.Load(), handled.Load(), sent)
				}
			})
		})
	}
}

func TestLoadingNodeDelaysNoAsk(t *testing.T) {
	for name, host := range map[string]func() clusterd.Service{
		"plain": func() clusterd.Service { return sharding.Host(tallies(0, 0)) },
		"durable": func() clusterd.Service {
			return durable.Host(durable.Config{Shards: 8, Replicas: 1}, durable.Kind[*wrapperspb.Int64Value]{
				Name: "tally",
				New: func(string) durable.Behavior[*wrapperspb.Int64Value] {
					return &countingEntity{handled: new(atomic.Int64)}
				},
			})
		},
	} {
		ask := func(k *clustertest.Kit, id string) error {
			sys := k.Node(1).System()
			e := actor.EntityRef[int](sys, "tally", id).With(1)
			if name == "durable" {
				e = actor.EntityRef[*wrapperspb.Int64Value](sys, "tally", id).With(wrapperspb.Int64(1))
			}
			_, err := actor.Ask[any](k.T.Context(), e.Within(time.Minute))
			return err
		}
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 1, func(int) clusterd.Config {
				return clusterd.Config{Services: []clusterd.Service{host(), replicated.Host()}}
			}, func(k *clustertest.Kit) {
				fillSettings(k)
				joiner, began := k.Node(k.Begin()), time.Now()
				k.Slow(1, 2, 50*time.Millisecond)
				var slowest, loading time.Duration
				for id := 0; joiner.ServiceHandle().Loading() || time.Since(began) < loading+10*time.Second; id++ {
					if joiner.ServiceHandle().Loading() {
						loading = time.Since(began)
					}
					asked := time.Now()
					if err := ask(k, fmt.Sprint(id%40)); err != nil {
						k.T.Fatal(err)
					}
					slowest = max(slowest, time.Since(asked))
					time.Sleep(100 * time.Millisecond)
				}
				k.T.Logf("loading took %v, and the slowest ask %v", loading, slowest)
				if slowest > time.Second || loading < 5*time.Second {
					k.T.Error("want asks within a second, beside loading of at least five")
				}
				moved := 0
				for id := range 40 {
					if sharding.Home(joiner, "tally", fmt.Sprint(id)) == k.Address(2) {
						moved++
					}
				}
				if moved < 10 {
					k.T.Errorf("the new node has %d of 40 entities after loading, want about half", moved)
				}
			})
		})
	}
}

func TestLastHostHandsOffToLoadingNode(t *testing.T) {
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{LeaveTimeout: time.Minute, Services: []clusterd.Service{sharding.Host(tallies(0, 0)), replicated.Host()}}
	}, func(k *clustertest.Kit) {
		fillSettings(k)
		for id := range 40 {
			addTo(k, 1, fmt.Sprint(id), 1)
		}
		k.Slow(1, k.Begin(), 50*time.Millisecond)
		k.Settle()
		if !k.Node(2).ServiceHandle().Loading() {
			k.T.Fatal("the new node has loaded already")
		}
		if err := errors.Join(k.Node(1).Close(), k.Node(1).Err()); err != nil {
			k.T.Error(err)
		}
		if err := k.Node(2).Ready(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		for id := range 40 {
			if got := addTo(k, 2, fmt.Sprint(id), 1); got != 2 {
				k.T.Errorf("entity %d has counted %d messages, want 2", id, got)
			}
		}
	})
}

func TestLeaveOfTheLastNodeWithReplicatedData(t *testing.T) {
	for timeout, isCopied := range map[time.Duration]bool{time.Minute: true, 5 * time.Second: false} {
		t.Run(timeout.String(), func(t *testing.T) {
			clustertest.Run(t, 2, func(int) clusterd.Config {
				return clusterd.Config{Logger: quiet, LeaveTimeout: timeout, Services: []clusterd.Service{replicated.Host()}}
			}, func(k *clustertest.Kit) {
				fillSettings(k)
				joiner := k.Begin()
				k.Slow(1, joiner, 50*time.Millisecond)
				k.Slow(2, joiner, 50*time.Millisecond)
				k.Eventually("the join", func() bool { return len(k.Up(1)) == 3 })
				if err := k.Node(1).Close(); err != nil {
					k.T.Errorf("the first leave returned %v, although another node has the data", err)
				}
				if err := k.Node(2).Close(); (err == nil) != isCopied || err != nil && !strings.Contains(err.Error(), "finished copying") {
					k.T.Errorf("the second leave returned %v; want nil: %t", err, isCopied)
				}
				for i := range settingKeys {
					if _, ok := replicated.NewMap[string]("settings").At(k.Node(joiner)).Get(fmt.Sprint(i)); isCopied && !ok {
						k.T.Fatalf("key %d is lost", i)
					}
				}
			})
		})
	}
}
