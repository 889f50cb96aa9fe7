package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

const token = "0123456789abcdef"

// echo is an entity that answers with what it is sent.
var echo = actor.NewKind("echo", func(string) actor.Behavior[*wrapperspb.StringValue] {
	return actor.Func(func(c *actor.Context[*wrapperspb.StringValue], m *wrapperspb.StringValue) error {
		c.Reply(m)
		return nil
	})()
})

// rig is a cluster whose nodes all have the service.
type rig struct {
	*clustertest.Kit
	at []*Handler // node i has at[i-1]
}

func echoNode(int) clusterd.Config {
	return clusterd.Config{
		Version: "<b>1</b>", Roles: []string{"web"}, Services: []clusterd.Service{sharding.Host(echo)},
		Logger: slog.New(slog.DiscardHandler),
	}
}

func run(t *testing.T, n int, cfg func(i int) Config, f func(r *rig)) {
	t.Helper()
	runNodes(t, n, echoNode, cfg, f)
}

func runNodes(t *testing.T, n int, node func(i int) clusterd.Config, cfg func(i int) Config, f func(r *rig)) {
	t.Helper()
	clustertest.Run(t, n, node, func(k *clustertest.Kit) {
		k.Settle()
		r := &rig{Kit: k}
		for i := range n {
			k.Eventually("the node does its work", func() bool { return k.Node(i+1).Healthy() == nil }) // it may not hear a quorum yet
			c := Config{Token: token}
			if cfg != nil {
				c = cfg(i + 1)
			}
			h, err := New(k.Node(i+1), c)
			if err != nil {
				k.T.Fatal(err)
			}
			r.at = append(r.at, h)
		}
		f(r)
	})
}

// ask sends a request with the token to node i and reads its answer into v.
func (r *rig) ask(i int, method, path string, v any) (status int, text string) {
	r.T.Helper()
	return ask(r.T, r.at[i-1], token, method, path, v)
}

func ask(t *testing.T, h http.Handler, token, method, path string, v any) (status int, text string) {
	t.Helper()
	req := httptest.NewRequestWithContext(t.Context(), method, path, nil)
	req.Header.Set("Authorization", "Bearer "+token)
	w := httptest.NewRecorder()
	h.ServeHTTP(w, req)
	text = w.Body.String()
	if v != nil {
		if err := json.Unmarshal(w.Body.Bytes(), v); err != nil || w.Code != http.StatusOK {
			t.Fatalf("%s %s: got %d %s", method, path, w.Code, text)
		}
	}
	return w.Code, text
}

func TestAnyNodeAnswersForTheCluster(t *testing.T) {
	run(t, 3, nil, func(r *rig) {
		r.Eventually("each node knows where the slots are", func() bool {
			for i := 1; i <= 3; i++ {
				var s adminapi.Shards
				r.ask(i, "GET", "/shards", &s)
				if len(s.Kinds) != 1 || len(s.Kinds[0].Slots) != 3 {
					return false
				}
			}
			return true
		})
		to := sharding.Ref(r.Node(1), echo, "ada")
		if _, err := actor.Ask[*wrapperspb.StringValue](r.T.Context(), to.With(wrapperspb.String("hello"))); err != nil {
			t.Fatal(err)
		}
		for i := 1; i <= 3; i++ {
			var c adminapi.Cluster
			r.ask(i, "GET", "/cluster", &c)
			if c.Node != r.Address(i) || c.Leader != "n1:1" || !c.Converged || len(c.Members) != 3 {
				t.Errorf("node %d: got %+v", i, c)
			}
			ages := []int{}
			for _, m := range c.Members {
				ages = append(ages, m.AgeRank)
				if m.Status != "up" || !m.Reachable || m.Version != "<b>1</b>" || m.Leader != (m.Address == c.Leader) || !slices.Equal(m.Roles, []string{"web"}) {
					t.Errorf("node %d sees %+v", i, m)
				}
			}
			if slices.Sort(ages); !slices.Equal(ages, []int{1, 2, 3}) {
				t.Errorf("node %d sees the ages %v", i, ages)
			}

			var s adminapi.Shards
			r.ask(i, "GET", "/shards", &s)
			sum := 0
			for _, n := range s.Kinds[0].Slots {
				sum += n
			}
			if s.Kinds[0].Kind != "echo" || sum != 16384 {
				t.Errorf("node %d places %+v", i, s)
			}

			entities := 0
			for j := 1; j <= 3; j++ { // each node's own report, through node i
				var own adminapi.Report
				r.ask(i, "GET", "/node?at="+r.Address(j), &own)
				if own.Address != r.Address(j) || !own.Healthy || own.DeadLetters["no_actor"] != 0 {
					t.Errorf("node %d through node %d: got %+v", j, i, own)
				}
				entities += own.Kinds[0].Entities
			}
			if entities != 1 {
				t.Errorf("through node %d: got %d entities, want 1", i, entities)
			}
		}
	})
}

