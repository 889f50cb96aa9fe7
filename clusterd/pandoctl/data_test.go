package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/clusterd/store/datadir"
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

// bank runs nodes that keep accounts in folders.
func bank(t *testing.T, folders []string, f func(c *terminal, add func(id string, n, want int64))) {
	t.Helper()
	stores := map[int]datadir.Store{}
	node := func(i int) clusterd.Config {
		s, err := datadir.Open(folders[i-1])
		if err != nil {
			t.Fatal(err)
		}
		stores[i] = s
		return clusterd.Config{
			Services: []clusterd.Service{durable.Host(durable.Config{Shards: 4, Store: s}, accounts)}, Logger: slog.New(slog.DiscardHandler),
		}
	}
	runWith(t, len(folders), node, func(i int) (admin.Copy, error) { return stores[i].Snapshot() }, func(c *terminal) {
		f(c, func(id string, n, want int64) {
			sum, err := durable.Ask[*wrapperspb.Int64Value](c.T.Context(), durable.Ref(c.Node(1), accounts, id).With(wrapperspb.Int64(n)))
			if err != nil || sum.Value != want {
				t.Errorf("%s: got %v, %v, want %d", id, sum, err, want)
			}
		})
	})
}

// must runs a command that succeeds, and returns what it prints.
func (c *terminal) must(line ...string) string {
	c.T.Helper()
	var out strings.Builder
	if code, errs := c.do(c.T.Context(), &out, line...); code != 0 {
		c.T.Fatalf("pandoctl %s: code %d, %s", strings.Join(line, " "), code, errs)
	}
	return out.String()
}

// A shard moves to the node that is named. Backups of all nodes make the first store of a
// new cluster, which has all that was in them.
func TestMoveBackupAndRestore(t *testing.T) {
	dir := t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	var files []string
	bank(t, []string{in("n1"), in("n2"), in("n3")}, func(c *terminal, add func(id string, n, want int64)) {
		for i := range int64(40) {
			add(fmt.Sprint("a", i), i, i)
		}
		first := func() adminapi.Shard {
			var s adminapi.Shards
			if err := json.Unmarshal([]byte(c.must("shards", "-o", "json")), &s); err != nil || len(s.Shards) != 4 {
				c.T.Fatalf("got %+v, %v", s, err)
			}
			return s.Shards[0]
		}
		c.Eventually("shard 0 has all copies", func() bool { return len(first().Replicas) == 2 && first().Missing == 0 })
		was := first()
		to := was.Replicas[0]
		want := fmt.Sprintf("shard 0 moves from %s to %s\n", was.Primary, to)
		if got := c.must("move", "0", to, "-dry-run"); got != "would do: "+want || first().Primary != was.Primary {
			t.Errorf("got %q, and the primary is %s", got, first().Primary)
		}
		if got := c.must("move", "0", to); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		c.Eventually(to+" leads shard 0", func() bool { return first().Primary == to })
		if got, want := c.must("move", "0", to), to+" is already the primary of shard 0\n"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		for i := 1; i <= 3; i++ {
			files = append(files, in(fmt.Sprint("copy", i)))
			c.must("backup-node", files[i-1], "-admin", c.Address(i))
		}
	})

	whole := in("whole")
	bank(t, []string{in("other")}, func(c *terminal, _ func(string, int64, int64)) { // restore needs no node, and this one has nothing to do with it
		if got := c.must(append([]string{"restore", "-dry-run", whole}, files...)...); !strings.Contains(got, "would do") {
			t.Errorf("got %q", got)
		}
		if got := c.must("restore", "-dry-run", "-accept-loss", whole, files[0]); !strings.Contains(got, "4 shards have backups from too few nodes") {
			t.Errorf("with the copy of one node: got %q", got)
		}
		if _, err := os.Stat(whole); err == nil {
			t.Error("a dry run has made the folder")
		}
		if got := c.must(append([]string{"restore", whole}, files...)...); !strings.Contains(got, "is complete") {
			t.Errorf("got %q", got)
		}
	})
	bank(t, []string{whole}, func(_ *terminal, add func(id string, n, want int64)) {
		for i := range int64(40) {
			add(fmt.Sprint("a", i), 1, i+1)
		}
	})
}

// Who asks after the cluster, a person or a script, hears that some of its data is not served.
func TestStatusTellsOfShardsWithoutAPrimary(t *testing.T) {
	node := func(int) clusterd.Config {
		return clusterd.Config{
			Services: []clusterd.Service{durable.Host(durable.Config{Shards: 8, Replicas: 1, Expect: 3}, accounts)}, Logger: slog.New(slog.DiscardHandler),
		}
	}
	runWith(t, 3, node, nil, func(c *terminal) {
		lines := []string{"status", "status -o json", "nodes", "nodes -o json"}
		all := func(code int, want string) bool {
			return !slices.ContainsFunc(lines, func(line string) bool {
				got, errs := c.do(c.T.Context(), io.Discard, strings.Fields(line)...)
				return got != code || !strings.Contains(errs, want)
			})
		}
		c.Eventually("all is well", func() bool { return all(0, "") })
		c.Kill(3)
		c.Eventually("n3 is removed", func() bool { return len(c.Node(1).View().Members) == 2 })
		if !all(1, " shards have no primary") {
			for _, line := range lines {
				code, errs := c.do(c.T.Context(), io.Discard, strings.Fields(line)...)
				t.Errorf("%s: got code %d and %q", line, code, errs)
			}
		}
	})
}

