package admin

import (
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/sharding"
)

func TestInspectionRequiresTheToken(t *testing.T) {
	tokens := func(i int) Config { return []Config{{Token: token}, {}}[i-1] }
	run(t, 2, tokens, func(r *rig) {
		for _, path := range []string{"/stacks", "/stacks?scope=node", "/parked", "/list?kind=echo&running=true", "/list?kind=echo&running=true&scope=node", "/entity?kind=echo&id=a&contents=true", "/debug/pprof/heap", "/debug/pprof/profile"} {
			for i, want := range []int{http.StatusUnauthorized, http.StatusForbidden} {
				if got, text := ask(r.T, r.at[i], "", "GET", path, nil); got != want {
					t.Errorf("node %d, %s: got %d %s, want %d", i+1, path, got, text, want)
				}
			}
		}
		var s inspect.Stacks
		if r.ask(1, "GET", "/stacks", &s); len(s.Missing) != 1 { // each node checks the token itself
			t.Errorf("got %+v, want the node without a token to be missing", s)
		}
		for _, path := range []string{"/entity", "/entity?kind=echo&id=%ff", "/entity?kind=echo&id=a&contents=yes", "/entities?scope=x", "/debug/pprof/profile?seconds=999", "/debug/pprof/goroutine?debug=2"} {
			if got, text := r.ask(1, "GET", path, nil); got != http.StatusBadRequest {
				t.Errorf("%s: got %d %s, want 400", path, got, text)
			}
		}
	})
	if _, pattern := http.DefaultServeMux.Handler(httptest.NewRequest("GET", "/debug/pprof/", nil)); pattern != "" {
		t.Errorf("importing this package publishes %s on the default mux", pattern)
	}
}

func TestListOfRunningEntities(t *testing.T) {
	run(t, 3, nil, func(r *rig) {
		const total = 1000
		id := func(i int) string { return strings.Repeat("<", 508) + strconv.Itoa(1000+i) } // the longest JSON that an ID can have
		for i, started := 0, 0; started < total; i++ {
			if sharding.Home(r.Node(1), "echo", id(i)) == "n2:1" {
				started++
				sharding.Ref(r.Node(2), echo, id(i)).Tell(wrapperspb.String(""))
			}
		}
		var whole inspect.Running
		r.Eventually("all entities fit into one relayed page", func() bool {
			whole = inspect.Running{}
			r.ask(1, "GET", "/list?kind=echo&running=true", &whole)
			return len(whole.Entities) == total && whole.Next == ""
		})
		for i, after := 0, ""; i < 3; i++ {
			var page inspect.Running
			r.ask(i+1, "GET", "/list?kind=echo&running=true&limit=1"+after, &page)
			if want := whole.Entities[i : i+1]; !slices.Equal(page.Entities, want) || page.Next != want[0].ID {
				t.Errorf("page %d: got %v, want %v", i, page, want)
			}
			after = "&after=" + url.QueryEscape(page.Next)
		}
		for query, want := range map[string]int{
			"kind=echo": http.StatusNotFound, "kind=echo&running=false": http.StatusNotFound, "kind=none&running=true": http.StatusNotFound,
			"kind=echo&running=yes": http.StatusBadRequest, "kind=echo&scope=node": http.StatusBadRequest,
			"kind=echo&running=true&states=true": http.StatusBadRequest, "kind=echo&running=true&after=%ff": http.StatusBadRequest,
			"kind=echo&running=true&limit=0": http.StatusBadRequest, "kind=echo&running=true&scope=x": http.StatusBadRequest,
		} {
			if got, text := r.ask(1, "GET", "/list?"+query, nil); got != want {
				t.Errorf("%s: got %d %.200s, want %d", query, got, text, want)
			}
		}
	})
}

func TestHandlerMetricsAndProblems(t *testing.T) {
	var proceed chan struct{}
	worker := actor.NewKind("worker", func(string) actor.Behavior[*wrapperspb.BoolValue] {
		return actor.Func(func(_ *actor.Context[*wrapperspb.BoolValue], fail *wrapperspb.BoolValue) error {
			if fail.Value {
				return errors.New("failed")
			}
			<-proceed
			return nil
		})()
	})
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(worker)}, Logger: slog.New(slog.DiscardHandler)}
	}, func(k *clustertest.Kit) {
		proceed = make(chan struct{})
		defer close(proceed)
		h, err := New(k.Node(1), Config{})
		if err != nil {
			k.T.Fatal(err)
		}
		expect := func(after time.Duration, lines ...string) {
			k.T.Helper()
			time.Sleep(after)
			_, text := ask(k.T, h, "", "GET", "/metrics", nil)
			for _, want := range lines {
				if !strings.Contains(text, "\npando_"+want) {
					k.T.Errorf("the metrics lack %s", want)
				}
			}
		}
		ref := sharding.Ref(k.Node(1), worker, "w")
		ref.Tell(wrapperspb.Bool(true))
		expect(5*time.Second, `entity_restarts_total{kind="worker"} 1`, `entity_handler_failures_total{kind="worker",method="google.protobuf.BoolValue"} 1`)
		for range 50_000 {
			ref.Tell(wrapperspb.Bool(false))
		}
		expect(16*time.Second, "entity_handlers_stuck 1", "entity_mailbox_messages 50", "entity_mailbox_max_messages 50",
			`problems{code="entity_handler_stuck",severity="critical"} 1`)
		proceed <- struct{}{}
		expect(time.Second, "entity_handlers_stuck 0", `problems{code="entity_queue_deep",severity="warning"} 1`)
	})
}

// BenchmarkInspection shows that the cost of a query does not grow with the number of running entities.
func BenchmarkInspection(b *testing.B) {
	node, err := clusterd.Start(b.Context(), clusterd.Config{
		Name: "bench", Listen: "127.0.0.1:0", FoundAlone: true, Services: []clusterd.Service{sharding.Host(echo)}, Logger: slog.New(slog.DiscardHandler),
		LeaveTimeout: 5 * time.Minute, // to stop a million entities
	})
	if err != nil {
		b.Fatal(err)
	}
	defer node.Close()
	h, err := New(node, Config{Token: token})
	if err = errors.Join(err, node.Ready(b.Context())); err != nil {
		b.Fatal(err)
	}
	for _, n := range []int{1000, 1_000_000} {
		b.Run("entities="+strconv.Itoa(n), func(b *testing.B) {
			for i := range n {
				if _, err := actor.Ask[*wrapperspb.StringValue](b.Context(), sharding.Ref(node, echo, strconv.Itoa(i)).With(wrapperspb.String(""))); err != nil {
					b.Fatal(err)
				}
			}
			runtime.GC()
			for _, path := range []string{"entities", "entity?kind=echo&id=7&contents=true"} {
				b.Run(strings.Split(path, "?")[0], func(b *testing.B) {
					b.ReportAllocs()
					for b.Loop() {
						w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/"+path, nil)
						r.Header.Set("Authorization", "Bearer "+token)
						if h.ServeHTTP(w, r); w.Code != http.StatusOK {
							b.Fatal(w.Body)
						}
					}
				})
			}
		})
	}
}
