package entityhttp_test

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/entityhttp"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// onBoardNodes runs a test on nodes with one shard, whose board "b" has one note.
func onBoardNodes(t *testing.T, n int, cfg entity.Config, test func(*clustertest.Kit)) {
	clustertest.Run(t, n, func(int) clusterd.Config {
		backend := embedded.New(durable.Config{Store: new(store.Memory), Shards: 1, Expect: n})
		return clusterd.Config{Timing: engine.Fast(), Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{cfg.Host(backend, handlers()...)}}
	}, func(k *clustertest.Kit) {
		_, err := post.Call(entity.WithIdentity(k.T.Context(), entity.Identity{Subject: "ada"}), k.Node(1), "b", note{"one"})
		check(k.T, err)
		test(k)
	})
}

// wholeStream returns the text of a stream of entity "b" once the server has ended it.
func wholeStream(t testing.TB, via entity.Caller, route entityhttp.Route) string {
	h, err := entityhttp.Config{Identify: identify}.Handler(via, route)
	if err != nil {
		return err.Error()
	}
	w, r := httptest.NewRecorder(), httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/b", nil)
	r.Header.Set("Accept", "text/event-stream")
	h.ServeHTTP(w, r)
	return w.Body.String()
}

// wantStreamsToGiveUp checks that both types of stream send a result, and later a temporary problem.
func wantStreamsToGiveUp(t testing.TB, via entity.Caller) {
	var streams sync.WaitGroup
	for _, route := range []entityhttp.Route{entityhttp.Query("GET /{id}", count), entityhttp.Events("GET /{id}", boards)} {
		streams.Go(func() {
			wantDuration(t, 15*time.Second, 25*time.Second, func() {
				results, problem, _ := strings.Cut(wholeStream(t, via, route), "event: problem")
				if !strings.Contains(results, "data:") || !strings.Contains(problem, `"status":503`) {
					t.Errorf("got %q and the problem %q, want a result and status 503", results, problem)
				}
			})
		})
	}
	streams.Wait()
}

func TestStreamEndsWhenItsNodeIsCutOff(t *testing.T) {
	for name, offset := range map[string]int{"primary": 0, "other node": 1} {
		t.Run(name, func(t *testing.T) {
			onBoardNodes(t, 3, entity.Config{}, func(k *clustertest.Kit) {
				row, err := durable.RowOf(k.Node(1), 0)
				check(k.T, err)
				nodes := []int{1, 2, 3}
				for k.Address(nodes[offset]) != row.Primary {
					nodes = append(nodes[1:], nodes[0])
				}
				time.AfterFunc(time.Second, func() { k.Split(nodes[:1], nodes[1:]) })
				wantStreamsToGiveUp(k.T, k.Node(nodes[0]))
			})
		})
	}
}

func TestStreamEndsWhileHeldReadsAreFull(t *testing.T) {
	onBoardNodes(t, 1, entity.Config{MaxHeldReads: 1}, func(k *clustertest.Kit) {
		bob := entity.WithIdentity(k.T.Context(), entity.Identity{Subject: "bob"})
		go count.Wait(bob, k.Node(1), "b", offset{}, func(int) bool { return false })
		time.Sleep(time.Second)
		wantStreamsToGiveUp(k.T, k.Node(1))
	})
}

func TestSlowQueryIsNoOutage(t *testing.T) {
	slow := entity.NewQuery[entity.None, int](entity.Define[int]("report"), "slow")
	entitytest.Run(t, []entity.Handler{slow.HandleView(func(v *entity.View[int], _ entity.None) (int, error) {
		select {
		case <-time.After(20 * time.Second):
		case <-v.Done():
		}
		return 7, nil
	})}, func(k *entitytest.Kit) {
		if got := wholeStream(k, k, entityhttp.Query("GET /{id}", slow)); !strings.Contains(got, "data: 7") || strings.Contains(got, "problem") {
			k.Errorf("got %q, want the result and no problem", got)
		}
	})
}

func TestCrowdOfStreamsGetsResultsOrProblems(t *testing.T) {
	page := entity.NewQuery[int, string](entity.Define[int]("report"), "page")
	entitytest.Run(t, []entity.Handler{page.Handle(func(*int, int) (string, error) {
		time.Sleep(1900 * time.Millisecond) // 64 run at a time, so the whole crowd needs 20 s
		return strings.Repeat("x", 8<<10), nil
	})}, func(k *entitytest.Kit) {
		h, err := entityhttp.Config{Identify: identify, MaxStreamsPerSubject: 1000, MaxStreamTime: 30 * time.Second}.Handler(k, entityhttp.Query("GET /{id}", page))
		check(k, err)
		var streams sync.WaitGroup
		var served, refused atomic.Int64
		for i := range 700 {
			streams.Go(func() {
				w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, fmt.Sprint("/b?value=", i), nil)
				r.Header.Set("Accept", "text/event-stream")
				h.ServeHTTP(w, r)
				if strings.Contains(w.Body.String(), "xxx") {
					served.Add(1)
				} else if strings.Contains(w.Body.String(), `"status":503`) {
					refused.Add(1)
				}
			})
		}
		streams.Wait()
		time.Sleep(10 * time.Second) // for the last evaluations
		if served.Load() < 200 || refused.Load() == 0 || served.Load()+refused.Load() != 700 {
			k.Errorf("%d of 700 streams got a result and %d a problem, want one or the other, and many results", served.Load(), refused.Load())
		}
	})
}
