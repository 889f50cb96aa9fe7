package app

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote"
)

func getFrom(k *clustertest.Kit, node int, path string) (string, error) {
	client := k.HTTPClient()
	client.Timeout = time.Minute
	return bodyOf(client.Get(fmt.Sprintf("http://n%d/%s", node, path)))
}

func wantBody(k *clustertest.Kit, node int, path, want string) {
	k.T.Helper()
	if got, err := getFrom(k, node, path); got != want || err != nil {
		k.T.Fatalf("node %d: got %q and error %v, want %q", node, got, err, want)
	}
}

func TestSandboxKeepsDisksThroughRestarts(t *testing.T) {
	var starts, running atomic.Int32
	service := shop
	service.OnStart = func(ctx context.Context, _ *clusterd.Node) error {
		time.Sleep(5 * time.Second)
		starts.Add(1)
		running.Add(1)
		context.AfterFunc(ctx, func() { running.Add(-1) })
		return nil
	}
	clustertest.RunApp(t, 3, func(int) Config { return service }, func(k *clustertest.Kit) {
		wantBody(k, 1, "ada", "1")
		for i := 1; i <= 3; i++ {
			check(k.T, k.Node(i).Close())
			k.Restart(i)
			k.Settle()
			wantBody(k, i, "ada", fmt.Sprint(1+i))
		}
		for i := 1; i <= 3; i++ {
			k.Kill(i)
		}
		for i := 1; i <= 3; i++ {
			k.Restart(i)
		}
		added := k.Add()
		k.Settle()
		wantBody(k, added, "ada", "5")
		if starts.Load() != 10 || running.Load() != 4 {
			k.T.Errorf("OnStart ran %d times and has %d live contexts, want 10 and 4", starts.Load(), running.Load())
		}
	})
}

func TestSandboxIgnoresTheMachine(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv(envDir, "from-the-environment")
	t.Setenv("PANDO_MISTYPED", "1")
	service, disk := shop, new(store.Memory)
	service.Shards, service.Postgres, service.HTTPAddress = 0, "not a URL", "127.0.0.1:1"
	service.Embedded = durable.Config{Store: disk, Existing: true}
	service.Cluster = clusterd.Config{Seeds: []string{"127.0.0.1:2"}, Advertise: "127.0.0.1:2", JoinSecretFile: "absent", TLSFiles: remote.TLSFiles{Cert: "absent"}}
	clustertest.RunApp(t, 1, func(int) Config { return service }, func(k *clustertest.Kit) {
		wantBody(k, 1, "ada", "1")
		if name := k.Node(1).System().Name(); name != "shop" {
			k.T.Errorf("got the name %q, want shop", name)
		}
	})
	if space, _ := disk.Space(); space.Used == 0 {
		t.Error("the test's store is empty")
	}
	if files, _ := os.ReadDir("."); len(files) > 0 {
		t.Errorf("got the files %v, want none", files)
	}
}

func TestSandboxFaultsReachHTTP(t *testing.T) {
	service := Config{Name: "ping", HTTP: func(entity.Caller) (http.Handler, error) {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "pong") }), nil
	}}
	clustertest.RunApp(t, 1, func(int) Config { return service }, func(k *clustertest.Kit) {
		if _, err := durable.StatusOf(k.Node(1)); err == nil {
			k.T.Error("a program without handlers has a store")
		}
		k.Freeze(1)
		if _, err := getFrom(k, 1, ""); !errors.Is(err, context.DeadlineExceeded) {
			k.T.Errorf("got %v from a frozen node, want a timeout", err)
		}
		k.Thaw(1)
		wantBody(k, 1, "", "pong")
		k.Kill(1)
		if _, err := getFrom(k, 1, ""); err == nil || !strings.Contains(err.Error(), "refused") {
			k.T.Errorf("got %v from a killed node, want a refusal", err)
		}
	})
}
