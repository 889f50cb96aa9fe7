package main

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// database runs two nodes that each have half of a ring in DIR/rowsN, and replicated data in DIR/schemaN.
func database(t *testing.T, dir string, f func(c *terminal)) {
	t.Helper()
	stores := map[int]map[string]func() (admin.Copy, error){1: {}, 2: {}}
	open := func(name string, i int) datadir.Store {
		s, err := datadir.Open(filepath.Join(dir, fmt.Sprint(name, i)))
		if err != nil {
			t.Fatal(err)
		}
		stores[i][name] = s.Snapshot
		return s
	}
	runAdmins(t, 2, func(i int) clusterd.Config {
		return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{
			ring.Host(ring.Config{Replicas: 1, Expect: 2, Store: open("rows", i)}), replicated.Host(replicated.StoredIn(open("schema", i))),
		}}
	}, func(i int) admin.Config { return admin.Config{Stores: stores[i]} }, f)
}

// ends holds that a command line exits with a code, and prints a text to either side.
func (c *terminal) ends(line string, code int, want string) {
	c.T.Helper()
	var out strings.Builder
	if got, errs := c.do(c.T.Context(), &out, strings.Fields(line)...); got != code || !strings.Contains(out.String()+errs, want) {
		c.T.Errorf("%s: got %d and %q, want %d and %q", line, got, out.String()+errs, code, want)
	}
}

// Backups of a running ring and of replicated data make a new cluster that has both.
func TestRestoreRingAndReplicatedData(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	numbers, limits := ring.NewTable[*wrapperspb.Int64Value]("numbers"), replicated.NewMap[string]("limits")
	database(t, "old", func(c *terminal) {
		for i := range int64(20) {
			if err := numbers.At(c.Node(1)).Put(c.T.Context(), fmt.Sprint(i), wrapperspb.Int64(i)); err != nil {
				c.T.Fatal(err)
			}
		}
		if err := limits.At(c.Node(1)).Set("a", "1"); err != nil {
			c.T.Fatal(err)
		}
		time.Sleep(time.Second) // replicated data reaches node 2 a moment later
		c.ends("backup-node r1", 1, "at a time: rows, schema")
		c.ends("backup-node r1 row", 1, "at a time: rows, schema")
		c.ends("backup-node r1 rows -dry-run", 0, "bytes are copied")
		c.ends("backup-node r1 rows", 0, "r1 has")
		c.ends("backup-node r2 rows -admin n2:1", 0, "r2 has")
		c.ends("backup-node s schema -admin n2:1", 0, "s has")
		c.ends("restore x r1 s", 2, "r1 has the ring, and s has replicated data")
		c.ends("restore x s s", 2, "each backup separately")
		c.ends("restore x,./x r1 r2", 2, "different directories")
		c.ends("restore x,x/y r1 r2", 2, "none inside another")
		c.ends("restore z,../"+filepath.Base(dir)+"/z/y r1 r2", 2, "none inside another")
		c.ends("restore x, r1 r2", 2, "different directories")
		c.ends("restore x,r1/y r1 r2", 2, "r1")
		c.ends("restore x r1", 1, "256 ranges are in none of the backups")
		c.ends("restore x r1 r2 -dry-run", 0, "would do: restore the ring into x\n")
		c.ends("restore x r1 -accept-loss", 0, "the keys of 256 ranges are in none")
		c.ends("restore new/rows1,new/rows2 r1 r2", 0, "with each; to move a restored directory, use pandoctl relocate\n")
		c.ends("restore new/schema1 s", 0, "with it\n")
	})
	database(t, "new", func(c *terminal) {
		for i := range int64(20) {
			if got, ok, err := numbers.At(c.Node(2)).Get(c.T.Context(), fmt.Sprint(i)); !ok || got.Value != i {
				c.T.Errorf("got %v, %v, want %d", got, err, i)
			}
		}
		c.Eventually("node 2 has the replicated data", func() bool { got, _ := limits.At(c.Node(2)).Get("a"); return got == "1" })
	})
}

// A backup has what its node has just written, and the new nodes merge what only one of the copies has.
func TestRestoreReplicatedDataOfEachNode(t *testing.T) {
	t.Chdir(t.TempDir())
	limits := replicated.NewMap[string]("limits")
	database(t, "old", func(c *terminal) {
		time.Sleep(time.Second)
		c.Cut(1, 2)
		for i := 1; i <= 2; i++ {
			if err := limits.At(c.Node(i)).Set(fmt.Sprint(i), "x"); err != nil {
				c.T.Fatal(err)
			}
			c.ends(fmt.Sprintf("backup-node s%d schema -admin n%[1]d:1", i), 0, "has")
			c.ends(fmt.Sprintf("restore new/schema%d s%[1]d", i), 0, "is complete")
		}
		c.HealAll()
	})
	database(t, "new", func(c *terminal) {
		for i := 1; i <= 2; i++ {
			c.Eventually("a node has the other one's write", func() bool { _, ok := limits.At(c.Node(i)).Get(fmt.Sprint(3 - i)); return ok })
		}
	})
}