// What services beside entities keep is told by name and size.
func TestTopicsTablesAndRing(t *testing.T) {
	services := func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{pubsub.Host(), replicated.Host(), ring.Host(ring.Config{})}, Logger: slog.New(slog.DiscardHandler)}
	}
	runWith(t, 3, services, nil, func(c *terminal) {
		for _, group := range []string{"", "", "workers"} {
			ref, err := actor.Spawn(c.Node(1).System(), "", actor.Func(func(*actor.Context[string], string) error { return nil }))
			if err != nil {
				t.Fatal(err)
			}
			if err := pubsub.NewTopic[string]("news").Subscribe(c.Node(1), ref, pubsub.InGroup(group)); err != nil {
				t.Fatal(err)
			}
		}
		if err := replicated.NewMap[string]("limits").At(c.Node(1)).Set("a", "1"); err != nil {
			t.Fatal(err)
		}
		if err := ring.NewTable[*wrapperspb.StringValue]("words").At(c.Node(1)).Put(c.T.Context(), "a", wrapperspb.String("b")); err != nil {
			t.Fatal(err)
		}
		for line, want := range map[string]string{
			"topics -admin n2:1": "SUBSCRIBERS  GROUPS  TOPIC\n3            1       news\n",
			"tables -admin n3:1": "limits\n",
			"ring":               "n3:1  512     0        0        1\n",
		} {
			c.Eventually(line+" tells "+want, func() bool { return strings.HasSuffix(c.must(strings.Fields(line)...), want) })
		}
	})
	run(t, func(c *terminal) {
		for line, want := range map[string]string{"topics": "pubsub.Host", "tables": "replicated.Host"} {
			if code, errs := c.do(c.T.Context(), new(strings.Builder), line); code != 1 || !strings.Contains(errs, want) {
				t.Errorf("%s: got %d and %q", line, code, errs)
			}
		}
		if got := c.must("ring"); !strings.Contains(got, "not in the ring") {
			t.Errorf("ring: got %q", got)
		}
	})
}

// A node without durable entities answers for those of the others.
func TestShardsAtANodeWithoutThem(t *testing.T) {
	node := func(i int) clusterd.Config {
		cfg := clusterd.Config{Logger: slog.New(slog.DiscardHandler)}
		if i > 1 {
			cfg.Services = []clusterd.Service{durable.Host(durable.Config{Shards: 8, Replicas: 1, Expect: 2}, accounts)}
		}
		return cfg
	}
	runWith(t, 3, node, nil, func(c *terminal) {
		c.Eventually("all is well", func() bool { code, _ := c.do(c.T.Context(), io.Discard, "status", "-admin", "n2:1"); return code == 0 })
		time.Sleep(5 * time.Second) // until n1 has heard who keeps data
		c.ends("shards", 0, c.must("shards", "-admin", "n2:1"))
		c.ends("shards -kind account", 0, c.must("shards", "-kind", "account", "-admin", "n2:1"))
		c.ends("shards -kind acount", 1, "the kinds are: account")
		c.ends("move 9 n2:1", 1, "want a number below 8")
		c.Kill(3)
		c.Eventually("n3 is removed", func() bool { return len(c.Node(2).View().Members) == 2 })
		c.ends("status", 1, "4 shards have no primary")
		c.ends("down n2:1 -dry-run", 0, "4 shards have no primary")
	})
}

// Once the last node with data is removed, no member is left to report on it.
func TestStatusWithoutAnyDataNode(t *testing.T) {
	var entities, tables store.Memory
	node := func(i int) clusterd.Config {
		cfg := clusterd.Config{Logger: slog.New(slog.DiscardHandler)}
		if i == 3 {
			cfg.Services = []clusterd.Service{
				durable.Host(durable.Config{Shards: 8, Replicas: 1, Store: &entities}, accounts),
				ring.Host(ring.Config{Replicas: 1, Store: &tables}),
			}
		}
		return cfg
	}
	runWith(t, 3, node, nil, func(c *terminal) {
		time.Sleep(30 * time.Second)
		c.must("status")
		c.Kill(3)
		c.Eventually("n3 is removed", func() bool { return len(c.Node(1).View().Members) == 2 })
		c.ends("status", 1, "no remaining member stores shards")
		c.ends("status", 1, "no remaining member stores the ring")
		c.Restart(3)
		time.Sleep(30 * time.Second)
		c.says(false, "no remaining member", "status")
	})
}
