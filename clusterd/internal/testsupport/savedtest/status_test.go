package savedtest

import (
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/store"
)

var unsavedMetric = regexp.MustCompile(`pando_entity_unsaved_seconds{kind="match"} (\S+)`)

// wantUnsaved checks the metric, and that there is a problem exactly if the age is abnormal.
func wantUnsaved(t *testing.T, h http.Handler, atLeast, atMost time.Duration) {
	t.Helper()
	metrics := request(t, h, "GET /metrics")
	found := unsavedMetric.FindStringSubmatch(metrics)
	if found == nil {
		t.Fatalf("the metric is missing in\n%s", metrics)
	}
	if age, err := strconv.ParseFloat(found[1], 64); err != nil || age < atLeast.Seconds() || age > atMost.Seconds() {
		t.Errorf("got the age %s, want %v to %v", found[1], atLeast, atMost)
	}
	if got := strings.Contains(metrics, `pando_problems{code="entity_state_unsaved",severity="critical"} 1`); got != (atLeast > interval) {
		t.Errorf("the age is %s, and the problem is reported: %t", found[1], got)
	}
}

func TestStatusShowsUnsavedStates(t *testing.T) {
	var failing atomic.Bool
	g := newGame()
	service := func(i int) app.Config {
		c := g.service(i)
		c.Embedded.Store = &store.Memory{Fault: func([]store.Op, bool) error {
			if failing.Load() {
				return store.ErrFull
			}
			return nil
		}}
		return c
	}
	clustertest.RunApp(t, 1, service, func(k *clustertest.Kit) {
		t, n, h := k.T, k.Node(1), newAdmins(k)
		for range 60 { // a match that always has a change
			_, err := g.ask(t, n, "secret-id", move{Points: 1})
			check(t, err)
			time.Sleep(interval / 3)
		}
		wantUnsaved(t, h, 0, 2*interval)

		for _, fault := range []struct{ begin, end func() }{
			{func() { failing.Store(true) }, func() { failing.Store(false) }},
			{func() { g.play(t, n, "secret-id", move{Title: "\x00"}, "{\x00 61}") }, func() { g.play(t, n, "secret-id", move{Title: "-"}, "{- 62}") }},
		} {
			time.Sleep(3 * interval)
			wantUnsaved(t, h, 0, 0)
			fault.begin()
			_, err := g.ask(t, n, "secret-id", move{Points: 1})
			check(t, err)
			time.Sleep(30 * time.Second)
			wantUnsaved(t, h, 30*time.Second, 31*time.Second)
			status := request(t, h, "GET /overview")
			if wantText(t, status, "an entity of the kind match has a change that has been unsaved for 30s"); strings.Contains(status, "secret-id") {
				t.Errorf("the status shows an ID: %s", status)
			}
			fault.end()
			time.Sleep(time.Minute)
		}
		wantUnsaved(t, h, 0, 0)
	})
}
