package servicetest

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/node/harness"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote/memnet"
)

// account is a durable entity.
type account struct{ sum wrapperspb.Int64Value }

func (a *account) State() proto.Message { return &a.sum }

func (a *account) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	a.sum.Value += m.Value
	c.Reply(&a.sum)
	return nil
}

var accounts = durable.NewKind("account", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &account{} })

// storeSettings are the settings that both data services have. A nil store is in memory.
type storeSettings struct {
	store    store.Store
	expect   int
	existing bool
}

// dataService is a service that creates its data at the first start.
type dataService struct {
	host func(storeSettings) clusterd.Service
	// increment adds 1 to a stored number, and returns the result.
	increment func(context.Context, *clusterd.Node) (int64, error)
}

var numbers = ring.NewTable[*wrapperspb.Int64Value]("numbers")

var dataServices = map[string]dataService{
	"durable": {
		host: func(s storeSettings) clusterd.Service {
			return durable.Host(durable.Config{Store: s.store, Expect: s.expect, Existing: s.existing, Shards: 2}, accounts)
		},
		increment: func(ctx context.Context, n *clusterd.Node) (int64, error) {
			sum, err := durable.Ask[*wrapperspb.Int64Value](ctx, durable.Ref(n, accounts, "a").With(wrapperspb.Int64(1)))
			return sum.GetValue(), err
		},
	},
	"ring": {
		host: func(s storeSettings) clusterd.Service {
			return ring.Host(ring.Config{Store: s.store, Expect: s.expect, Existing: s.existing})
		},
		increment: func(ctx context.Context, n *clusterd.Node) (int64, error) {
			old, _, err := numbers.At(n).Get(ctx, "a")
			if err != nil {
				return 0, err
			}
			return old.GetValue() + 1, numbers.At(n).Put(ctx, "a", wrapperspb.Int64(old.GetValue()+1))
		},
	},
}

func forDataServices(t *testing.T, f func(*testing.T, dataService)) {
	for name, s := range dataServices {
		t.Run(name, func(t *testing.T) { f(t, s) })
	}
}

func (s dataService) wantIncrement(k *clustertest.Kit, want int64) {
	k.T.Helper()
	k.Eventually("node 1 is ready", func() bool { return k.Node(1).Healthy() == nil })
	if got, err := s.increment(k.T.Context(), k.Node(1)); got != want || err != nil {
		k.T.Fatalf("got %d, %v, want %d", got, err, want)
	}
}

func (s dataService) wantWait(k *clustertest.Kit, reason string, nodes ...int) {
	k.T.Helper()
	if got, err := s.increment(k.T.Context(), k.Node(1)); err == nil {
		k.T.Errorf("got the acknowledged value %d from empty disks, want an error", got)
	}
	for _, i := range nodes {
		if err := k.Node(i).Healthy(); !strings.Contains(fmt.Sprint(err), reason) {
			k.T.Errorf("node %d: got the health %v, want %q", i, err, reason)
		}
	}
}

// nodeDisks holds each node's store. Deleting an entry loses that disk.
type nodeDisks map[int]*store.Memory

func (d nodeDisks) of(i int) *store.Memory {
	if d[i] == nil {
		d[i] = new(store.Memory)
	}
	return d[i]
}

type sourceFunc func() []string

func (f sourceFunc) Discover(context.Context) ([]string, error) { return f(), nil }

func discover(c *clusterd.Config, expect int, source sourceFunc) {
	c.Discovery.Source, c.Expect, c.Seeds = source, expect, []string{}
}

// Two seeds lose their disks, and restart with a new node. The third seed has the data, but is slow.
func TestEmptyDisksWaitForEverySeed(t *testing.T) {
	seeds := []string{"n1:1", "n2:1", "n3:1"}
	for name, adjust := range map[string]func(*clusterd.Config){
		"first seed": func(*clusterd.Config) {},
		"Symmetric":  func(c *clusterd.Config) { c.Symmetric = true },
		"discovery":  func(c *clusterd.Config) { discover(c, 3, func() []string { return seeds }) },
	} {
		t.Run(name, func(t *testing.T) {
			forDataServices(t, func(t *testing.T, s dataService) {
				disks, log := nodeDisks{}, new(warnings)
				clustertest.Run(t, 3, func(i int) clusterd.Config {
					cfg := clusterd.Config{Seeds: seeds, Logger: slog.New(slog.NewTextHandler(log, nil)), Services: []clusterd.Service{s.host(storeSettings{store: disks.of(i)})}}
					adjust(&cfg)
					return cfg
				}, func(k *clustertest.Kit) {
					s.wantIncrement(k, 1)
					k.Freeze(3)
					for i := 1; i <= 2; i++ {
						k.Kill(i)
						delete(disks, i)
					}
					k.Restart(1)
					k.Restart(2)
					k.Begin()
					time.Sleep(200 * time.Second)
					s.wantWait(k, "start n3:1, or", 1, 2, 4)
					if len(log.with("start n3:1, or")) == 0 {
						k.T.Error("the log does not name the absent seed")
					}
				})
			})
		})
	}
}