// What an operator does is the same in each state, and on whichever node he asks.
func TestLeaveAndDown(t *testing.T) {
	run(t, 4, nil, func(r *rig) {
		statuses := func(i int) map[string]string {
			var c adminapi.Cluster
			r.ask(i, "GET", "/cluster", &c)
			all := map[string]string{}
			for _, m := range c.Members {
				all[m.Address] = m.Status
			}
			return all
		}
		var e adminapi.Effect
		for _, path := range []string{"/leave?dry-run=true&at=n4:1", "/down?dry-run=true&member=n3:1", "/shutdown?dry-run=true"} {
			if r.ask(1, "POST", path, &e); !e.DryRun || e.Text == "" {
				t.Errorf("%s: got %+v", path, e)
			}
		}
		r.Settle()
		if got := statuses(1); len(got) != 4 {
			t.Fatalf("after dry runs: got %v", got)
		}

		if r.ask(1, "POST", "/leave?at=n4:1", &e); e.DryRun || !strings.Contains(e.Text, "n4:1 hands off") {
			t.Errorf("leave: got %+v", e)
		}
		<-r.Node(4).Done()
		if err := r.Node(4).Err(); err != nil {
			t.Errorf("the node left with %v", err)
		}
		r.Eventually("n4 has left", func() bool { return statuses(1)["n4:1"] == "" })

		if status, text := r.ask(1, "POST", "/down?member=n4:1", nil); status != http.StatusNotFound || !strings.Contains(text, "there are 3: n1:1") {
			t.Errorf("down of who has left: got %d %s", status, text)
		}
		r.Kill(3)
		r.ask(2, "POST", "/down?member=n3:1", &e)
		r.Eventually("n3 is removed", func() bool { return len(statuses(1)) == 2 && len(statuses(2)) == 2 })
	})
}

// Each command, whatever it is called, takes the token and nothing else.
func TestOnlyTheTokenChangesAnything(t *testing.T) {
	var level slog.LevelVar
	run(t, 2, func(i int) Config {
		return Config{LogLevel: &level, Token: []string{"", token, ""}[i]} // node 2 takes no commands
	}, func(r *rig) {
		commands := 0
		for _, line := range r.at[0].index {
			method, rest, _ := strings.Cut(line, " ")
			if method != "POST" {
				continue
			}
			commands++
			path := strings.Fields(rest)[0]
			for _, c := range []struct {
				node   int
				token  string
				status int
			}{{1, "", 401}, {1, "0123456789abcdeF", 401}, {1, token + "x", 401}, {2, "", 403}, {2, token, 403}} {
				if got, text := ask(r.T, r.at[c.node-1], c.token, "POST", path+"?level=debug&member=n1:1", nil); got != c.status {
					t.Errorf("%s at node %d with token %q: got %d %s, want %d", path, c.node, c.token, got, text, c.status)
				}
			}
			if got, _ := r.ask(1, "GET", path, nil); got != http.StatusMethodNotAllowed {
				t.Errorf("GET %s: got %d", path, got)
			}
		}
		if commands < 7 {
			t.Errorf("only %d commands were found", commands)
		}
		if status, text := r.ask(1, "POST", "/loglevel?level=debug&at=n2:1", nil); status != 403 {
			t.Errorf("a command for a node that takes none: got %d %s", status, text)
		}
		r.ask(1, "POST", "/loglevel?level=debug&dry-run=true", &adminapi.Effect{})
		if r.Settle(); level.Level() != slog.LevelInfo {
			t.Errorf("the level became %s", level.Level())
		}
		r.ask(1, "POST", "/loglevel?level=debug", &adminapi.Effect{})
		if level.Level() != slog.LevelDebug {
			t.Errorf("the level is %s", level.Level())
		}
	})
}

