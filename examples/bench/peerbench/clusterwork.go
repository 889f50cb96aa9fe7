package main

import (
	"context"
	"fmt"
	"runtime"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/examples/bench/peerbench/internal/benchpb"
	"github.com/pando-go/pando/examples/internal/cputime"
)

// clusterCallers is the number of goroutines that call entities.
const clusterCallers = 64

// clusterResult is one measurement of the loads on a cluster.
type clusterResult struct {
	Activate, Ask, Tell    speed
	SmallTopic, LargeTopic speed   // of deliveries to subscribers
	Idle                   float64 // heap bytes per entity
}

// speed describes one load.
type speed struct {
	Rate float64 // thousands of operations per second
	CPU  float64 // µs per operation, on all nodes
}

// timed measures f, which returns its number of operations.
func timed(f func() (int, error)) (speed, error) {
	runtime.GC()
	cpu, start := cputime.Used(), time.Now()
	ops, err := f()
	if err != nil {
		return speed{}, err
	}
	return speed{float64(ops) / time.Since(start).Seconds() / 1e3, (cputime.Used() - cpu).Seconds() * 1e6 / float64(ops)}, nil
}

// clusterRun is one measurement on a cluster.
type clusterRun struct {
	plan
	cluster
	seen *observer
}

// doCluster forms a cluster in this process, and measures all loads on it.
func (j job) doCluster(ctx context.Context) (r clusterResult, _ error) {
	p, err := find("runtime with a cluster", j.Peer, clusterPeers(), clusterPeer.id)
	if err != nil {
		return r, err
	}
	c := clusterRun{plan: j.Plan, seen: &observer{tells: newArrivals(j.Plan.Entities)}}
	forming, cancel := context.WithTimeout(ctx, c.Patience)
	defer cancel()
	if c.cluster, err = p.form(forming, c.seen); err != nil {
		return r, fmt.Errorf("form a cluster: %w", err)
	}
	entities, err := c.activate(ctx, "busy") // also opens connections and allocates fixed tables
	if err != nil {
		return r, fmt.Errorf("activate: %w", err)
	}
	if r.Activate, r.Idle, err = c.measureActivation(ctx); err != nil {
		return r, fmt.Errorf("activate: %w", err)
	}
	if r.Ask, err = c.measureAsks(ctx, entities); err != nil {
		return r, fmt.Errorf("ask: %w", err)
	}
	if r.Tell, err = c.measureTells(ctx, entities); err != nil {
		return r, fmt.Errorf("tell: %w", err)
	}
	if r.SmallTopic, err = c.measureTopic(ctx, "small", 1, 1_000); err != nil {
		return r, fmt.Errorf("small topic: %w", err)
	}
	if r.LargeTopic, err = c.measureTopic(ctx, "large", c.Topic, 100); err != nil {
		return r, fmt.Errorf("large topic: %w", err)
	}
	return r, c.seen.checkPlacement(2 * c.Entities)
}

// forEachEntity has the callers call f once for each number of an entity.
func (c clusterRun) forEachEntity(f func(i int) error) error {
	var callers atomic.Int64
	return inParallel(clusterCallers, func() error {
		for i := int(callers.Add(1) - 1); i < c.Entities; i += clusterCallers {
			if err := f(i); err != nil {
				return err
			}
		}
		return nil
	})
}

// activate starts new entities, each with its first ask.
func (c clusterRun) activate(ctx context.Context, prefix string) ([]entity, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*c.Patience)
	defer cancel()
	entities := make([]entity, c.Entities)
	return entities, c.forEachEntity(func(i int) (err error) {
		if entities[i], err = c.entity(ctx, prefix+strconv.Itoa(i)); err != nil {
			return err
		}
		return askEntity(ctx, entities[i], i)
	})
}

func askEntity(ctx context.Context, e entity, i int) error {
	m := newLoad(uint64(i + 1))
	got, err := e.ask(ctx, m)
	if want := digestOf(m); err == nil && got != want {
		err = fmt.Errorf("the reply has the digest %+v, not %+v", got, want)
	}
	return err
}

