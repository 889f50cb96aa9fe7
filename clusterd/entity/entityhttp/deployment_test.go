package entityhttp_test

import (
	"context"
	"log/slog"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote"
)

func TestMain(m *testing.M) { os.Exit(postgrestest.Run(m)) }

// Kit is a test with its entities. An *entitytest.Kit is one.
type Kit interface {
	testing.TB
	entity.Caller
	Advance(time.Duration)
	Crash(downtime time.Duration)
}

// deployment hosts the boards for a test.
type deployment func(*testing.T, func(Kit))

func inTestKit(t *testing.T, test func(Kit)) {
	entitytest.Run(t, handlers(), func(k *entitytest.Kit) { test(k) })
}

// onEmbeddedNode runs one node in virtual time. With a nil log, it logs to the test's output.
func onEmbeddedNode(t *testing.T, log *slog.Logger, test func(*clustertest.Kit)) {
	disk := new(store.Memory)
	clustertest.Run(t, 1, func(int) clusterd.Config {
		backend := embedded.New(durable.Config{Store: disk, Shards: 1, Replicas: 1, Expect: 1})
		return clusterd.Config{Logger: log, Services: []clusterd.Service{entity.Host(backend, handlers()...), client.Gateway()}}
	}, func(k *clustertest.Kit) {
		k.Eventually("the node is healthy", func() bool { return k.Node(1).Healthy() == nil })
		test(k)
	})
}

func behindClient(t *testing.T, test func(Kit)) {
	onEmbeddedNode(t, nil, func(k *clustertest.Kit) {
		listener, dial := k.ClientNetwork("client:1")
		check(k.T, listener.Close())
		via, err := client.Connect(k.T.Context(), client.Config{Name: "test", Nodes: []string{k.Address(1)}, Transport: remote.Config{Dial: dial}})
		check(k.T, err)
		defer via.Close()
		awaitBoards(k.T, via)
		test(clientKit{k.T, via, k})
	})
}

func awaitBoards(t testing.TB, via entity.Caller) {
	_, err := count.Call(entity.WithIdentity(t.Context(), entity.Identity{Subject: "ada"}), via, "b", offset{})
	check(t, err)
}

type clientKit struct {
	testing.TB
	entity.Caller
	cluster *clustertest.Kit
}

func (clientKit) Advance(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func (k clientKit) Crash(downtime time.Duration) {
	k.cluster.Kill(1)
	time.Sleep(downtime)
	k.cluster.Restart(1)
}

func onPostgres(t *testing.T, test func(Kit)) {
	log := slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	cfg := postgres.NodeConfig{Cluster: clusterd.Config{Listen: "127.0.0.1:0", Logger: log}, Backend: postgres.Config{Shards: 1}}
	node, err := cfg.Start(context.Background(), postgrestest.Database(t), handlers()...)
	check(t, err)
	t.Cleanup(func() { node.Close() })
	awaitBoards(t, node)
	test(realTimeKit{t, node})
}

type realTimeKit struct {
	testing.TB
	entity.Caller
}

func (k realTimeKit) Advance(time.Duration) { k.Fatal("Advance needs virtual time") }
func (k realTimeKit) Crash(time.Duration)   { k.Fatal("Crash needs virtual time") }