func TestProbes(t *testing.T) {
	run(t, 3, nil, func(r *rig) {
		probe := func(i int, want ...int) func() bool {
			return func() bool {
				var got []int
				for _, path := range []string{"/startup", "/ready", "/alive"} {
					status, _ := r.ask(i, "GET", path, nil)
					got = append(got, status)
				}
				return slices.Equal(got, want)
			}
		}
		r.Eventually("n1 is ready", probe(1, 200, 200, 200))
		r.Split([]int{1}, []int{2, 3})
		r.Eventually("n1 is cut off, and a restart would not help", probe(1, 200, 503, 200))
		r.Eventually("the others go on", probe(2, 200, 200, 200))
		r.HealAll()
		r.Settle()
		r.Eventually("n1 is back", probe(1, 200, 200, 200))
		r.Freeze(3)
		r.Eventually("n3 is held still", func() bool { status, _ := r.ask(3, "GET", "/alive", nil); return status == 503 })
		r.Thaw(3)

		for range maxRequests { // as if so many questions were in hand
			r.at[0].inflight <- struct{}{}
		}
		if status, _ := r.ask(1, "GET", "/cluster", nil); status != 503 {
			t.Errorf("one question too many: got %d", status)
		}
		if !probe(1, 200, 200, 200)() {
			t.Error("questions keep probes out")
		}
	})
}

func TestHandlerRejectsInvalidRequests(t *testing.T) {
	run(t, 2, nil, func(r *rig) {
		for _, c := range []struct {
			method, path string
			status       int
			want         string
		}{
			{"GET", "/nothing", 404, "not found"},
			{"GET", "/shards?kind=%3Cb%3E", 404, "no member hosts"},
			{"GET", "/cluster?at=n9:1", 404, "there are 2: n1:1, n2:1"},
			{"GET", "/events?at=n2:1", 400, "directly to the admin address of n2:1"},
			{"POST", "/down", 400, "member is missing"},
			{"POST", "/leave?dry-run=yes", 400, "want true or false"},
			{"POST", "/loglevel?level=debug", 404, "LogLevel"},
			{"POST", "/backup", 404, "Backup"},
			{"POST", "/recover", 409, "has a quorum"},
		} {
			status, text := r.ask(1, c.method, c.path, nil)
			if status != c.status || !strings.Contains(text, c.want) {
				t.Errorf("%s %s: got %d %s, want %d with %q", c.method, c.path, status, text, c.status, c.want)
			}
		}
		req := httptest.NewRequestWithContext(r.T.Context(), "POST", "/leave", strings.NewReader(url.Values{"dry-run": {strings.Repeat("x", 2*maxBody)}}.Encode()))
		req.Header.Set("Authorization", "Bearer "+token)
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		w := httptest.NewRecorder()
		if r.at[0].ServeHTTP(w, req); w.Code != http.StatusBadRequest {
			t.Errorf("a body without end: got %d %s", w.Code, w.Body)
		}
		r.Settle()
	})
}