func newLoad(seq uint64) *benchpb.Load { return &benchpb.Load{Seq: seq, Text: zeros[:smallLoad]} }

// loadSum is what n messages add to arrivals.sum, if they are numbered from 1.
func loadSum(n int) uint64 { return uint64(n*(n+1)/2 + n*int(smallLoad)) }

// measureActivation also returns the heap that a new entity keeps, without the caller's handle.
func (c clusterRun) measureActivation(ctx context.Context) (_ speed, bytes float64, _ error) {
	before := liveHeap()
	s, err := timed(func() (int, error) {
		_, err := c.activate(ctx, "idle")
		return c.Entities, err
	})
	return s, (liveHeap() - before) / float64(c.Entities), err
}

func liveHeap() float64 {
	runtime.GC()
	runtime.GC() // the second collection empties the pools
	return float64(memory().HeapAlloc)
}

// measureBatches warms up, and then repeats batch, which does ops operations, for the planned time.
func (c clusterRun) measureBatches(ctx context.Context, ops int, batch func(context.Context) error) (speed, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*c.For+10*c.Patience)
	defer cancel()
	once := func() error { return batch(ctx) }
	if _, err := c.batches(ctx, c.For/10, once); err != nil {
		return speed{}, err
	}
	return timed(func() (int, error) {
		n, err := c.batches(ctx, c.For, once)
		return n * ops, err
	})
}

func (c clusterRun) measureAsks(ctx context.Context, entities []entity) (speed, error) {
	return c.measureBatches(ctx, len(entities), func(ctx context.Context) error {
		return c.forEachEntity(func(i int) error { return askEntity(ctx, entities[i], i) })
	})
}

func (c clusterRun) measureTells(ctx context.Context, entities []entity) (speed, error) {
	return c.measureBatches(ctx, len(entities), func(ctx context.Context) error {
		err := c.forEachEntity(func(i int) error { return entities[i].tell(ctx, newLoad(oneWay|uint64(i+1))) })
		if err != nil {
			return err
		}
		return c.seen.tells.await(c.plan, loadSum(len(entities)))
	})
}

// measureTopic publishes batches to a new topic, and waits for each to reach all subscribers.
func (c clusterRun) measureTopic(ctx context.Context, topic string, perNode, batch int) (speed, error) {
	subscribers := perNode * clusterNodes
	arrived := newArrivals(subscribers * batch)
	var reached atomic.Int64
	for i := range subscribers {
		s := &subscriber{batch: uint64(batch), reached: &reached, arrived: arrived}
		if err := c.subscribe(ctx, i%clusterNodes, topic, s.receive); err != nil {
			return speed{}, err
		}
	}
	probing, cancel := context.WithTimeout(ctx, c.Patience)
	defer cancel()
	err := eventually(probing, "the subscriptions", func() (bool, error) {
		if int(reached.Load()) == subscribers {
			return true, nil
		}
		return false, c.publish(ctx, topic, []*benchpb.Load{newLoad(0)})
	})
	if err != nil {
		return speed{}, err
	}
	list := make([]*benchpb.Load, batch)
	for i := range list {
		list[i] = newLoad(uint64(i + 1))
	}
	return c.measureBatches(ctx, subscribers*batch, func(ctx context.Context) error {
		if err := c.publish(ctx, topic, list); err != nil {
			return err
		}
		return arrived.await(c.plan, uint64(subscribers)*loadSum(batch))
	})
}

// subscriber counts the publications that one actor receives. It reports whole batches, so that actors
// do not contend for a counter.
type subscriber struct {
	batch      uint64
	reached    *atomic.Int64 // subscribers that have received a probe
	arrived    *arrivals
	probed     bool
	count, sum uint64
}

func (s *subscriber) receive(m *benchpb.Load) {
	if m.Seq == 0 { // a probe
		if !s.probed {
			s.probed = true
			s.reached.Add(1)
		}
		return
	}
	s.sum += m.Seq + uint64(len(m.Text))
	if s.count++; s.count == s.batch {
		s.arrived.add(s.count, s.sum)
		s.count, s.sum = 0, 0
	}
}
