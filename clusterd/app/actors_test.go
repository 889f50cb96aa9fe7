package app

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
)

// rooms reply with the number of their visits.
var rooms = actor.NewKind("room", func(string) actor.Behavior[string] {
	visits := 0
	return actor.Func(func(c *actor.Context[string], _ string) error {
		visits++
		c.Reply(fmt.Sprint(visits))
		return nil
	})()
})

func visit(ctx context.Context, via entity.Caller, id string) (string, error) {
	return actor.Ask[string](ctx, rooms.Ref(via.System(), id).With("hello").Within(patience))
}

// chat is a program without handlers.
func chat() Config {
	c := Config{Name: "chat", HTTP: func(via entity.Caller) (http.Handler, error) {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			visits, _ := visit(r.Context(), via, r.URL.Path[1:])
			fmt.Fprint(w, visits)
		}), nil
	}}
	c.Cluster.Services = []clusterd.Service{sharding.Host(rooms)}
	return c
}

func TestOnlySeedsWithoutHandlersAndDirectoryMeanNoStore(t *testing.T) {
	for env, want := range map[string]mode{
		"": developmentMode, onMachines: embeddedMode, onPostgres: postgresMode, onMachines + "PANDO_DIR=": actorsMode,
	} {
		if c, err := chat().forNode(parseEnvironment(strings.Fields(env))); err != nil || c.mode() != want {
			t.Errorf("%s: got mode %d and error %v, want mode %d", env, c.mode(), err, want)
		}
	}
	_, err := chat().forNode(environment{envSeeds: "a:1"})
	wantError(t, err, envSecret, envToken)
}

func TestClusterOfActors(t *testing.T) {
	t.Chdir(t.TempDir())
	env := withOneSeed(t)
	host := start(t, chat(), env)
	frontend := chat()
	frontend.Cluster = clusterd.Config{Listen: "127.0.0.1:0"} // it hosts no kind
	joined := start(t, frontend, env)
	eventually(t, "both nodes are ready", func() bool { return host.Healthy() == nil && joined.Healthy() == nil })
	if got, err := get(joined.http, "/a"); got != "1" {
		t.Errorf("got %q and error %v, want 1", got, err)
	}
	caller := connect(t, chat(), environment{envSeeds: env[envSeeds], envSecret: oldSecret})
	if got, err := visit(t.Context(), caller, "a"); got != "2" {
		t.Errorf("got %q and error %v, want 2", got, err)
	}
	stranger, _ := onFreePorts(t, chat())
	_, err := stranger.connect(t.Context(), environment{envSeeds: env[envSeeds], envSecret: newSecret})
	wantError(t, err, "derived from a different join secret")
	if files, err := os.ReadDir("."); err != nil || len(files) > 0 {
		t.Errorf("got files %v and error %v, want none", files, err)
	}
}

func TestActorsOfOnStartSurviveARejoin(t *testing.T) {
	t.Parallel()
	news, env := pubsub.NewTopic[string]("news"), withOneSeed(t)
	c := chat()
	c.Cluster.Timing = engine.Fast()
	seed := start(t, c, env)
	var calls, received atomic.Int32
	var kept context.Context
	c.Cluster.Listen = "127.0.0.1:0"
	c.OnStart = func(ctx context.Context, node *clusterd.Node) error {
		kept = ctx
		calls.Add(1)
		reader, err := actor.Spawn(node.System(), "reader", actor.Func(func(*actor.Context[string], string) error {
			received.Add(1)
			return nil
		}))
		if err != nil {
			return err
		}
		return news.Subscribe(node, reader)
	}
	node := start(t, c, env)
	before := node.Self()
	check(t, seed.Down(t.Context(), before.Address))
	eventually(t, "the node has rejoined", func() bool { return node.Self().UID != before.UID && node.Healthy() == nil })
	eventually(t, "a publication arrives", func() bool { return news.Publish(seed.Node, "hello") == nil && received.Load() > 0 })
	if calls.Load() != 1 || kept.Err() != nil {
		t.Errorf("got %d calls and context error %v, want 1 and nil", calls.Load(), kept.Err())
	}
}