// A node whose program has no admin service is named.
func TestMemberWithoutTheService(t *testing.T) {
	clustertest.Run(t, 2, nil, func(k *clustertest.Kit) {
		h, err := New(k.Node(1), Config{})
		if err != nil {
			t.Fatal(err)
		}
		if status, text := ask(k.T, h, "", "GET", "/node?at=n2:1", nil); status != http.StatusBadGateway || !strings.Contains(text, "n2:1 has no admin service") {
			t.Errorf("got %d %s", status, text)
		}
		k.Eventually("the node does its work", func() bool { return k.Node(1).Healthy() == nil }) // it may not hear a quorum yet
		if _, text := ask(k.T, h, "", "GET", "/overview", nil); !strings.Contains(text, "it has no admin service") || strings.Contains(text, `"urgent": true`) {
			t.Errorf("got %s, want nothing urgent", text)
		}
		if _, err := New(k.Node(1), Config{}); err == nil {
			t.Error("a node has two services")
		}
		for _, bad := range []string{"short", token + "\n", "0123456789 abcdef"} {
			if _, err := New(k.Node(2), Config{Token: bad}); err == nil {
				t.Errorf("the token %q is taken", bad)
			}
		}
	})
}

// A node that is not let in knows who refuses it, or for whom it waits, and what would
// help. Nobody else does.
func TestWhyExplainsFailedJoin(t *testing.T) {
	strangers := []struct {
		cfg  clusterd.Config
		want []string
	}{
		{clusterd.Config{Settings: map[string]string{"color": "blue"}}, []string{"refused by n", `color is "blue" here and "red" in the cluster`}},
		{clusterd.Config{Name: "other"}, []string{"refused by n", "use the same cluster name on both"}},
		{clusterd.Config{Seeds: []string{"n9:1", "n8:1"}}, []string{"not up yet", "only the first seed forms one"}},
	}
	clustertest.Run(t, 2, func(i int) clusterd.Config {
		cfg := clusterd.Config{Settings: map[string]string{"color": "red"}}
		if i > 2 {
			cfg = strangers[i-3].cfg
		}
		cfg.Logger = slog.New(slog.DiscardHandler)
		return cfg
	}, func(k *clustertest.Kit) {
		for _, c := range strangers {
			h, err := New(k.Node(k.Begin()), Config{})
			if err != nil {
				t.Fatal(err)
			}
			var w adminapi.Explanation
			told := func() bool {
				ask(k.T, h, "", "GET", "/why", &w)
				return len(w.Reasons) > 0 && !slices.ContainsFunc(c.want, func(s string) bool { return !strings.Contains(w.Reasons[0], s) })
			}
			for range 1000 {
				if told() {
					break
				}
				time.Sleep(20 * time.Millisecond)
			}
			if !told() {
				t.Errorf("got %+v, want %q", w, c.want)
			}
		}
	})
}

// account is a durable entity.
type account struct{ sum wrapperspb.Int64Value }

func (a *account) State() proto.Message { return &a.sum }

func (a *account) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	a.sum.Value += m.Value
	c.Reply(&a.sum)
	return nil
}

var accounts = durable.NewKind("account", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &account{} })

// Who was removed is nobody's primary, and it is told that the shard has none. The other
// nodes stay ready: they serve the rest, and Kubernetes may start no further pod, which could
// have the copies, before they are.
func TestShardsWhosePrimaryIsGone(t *testing.T) {
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{
			Services: []clusterd.Service{durable.Host(durable.Config{Shards: 8, Replicas: 1, Expect: 3}, accounts)}, Logger: slog.New(slog.DiscardHandler),
		}
	}, func(k *clustertest.Kit) {
		h, err := New(k.Node(1), Config{})
		if err != nil {
			t.Fatal(err)
		}
		of := func(address string) (n int) {
			var s adminapi.Shards
			ask(k.T, h, "", "GET", "/shards", &s)
			for _, one := range s.Shards {
				if one.Primary == address {
					n++
				}
			}
			return n
		}
		k.Eventually("n3 has its share", func() bool { return of("n3:1") > 1 && of("") == 0 })
		k.Kill(3)
		k.Eventually("its shards have no primary", func() bool { return of("n3:1") == 0 && of("") > 1 })
		for path, want := range map[string]string{
			"/overview": fmt.Sprint(of(""), " shards have no primary"),
			"/metrics":  fmt.Sprint("pando_store_shards_without_primary ", of("")),
			"/ready":    "ok",
		} {
			if status, text := ask(k.T, h, "", "GET", path, nil); status != http.StatusOK || !strings.Contains(text, want) {
				t.Errorf("%s: got %d, want %q in %s", path, status, want, text)
			}
		}
	})
}

