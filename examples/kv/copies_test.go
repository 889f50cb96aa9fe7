package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// withDirs starts nodes that keep their data in folders of dir.
func (g *testCluster) withDirs(dir string, nodes ...int) {
	g.t.Helper()
	for _, i := range nodes {
		g.flags = []string{"-fast", "-dir", filepath.Join(dir, fmt.Sprint(i))}
		g.start(i)
	}
}

// setAll gives n keys a value. Who is sent to a node that has just been killed asks
// again.
func (g *testCluster) setAll(node, n int, value string) {
	g.t.Helper()
	for k := range n {
		proctest.Eventually(g.t, lossTime, func() error {
			if out := g.cli(node, "-c", "set", fmt.Sprint("key", k), value); out != "OK" {
				return fmt.Errorf("set key%d: got %q", k, out)
			}
			return nil
		})
	}
}

// wantAll holds what n keys have.
func (g *testCluster) wantAll(node, n int, value string) {
	g.t.Helper()
	for k := range n {
		if out := g.cli(node, "-c", "get", fmt.Sprint("key", k)); out != value {
			g.t.Errorf("get key%d: got %q, want %q", k, out, value)
		}
	}
}

// TestSystemOldCopy puts an old copy in the place of a node's folder while the only
// other node that has what was acknowledged since is down.
func TestSystemOldCopy(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	t.Parallel()
	const keys = 12
	dir, old := t.TempDir(), filepath.Join(t.TempDir(), "old")
	g := newTestCluster(t, 3, "quorum")
	g.withDirs(dir, 0, 1, 2)
	g.checked(upTime, 0, 1, 2)
	g.setAll(0, keys, "old")
	g.kill(0)
	if err := os.CopyFS(old, os.DirFS(filepath.Join(dir, "0"))); err != nil {
		t.Fatal(err)
	}
	g.withDirs(dir, 0)
	g.checked(lossTime, 0, 1, 2)
	g.kill(1)
	g.setAll(0, keys, "new")
	g.kill(0)
	g.kill(2)
	if err := os.RemoveAll(filepath.Join(dir, "0")); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(filepath.Join(dir, "0"), os.DirFS(old)); err != nil {
		t.Fatal(err)
	}
	g.withDirs(dir, 0, 1)
	proctest.Eventually(t, upTime, func() error {
		if !strings.Contains(g.nodes[0].Log.String(), "local store is a copy") {
			return fmt.Errorf("node 0 does not say that its store is a copy: %s", g.nodes[0].Log)
		}
		return nil
	})
	for end := time.Now().Add(5 * time.Second); time.Now().Before(end); {
		if out, _ := tool(t, "redis-cli", "-c", "-p", g.port(1), "get", "key1"); strings.TrimSpace(out) == "old" {
			t.Fatal("two nodes answer with an old value, and the one that knows better is down")
		}
	}
	g.withDirs(dir, 2)
	g.checked(lossTime, 0, 1, 2)
	g.wantAll(1, keys, "new")
}

// TestSystemBackup copies a cluster that runs, and makes one of another size from that,
// at other addresses, while the first one goes on.
func TestSystemBackup(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	t.Parallel()
	const keys = 12
	dir, saved, fresh := t.TempDir(), filepath.Join(t.TempDir(), "monday"), t.TempDir()
	g := newTestCluster(t, 3, "quorum")
	g.withDirs(dir, 0, 1, 2)
	g.checked(upTime, 0, 1, 2)
	g.setAll(0, keys, "monday")
	run := func(want int, text string, args ...string) {
		t.Helper()
		p := start(t, args...)
		if code := p.Ends(lossTime); code != want || !strings.Contains(p.Log.String(), text) {
			t.Fatalf("kv %s: got exit code %d and %s, want %d and %q", args, code, p.Log, want, text)
		}
	}
	run(0, "is complete", "backup", "-from", g.clients[1], "-to", saved)
	run(2, "refusing to overwrite", "backup", "-from", g.clients[1], "-to", saved)
	if _, err := backup.OpenCluster(t.Context(), saved, nil); err != nil {
		t.Fatalf("got %v, want a cluster backup", err)
	}
	g.setAll(0, keys, "tuesday")
	run(0, "restored 256 of 256 shards", "restore", "-from", saved, "-to", filepath.Join(fresh, "0"))
	run(2, "refusing to overwrite", "restore", "-from", saved, "-to", filepath.Join(fresh, "0"))
	run(2, "in use by another process", "restore", "-from", filepath.Join(dir, "1"), "-to", filepath.Join(fresh, "9"))

	again := newTestCluster(t, 2, "quorum")
	again.withDirs(fresh, 0)
	again.checked(upTime, 0)
	again.wantAll(0, keys, "monday")
	again.withDirs(fresh, 1)
	again.checked(lossTime, 0, 1)
	again.wantAll(1, keys, "monday")
	g.wantAll(2, keys, "tuesday")

	run(1, "not a client address", "backup", "-from", g.listen[0], "-to", saved+"-0")
	g.kill(0)
	run(0, "is complete", "backup", "-from", g.clients[1], "-to", saved+"-1")
	g.kill(2)
	run(1, "256 shards have backups from too few nodes", "backup", "-from", g.clients[1], "-to", saved+"-2")
	var report strings.Builder
	must(t, restoreMain([]string{"-from", saved + "-2", "-to", filepath.Join(fresh, "partial")}, &report, &report))
	if got := report.String(); !strings.Contains(got, "data may be missing") || strings.Contains(got, "complete") {
		t.Errorf("restore from too few nodes: got %q, want a warning and no claim to be complete", got)
	}
}
