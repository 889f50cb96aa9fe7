package main

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

func TestEmptyCellsKeepColumnsAligned(t *testing.T) {
	var out strings.Builder
	shards := adminapi.Shards{Shards: []adminapi.Shard{{Primary: "a:1"}, {Shard: 1, Primary: "a:1", MovingTo: "b:1"}}}
	const want = `SHARD  PRIMARY  OTHER REPLICAS  MISSING  MOVES TO
0      a:1      -               0
1      a:1      -               0        b:1
`
	if err := printTable(&out, printPlacements, shards); err != nil || out.String() != want {
		t.Errorf("got %v and\n%swant\n%s", err, &out, want)
	}
}

func TestStatusPrintsEachProblemOnOneLine(t *testing.T) {
	run(t, func(c *terminal) {
		ln, err := c.network.Listen("mock:1")
		if err != nil {
			c.T.Fatal(err)
		}
		server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			o := adminapi.Overview{
				Cluster:  adminapi.Cluster{ID: "1", Node: "mock:1", Members: []adminapi.Member{{Address: "mock:1"}}},
				Nodes:    []adminapi.Report{{Address: "mock:1", Healthy: true}},
				Problems: []adminapi.Problem{{Text: "two\nlines", Remedy: "repair it", Urgent: true}},
			}
			_ = json.NewEncoder(w).Encode(o)
		})}
		go func() { _ = server.Serve(ln) }()
		defer server.Close()
		c.want(1, "two�lines -> repair it", "status", "-admin", "mock:1")
	})
}

func TestSafeToStopMistakes(t *testing.T) {
	run(t, func(c *terminal) {
		c.says(true, "it is safe to stop n1:1", "safe-to-stop")
		c.want(1, "no member has the address", "safe-to-stop", "n9:1")
		c.want(2, "must not be negative", "safe-to-stop", "-wait", "-1s")
		c.want(2, "specify the member", "safe-to-stop", "-admin", "n1:1,n2:1")
		c.Kill(3)
		c.want(1, "no response from n3:1", "safe-to-stop", "n2:1")
	})
}