// What helps a store that cannot be used depends on the reason.
func TestProblemsOfAStore(t *testing.T) {
	for _, c := range []struct {
		store        adminapi.Store
		text, remedy string
	}{
		{adminapi.Store{Fault: "a copy", Unused: true}, "is not used: a copy", "its own directory"},
		{adminapi.Store{Fault: "sync failed"}, "has failed: sync failed", "check its disk"},
		{adminapi.Store{Full: true}, "accepts only deletions", "larger disk"},
		{adminapi.Store{Full: true, Fault: "no room"}, "even deletions fail", "free disk space"},
	} {
		r := adminapi.Report{Healthy: true, Store: &c.store}
		if got := reportProblems(&r, adminapi.Overview{}); len(got) != 1 || !strings.Contains(got[0].Text, c.text) || !strings.Contains(got[0].Remedy, c.remedy) {
			t.Errorf("%+v: got %+v, want %q and %q", c.store, got, c.text, c.remedy)
		}
	}
}

// A copy that is being made is missing, though its node has no part in the shard yet: here it
// never gets one, since its disk takes nothing but the ids.
func TestReplicaBeingCreatedCountsAsMissing(t *testing.T) {
	clustertest.Run(t, 1, func(i int) clusterd.Config {
		cfg := durable.Config{Shards: 4, Replicas: 2, Expect: 1}
		if i == 2 {
			cfg.Store = takesIDsOnly()
		}
		return clusterd.Config{Services: []clusterd.Service{durable.Host(cfg, accounts)}, Logger: slog.New(slog.DiscardHandler)}
	}, func(k *clustertest.Kit) {
		k.Eventually("the shards are at work", lack(k, 1))
		k.Add()
		time.Sleep(30 * time.Second)
		k.Eventually("every shard lacks a copy", lack(k, 1))
	})
}

// A node that is back at its address with an empty disk has no copy. Whoever replaces one disk
// after the other must hear it.
func TestReplicasOfALostDiskCountAsMissing(t *testing.T) {
	disk := new(store.Memory)
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		cfg := durable.Config{Shards: 4}
		if i == 3 {
			cfg.Store = disk
		}
		return clusterd.Config{Services: []clusterd.Service{durable.Host(cfg, accounts)}, Logger: slog.New(slog.DiscardHandler)}
	}, func(k *clustertest.Kit) {
		k.Eventually("the shards are at work", lack(k, 0))
		k.Kill(3)
		disk = takesIDsOnly()
		k.Restart(3)
		k.Eventually("node 3 is back", func() bool { return len(k.Up(1)) == 3 && k.Node(3).Healthy() == nil })
		k.Eventually("every shard lacks a copy", lack(k, 1))
		h, err := New(k.Node(1), Config{})
		if err != nil {
			t.Fatal(err)
		}
		for path, want := range map[string]string{"/overview": "4 replicas of shards are missing or catching up", "/metrics": "pando_store_copies_missing 4"} {
			if _, text := ask(k.T, h, "", "GET", path, nil); !strings.Contains(text, want) {
				t.Errorf("%s: want %q in %s", path, want, text)
			}
		}
	})
}

