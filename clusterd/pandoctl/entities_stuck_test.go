package main

import (
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote/memnet"
)

var failingTasks = flag.Int("failing-tasks", 200, "number of tasks in TestRemedyForOverdueWork, a multiple of 100")

func TestRemedyForOverdueWork(t *testing.T) {
	t.Parallel()
	type turn = entity.Context[int]
	var repaired atomic.Bool
	bills := entity.Define[int]("bill")
	issue, remind := entity.NewCommand[int](bills, "issue"), entity.NewCommand[int](bills, "remind")
	charge := entity.NewTask[int, int](bills, "charge")
	errQuota := errors.New("429 quota\x1b[2J\n\texceeded" + strings.Repeat("!", 5000))
	handlers := []entity.Handler{
		issue.Handle(func(c *turn, tasks int) error {
			if tasks == 0 {
				remind.After(c, "reminder", 0, 0)
			}
			for i := range tasks {
				charge.Start(c, fmt.Sprint("card", i), 0)
			}
			return nil
		}),
		remind.Handle(func(*turn, int) error { return errors.New("a bug") }),
		charge.Handle(func(*entity.Attempt, int) (int, error) {
			if repaired.Load() {
				return 0, nil
			}
			return 0, errQuota
		}, nil),
	}
	node := func(i int) clusterd.Config {
		cfg := clusterd.Config{Logger: slog.New(slog.DiscardHandler)}
		if i == 2 {
			cfg.Services = []clusterd.Service{entity.Host(embedded.New(durable.Config{Store: new(store.Memory), Shards: 2, Replicas: 1, Expect: 1}), handlers...)}
		}
		return cfg
	}
	clustertest.Run(t, 2, node, func(k *clustertest.Kit) {
		k.Settle()
		c := &terminal{Kit: k, network: memnet.New()}
		first := c.serve(1, admin.Config{}).(*http.Server)
		defer first.Close()
		defer c.serve(2, admin.Config{}).Close()
		s := &shop{terminal: c}
		time.Sleep(15 * time.Second)
		err := issue.Call(c.T.Context(), c.Node(2), "secret", 0)
		time.Sleep(time.Second)
		for i := range *failingTasks / 100 {
			err = errors.Join(err, issue.Call(c.T.Context(), c.Node(2), fmt.Sprint("secret", i), 100))
		}
		if err != nil {
			c.T.Fatal(err)
		}
		time.Sleep(time.Second)
		failing := fmt.Sprintf(`"failing": {\s+"count": %d\b`, *failingTasks+1)
		request, response := httptest.NewRequest("GET", "/entities", nil), httptest.NewRecorder()
		request.Header.Set("Authorization", "Bearer "+token)
		first.Handler.ServeHTTP(response, request)
		if got := response.Body.String(); !strings.Contains(got, "a bug") || !strings.Contains(got, "429 quota") {
			c.T.Errorf("got %s, want the reasons of the work that has just failed", got)
		}
		s.expect("methods -o json"+withoutToken, 0, failing, "!quota|a bug|secret")
		time.Sleep(9 * time.Minute)
		s.expect("status", 0, "! -> ")
		s.expect("entity bill secret0", 0, `card0 +charge +retrying .* attempts, next in \d+ s: 429 quota.*exceeded`, "!\x1b")
		s.expect("entity bill secret0"+withoutToken, 0, "!quota")
		safety := s.expect("safe-to-stop n2:1", 1)

		time.Sleep(2 * time.Minute)
		status := s.expect("status", 0, fmt.Sprintf(`n2:1: stored work .* 11m\ds: %d tasks, 1 timer -> run pandoctl stuck.*pandoctl cancel`, *failingTasks), "!secret|quota")
		list := s.expect("stuck", 0, `REASON\n11m\ds +typed:bill +secret +timer reminder \(remind\) +n2:1 +retrying.*a bug\n.*429 quota.*exceeded`,
			fmt.Sprintf("and %d more", *failingTasks-19), "!\x1b")
		if len(status) > 2<<10 || len(list) > 16<<10 {
			c.T.Errorf("got %d bytes from status and %d from stuck, want at most 2 and 16 KiB", len(status), len(list))
		}
		s.expect("hot -o json", 0, `"failing": {\s+"count": 0`) // overdue work is listed only once
		s.expect("stuck"+withoutToken, 0, fmt.Sprint("overdue work: ", *failingTasks+1))
		s.expect("stuck -o json"+withoutToken, 0, "!quota|a bug|secret0")
		if got, err := s.expect("safe-to-stop n2:1", 1), c.Node(2).Healthy(); got != safety || err != nil {
			c.T.Errorf("got %q and the health %v, want %q and no change", got, err, safety)
		}

		repaired.Store(true)
		time.Sleep(61 * time.Second)
		s.expect("status", 0, `s: 1 timer -> `)
		s.expect("cancel typed:bill secret reminder", 0)
		time.Sleep(2 * time.Second)
		s.expect("status", 0, "! -> ")
		s.expect("stuck", 0, "no handler is stuck\nno work is overdue")
	})
}
