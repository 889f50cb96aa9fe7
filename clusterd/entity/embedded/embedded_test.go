package embedded_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// These tests use real time and loopback, because Pebble cannot run in a synctest bubble.

type counter struct{ Sum int }

var (
	counters = entity.Define[counter]("counter")
	add      = entity.NewMethod[int, int](counters, "add")
	report   = entity.NewCommand[entity.None](counters, "report")
	sums     = pubsub.NewJSONTopic[int]("sums")

	handlers = []entity.Handler{
		add.Handle(func(c *entity.Context[counter], n int) (int, error) {
			c.State.Sum += n
			return c.State.Sum, nil
		}),
		report.Handle(func(c *entity.Context[counter], _ entity.None) error {
			entity.Publish(c, sums, c.State.Sum)
			report.Every(c, "report", 50*time.Millisecond, entity.None{})
			return nil
		}),
	}
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startDev(t *testing.T, dir string) *clusterd.Node {
	t.Helper()
	began := time.Now()
	node, err := embedded.StartDev(t.Context(), dir, handlers...)
	check(t, err)
	t.Logf("StartDev took %v", time.Since(began))
	t.Cleanup(func() { node.Close() })
	return node
}

func config(backend entity.Backend, seeds ...string) clusterd.Config {
	return clusterd.Config{
		Name: "shop", Listen: "127.0.0.1:0", Seeds: seeds, FoundAlone: len(seeds) == 0,
		Services: []clusterd.Service{entity.Host(backend, handlers...)},
	}
}

func start(t *testing.T, backend entity.Backend, seeds ...string) *clusterd.Node {
	t.Helper()
	node, err := clusterd.Start(t.Context(), config(backend, seeds...))
	check(t, err)
	t.Cleanup(func() { node.Close() })
	check(t, node.Ready(t.Context()))
	return node
}

// increment adds one to counters in many shards.
func increment(t *testing.T, node *clusterd.Node, want int) {
	t.Helper()
	for id := range 20 {
		if got, err := add.Call(t.Context(), node, fmt.Sprint(id), 1); got != want || err != nil {
			t.Fatalf("counter %d = %d, %v; want %d", id, got, err, want)
		}
	}
}

func TestDevNodeKeepsStateAndTimers(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "new", "data")
	node := startDev(t, dir)
	increment(t, node, 1)
	check(t, report.Call(t.Context(), node, "0", entity.None{}))
	if _, err := embedded.StartDev(t.Context(), dir, handlers...); !errors.Is(err, store.ErrLocked) {
		t.Errorf("a second node on the directory: %v, want ErrLocked", err)
	}
	check(t, node.Close())

	node = startDev(t, dir)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	reports, err := sums.Listen(ctx, node)
	check(t, err)
	for sum, err := range reports {
		if sum != 1 || err != nil {
			t.Errorf("the timer published %d, %v; want 1", sum, err)
		}
		break
	}
	increment(t, node, 2)
}

func TestDevDirectoryGrowsIntoThreeNodes(t *testing.T) {
	longtest.OrRace(t)
	dir := t.TempDir()
	dev := startDev(t, dir)
	increment(t, dev, 1)
	check(t, dev.Close())

	first := start(t, embedded.Dir(dir))
	second := start(t, embedded.Dir(t.TempDir()), first.System().Address())
	third := start(t, embedded.Dir(t.TempDir()), first.System().Address())
	increment(t, third, 2)
	waitForThreeReplicas(t, first, second, third)
	check(t, first.Close())
	check(t, os.RemoveAll(dir))
	increment(t, second, 3)
}

func waitForThreeReplicas(t *testing.T, nodes ...*clusterd.Node) {
	t.Helper()
	deadline := time.Now().Add(2 * time.Minute)
	for _, node := range nodes {
		for {
			rows, err := durable.Table(node)
			check(t, err)
			i := slices.IndexFunc(rows, func(r durable.Row) bool { return r.Voters != 3 })
			if i < 0 {
				break
			}
			if time.Now().After(deadline) {
				t.Fatalf("a shard does not get three replicas: %+v", rows[i])
			}
			time.Sleep(50 * time.Millisecond)
		}
	}
}

type failingService struct{}

func (failingService) Install(*clusterd.Node) error { return errors.New("cannot install") }

func TestFailedStartUnlocksDirectory(t *testing.T) {
	for name, services := range map[string]func(host clusterd.Service) []clusterd.Service{
		"a later service fails": func(host clusterd.Service) []clusterd.Service {
			return []clusterd.Service{host, failingService{}}
		},
		"the backend fails": func(host clusterd.Service) []clusterd.Service {
			return []clusterd.Service{durable.Host(durable.Config{InMemory: true}), host}
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			backend := embedded.Dir(dir)
			cfg := config(backend)
			cfg.Services = services(cfg.Services[0])
			if _, err := clusterd.Start(t.Context(), cfg); err == nil {
				t.Fatal("Start succeeded")
			}
			if _, err := backend.Snapshot(); err == nil {
				t.Error("Snapshot succeeded without a node")
			}
			data, err := datadir.Open(dir)
			check(t, err)
			check(t, data.Close())
		})
	}
}

func TestEmptyPathIsRefused(t *testing.T) {
	if _, err := embedded.StartDev(t.Context(), "", handlers...); err == nil {
		t.Error("StartDev succeeded")
	}
}