// Whoever replaces the ring's disks one after the other, and waits each time until all is well,
// loses nothing.
func TestReplacingRingDisksWhenHealthyLosesNothing(t *testing.T) {
	words := ring.NewTable[*wrapperspb.StringValue]("words")
	disks := [3]*store.Memory{{}, {}, {}}
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		cfg := ring.Config{Store: disks[i-1], Rebuild: 3 * time.Second}
		return clusterd.Config{Services: []clusterd.Service{ring.Host(cfg)}, Logger: slog.New(slog.DiscardHandler)}
	}, func(k *clustertest.Kit) {
		serve := func(i int) http.Handler {
			h, err := New(k.Node(i), Config{})
			if err != nil {
				k.T.Fatal(err)
			}
			return h
		}
		serve(2)
		serve(3)
		const keys = 50
		for i := range keys {
			if err := words.At(k.Node(1)).Put(k.T.Context(), fmt.Sprint(i), wrapperspb.String("x")); err != nil {
				k.T.Fatal(err)
			}
		}
		k.Kill(1)
		disks[0] = new(store.Memory)
		k.Restart(1)
		h := serve(1)
		for well := false; !well; {
			var o adminapi.Overview
			ask(k.T, h, "", "GET", "/overview", &o)
			well = len(o.Problems) == 0
			time.Sleep(time.Second)
		}
		k.Kill(2) // for the next disk
		for i := range keys {
			if _, ok, err := words.At(k.Node(1)).Get(k.T.Context(), fmt.Sprint(i)); !ok || err != nil {
				k.T.Fatalf("key %d: got %t, %v", i, ok, err)
			}
		}
	})
}

func TestFullDisksOfTheRingAndOfReplicatedData(t *testing.T) {
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{
			ring.Host(ring.Config{Replicas: 1, Store: &store.Memory{Limit: 200 << 10}}),
			replicated.Host(replicated.StoredIn(&store.Memory{Limit: 500})),
		}}
	}, func(k *clustertest.Kit) {
		node, value := k.Node(1), wrapperspb.String(strings.Repeat("x", 1000))
		for i := 0; ring.NewTable[*wrapperspb.StringValue]("t").At(node).Put(k.T.Context(), fmt.Sprint(i), value) == nil; i++ {
		}
		h, err := New(node, Config{})
		if err := errors.Join(err, replicated.NewMap[string]("m").At(node).Set("k", value.Value)); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(2 * time.Second)
		var o adminapi.Overview
		ask(k.T, h, "", "GET", "/overview", &o)
		for _, want := range []string{"the ring's disk is full", "in memory only: store: no room"} {
			if !strings.Contains(fmt.Sprint(o.Problems), want) {
				k.T.Errorf("got %v, want %q", o.Problems, want)
			}
		}
	})
}

func takesIDsOnly() *store.Memory {
	return &store.Memory{Fault: func(ops []store.Op, _ bool) error {
		if slices.ContainsFunc(ops, func(op store.Op) bool { return len(op.Value) > 0 && op.Key[0] != 'm' }) { // not metadata
			return store.ErrFull
		}
		return nil
	}}
}

// lack tells whether each shard lacks so many copies.
func lack(k *clustertest.Kit, missing int) func() bool {
	return func() bool {
		return !slices.ContainsFunc(durableShards(k.Node(1)), func(s adminapi.Shard) bool { return s.Primary == "" || s.Missing != missing })
	}
}

