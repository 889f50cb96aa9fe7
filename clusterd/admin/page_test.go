package admin

import (
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/seedjoin/member"
)

// A browser gets the page, which loads nothing but what is served here.
func TestPage(t *testing.T) {
	run(t, 1, nil, func(r *rig) {
		get := func(path, accept string) *httptest.ResponseRecorder {
			req := httptest.NewRequestWithContext(r.T.Context(), "GET", path, nil)
			req.Header.Set("Accept", accept)
			w := httptest.NewRecorder()
			r.at[0].ServeHTTP(w, req)
			return w
		}
		if w := get("/", "*/*"); !strings.Contains(w.Body.String(), "GET /cluster") {
			t.Errorf("a terminal: got %s", w.Body)
		}
		page := get("/", "text/html,*/*").Body.String()
		for part := range strings.SplitSeq(page, `"`) {
			if !strings.HasPrefix(part, "page/") {
				continue
			}
			w := get("/"+part, "*/*")
			if policy := w.Header().Get("Content-Security-Policy"); w.Code != 200 || !strings.Contains(policy, "default-src 'none'") || strings.Contains(policy, "unsafe") {
				t.Errorf("%s: got %d with the policy %q", part, w.Code, policy)
			}
		}
		if !strings.Contains(page, "page/app.js") || strings.Contains(page, "http://") || strings.Contains(page, "https://") {
			t.Errorf("got %s", page)
		}
	})
}

func TestOverview(t *testing.T) {
	run(t, 3, nil, func(r *rig) {
		var o adminapi.Overview
		r.Eventually("three nodes without a problem", func() bool {
			r.ask(1, "GET", "/overview", &o)
			return len(o.Cluster.Members) == 3 && len(o.Nodes) == 3 && len(o.Problems) == 0
		})
		r.Split([]int{1}, []int{2, 3})
		r.Eventually("n1 tells that it is cut off", func() bool {
			r.ask(1, "GET", "/overview", &o)
			return slices.ContainsFunc(o.Problems, func(p adminapi.Problem) bool {
				return p.Member == "n1:1" && p.Urgent && strings.Contains(p.Text, "has no quorum")
			})
		})
	})
}

func TestProblems(t *testing.T) {
	well := func() adminapi.Overview {
		return adminapi.Overview{
			Cluster: adminapi.Cluster{Converged: true, FinalizedProtocol: member.Protocol, Members: []adminapi.Member{{Address: "a:1", Reachable: true, Protocol: member.Protocol}}},
			Nodes:   []adminapi.Report{{Address: "a:1", Status: "up", Healthy: true, Store: &adminapi.Store{Ready: true}}},
		}
	}
	if got := problems(well()); len(got) != 0 {
		t.Errorf("when all is well: got %+v", got)
	}
	upgraded := well()
	upgraded.Cluster.Members[0].Protocol++
	if got := problems(upgraded); len(got) != 0 {
		t.Errorf("with a version that nothing needs finalized: got %+v", got)
	}
	for name, c := range map[string]struct {
		spoil  func(o *adminapi.Overview)
		urgent bool
		want   string // in the text
	}{
		"stopping":    {func(o *adminapi.Overview) { o.Cluster.ShuttingDown = true }, false, "shutting down"},
		"unreachable": {func(o *adminapi.Overview) { o.Cluster.Members[0].Reachable = false; o.Nodes[0].Healthy = false }, true, "is not responding"},
		"homeless":    {func(o *adminapi.Overview) { o.Shards.Shards = []adminapi.Shard{{}, {Primary: "a:1"}} }, true, "1 shards have no primary"},
		"copies":      {func(o *adminapi.Overview) { o.Shards.Shards = []adminapi.Shard{{Primary: "a:1", Missing: 2}} }, false, "2 replicas of shards are missing"},
		"ring":        {func(o *adminapi.Overview) { o.Nodes[0].Ring = &ring.Status{Filling: 2} }, false, "2 replicas of ring ranges are missing"},
		"small ring":  {func(o *adminapi.Overview) { o.Nodes[0].Ring = &ring.Status{NodesMissing: 1} }, true, "nodes missing in the ring: 1"},
		"no quorum":   {func(o *adminapi.Overview) { o.Nodes[0].Ring = &ring.Status{NodesMissing: 2, NoQuorum: 5} }, true, "5 ring ranges have lost a majority"},
		"refused": {func(o *adminapi.Overview) {
			*o = adminapi.Overview{Nodes: []adminapi.Report{{Address: "a:1", Reason: "rename one cluster"}}, Shards: adminapi.Shards{Shards: []adminapi.Shard{{}}}}
		}, true, "rename one cluster"},
		"leaving": {func(o *adminapi.Overview) {
			o.Nodes[0] = adminapi.Report{Address: "a:1", Status: "leaving", Reason: "it leaves"}
		}, false, "it leaves"},
		"fault":      {func(o *adminapi.Overview) { o.Nodes[0].Store.Fault = "bad disk" }, true, "bad disk"},
		"full":       {func(o *adminapi.Overview) { o.Nodes[0].Store.Full = true }, true, "disk is full"},
		"failed":     {func(o *adminapi.Overview) { o.Nodes[0].Store.FailedShards = []int{1, 2} }, true, "replicas of 2 shards"},
		"memory":     {func(o *adminapi.Overview) { o.Nodes[0].Store.MemoryFull = true }, true, "memory limit"},
		"slow":       {func(o *adminapi.Overview) { o.Nodes[0].Store.SlowWrites = "2s" }, true, "takes 2s"},
		"waiting":    {func(o *adminapi.Overview) { o.Nodes[0].Healthy, o.Nodes[0].Reason = false, "service durable waits" }, true, "service durable waits"},
		"recovering": {func(o *adminapi.Overview) { o.Nodes[0].Store.Recovering = 3 }, false, "3 of its replicas"},
	} {
		o := well()
		c.spoil(&o)
		got := problems(o)
		if len(got) != 1 || got[0].Urgent != c.urgent || !strings.Contains(got[0].Text, c.want) || got[0].Remedy == "" {
			t.Errorf("%s: got %+v, want one with %q", name, got, c.want)
		}
	}
}
