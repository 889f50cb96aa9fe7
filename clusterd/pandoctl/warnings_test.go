package main

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// logToFile returns a logger, and a function that counts the occurrences of a text in its output.
func logToFile(t *testing.T) (*slog.Logger, func(text string) int) {
	f, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	return slog.New(slog.NewTextHandler(f, nil)), func(text string) int {
		all, err := os.ReadFile(f.Name())
		if err != nil {
			t.Error(err)
		}
		return strings.Count(string(all), text)
	}
}

func TestBackendWithoutStoreOnlyWarns(t *testing.T) {
	log, logged := logToFile(t)
	stores := map[int]store.Store{1: new(store.Memory), 3: new(store.Memory)}
	node := func(i int) clusterd.Config {
		backend := embedded.New(durable.Config{Store: stores[i], Shards: 1})
		return clusterd.Config{Logger: log, Services: []clusterd.Service{entity.Host(backend, blobHandler())}}
	}
	runWith(t, 3, node, nil, func(c *terminal) {
		time.Sleep(15 * time.Second)
		if err := c.Node(2).Healthy(); err != nil {
			t.Errorf("the node without a store is not ready: %v", err)
		}
		var out strings.Builder
		code, errs := c.do(c.T.Context(), &out, "status")
		if text := out.String(); code != 0 || !strings.Contains(text, "n2:1: it has no store") || strings.Count(text, "no store") != 1 {
			t.Errorf("got code %d and\n%s%s\nwant 0 and a warning about node 2 only", code, text, errs)
		}
		c.must("safe-to-stop")
	})
	if got := logged("embedded backend has no store"); got != 1 {
		t.Errorf("got %d warnings in the log, want 1", got)
	}
}

func TestDrainBeyondLeaveTimeoutOnlyWarns(t *testing.T) {
	for _, tt := range []struct {
		drain, leaveTimeout time.Duration
		warnings            int
	}{
		{0, 0, 0},
		{4 * time.Second, 0, 0},
		{20 * time.Second, 0, 1},
		{20 * time.Second, 30 * time.Second, 1},
		{20 * time.Second, time.Minute, 0},
	} {
		log, logged := logToFile(t)
		node := func(int) clusterd.Config { return clusterd.Config{Logger: log, LeaveTimeout: tt.leaveTimeout} }
		runAdmins(t, 1, node, func(int) admin.Config { return admin.Config{Drain: tt.drain} }, func(c *terminal) {
			if got := logged("drain will be cut short"); got != tt.warnings {
				t.Errorf("%+v: got %d warnings at startup", tt, got)
			}
			c.must("status")
			began := time.Now()
			err := c.Node(1).Close()
			if cutShort := time.Since(began) < tt.drain; err != nil || cutShort != (tt.warnings > 0) {
				t.Errorf("%+v: Close returned %v after %v", tt, err, time.Since(began))
			}
		})
	}
}