func TestDurableEntities(t *testing.T) {
	kind, typed := accounts, typedEntityMetrics(t)
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{durable.Host(durable.Config{Shards: 4, Replicas: 1}, kind), ring.Host(ring.Config{Replicas: 1}), replicated.Host()}}
	}, func(k *clustertest.Kit) {
		h, err := New(k.Node(1), Config{})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := durable.Ask[*wrapperspb.Int64Value](k.T.Context(), durable.Ref(k.Node(1), kind, "ada").With(wrapperspb.Int64(5))); err != nil {
			t.Fatal(err)
		}
		var r adminapi.Report
		ask(k.T, h, "", "GET", "/node", &r)
		if !slices.Equal(r.Kinds, []adminapi.Kind{{Kind: "account", Durable: true, Entities: 1}}) || r.Store == nil || !r.Store.Ready {
			t.Errorf("got %+v", r)
		}
		var s adminapi.Shards
		ask(k.T, h, "", "GET", "/shards", &s)
		if len(s.Shards) != 4 || s.Shards[3].Primary != "n1:1" || s.Shards[3].Last != 16383 {
			t.Errorf("got %+v", s)
		}
		for _, path := range []string{"/cluster", "/node", "/nodes", "/peers", "/shards", "/overview"} { // lists, for programs that go through them
			if _, text := ask(k.T, h, "", "GET", path, nil); strings.Contains(text, ": null") {
				t.Errorf("%s has no list where there is nothing:\n%s", path, text)
			}
		}
		_, text := ask(k.T, h, "", "GET", "/metrics", nil)
		if !strings.Contains(text, `pando_entities{kind="account"} 1`) {
			t.Errorf("got %s", text)
		}
		for _, want := range []string{`waiting_seconds_count{kind="account"} 1`, `handling_seconds_bucket{kind="account",le="+Inf"} 1`} {
			if !strings.Contains(text, want) {
				t.Errorf("%s is missing in\n%s", want, text)
			}
		}
		checkNames(t, "alerts.yml", text+typed)
	})
}

func TestNodesRouteReportsUnreachableMembers(t *testing.T) {
	run(t, 3, nil, func(r *rig) {
		reasons := func(i int) (all []string) {
			var list []adminapi.Report
			r.ask(i, "GET", "/nodes", &list)
			for _, one := range list {
				all = append(all, one.Address+": "+one.Reason)
			}
			return all
		}
		if got := reasons(2); !slices.Equal(got, []string{"n1:1: ", "n2:1: ", "n3:1: "}) {
			t.Errorf("got %q", got)
		}
		r.Split([]int{1}, []int{2, 3})
		r.Eventually("n1 misses the others", func() bool {
			got := reasons(1)
			return len(got) == 3 && strings.Contains(got[0], "has no quorum") && got[1] == "n2:1: it is unreachable" && got[2] == "n3:1: it is unreachable"
		})
	})
}

func TestWhy(t *testing.T) {
	run(t, 3, nil, func(r *rig) {
		reasons := func(i int, address string) string {
			var w adminapi.Explanation
			r.ask(i, "GET", "/why?member="+address, &w)
			return w.Status + ": " + strings.Join(w.Reasons, "; ")
		}
		for address, want := range map[string]string{"n1:1": "up: it is a full member; it is the leader", "n9:1": ": no member has this address"} {
			if got := reasons(2, address); !strings.HasPrefix(got, want) {
				t.Errorf("%s: got %q, want %q", address, got, want)
			}
		}
		r.Split([]int{1}, []int{2, 3})
		r.Eventually("n1 misses n2", func() bool { return strings.Contains(reasons(1, "n2:1"), "it is not responding") })
		if got := reasons(1, "n1:1"); !strings.Contains(got, "has no quorum") {
			t.Errorf("of who is cut off: got %q", got)
		}
		r.HealAll()
		r.Settle()
		leaving := make(chan string, 1)
		r.Node(3).OnLeave(clusterd.BeforeLeave, "look", func(context.Context) error {
			leaving <- reasons(1, "n3:1")
			return nil
		})
		if err := r.Node(3).Close(); err != nil {
			t.Error(err)
		}
		if got := <-leaving; !strings.Contains(got, "the node reports: this node is leaving") {
			t.Errorf("of who leaves: got %q", got)
		}
	})
}

