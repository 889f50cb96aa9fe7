package main

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// countedKind returns an in-memory kind, and the number of its entities that were started.
func countedKind(name string) (actor.Kind[string], *atomic.Int64) {
	started := new(atomic.Int64)
	return actor.NewKind(name, func(string) actor.Behavior[string] {
		started.Add(1)
		return actor.Func(func(*actor.Context[string], string) error { return nil })()
	}), started
}

// start starts entities, and waits until they run.
func (c *terminal) start(kind actor.Kind[string], started *atomic.Int64, ids ...string) {
	want := started.Load() + int64(len(ids))
	for _, id := range ids {
		sharding.Ref(c.Node(1), kind, id).Tell("")
	}
	c.Eventually("the entities run", func() bool { return started.Load() == want })
	synctest.Wait()
}

// prints runs a command, and checks its result with checkOutput. It returns the standard output.
func (c *terminal) prints(line string, wantCode int, patterns ...string) string {
	c.T.Helper()
	var out strings.Builder
	code, errs := c.do(c.T.Context(), &out, strings.Split(line, " ")...)
	if err := checkOutput(line, out.String()+errs, code, wantCode, patterns); err != nil {
		c.T.Fatal(err)
	}
	return out.String()
}

func defaultAdmin(int) admin.Config { return admin.Config{} }

func TestListRunningEntities(t *testing.T) {
	rooms, started := countedKind("room")
	node := func(i int) clusterd.Config {
		cfg := clusterd.Config{Logger: slog.New(slog.DiscardHandler)}
		if i == 1 {
			cfg.Services = []clusterd.Service{sharding.Proxy()}
		} else if i < 5 {
			cfg.Services = []clusterd.Service{sharding.Host(rooms)}
		}
		return cfg
	}
	runAdmins(t, 5, node, defaultAdmin, func(c *terminal) {
		c.prints("list room", 0, "^$")
		ids := []string{"<b>\x1b[2J\n\t\u202e", strings.Repeat("é", 256)}
		for i := range 1100 { // each group needs two pages, and the second is in one slot
			ids = append(ids, fmt.Sprint("team-", i), fmt.Sprint("{tag}", i))
		}
		c.start(rooms, started, ids...)

		all := c.prints("list room -o json", 0)
		var got []string
		for line := range strings.Lines(all) {
			var e inspect.RunningEntity
			must(c.T, json.Unmarshal([]byte(line), &e))
			if want := sharding.Home(c.Node(1), "room", e.ID); e.Node != want {
				t.Errorf("%q: got node %s, want %s", e.ID, e.Node, want)
			}
			got = append(got, e.ID)
		}
		if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(ids))) {
			t.Errorf("got %d IDs, want each of %d once", len(got), len(ids))
		}
		for _, address := range []string{"n2:1", "n5:1"} {
			if c.prints("list room -o json -admin "+address, 0) != all {
				t.Errorf("%s lists other entities than n1:1, or in another order", address)
			}
		}
		for prefix, want := range map[string]int{"team-": 1100, "{tag}": 1100, "team-109": 11, "é": 1, "none": 0} {
			if got := strings.Count(c.prints("list room "+prefix, 0), "\n"); got != want {
				t.Errorf("prefix %s: got %d lines, want %d", prefix, got, want)
			}
		}
		c.prints("list room <", 0, "^<b>�\\[2J���\tn[234]:1\n$")
		c.prints("list room < -o json", 0, `^{"id":"<b>\\u001b\[2J\\n\\t\\u202e","node":"n[234]:1"}\n$`)
		c.prints("list room \xc3", 1, "prefix .*UTF-8")
		c.prints("list room "+strings.Repeat("x", 513), 1, "prefix .*512 bytes")
		c.prints("list rom", 1, `^pandoctl: .*"rom"; the in-memory kinds are: room\n$`)
		c.prints("list room"+withoutToken, 1, "token", "!team")
		for _, line := range []string{"list typed:room", "dump room -all", "purge room -all -yes"} {
			c.prints(line, 1, `typed kind "room"`, "!team")
		}
		if got := started.Load(); got != int64(len(ids)) {
			t.Errorf("got %d starts, want %d", got, len(ids))
		}

		c.Kill(5)
		c.prints("list room team-109", 0, "!incomplete")
	})
}

func TestListNamesHostsThatAreNotIncluded(t *testing.T) {
	rooms, started := countedKind("room")
	node := func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(rooms)}, Timing: engine.Wan(), Logger: slog.New(slog.DiscardHandler)}
	}
	runAdmins(t, 3, node, defaultAdmin, func(c *terminal) {
		var ids []string
		for i := range 30 {
			ids = append(ids, fmt.Sprint(i))
		}
		c.Add() // it has no admin service
		c.Settle()
		c.start(rooms, started, ids...)
		c.Kill(3)
		c.prints("list room", 1, "\tn1:1\n", "\tn2:1\n", "incomplete: n3:1 is not included",
			"incomplete: n4:1 is not included: .*no admin service", "!n[12]:1 is not")
	})
}

func TestListPrefersTypedKind(t *testing.T) {
	set := entity.NewCommand[string](entity.Define[string]("poll"), "set")
	handler := set.Handle(func(c *entity.Context[string], text string) error { *c.State = text; return nil })
	shadowed, shadowedStarts := countedKind("poll")
	rooms, roomStarts := countedKind("room")
	node := func(i int) clusterd.Config {
		services := []clusterd.Service{sharding.Host(shadowed), sharding.Host(rooms)}
		if i == 1 {
			services = append(services, entity.Host(embedded.New(durable.Config{Shards: 1, Replicas: 1}), handler))
		}
		return clusterd.Config{Services: services, Logger: slog.New(slog.DiscardHandler)}
	}
	runAdmins(t, 2, node, defaultAdmin, func(c *terminal) {
		c.start(shadowed, shadowedStarts, "running")
		c.start(rooms, roomStarts, "running")
		must(c.T, set.Call(c.T.Context(), c.Node(1), "stored", "state"))
		for _, at := range []string{" -admin n1:1", " -admin n2:1"} {
			c.prints("list poll"+at, 0, "^stored\n$")
			c.prints("list poll run"+at, 0, "^$")
			c.prints("list room"+at, 0, "^running\tn[12]:1\n$")
			c.prints("list rom"+at, 1, "^pandoctl: unknown kind .*\n$")
		}
	})
}
