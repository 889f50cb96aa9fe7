package main

import (
	"encoding/json"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/seedjoin/member"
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

// TestNothingIsCriticalWhileNodeStarts asks another node, and the starting node itself.
func TestNothingIsCriticalWhileNodeStarts(t *testing.T) {
	runDrill(t, drillSetup{withRing: true}, func(d *drill) {
		d.startWith(new(machine))
		for i := 1; i <= 3; i++ {
			d.Slow(i, 4, 50*time.Millisecond)
		}
		d.Eventually("node 4 is Up", func() bool { return d.Node(4).Self().Status == member.Up })
		if d.Node(4).Healthy() == nil {
			d.T.Fatal("node 4 was healthy at once")
		}
		var polls sync.WaitGroup
		for ; d.Node(4).Healthy() != nil; time.Sleep(50 * time.Millisecond) {
			polls.Go(func() { d.expect("status", 0, "") })
			polls.Go(func() {
				var o adminapi.Overview
				_, body := d.get(4, "/overview")
				if err := json.Unmarshal([]byte(body), &o); err != nil || len(o.Problems) > 0 && o.Problems[0].Urgent {
					d.T.Errorf("node 4 reports %+v, %v; want nothing urgent", o.Problems, err)
				}
			})
		}
		polls.Wait()
	})
}

func TestNodeThatKeepsWaitingBecomesCritical(t *testing.T) {
	loneRing := func(_ *drill, node int, cfg *clusterd.Config) {
		if node == 4 { // no other node has a ring, so it waits for them
			cfg.Services = append(cfg.Services, ring.Host(ring.Config{Store: new(faultyDisk)}))
		}
	}
	runDrill(t, drillSetup{configure: loneRing}, func(d *drill) {
		d.startWith(new(machine))
		time.Sleep(5 * time.Second)
		d.expect("status", 0, "service ring is waiting")
		time.Sleep(10 * time.Second)
		d.expect("status", 1, "service ring is waiting")
		d.stop(4)
	})
}

func TestRestartedNodeReportsPrimariesOfOthers(t *testing.T) {
	runDrill(t, drillSetup{}, func(d *drill) {
		d.crash(3)
		time.Sleep(10 * time.Second)
		d.startWith(d.machines[3])
		d.Slow(1, 4, 50*time.Millisecond)
		d.Slow(2, 4, 50*time.Millisecond)
		var polls sync.WaitGroup
		for ; d.Node(4).Healthy() != nil; time.Sleep(50 * time.Millisecond) {
			polls.Go(func() {
				if _, body := d.get(4, "/overview"); strings.Contains(body, health.ShardsWithoutPrimary.Code) {
					d.T.Error("node 4 reports shards without a primary")
				}
			})
		}
		polls.Wait()
	})
}
