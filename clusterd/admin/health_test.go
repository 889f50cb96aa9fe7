package admin

import (
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

func TestStopRisks(t *testing.T) {
	for name, c := range map[string]struct {
		change func(o *adminapi.Overview)
		want   string // in the reasons not to stop node a; "" if that is safe
	}{
		"healthy":            {func(*adminapi.Overview) {}, ""},
		"own fault":          {func(o *adminapi.Overview) { o.Nodes[0].Store.Fault = "input/output error" }, ""},
		"itself behind":      {func(o *adminapi.Overview) { o.Nodes[1].Store.Behind = map[string]int{"a": 1} }, ""},
		"another behind":     {func(o *adminapi.Overview) { o.Nodes[1].Store.Behind = map[string]int{"c": 1} }, "1 replicas on c are catching up"},
		"no admin service":   {func(o *adminapi.Overview) { o.Nodes[2] = adminapi.Report{Address: "c", NoAdmin: true} }, "c has no admin service"},
		"another leaving":    {func(o *adminapi.Overview) { o.Nodes[2].Healthy, o.Nodes[2].Kinds = false, []adminapi.Kind{} }, "not ready: c"},
		"two replicas":       {func(o *adminapi.Overview) { o.Shards.Shards[0].Replicas = []string{"a"} }, "every shard"},
		"unknown shards":     {func(o *adminapi.Overview) { o.Shards.Shards = nil }, "every shard"},
		"filling ring":       {func(o *adminapi.Overview) { o.Nodes[2].Ring.Filling = 1 }, "every ring range"},
		"only database user": {func(o *adminapi.Overview) { o.Nodes[0].Database = &adminapi.Database{Available: true} }, "can use the database"},
		"pending view":       {func(o *adminapi.Overview) { o.Cluster.Converged = false }, "view is pending"},
		"no DNS":             {func(o *adminapi.Overview) { o.Nodes[0].Findings = []adminapi.Problem{{Code: "address_unresolved"}} }, "may not find the cluster"},
		"failed starts":      {func(o *adminapi.Overview) { o.Nodes[1].Findings = []adminapi.Problem{{Code: "entity_start_failing"}} }, "cannot start on b"},
		"own failed starts":  {func(o *adminapi.Overview) { o.Nodes[0].Findings = []adminapi.Problem{{Code: "entity_start_failing"}} }, ""},
		"last member":        {func(o *adminapi.Overview) { o.Cluster.Members = o.Cluster.Members[:1] }, "last member"},
		"not joined":         {func(o *adminapi.Overview) { o.Cluster.Members = nil }, "has not joined"},
	} {
		o := threeReplicas()
		o.Cluster.Node, o.Cluster.Converged, o.Cluster.Members[0].Meta = "a", true, map[string]string{storeIDKey: "1"}
		c.change(&o)
		if got := strings.Join(stopRisks(o, "a"), "; "); !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestCallerDoesNotReplaceLastHost(t *testing.T) {
	o := adminapi.Overview{
		Cluster: adminapi.Cluster{Members: []adminapi.Member{{Address: "host"}, {Address: "caller", Meta: map[string]string{"entities.caller": "true"}}}},
		Nodes:   []adminapi.Report{{Address: "host", Database: &adminapi.Database{Available: true}}, {Address: "caller", Database: &adminapi.Database{Available: true}}},
	}
	for address, want := range map[string]int{"host": 1, "caller": 0} {
		if got := dataRisks(o, address); len(got) != want {
			t.Errorf("%s: got the risks %q, want %d", address, got, want)
		}
	}
}

func TestSafeToStopArguments(t *testing.T) {
	run(t, 1, nil, func(r *rig) {
		for query, want := range map[string]int{"": 409, "wait=3s": 409, "wait=3": 400, "wait=-1s": 400, "wait=1h": 400, "node=n1:1": 400, "member=": 400, "member=n9:1": 404} {
			if got, text := r.ask(1, "GET", "/safe-to-stop?"+query, nil); got != want {
				r.T.Errorf("%q: got %d %s, want %d", query, got, text, want)
			}
		}
	})
}

func TestBearerSchemeIsCaseInsensitive(t *testing.T) {
	run(t, 2, nil, func(r *rig) {
		for scheme, want := range map[string]int{"bearer ": 200, "BEARER  ": 200, "": 200, "Basic ": 401, "Bearer": 401} {
			for _, at := range []string{"n1:1", "n2:1"} {
				w, req := httptest.NewRecorder(), httptest.NewRequest("POST", "/shutdown?dry-run=true&at="+at, nil)
				req.Header.Set("Authorization", scheme+token)
				if r.at[0].ServeHTTP(w, req); w.Code != want {
					r.T.Errorf("%q at %s: got %d, want %d", scheme, at, w.Code, want)
				}
			}
		}
	})
}

func TestRemovalLogIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l removalLog
		for i := range 1000 {
			for _, cause := range []string{unknownCause, "down", unknownCause} {
				l.add(adminapi.Removal{Address: fmt.Sprint(i), UID: "1", Time: time.Now(), Cause: cause})
				time.Sleep(time.Second)
			}
		}
		if got := l.list(adminapi.Cluster{}, nil); len(got) != maxRemovals || got[0].Address != "999" || got[0].Cause != "down" {
			t.Errorf("got %+v, want the last %d with their causes", got, maxRemovals)
		}
		time.Sleep(maxRemovalAge)
		if got := l.list(adminapi.Cluster{}, nil); len(got) != 0 {
			t.Errorf("after a week: got %+v", got)
		}
	})
}

func TestTrendForgetsOldLosses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var losses trend
		for i, step := range []struct {
			count uint64
			want  bool
		}{{0, false}, {2, true}, {2, true}, {2, false}, {3, true}} {
			if got := losses.roseWithin(time.Minute, step.count); got != step.want {
				t.Errorf("step %d: got %t, want %t", i, got, step.want)
			}
			time.Sleep(40 * time.Second)
		}
	})
}