// Slots that come and go are told with how many are left.
func TestMoves(t *testing.T) {
	run(t, 1, nil, func(r *rig) {
		var own adminapi.Report
		r.ask(1, "GET", "/node", &own)
		if len(own.Moves) != 0 {
			t.Errorf("at rest: got %+v", own.Moves)
		}
		r.Begin()
		r.Slow(1, 2, 100*time.Millisecond)
		r.Eventually("slots move", func() bool {
			r.ask(1, "GET", "/node", &own)
			return len(own.Moves) == 1 && own.Moves[0].Kind == "echo" && own.Moves[0].SlotsLeft <= own.Moves[0].Slots
		})
		r.Eventually("all have moved", func() bool { own = adminapi.Report{}; r.ask(1, "GET", "/node", &own); return len(own.Moves) == 0 })
	})
}

// Whoever drains the last member is told that nobody takes over.
func TestLeaveWarnsAboutLastMember(t *testing.T) {
	run(t, 1, nil, func(r *rig) {
		var e adminapi.Effect
		if r.ask(1, "POST", "/leave?dry-run=true", &e); !strings.Contains(e.Text, "the last member") {
			t.Errorf("got %+v", e)
		}
		r.ask(1, "POST", "/leave", &e)
		r.ask(1, "POST", "/leave", &e) // twice is as once
		if <-r.Node(1).Done(); r.Node(1).Err() != nil {
			t.Errorf("it ended with %v", r.Node(1).Err())
		}
	})
}

// A question to a member that is gone is answered soon, with the reason.
func TestQueryToUnreachableMemberFailsQuickly(t *testing.T) {
	run(t, 3, nil, func(r *rig) {
		r.Split([]int{1}, []int{2, 3}) // so nobody is removed
		r.Eventually("n1 misses n2", func() bool {
			var c adminapi.Cluster
			r.ask(1, "GET", "/cluster", &c)
			return !c.Members[1].Reachable
		})
		began := time.Now()
		status, text := r.ask(1, "POST", "/leave?at=n2:1", nil)
		if took := time.Since(began); status != http.StatusBadGateway || !strings.Contains(text, "n2:1 is unreachable") || took > 2*time.Second {
			t.Errorf("after %v: got %d %s", took, status, text)
		}
	})
}

// TestNodeThatHasLeftIsNoAlarm: its admin service still answers while the program ends. That is urgent
// only if the node was removed without leaving.
func TestNodeThatHasLeftIsNoAlarm(t *testing.T) {
	for _, downed := range []bool{false, true} {
		node := func(int) clusterd.Config { return clusterd.Config{StopWhenRemoved: true} }
		clustertest.Run(t, 3, node, func(k *clustertest.Kit) {
			k.Settle()
			n := k.Node(3)
			h, err := New(n, Config{Token: token})
			if err != nil {
				k.T.Fatal(err)
			}
			if downed {
				err = k.Node(1).Down(k.T.Context(), k.Address(3))
			} else {
				err = n.Close()
			}
			if err != nil {
				k.T.Fatal(err)
			}
			<-n.Done()
			r := h.ownReport()
			if got := reportProblems(&r, adminapi.Overview{}); len(got) != 1 || got[0].Urgent != downed {
				k.T.Errorf("downed %t: with the status %q got %+v", downed, r.Status, got)
			}
		})
	}
}

// typedEntityMetrics returns the metrics of a node that hosts a typed kind. Some exist only there.
func typedEntityMetrics(t *testing.T) (text string) {
	place := entity.NewCommand[int](entity.Define[int]("order"), "place")
	service := entity.Host(durable.Host(durable.Config{Shards: 4, Expect: 1}).(entity.Backend),
		place.Handle(func(*entity.Context[int], int) error { return nil }))
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{service}}
	}, func(k *clustertest.Kit) {
		h, err := New(k.Node(1), Config{})
		if err != nil {
			k.T.Fatal(err)
		}
		_, text = ask(k.T, h, "", "GET", "/metrics", nil)
	})
	return text
}
