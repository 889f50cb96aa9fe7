package durable_test

import (
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// TestRollMovesNothingTwice replaces the nodes one by one by those of another version:
// primaries go to nodes that have been replaced, and stay there.
func TestRollMovesNothingTwice(t *testing.T) {
	longtest.Only(t)
	version, disks := "1.9", new(disks)
	clustertest.Run(t, 4, func(i int) clusterd.Config {
		cfg := durable.Config{Shards: 32, Store: disks.of(i)}
		return clusterd.Config{Timing: engine.Fast(), Version: version, Services: []clusterd.Service{durable.Host(cfg, Counter)}}
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3, 4)
		bumps(k, 1, 20, 1)
		version = "1.10"
		replace := func(i int) {
			k.T.Helper()
			if err := k.Node(i).Close(); err != nil {
				k.T.Fatal(err)
			}
			time.Sleep(20 * time.Second)
			k.Restart(i)
			time.Sleep(20 * time.Second)
		}
		replace(1)
		before, moves := tableOf(k, 4), watchPrimaries(k.T, k.Node(4))
		replace(2)
		replace(3)
		for shard, route := range moves() {
			if route[0] == k.Address(2) && !holdsReplica(k, before[shard], 1) {
				route = route[1:] // when node 2 left, only old nodes had this shard
			}
			toOld := slices.Contains(route[1:], k.Address(4)) || slices.Equal(route, []string{k.Address(2), k.Address(3)})
			if len(route) > 2 || toOld {
				k.T.Errorf("shard %d moved in vain while versions were mixed: %q", shard, route)
			}
		}
		if err := k.Node(4).Close(); err != nil {
			k.T.Fatal(err)
		}
		k.Restart(4)
		settled(k, 3, 1, 2, 3, 4)
		bumps(k, 4, 20, 2)
	})
}

// watchPrimaries notes the primaries of each shard, in turn, until the returned function
// is called.
func watchPrimaries(t testing.TB, n *clusterd.Node) (stop func() [][]string) {
	var routes [][]string
	end, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		for tick := time.NewTicker(20 * time.Millisecond); ; {
			rows, err := durable.Table(n)
			if err != nil {
				t.Error(err)
				return
			}
			if routes == nil {
				routes = make([][]string, len(rows))
			}
			for i, r := range rows {
				if r.Primary != "" && !slices.Contains(routes[i][max(0, len(routes[i])-1):], r.Primary) {
					routes[i] = append(routes[i], r.Primary)
				}
			}
			select {
			case <-tick.C:
			case <-end:
				tick.Stop()
				return
			}
		}
	}()
	return func() [][]string {
		close(end)
		<-ended
		return routes
	}
}

// TestTimingChangesByTwoRolls: shards go on with what they have while leases of two lengths
// meet.
func TestTimingChangesByTwoRolls(t *testing.T) {
	cfg, disks := clusterd.Config{Timing: engine.Fast()}, new(disks)
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		next := cfg
		next.Services = []clusterd.Service{durable.Host(durable.Config{Shards: 8, Store: disks.of(i)}, Counter)}
		return next
	}, func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		sum := int64(0)
		for _, step := range []clusterd.Config{{Timing: engine.Fast(), NextTiming: engine.Wan()}, {Timing: engine.Wan()}} {
			cfg = step
			for i := 1; i <= 3; i++ {
				k.Kill(i)
				sum++
				bumps(k, i%3+1, 10, sum)
				k.Restart(i)
				settled(k, 3, 1, 2, 3)
			}
		}
	})
}
