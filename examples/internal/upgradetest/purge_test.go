package upgradetest

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	clusterclient "github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// These declarations match testdata/typed.
var (
	counters  = entity.Define[struct{ Calls, TimerSum, TaskSum int }]("counter")
	increment = entity.NewMethod[entity.None, int](counters, "increment")
)

// TestSystemUpgradePurge checks that a released primary refuses a purge, and that released nodes continue
// correctly after one that the present version has made.
func TestSystemUpgradePurge(t *testing.T) { onEachBackend(t, []release{release4}, purgeInMixedCluster) }

func purgeInMixedCluster(c *typedCluster, from, to build) {
	t, ctx := c.t, c.t.Context()
	c.form(from)
	via, err := clusterclient.Connect(ctx, clusterclient.Config{Name: "typed", Nodes: c.listen[:2]})
	if err != nil {
		t.Fatal(err)
	}
	defer via.Close()
	call := func(id, key string, want int, wantErr error) {
		t.Helper()
		got, err := increment.Call(ctx, via, id, entity.None{}, entity.Key(key))
		if got != want || !errors.Is(err, wantErr) {
			t.Fatalf("increment %s with key %s: got %d, %v; want %d, %v", id, key, got, err, want, wantErr)
		}
	}

	call("refused", "first", 1, nil)
	err = counters.Purge(ctx, via, "refused")
	if !errors.Is(err, entity.ErrPermanent) || !strings.Contains(err.Error(), "upgrade all nodes") {
		t.Errorf("purge on a released node: got %v, want advice to upgrade", err)
	}
	call("refused", "first", 1, nil)
	call("refused", "second", 2, nil)

	c.replace(2, to)
	id, tries := "", 0
	proctest.Eventually(t, settleTime, func() error { // until the upgraded node serves the id
		id, tries = fmt.Sprint("purged", tries), tries+1
		call(id, "first", 1, nil)
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		return counters.Purge(ctx, via, id)
	})
	c.stop(2)
	for r, err := range counters.History(ctx, via, id) {
		t.Errorf("the purged history has %v, %v", r, err)
	}
	call(id, "first", 0, entity.ErrPurged)
	call(id, "second", 1, nil)
	c.start(2, from)
	c.settle()
}
