package overloadtest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

func TestSystemNodesStayWithinTheirMemory(t *testing.T) {
	if longtest.Only(t); race.Enabled || longtest.Pick(0, 1) == 0 {
		t.Skip("it takes minutes, and measures the memory of processes")
	}
	nodes := startCluster(t, 3, 4096, "GOMEMLIMIT=240MiB")
	first, second := nodes[0], nodes[1]
	time.Sleep(5 * time.Second) // until the slots have their homes
	var healthy []string
	for _, p := range nodes {
		healthy = append(healthy, p.idHere("healthy"))
		p.must("get", healthy[len(healthy)-1], 0)
	}
	// phase overloads the cluster while other entities must answer, and then ends the cause.
	phase := func(name string, overload, end func()) {
		began, stop := time.Now(), keepAsking(t, nodes, healthy)
		overload()
		asks, slowest := stop()
		end()
		for _, p := range nodes {
			eventually(t, "the memory returns", p.checkRecovered)
			peak := p.peakMB()
			t.Logf("%s: %s has had at most %d MB, and its heap is now %d MiB", name, p.address, peak, p.must("heap", "now", 0))
			if peak >= 300 {
				t.Errorf("%s: got %d MB, want less than 300", name, peak)
			}
		}
		t.Logf("%s: %d other calls succeeded, the slowest in %v; the phase took %v", name, asks, slowest, time.Since(began))
	}
	hurry := filepath.Join(first.dir, "hurry")
	speedUp := func() { _ = os.WriteFile(hurry, nil, 0o600) }

	phase("small tells", func() {
		id := first.idHere("bulk")
		first.must("small", id, 1_000_000)
		if got := first.must("get", id, 0); got != 1_000_000 {
			t.Errorf("got %d small tells, want a million", got)
		}
	}, func() {})

	phase("slow receiver", func() {
		id := first.idHere("slow")
		first.flood("large", id, 200_000, 1500)
		second.flood("large", id, 200_000, 1500)
		first.awaitProblem("messages are waiting for an entity of the kind counter", func() { first.flood("large", id, 200_000, 100) })
	}, speedUp)

	phase("slow subscriber", func() {
		_ = os.Remove(hurry)
		dropped := first.must("dropped", "all", 0)
		first.must("subscribe", "slow", 0)
		first.flood("publish", "all", 400_000, 1000)
		second.flood("publish", "all", 400_000, 1000)
		if first.must("dropped", "all", 0) == dropped {
			t.Error("no publication was refused")
		}
	}, speedUp)

	phase("distinct IDs", func() {
		for _, p := range nodes {
			t.Logf("%s has started %d entities", p.address, p.must("start", "id", 1_000_000))
			p.awaitProblem("the kind counter has the most", func() {})
		}
	}, func() {
		for _, p := range nodes {
			p.must("stop", "id", 0)
		}
	})
}

// keepAsking calls in-memory and typed entities through each node until stop is called. All calls must succeed.
func keepAsking(t *testing.T, nodes []*process, ids []string) (stop func() (calls int, slowest time.Duration)) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	var calls int
	var slowest time.Duration
	running.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
			route, began := []string{"get", "fill"}[calls/9%2], time.Now()
			if _, err := nodes[calls%3].call(route, ids[calls/3%3], 1); err != nil {
				t.Errorf("%s of a healthy entity: %v", route, err)
				return
			}
			calls, slowest = calls+1, max(slowest, time.Since(began))
		}
	})
	t.Cleanup(running.Wait)
	return func() (int, time.Duration) { cancel(); running.Wait(); return calls, slowest }
}

func (p *process) idHere(prefix string) string {
	return prefix + strconv.Itoa(p.must("find", prefix, 1000))
}

// flood sends n messages of a size from four clients.
func (p *process) flood(route, id string, size, n int) {
	var clients sync.WaitGroup
	for range 4 {
		clients.Go(func() {
			for range n / 4 {
				if _, err := p.call(route, id, size); err != nil {
					p.t.Error(err)
					return
				}
			}
		})
	}
	clients.Wait()
}

// awaitProblem repeats load until the node reports that it refuses messages, and why.
func (p *process) awaitProblem(cause string, load func()) {
	p.t.Helper()
	eventually(p.t, "the status names the cause", func() error {
		load()
		status, err := fetch(p.client, "http://"+p.admin+"/overview")
		var overview adminapi.Overview
		err = errors.Join(err, json.Unmarshal([]byte(status), &overview))
		for _, problem := range overview.Problems {
			if problem.Member == p.address && strings.Contains(problem.Text, "refuses") && strings.Contains(problem.Text, cause) {
				p.t.Logf("%s: %s: %s", p.address, problem.Text, problem.Remedy)
				return nil
			}
		}
		return fmt.Errorf("got %+v and %v", overview.Problems, err)
	})
}

// checkRecovered returns an error unless the node starts new entities, and its heap is small.
func (p *process) checkRecovered() error {
	if _, err := p.call("get", p.idHere(fmt.Sprint("new", time.Now().UnixNano(), "-")), 0); err != nil {
		return err
	}
	if heap := p.must("heap", "now", 0); heap > 60 {
		return fmt.Errorf("the heap has %d MiB", heap)
	}
	return nil
}

// peakMB returns the highest resident size that the process has had.
func (p *process) peakMB() int {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.pid))
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	var kB int
	if _, err := fmt.Sscan(rest, &kB); err != nil {
		p.t.Fatalf("the process has ended: %v", err)
	}
	return kB * 1024 / 1e6
}
