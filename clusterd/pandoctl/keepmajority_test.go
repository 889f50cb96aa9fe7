package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote/memnet"
)

const (
	pauseWarning = "8 shards pause"
	scalingIn    = "operating.md#scaling-in"
)

func hostTallies(cfg durable.Config) clusterd.Service {
	cfg.Shards = fleetShards
	return entity.Host(embedded.New(cfg), bumpTally.Handle(func(c *entity.Context[int], _ entity.None) (int, error) {
		*c.State++
		return *c.State, nil
	}))
}

func (f *fleet) bump(via int) (int, error) {
	ctx, cancel := context.WithTimeout(f.T.Context(), 20*time.Second)
	defer cancel()
	return bumpTally.Call(ctx, f.Node(via), "a", entity.None{})
}

func TestCommandsKeepTheMajority(t *testing.T) {
	t.Parallel()
	for _, command := range []string{"leave", "down"} {
		t.Run(command, func(t *testing.T) {
			runFleet(t, 3, talliesOn, func(f *fleet) {
				f.says(false, "pause", command+" n3:1 -dry-run")
				f.must("leave", "n3:1")
				<-f.Node(3).Done()
				if got, err := f.bump(1); got != 1 || err != nil {
					f.T.Fatalf("got %d, %v with two nodes, want 1", got, err)
				}
				f.want(1, pauseWarning, "safe-to-stop", "n2:1")
				f.says(true, pauseWarning, command+" n2:1 -dry-run")
				f.says(true, pauseWarning, command+" n2:1")
				f.Kill(2) // after down it would rejoin
				time.Sleep(30 * time.Second)
				if got, err := f.bump(1); err == nil {
					f.T.Errorf("one node has acknowledged %d", got)
				}
				f.want(1, "8 shards have no primary", "status")
				f.want(1, "only their directories can resume it", "status")
				f.want(1, "start or repair the nodes that hold their replicas; a shard", "status")
				f.checkCopies()
				f.restart(3)
				if got, err := f.bump(3); got != 2 || err != nil {
					f.T.Errorf("got %d, %v after a node has returned, want 2", got, err)
				}
			})
		})
	}
}

func TestShardsInMemoryDoNotPause(t *testing.T) {
	runFleet(t, 3, func(store.Store) clusterd.Service { return hostTallies(durable.Config{}) }, func(f *fleet) {
		f.must("leave", "n3:1")
		f.says(false, "pause", "leave n2:1")
		if got, err := f.bump(1); got != 1 || err != nil {
			f.T.Errorf("got %d, %v from the last node, want 1", got, err)
		}
	})
}

func TestTwoNodesExplainTheirPause(t *testing.T) {
	runFleet(t, 2, func(s store.Store) clusterd.Service { return hostTallies(durable.Config{Store: s, Expect: 2}) }, func(f *fleet) {
		f.want(1, pauseWarning, "safe-to-stop", "n2:1")
		f.want(1, scalingIn, "safe-to-stop", "n2:1")
		f.must("leave", "n2:1")
		time.Sleep(30 * time.Second)
		f.want(1, "unless a majority of its replicas is running", "status")
		f.want(1, scalingIn, "status")
	})
}

// The steps are those of "Scaling in" in docs/operations/operating.md.
func TestScalingIn(t *testing.T) {
	t.Parallel()
	for _, remaining := range []int{1, 2} {
		replicas := 3
		runFleet(t, 3, func(s store.Store) clusterd.Service {
			return hostTallies(durable.Config{Store: s, Replicas: replicas, Expect: 3})
		}, func(f *fleet) {
			bump := func(want int) {
				if got, err := f.bump(1); got != want || err != nil {
					f.T.Fatalf("%d nodes: got %d, %v, want %d", remaining, got, err, want)
				}
			}
			bump(1)
			f.must("shutdown")
			for i := 1; i <= 3; i++ {
				<-f.Node(i).Done()
			}
			replicas = remaining
			f.network = memnet.New() // for the new admin services
			for i := 1; i <= 3; i++ {
				f.Restart(i)
				f.servers = append(f.servers, f.serve(i, admin.Config{}))
			}
			f.Settle()
			bump(2)
			for i := 3; i > remaining; i-- {
				f.remove(i, 1)
				<-f.Node(i).Done()
			}
			bump(3)
			f.Eventually("status reports no problem", func() bool {
				code, _ := f.do(f.T.Context(), io.Discard, "status")
				return code == 0
			})
			f.Restart(1)
			bump(4)
		})
	}
}

