package embedded_test

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// These are the free bytes of a disk of 100 GiB.
const roomy, full, critical = 50 << 30, 200 << 20, 100 << 20

// sizedDisk reports the free space that a test chooses. Without any, it refuses all writes.
type sizedDisk struct {
	store.Memory
	free atomic.Int64
}

func (d *sizedDisk) Apply(ops []store.Op, sync bool) error {
	if d.free.Load() == 0 {
		return store.ErrFull
	}
	return d.Memory.Apply(ops, sync)
}

func (d *sizedDisk) Space() (store.Space, error) {
	return store.Space{Used: 100 << 30, Free: d.free.Load()}, nil
}

var (
	marks      = entity.Define[bool]("mark")
	setMark    = entity.NewCommand[bool](marks, "set")
	handleMark = setMark.Handle(func(c *entity.Context[bool], set bool) error {
		if *c.State = set; !set {
			c.Delete()
		}
		return nil
	})
)

// singleShard is a cluster with one shard, whose entity "0" exists.
type singleShard struct {
	*clustertest.Kit
	disks     []sizedDisk // by node
	primary   int
	followers []int
	spares    []int // the nodes without a replica
}

func runSingleShard(t *testing.T, nodes int, latency time.Duration, test func(*singleShard)) {
	s := &singleShard{disks: make([]sizedDisk, nodes+1)}
	clustertest.Run(t, nodes, func(i int) clusterd.Config {
		s.disks[i].free.Store(roomy)
		backend := embedded.New(durable.Config{Store: &s.disks[i], Shards: 1, Expect: nodes}, tallies)
		return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{entity.Host(backend, handleMark)}}
	}, func(k *clustertest.Kit) {
		s.Kit = k
		for a := 1; a <= nodes; a++ {
			for b := 1; b < a; b++ {
				k.Slow(a, b, latency)
			}
		}
		check(k.T, createMark(k.T.Context(), k.Node(1), "0"))
		time.Sleep(5 * time.Second)
		for i, row := 1, s.row(); i <= nodes; i++ {
			switch {
			case row.Primary == k.Address(i):
				s.primary = i
			case slices.Contains(row.Replicas, k.Address(i)):
				s.followers = append(s.followers, i)
			default:
				s.spares = append(s.spares, i)
			}
		}
		test(s)
	})
}

func (s *singleShard) row() durable.Row {
	row, err := durable.RowOf(s.Node(1), 0)
	check(s.T, err)
	return row
}

// The planner keeps naming a full primary if at least half of all disks are full. Its followers are further from
// each other than from it, so a successor hears from it first.
func TestPrimariesRestOnFullDisks(t *testing.T) {
	for name, c := range map[string]struct {
		nodes              int
		primary, followers int64
	}{
		"two of four are full":       {4, full, roomy},
		"all full, and one critical": {3, critical, full},
	} {
		t.Run(name, func(t *testing.T) {
			runSingleShard(t, c.nodes, 250*time.Microsecond, func(s *singleShard) {
				s.Slow(s.followers[0], s.followers[1], time.Millisecond)
				for _, i := range s.spares {
					s.disks[i].free.Store(full)
				}
				for _, i := range s.followers {
					s.disks[i].free.Store(c.followers)
				}
				s.disks[s.primary].free.Store(c.primary)
				time.Sleep(3 * time.Second)
				before := s.row().Epoch
				time.Sleep(3 * time.Second)
				if n := s.row().Epoch - before; n > 0 {
					s.T.Errorf("got %d elections, although nothing changes", n)
				}
				ctx, cancel := context.WithTimeout(s.T.Context(), 2*time.Second)
				defer cancel()
				check(s.T, setMark.Call(ctx, s.Node(s.followers[0]), "0", false))
			})
		})
	}
}

// The primary's disk refuses a write that both followers store, and a second write delays the transfer.
func TestListingsHaveAcknowledgedWrites(t *testing.T) {
	for name, api := range map[string]struct {
		create func(context.Context, *clusterd.Node, string) error
		list   func(context.Context, *clusterd.Node) ([]string, error)
	}{
		"durable": {createTally, listTallies},
		"typed":   {createMark, listMarks},
	} {
		t.Run(name, func(t *testing.T) {
			runSingleShard(t, 3, 2*time.Millisecond, func(s *singleShard) {
				ctx, node := s.T.Context(), s.Node(s.primary)
				s.disks[s.primary].free.Store(0)
				defer s.disks[s.primary].free.Store(roomy)
				var second sync.WaitGroup
				defer second.Wait()
				second.Go(func() {
					time.Sleep(3500 * time.Microsecond)
					_ = api.create(ctx, node, "second")
				})
				check(s.T, api.create(ctx, node, "first"))
				if ids, err := api.list(ctx, node); err != nil || !slices.Contains(ids, "first") {
					s.T.Errorf("got %q, %v; want the acknowledged entity", ids, err)
				}
			})
		})
	}
}

func createTally(ctx context.Context, n *clusterd.Node, id string) error {
	_, err := durable.Ask[*wrapperspb.Int64Value](ctx, durable.Ref(n, tallies, id).With(wrapperspb.Int64(1)))
	return err
}

func listTallies(ctx context.Context, n *clusterd.Node) (ids []string, _ error) {
	for e, err := range durable.Entities(ctx, n, tallies.Name) {
		if err != nil {
			return ids, err
		}
		ids = append(ids, e.ID)
	}
	return ids, nil
}

func createMark(ctx context.Context, n *clusterd.Node, id string) error {
	return setMark.Call(ctx, n, id, true)
}

func listMarks(ctx context.Context, n *clusterd.Node) (ids []string, _ error) {
	for e, err := range marks.List(ctx, n) {
		if err != nil {
			return ids, err
		}
		ids = append(ids, e.ID)
	}
	return ids, nil
}