const token = "0123456789abcdef"

// download returns the response to a command of the admin service.
func download(t *testing.T, handler http.Handler, path string) *bytes.Buffer {
	t.Helper()
	request := httptest.NewRequest(http.MethodPost, "http://127.0.0.1"+path, nil)
	request.Header.Set("Authorization", "Bearer "+token)
	response := httptest.NewRecorder()
	handler.ServeHTTP(response, request)
	if response.Code != http.StatusOK {
		t.Fatalf("%s: status %d: %s", path, response.Code, response.Body)
	}
	return response.Body
}

func TestBackupsNeedNoRegisteredStore(t *testing.T) {
	t.Parallel()
	startOn := func(dir string) *clusterd.Node {
		data, err := datadir.Open(dir)
		check(t, err)
		return start(t, embedded.New(durable.Config{Store: data, Expect: 1, Shards: 1}))
	}
	ctx, restored, file := t.Context(), t.TempDir(), filepath.Join(t.TempDir(), "backup.db")
	node := startOn(t.TempDir())
	increment(t, node, 1)
	handler, err := admin.New(node, admin.Config{Token: token})
	check(t, err)

	saved, err := backup.Save(ctx, download(t, handler, "/backup-cluster"), t.TempDir(), backup.SaveOptions{})
	check(t, err)
	check(t, saved.Restore(ctx, []string{restored}, backup.Options{}))
	increment(t, startOn(restored), 2)

	check(t, os.WriteFile(file, download(t, handler, "/backup").Bytes(), 0o600))
	set, err := backup.Open(ctx, []string{file}, nil) // verifies the file
	check(t, err)
	check(t, set.Close())
}

func TestBackupThroughAdmin(t *testing.T) {
	longtest.OrRace(t)
	dir, restored, file := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "backup.db")
	check(t, startDev(t, dir).Close())
	data := embedded.Dir(dir)
	node := start(t, data)
	increment(t, node, 1)

	handler, err := admin.New(node, admin.Config{Token: token, Backup: data.Snapshot})
	check(t, err)
	check(t, os.WriteFile(file, download(t, handler, "/backup").Bytes(), 0o600))

	set, err := backup.Open(t.Context(), []string{file}, nil)
	check(t, err)
	defer set.Close()
	check(t, set.Restore(t.Context(), []string{restored}, backup.Options{}))
	increment(t, start(t, embedded.Dir(restored)), 2)
}

type tally struct{ sum wrapperspb.Int64Value }

func (b *tally) State() proto.Message { return &b.sum }

func (b *tally) Receive(c *durable.Context, n *wrapperspb.Int64Value) error {
	b.sum.Value += n.Value
	c.Reply(wrapperspb.Int64(b.sum.Value))
	return nil
}

var tallies = durable.Kind[*wrapperspb.Int64Value]{
	Name: "counter", // the same name as the typed kind
	New:  func(string) durable.Behavior[*wrapperspb.Int64Value] { return &tally{} },
}

func addTen(t *testing.T, node *clusterd.Node, want int64) {
	t.Helper()
	got, err := durable.Ask[*wrapperspb.Int64Value](t.Context(), durable.Ref(node, tallies, "0").With(wrapperspb.Int64(10)))
	if got.GetValue() != want || err != nil {
		t.Errorf("the durable entity has %v, %v; want %d", got, err, want)
	}
}

func TestDurableKindsShareTheStore(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for run := 1; run <= 2; run++ {
		data, err := datadir.Open(dir)
		check(t, err)
		node := start(t, embedded.New(durable.Config{Store: data, Expect: 1, Shards: 4}, tallies))
		increment(t, node, run)
		addTen(t, node, int64(10*run))
		check(t, node.Close())
	}
}

func TestStoreOfDurableKindsAcceptsTypedEntities(t *testing.T) {
	longtest.OrRace(t)
	dir := t.TempDir()
	open := func() durable.Config {
		data, err := datadir.Open(dir)
		check(t, err)
		return durable.Config{Store: data, Expect: 1, Shards: 4}
	}
	cfg := config(nil)
	cfg.Services = []clusterd.Service{durable.Host(open(), tallies)}
	old, err := clusterd.Start(t.Context(), cfg)
	check(t, err)
	defer old.Close()
	check(t, old.Ready(t.Context()))
	addTen(t, old, 10)
	check(t, old.Close())

	node := start(t, embedded.New(open(), tallies))
	addTen(t, node, 20)
	increment(t, node, 1)
}

func TestSystemDevNodeRestartsAfterACrash(t *testing.T) {
	t.Parallel()
	const dirVariable = "PANDO_EMBEDDED_TEST_DIR"
	const crashed = 42
	if dir := os.Getenv(dirVariable); dir != "" {
		increment(t, startDev(t, dir), 1)
		os.Exit(crashed)
	}
	if testing.Short() {
		t.Skip("starts a process")
	}
	dir := t.TempDir()
	cmd := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), dirVariable+"="+dir)
	if out, err := cmd.CombinedOutput(); cmd.ProcessState.ExitCode() != crashed {
		t.Fatalf("the first run: %v\n%s", err, out)
	}
	increment(t, startDev(t, dir), 2)
}
