package shards

import (
	"context"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/slots"
)

// showHandoff keeps asking entities while a fourth node joins and leaves. It prints the longest gap
// between replies of those that moved. Those that stayed show the machine's noise.
func showHandoff(ctx context.Context, cfg config, out io.Writer) error {
	p := new(pauses)
	c := &cluster{cfg: cfg, kind: kindOf(100, p)}
	defer c.close()
	if err := c.form(ctx, 3); err != nil {
		return err
	}
	const probes = 32
	list := make([]*probe, probes)
	ctx, cancel := context.WithCancel(ctx)
	var asking sync.WaitGroup
	defer asking.Wait()
	defer cancel()
	for i := range list {
		list[i] = &probe{id: fmt.Sprint("probe", i), from: c.nodes[i%3]}
		asking.Go(func() { list[i].run(ctx, c) })
	}
	var gaps, stayed []time.Duration // of entities that moved, and of those that stayed
	for round := 0; len(gaps) < cfg.n; round++ {
		before := c.homes()
		for _, o := range list {
			o.reset()
		}
		if round%2 == 0 {
			if _, err := c.start(ctx); err != nil {
				return err
			}
		} else if err := c.stop(ctx); err != nil {
			return err
		}
		if err := c.settle(ctx); err != nil {
			return err
		}
		time.Sleep(100 * time.Millisecond) // the last answers
		after := c.homes()
		for _, o := range list {
			if slot := slots.Of(o.id); before[slot] != after[slot] {
				gaps = append(gaps, o.longest())
			} else {
				stayed = append(stayed, o.longest())
			}
		}
	}
	lost := 0
	for _, o := range list {
		lost += o.faults()
	}
	fmt.Fprintf(out, "%d planned hand-overs: a caller's longest gap %s; %d of 50 ms or more\n", len(gaps), formatQuantiles(gaps), countLongGaps(gaps))
	fmt.Fprintf(out, "entities that did not move, during the same periods: %s\n", formatQuantiles(stayed))
	fmt.Fprintf(out, "from the last message on the old node to the first on the new one: %s\n", formatQuantiles(p.take()))
	fmt.Fprintf(out, "asks that failed or returned an unexpected sum: %d\n", lost)
	if lost > 0 {
		return fmt.Errorf("%d asks failed or returned a wrong result", lost)
	}
	return nil
}

// countLongGaps counts the gaps of 50 ms or more.
func countLongGaps(gaps []time.Duration) (n int) {
	for _, g := range gaps {
		if g >= 50*time.Millisecond {
			n++
		}
	}
	return n
}

// probe asks one entity, one ask at a time.
type probe struct {
	id   string
	from *clusterd.Node

	mu     sync.Mutex
	last   time.Time
	maxGap time.Duration
	bad    int
}

func (o *probe) run(ctx context.Context, c *cluster) {
	ticker := time.NewTicker(2 * time.Millisecond)
	defer ticker.Stop()
	for next := int64(1); ; next++ {
		select {
		case <-ticker.C:
		case <-ctx.Done():
			return
		}
		sum, err := c.ask(ctx, o.from, o.id, 1)
		if ctx.Err() != nil {
			return
		}
		o.answered(err == nil && sum == next)
		if err == nil {
			next = sum
		}
	}
}

func (o *probe) answered(ok bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	now := time.Now()
	if !ok {
		o.bad++
	}
	o.maxGap = max(o.maxGap, now.Sub(o.last))
	o.last = now
}

func (o *probe) reset() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.last, o.maxGap = time.Now(), 0
}

func (o *probe) longest() time.Duration {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.maxGap
}

func (o *probe) faults() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.bad
}