func TestFirstStartEndsWhenTheLastSeedJoins(t *testing.T) {
	all := []string{"n1:1", "n2:1", "n3:1", "n4:1"}
	for name, c := range map[string]struct {
		adjust func(*clusterd.Config)
		reason string
	}{
		"more seeds than Expect": {func(c *clusterd.Config) { c.Seeds = all }, "start n4:1, or"},
		"incomplete lookup":      {func(c *clusterd.Config) { discover(c, 4, func() []string { return all[:3] }) }, "the 4 nodes that discovery expects"},
	} {
		t.Run(name, func(t *testing.T) {
			forDataServices(t, func(t *testing.T, s dataService) {
				clustertest.Run(t, 3, func(int) clusterd.Config {
					cfg := clusterd.Config{Logger: quiet, Services: []clusterd.Service{s.host(storeSettings{store: new(store.Memory)})}}
					c.adjust(&cfg)
					return cfg
				}, func(k *clustertest.Kit) {
					s.wantWait(k, c.reason, 1, 2, 3)
					k.Add()
					s.wantIncrement(k, 1)
				})
			})
		})
	}
}

func TestFirstStartWithoutEverySeed(t *testing.T) {
	forDataServices(t, func(t *testing.T, s dataService) {
		for name, config := range map[string]func(i int) (storeSettings, bool){
			"in memory":  func(int) (storeSettings, bool) { return storeSettings{}, false },
			"Expect 1":   func(int) (storeSettings, bool) { return storeSettings{store: new(store.Memory), expect: 1}, false },
			"FoundAlone": func(i int) (storeSettings, bool) { return storeSettings{store: new(store.Memory)}, i == 1 },
		} {
			t.Run(name, func(t *testing.T) {
				clustertest.Run(t, 3, func(i int) clusterd.Config {
					settings, alone := config(i)
					return clusterd.Config{Seeds: []string{"n1:1", "n2:1", "n9:1"}, FoundAlone: alone, Logger: quiet, Services: []clusterd.Service{s.host(settings)}}
				}, func(k *clustertest.Kit) { s.wantIncrement(k, 1) })
			})
		}
	})
}

// Only a reply shows which member is behind a seed that is listed under another name than it advertises.
func TestFirstStartRecognizesAliasesOfSeeds(t *testing.T) {
	forDataServices(t, func(t *testing.T, s dataService) {
		for seeds, absent := range map[string]string{
			"alias-n1:1 alias-n2:1 alias-n3:1": "",
			"n1:1 n2:1 alias-n3:1":             "",
			"alias-n1:1 alias-n2:1 alias-n4:1": "start alias-n4:1, or",
		} {
			t.Run(seeds, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					network := memnet.New()
					var nodes []*clusterd.Node
					for _, address := range []string{"n3:1", "n2:1", "n1:1"} {
						node, err := clusterd.Start(t.Context(), clusterd.Config{
							Name: "test", Listen: address, Plaintext: true, Seeds: strings.Fields(seeds), Logger: quiet,
							Services: []clusterd.Service{s.host(storeSettings{store: new(store.Memory)})},
							Harness: harness.Node{Small: true, Listen: network.Listen, Killed: t.Context().Done(), Dial: func(ctx context.Context, to string) (net.Conn, error) {
								return network.Dial(ctx, address, strings.TrimPrefix(to, "alias-"))
							}},
						})
						if err != nil {
							t.Fatal(err)
						}
						t.Cleanup(func() { <-node.Done() })
						nodes = append(nodes, node)
					}
					time.Sleep(15 * time.Second)
					for _, node := range nodes {
						if err := node.Healthy(); (err == nil) != (absent == "") || !strings.Contains(fmt.Sprint(err), absent) {
							t.Errorf("%s: got the health %v, want %q", node.Self().Address, err, absent)
						}
					}
				})
			})
		}
	})
}

// All seeds start with empty disks, as after a wrong mount, and then one starts with its own again.
func TestExistingForbidsNewDataOnEmptySeeds(t *testing.T) {
	forDataServices(t, func(t *testing.T, s dataService) {
		intact := nodeDisks{}
		disks, existing := intact, false
		clustertest.Run(t, 3, func(i int) clusterd.Config {
			return clusterd.Config{Logger: quiet, Services: []clusterd.Service{s.host(storeSettings{store: disks.of(i), existing: existing && i == 3})}}
		}, func(k *clustertest.Kit) {
			restartWith := func(d nodeDisks) {
				disks = d
				for i := 1; i <= 3; i++ {
					k.Kill(i)
				}
				for i := 1; i <= 3; i++ {
					k.Restart(i)
				}
				k.Settle()
			}
			s.wantIncrement(k, 1)
			existing = true
			restartWith(nodeDisks{})
			s.wantWait(k, "n3:1 forbids a new", 1, 2, 3)
			restartWith(intact)
			s.wantIncrement(k, 2)
		})
	})
}

func TestExistingOfDurableCoversARingOnDisks(t *testing.T) {
	for _, onDisks := range []bool{true, false} {
		clustertest.Run(t, 3, func(int) clusterd.Config {
			var settings storeSettings
			if onDisks {
				settings.store = new(store.Memory)
			}
			shards := dataServices["durable"].host(storeSettings{store: new(store.Memory), existing: true})
			return clusterd.Config{Logger: quiet, Services: []clusterd.Service{shards, dataServices["ring"].host(settings)}}
		}, func(k *clustertest.Kit) {
			time.Sleep(10 * time.Second)
			if s, err := ring.StatusOf(k.Node(1)); err != nil || (s.ID == "") != onDisks || strings.Contains(s.Waiting, "forbids a new ring") != onDisks {
				k.T.Errorf("on disks %t: got %+v, %v", onDisks, s, err)
			}
		})
	}
}
