//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// measureGrowth prints the costs that depend on the amount of data, and checks that a crash loses none.
func measureGrowth(ctx context.Context, o *options, out io.Writer) error {
	sp := o.systems[0]
	s, err := start(ctx, o, sp)
	if err != nil {
		return err
	}
	defer s.stop()
	p := s.client.(*pando) // parseOptions admits no other system
	fmt.Fprintf(out, "%s, %d entities of %d bytes: %d MB on each node\n", sp, o.entities, o.size, o.entities*o.size/1e6)
	filled, err := s.fill(ctx)
	if errors.Is(err, durable.ErrMemoryFull) {
		s.entities = filled.done
		fmt.Fprintf(out, "at the memory limit:\n  %s\n", s.footprint())
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "fill: %v\n  %s\n", filled, s.footprint())
	for range o.rounds {
		fmt.Fprintf(out, "write/64: %v\n  %s\n", s.measure(ctx, load{"write", 64}), s.footprint())
		if err := cmp.Or(ctx.Err(), s.checkServers()); err != nil {
			return err
		}
	}

	time.Sleep(time.Second)
	before := s.usage()
	time.Sleep(time.Second)
	fmt.Fprintf(out, "idle: %.1f %% of a core per node\n", (s.usage().serverCPU-before.serverCPU)*100/3)

	if err := p.measureRestart(ctx, out); err != nil {
		return err
	}

	before, began := s.usage(), time.Now()
	if err := p.startNodes(ctx, 0.74, 3); err != nil {
		return err
	}
	fmt.Fprintf(out, "rebalance to a fourth node: %.1f s, %.1f s of CPU\n  %s\n", time.Since(began).Seconds(), s.usage().serverCPU-before.serverCPU, s.footprint())
	if err := p.join(ctx); err != nil {
		return err
	}
	return p.verify(ctx, out)
}

// measureRestart kills all nodes, and starts them again.
func (p *pando) measureRestart(ctx context.Context, out io.Writer) error {
	p.kill()
	began := time.Now()
	if err := p.startNodes(ctx, 1, 0, 1, 2); err != nil {
		return err
	}
	fmt.Fprintf(out, "restart after killing all nodes: %.1f s, %.1f s of CPU\n  %s\n", time.Since(began).Seconds(), p.usage().serverCPU, p.footprint())
	return nil
}

// verify reads all entities. The counters of durable entities must include every acknowledged write.
func (p *pando) verify(ctx context.Context, out io.Writer) error {
	var counted atomic.Uint64
	r := p.drive(ctx, maxCallers, p.eachEntity(ctx), func(caller int, id string) error {
		state, err := p.readWhole(ctx, caller, id)
		counted.Add(writesOf(state))
		return err
	})
	got, want := counted.Load(), p.written.Load()
	if r.done < p.entities || !p.isRing && (got < want || got > want+p.unsure.Load()) {
		return fmt.Errorf("verification failed: read %d of %d entities, which counted %d of %d acknowledged writes", r.done, p.entities, got, want)
	}
	fmt.Fprintf(out, "verified %d acknowledged writes (%d more failed); first reads: %v\n", want, p.unsure.Load(), r)
	return nil
}
