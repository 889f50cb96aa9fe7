package protocluster

import (
	"context"
	"errors"
	"net"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
	"github.com/asynkron/protoactor-go/cluster/identitylookup/disthash"
	"github.com/asynkron/protoactor-go/remote"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/remote/memnet"
)

// unstarted returns a provider and a cluster that is ready for its StartMember.
func unstarted(cfg clusterd.Config) (*Provider, *cluster.Cluster) {
	p := New(cfg)
	c := newCluster(p, p.Lookup(), probeKind("probe", ignore))
	c.Remote = remote.NewRemote(c.ActorSystem, c.Config.RemoteConfig)
	c.ActorSystem.ProcessRegistry.Address = "[::]:2"
	return p, c
}

func TestStartRefusesWhatCannotWork(t *testing.T) {
	for want, change := range map[string]func(p *Provider, c *cluster.Cluster){
		"its own Lookup":     func(_ *Provider, c *cluster.Cluster) { c.Config.IdentityLookup = disthash.New() },
		"WithAdvertisedHost": func(p *Provider, _ *cluster.Cluster) { p.cfg.Advertise = "n1:1" },
		"want host:port":     func(_ *Provider, c *cluster.Cluster) { c.ActorSystem.ProcessRegistry.Address = "n1" },
		"Seeds":              func(*Provider, *cluster.Cluster) {},
		"already started":    func(p *Provider, c *cluster.Cluster) { p.StartMember(c) },
		"MemberStrategyBuilder": func(_ *Provider, c *cluster.Cluster) {
			c.Config.MemberStrategyBuilder = func(*cluster.Cluster, string) cluster.MemberStrategy { return nil }
		},
		`kind "probe": a member strategy`: func(_ *Provider, c *cluster.Cluster) {
			c.Config.Kinds["probe"].WithMemberStrategy(func(*cluster.Cluster) cluster.MemberStrategy { return nil })
		},
		`kind "probe": a router or custom spawn function`: func(_ *Provider, c *cluster.Cluster) {
			c.Config.Kinds["probe"].Props.Configure(pa.WithSpawnFunc(pa.DefaultSpawner))
		},
	} {
		p, c := unstarted(clusterd.Config{Listen: "127.0.0.1:0"})
		change(p, c)
		if err := p.StartMember(c); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
		if err := p.Shutdown(true); err != nil || NodeOf(c) != nil {
			t.Errorf("%s: Shutdown returned %v, and the node is %v", want, err, NodeOf(c))
		}
	}
}

func TestLookupRefusesAnotherProvider(t *testing.T) {
	defer func() {
		if err, _ := recover().(error); !errors.Is(err, errUnpaired) {
			t.Errorf("got panic %v, want %v", err, errUnpaired)
		}
	}()
	_, c := unstarted(clusterd.Config{})
	New(clusterd.Config{}).Lookup().Setup(c, nil, false)
}

func TestSeedsStartOneAfterAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := memnet.New()
		start := func(address, format string) (*cluster.Cluster, error) {
			cfg := clusterd.Config{Listen: address, Seeds: []string{"n1:1", "n2:1"}, Plaintext: true, Settings: map[string]string{"format": format}}
			cfg.Harness.Listen = network.Listen
			cfg.Harness.Dial = func(ctx context.Context, to string) (net.Conn, error) { return network.Dial(ctx, address, to) }
			p, c := unstarted(cfg)
			c.ActorSystem.ProcessRegistry.Address = address + "0"
			t.Cleanup(func() { p.Shutdown(false) })
			return c, p.StartMember(c)
		}
		if _, err := start("n1:1", "old"); err != nil {
			t.Fatal(err)
		}
		if c, err := start("n2:1", "old"); err != nil || c.MemberList.Length() != 2 {
			t.Fatalf("second seed: got %d members and error %v, want 2 members", c.MemberList.Length(), err)
		}
		if _, err := start("n3:1", "new"); !errors.As(err, new(*clusterd.RefusedError)) {
			t.Errorf("member with another setting: got %v, want a refusal", err)
		}
	})
}

func TestGrainReachesItsNode(t *testing.T) {
	type counter struct{ Sum int }
	add := entity.NewMethod[int, int](entity.Define[counter]("counter"), "add")
	handler := add.Handle(func(c *entity.Context[counter], n int) (int, error) { c.State.Sum += n; return c.State.Sum, nil })
	kind := probeKind("probe", ignore, onMessage(func(c pa.ReceiverContext, msg any) {
		if _, ok := msg.(*pa.Started); ok {
			if _, err := add.Call(context.Background(), NodeOf(cluster.GetCluster(c.ActorSystem())), "starts", 1); err != nil {
				t.Error(err)
			}
		}
	}))
	runWorld(t, 3, func(int) role {
		return role{kinds: []*cluster.Kind{kind}, services: []clusterd.Service{entity.Host(embedded.New(durable.Config{Shards: 4}), handler)}}
	}, func(w *world) {
		node := NodeOf(w.cluster(1))
		for want := range 3 {
			if got, err := add.Call(w.T.Context(), node, "starts", 0); got != want || err != nil {
				t.Errorf("got %d starts and error %v, want %d", got, err, want)
			}
			w.call(1, "probe", w.identityOn(want+1, "probe"), "call")
		}
		api, err := admin.New(node, admin.Config{})
		if err != nil {
			w.T.Fatal(err)
		}
		response := httptest.NewRecorder()
		api.ServeHTTP(response, httptest.NewRequest("GET", "http://127.0.0.1/shards", nil))
		if !strings.Contains(response.Body.String(), "grain.probe") {
			t.Errorf("the admin service does not list the grain kind: %s", response.Body)
		}
	})
}
