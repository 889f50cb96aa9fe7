package durable_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
)

// TestShapes: a cluster with a random number of copies, zones, standbys and nodes that host nothing
// grows and shrinks, loses nodes and disks, and has its nodes restarted in other roles. No write is
// lost, each leave ends in time, and the table comes to rest with every shard whole.
func TestShapes(t *testing.T) {
	for seed := *firstFlag; seed < *firstFlag+*seedsFlag; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) { playShape(t, seed) })
	}
}

// TestReplacedDiskDoesNotVote: in a cluster with fewer hosts than copies, a node comes back with a new disk.
func TestReplacedDiskDoesNotVote(t *testing.T) { playShape(t, 49) }

func playShape(t *testing.T, seed uint64) {
	rnd := rand.New(rand.NewPCG(seed, 4))
	s := &shape{rnd: rnd, replicas: []int{1, 2, 3, 3, 3, 5}[rnd.IntN(6)], zones: rnd.IntN(4), mixed: rnd.IntN(2) == 0, roles: map[int]role{}}
	t.Logf("%d copies, %d zones", s.replicas, s.zones)
	clustertest.Run(t, 3, s.config, s.play)
}

const rebuildAfter = 3 * time.Second

type role struct {
	zone           string
	standby, guest bool // a guest hosts nothing
}

// shape is the cluster of one story.
type shape struct {
	*clustertest.Kit
	rnd             *rand.Rand
	disks           disks
	replicas, zones int
	mixed           bool         // there are standbys
	lost            bool         // a node is gone for good, and keeps its copies while nobody can take them
	roles           map[int]role // of the nodes that run
}

func (s *shape) config(i int) clusterd.Config {
	r, ok := s.roles[i]
	if !ok {
		r = role{standby: i > 1 && s.mixed && s.rnd.IntN(2) == 0, guest: i > 3 && s.rnd.IntN(6) == 0}
		if s.zones > 0 {
			r.zone = fmt.Sprint("z", s.rnd.IntN(s.zones))
		}
		s.roles[i] = r
	}
	cfg := durable.Config{Shards: 8, Replicas: s.replicas, Expect: 3, Standby: r.standby, Rebuild: rebuildAfter}
	service := durable.Proxy(cfg, Counter)
	if !r.guest {
		cfg.Store = s.disks.of(i)
		service = durable.Host(cfg, Counter)
	}
	return clusterd.Config{Timing: engine.Fast(), Zone: r.zone, Services: []clusterd.Service{service}}
}

// nodes are those that run and have such a role.
func (s *shape) nodes(such func(role) bool) (list []int) {
	for i := range s.Len() {
		if r, ok := s.roles[i+1]; ok && such(r) {
			list = append(list, i+1)
		}
	}
	return list
}

func anyRole(role) bool    { return true }
func isHost(r role) bool   { return !r.guest }
func mayServe(r role) bool { return !r.guest && !r.standby }

func (s *shape) one(such func(role) bool) int {
	list := s.nodes(such)
	return list[s.rnd.IntN(len(list))]
}

// spare tells whether the cluster can do without a node. The first is the others' seed.
func (s *shape) spare(i int) bool {
	return i > 1 && len(s.nodes(isHost)) > 3
}

func (s *shape) play(k *clustertest.Kit) {
	s.Kit = k
	s.rest()
	for round := range int64(8) {
		s.change()
		bumps(k, s.one(anyRole), 16, round+1)
	}
	time.Sleep(2 * rebuildAfter)
	s.rest()
	before, _ := durable.Table(k.Node(1))
	time.Sleep(5 * time.Second)
	if after, _ := durable.Table(k.Node(1)); fmt.Sprint(after) != fmt.Sprint(before) {
		k.T.Errorf("the table does not rest:\n%v\n%v", before, after)
	}
}

func (s *shape) change() {
	i := s.one(anyRole)
	switch r, what := s.roles[i], s.rnd.IntN(8); {
	case what < 2 && len(s.roles) < 7:
		for range 1 + s.rnd.IntN(2) {
			j := s.Add()
			s.T.Logf("node %d has joined as %+v", j, s.roles[j])
		}
	case what < 4:
		s.leave(i, s.one(anyRole))
	case what == 4 && i > 1:
		r.standby = s.mixed && s.rnd.IntN(2) == 0
		s.T.Logf("node %d restarts as %+v", i, r)
		s.roles[i] = r
		s.Restart(i)
	case what == 5 && s.replicas >= 3 && s.spare(i) && !s.lost:
		s.rest()
		s.T.Logf("node %d is lost", i)
		s.Kill(i)
		delete(s.roles, i)
		s.lost = true
	case what == 6 && s.replicas >= 3 && i > 1 && !s.lost:
		s.rest()
		s.T.Logf("node %d loses its disk", i)
		s.Kill(i)
		s.disks.lose(i)
		s.Restart(i)
	default:
		ctx, cancel := context.WithTimeout(s.T.Context(), 2*time.Second)
		defer cancel()
		_ = durable.Transfer(ctx, s.Node(1), uint16(s.rnd.IntN(slots.Count)), s.Address(i)) // it may have no copy
	}
}

// leave has nodes leave at one time.
func (s *shape) leave(nodes ...int) {
	var wg sync.WaitGroup
	for _, i := range nodes {
		if _, runs := s.roles[i]; !runs || !s.spare(i) {
			continue
		}
		s.T.Logf("node %d leaves", i)
		delete(s.roles, i)
		wg.Go(func() {
			began := time.Now()
			if err := s.Node(i).Leave(s.T.Context()); err != nil || time.Since(began) > 8*time.Second {
				s.T.Errorf("node %d has left after %v with %v", i, time.Since(began), err)
			}
		})
	}
	wg.Wait()
}

// rest waits until every shard has had its primary and all its copies for a second.
func (s *shape) rest() {
	s.T.Helper()
	fault, since := "", time.Now()
	defer func() {
		if fault != "" {
			s.T.Log(fault)
		}
	}()
	s.Eventually("the shards are at rest", func() bool {
		if fault = s.unrest(); fault != "" {
			since = time.Now()
		}
		return time.Since(since) > time.Second
	})
}

func (s *shape) unrest() string {
	rows, err := durable.Table(s.Node(1))
	if err != nil {
		return err.Error()
	}
	among := func(such func(role) bool, address string) bool {
		return slices.ContainsFunc(s.nodes(such), func(i int) bool { return s.Address(i) == address })
	}
	copies := min(s.replicas, len(s.nodes(isHost)))
	for _, r := range rows {
		others := slices.DeleteFunc(slices.Clone(r.Replicas), func(a string) bool { return !among(isHost, a) })
		whole := len(others) == copies-1 && (r.Voters == copies || s.lost && r.Voters <= s.replicas)
		if !among(mayServe, r.Primary) || !whole || r.Filling > 0 || r.To != "" {
			return fmt.Sprintf("%+v among %+v", r, s.roles)
		}
	}
	return ""
}