func TestUnreadyNodeNamesShardsWithoutPrimary(t *testing.T) {
	runFleet(t, 3, talliesOn, func(f *fleet) {
		for i := 3; i >= 1; i-- {
			f.must("leave", f.Address(i))
			<-f.Node(i).Done()
		}
		f.Restart(1)
		time.Sleep(15 * time.Second)
		if got := fmt.Sprint(f.Node(1).Healthy()); !strings.Contains(got, "8 shards have no primary") {
			f.T.Errorf("got %s, want the shards without a primary", got)
		}
		f.Restart(2)
		f.Eventually("the node is ready", func() bool { return f.Node(1).Healthy() == nil })
	})
}

func TestStatusAsJSONHasTheProblems(t *testing.T) {
	runFleet(t, 3, talliesOn, func(f *fleet) {
		status := func() (s struct {
			adminapi.Cluster
			Problems []adminapi.Problem `json:"problems"`
		}) {
			var out strings.Builder
			f.do(f.T.Context(), &out, "status", "-o", "json")
			if err := json.Unmarshal([]byte(out.String()), &s); err != nil || s.Node != "n1:1" || s.Problems == nil {
				f.T.Fatalf("got %s, %v; want the cluster and a list of problems", &out, err)
			}
			return s
		}
		if got := status().Problems; len(got) > 0 {
			f.T.Errorf("got %+v in a healthy cluster", got)
		}
		f.must("leave", "n3:1")
		time.Sleep(2 * time.Second) // the store counts its hosts periodically
		if got := fmt.Sprint(status().Problems); !strings.Contains(got, "store_nodes_missing") || !strings.Contains(got, "store_copies_missing") {
			f.T.Errorf("got %s, want the missing node and its replicas", got)
		}
	})
}

// A leave hook stands for the HTTP server, which finishes its requests.
func TestStoppingNodeGivesUpCallsToPausedShards(t *testing.T) {
	runFleet(t, 3, talliesOn, func(f *fleet) {
		f.must("leave", "n3:1")
		f.must("leave", "n2:1")
		result := make(chan error, 1)
		go func() {
			_, err := bumpTally.Call(f.T.Context(), f.Node(1), "a", entity.None{})
			result <- err
		}()
		time.Sleep(10 * time.Second)
		if len(result) > 0 {
			f.T.Fatalf("got %v on a running node, want the call to wait", <-result)
		}
		finished := false
		f.Node(1).OnLeave(clusterd.BeforeLeave, "requests", func(ctx context.Context) error {
			select {
			case err := <-result:
				finished = errors.Is(err, entity.ErrRetryable) || errors.Is(err, entity.ErrUnknownOutcome)
			case <-ctx.Done():
			}
			return nil
		})
		began := time.Now()
		if err := f.Node(1).Close(); err != nil || !finished || time.Since(began) > 5*time.Second {
			f.T.Errorf("stopped after %v with %v; the call has failed in time: %t", time.Since(began), err, finished)
		}
	})
}

func TestShutdownKeepsTheLastWrites(t *testing.T) {
	runFleet(t, 3, talliesOn, func(f *fleet) {
		f.must("leave", "n3:1")
		for i := 1; i <= 2; i++ {
			f.Node(i).OnLeave(clusterd.BeforeLeave, "save", func(context.Context) error {
				time.Sleep(time.Duration(i) * time.Second)
				_, err := f.bump(i)
				return err
			})
		}
		f.must("shutdown")
		<-f.Node(1).Done()
		<-f.Node(2).Done()
		f.Restart(1)
		f.Restart(3)
		if got, err := f.bump(3); got != 3 || err != nil {
			f.T.Errorf("got %d, %v, want 3", got, err)
		}
	})
}
