package main

import (
	"context"
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/examples/internal/cputime"
)

// remoteLine is a line of the remote tables.
type remoteLine struct {
	name    string
	title   string
	asks    int // in flight; 0 is one-way
	payload payload
	batch   int // messages of a batch, or asks of one goroutine
	ratio   float64
	overTCP float64 // times as long as the bare connection, at most
}

func remoteLines() []remoteLine {
	return []remoteLine{
		{"remotetell", "one-way, 64 bytes", 0, smallLoad, 10_000, 3, 0},
		{"remotetell1k", "one-way, 1 KiB", 0, largeLoad, 1_500, 3, 0},
		{"remotetellorder", "one-way, order", 0, anOrder, 1_500, 1, 0},
		{"remoteask", "ask, 64 bytes, 1 in flight", 1, smallLoad, 200, 1.3, 2},
		{"remoteask1k", "ask, 1 KiB, 1 in flight", 1, largeLoad, 200, 1.3, 2},
		{"remoteaskorder", "ask, order, 1 in flight", 1, anOrder, 200, 1.3, 2},
		{"remoteask64", "ask, 64 bytes, 64 in flight", 64, smallLoad, 50, 2, 0},
		{"remoteask641k", "ask, 1 KiB, 64 in flight", 64, largeLoad, 50, 2, 0},
		{"remoteask64order", "ask, order, 64 in flight", 64, anOrder, 50, 1, 0},
	}
}

func (l remoteLine) id() string { return l.name }

// unit is what the value of the line is in: latency where there is one ask at a
// time, else throughput.
func (l remoteLine) unit() string {
	if l.asks == 1 {
		return "µs"
	}
	return "k/s"
}

// usage is the resource usage of a process so far.
type usage struct {
	Allocs uint64
	CPU    time.Duration
}

func currentUsage() usage { return usage{memory().Mallocs, cputime.Used()} }

// doRemote measures between this process and another that it starts.
func (j job) doRemote(ctx context.Context) (result, error) {
	p, err := find("runtime with a network", j.Peer, remotePeers(), remotePeer.id)
	if err != nil {
		return result{}, err
	}
	l, err := find("remote line", j.Workload, remoteLines(), remoteLine.id)
	if err != nil {
		return result{}, err
	}
	id, err := newIdentity()
	if err != nil {
		return result{}, err
	}
	other, err := startFar(ctx, farJob{j.Peer, l.name, l.payload, j.Plan.Profile, l.batch, id})
	if err != nil {
		return result{}, err
	}
	defer other.End()
	n, err := p.dial(ctx, sideConfig{identity: id, payload: l.payload}, other.address)
	if err != nil {
		return result{}, fmt.Errorf("dial: %w", err)
	}
	if err := awaitConnection(ctx, n); err != nil {
		return result{}, err
	}
	stop, err := startProfile(j.Plan.Profile, "near", l.name, p.name)
	if err != nil {
		return result{}, err
	}
	defer stop()
	d := remoteRun{j.Plan, l, n, other}
	if l.asks > 0 {
		return d.askAll(ctx)
	}
	return d.tellAll(ctx)
}

// remoteRun is one remote measurement.
type remoteRun struct {
	plan
	line  remoteLine
	near  near
	other *farProcess
}

// costs makes a result of what both processes spent on ops operations.
func (d remoteRun) costs(ops int, near, nearEnd, far, farEnd usage) result {
	per := func(a, b uint64) float64 { return float64(b-a) / float64(ops) }
	return result{
		NearAllocs: per(near.Allocs, nearEnd.Allocs), FarAllocs: per(far.Allocs, farEnd.Allocs),
		NearCPU: per(uint64(near.CPU), uint64(nearEnd.CPU)), FarCPU: per(uint64(far.CPU), uint64(farEnd.CPU)),
	}
}

// measure warms f up for a tenth of the time, then measures it. f returns its number of operations.
func (d remoteRun) measure(f func(time.Duration) (int, error)) (ops int, took time.Duration, c result, _ error) {
	if _, err := f(d.For / 10); err != nil {
		return 0, 0, c, err
	}
	far, err := d.other.queryUsage(d.Patience)
	if err != nil {
		return 0, 0, c, err
	}
	near, start := currentUsage(), time.Now()
	ops, err = f(d.For)
	if err != nil {
		return 0, 0, c, err
	}
	took = time.Since(start)
	nearEnd := currentUsage()
	farEnd, err := d.other.queryUsage(d.Patience)
	if err != nil {
		return 0, 0, c, err
	}
	return ops, took, d.costs(ops, near, nearEnd, far.Spent, farEnd.Spent), nil
}

// maxBatchesInFlight bounds the batches that are sent and not yet counted. It keeps the connection busy and
// the queues bounded.
const maxBatchesInFlight = 8

// messages builds n messages with different sequence numbers. A runtime may encode them later, so they
// are never modified.
func (d remoteRun) messages(n int) []any {
	list := make([]any, n)
	for i := range list {
		list[i] = d.near.message(uint64(i + 1))
	}
	return list
}

// tellAll measures one goroutine that sends one-way.
func (d remoteRun) tellAll(ctx context.Context) (result, error) {
	loads := d.messages(d.line.batch)
	sent := 0
	ops, took, c, err := d.measure(func(limit time.Duration) (int, error) {
		n := 0
		err := d.near.telling(ctx, func(tell remoteTell) (err error) {
			n, err = d.stream(limit, tell, loads)
			return err
		})
		sent += n
		return n, err
	})
	if err != nil {
		return result{}, err
	}
	c.Value = float64(ops) / took.Seconds() / 1e3
	var want checksum
	for i := range sent {
		want.add(digestOf(loads[i%len(loads)]))
	}
	return c, d.checkDelivery(want)
}

// checkDelivery checks that all messages arrived, and each once.
func (d remoteRun) checkDelivery(want checksum) error {
	time.Sleep(20 * time.Millisecond) // lets duplicates arrive
	l, err := d.other.queryUsage(d.Patience)
	if err == nil && l.Sum != want {
		err = fmt.Errorf("%+v arrived, not %+v", l.Sum, want)
	}
	return err
}

// stream sends batches until limit has passed, and returns when all were counted.
func (d remoteRun) stream(limit time.Duration, tell remoteTell, loads []any) (int, error) {
	start := time.Now()
	sent, counted := 0, 0
	for sent == 0 || time.Since(start) < limit {
		if err := tellBatch(tell, loads); err != nil {
			return 0, err
		}
		sent++
		if sent-counted == maxBatchesInFlight {
			if err := d.awaitBatch(); err != nil {
				return 0, err
			}
			counted++
		}
	}
	for ; counted < sent; counted++ {
		if err := d.awaitBatch(); err != nil {
			return 0, err
		}
	}
	return sent * len(loads), nil
}

func tellBatch(tell remoteTell, loads []any) error {
	for _, m := range loads {
		if err := tell(m); err != nil {
			return err
		}
	}
	return tell(nil)
}

// awaitBatch waits until the far side has one more batch.
func (d remoteRun) awaitBatch() error {
	late := time.NewTimer(d.Patience)
	defer late.Stop()
	select {
	case _, ok := <-d.other.batches:
		if !ok {
			return fmt.Errorf("%w: the far side ended", errLost)
		}
		return nil
	case <-late.C:
		return fmt.Errorf("%w: no batch was complete after %v", errLost, d.Patience)
	}
}

// askAll measures goroutines that each ask sequentially.
func (d remoteRun) askAll(ctx context.Context) (result, error) {
	requests := d.messages(d.line.asks * d.line.batch)
	var times []time.Duration
	ops, took, c, err := d.measure(func(limit time.Duration) (int, error) {
		var err error
		times, err = d.askFor(ctx, limit, requests)
		return len(times), err
	})
	if err != nil {
		return result{}, err
	}
	slices.Sort(times)
	at := func(q float64) float64 {
		return float64(times[int(q*float64(len(times)-1))].Nanoseconds()) / 1e3
	}
	c.P50, c.P99 = at(0.5), at(0.99)
	c.Value = float64(ops) / took.Seconds() / 1e3
	if d.line.asks == 1 {
		c.Value = c.P50
	}
	return c, nil
}

// askFor asks until limit has passed, and returns how long each ask took. Each caller repeats its own
// batch of the requests.
func (d remoteRun) askFor(ctx context.Context, limit time.Duration, requests []any) ([]time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, limit+d.Patience)
	defer cancel()
	start := time.Now()
	var mu sync.Mutex
	var all []time.Duration
	var callers atomic.Int64
	err := d.near.asking(ctx, d.line.asks, func(ask remoteAsk) error {
		times := make([]time.Duration, 0, 1<<14)
		own := requests[int(callers.Add(1)-1)*d.line.batch:][:d.line.batch]
		for time.Since(start) < limit || len(times) == 0 {
			for _, m := range own {
				want := digestOf(m)
				asked := time.Now()
				got, err := ask(m)
				if err != nil {
					return err
				}
				if got != want {
					return fmt.Errorf("the reply has the digest %+v, not %+v", got, want)
				}
				times = append(times, time.Since(asked))
			}
		}
		mu.Lock()
		defer mu.Unlock()
		all = append(all, times...)
		return nil
	})
	return all, err
}

// decodingAllocs returns the allocations for decoding one message, which no receiver can avoid.
func decodingAllocs(p payload) float64 {
	const n = 1000
	m := p.protobuf(1)
	raw, err := proto.Marshal(m)
	if err != nil {
		return 0
	}
	before := memory().Mallocs
	for range n {
		if err := proto.Unmarshal(raw, m.ProtoReflect().New().Interface()); err != nil {
			return 0
		}
	}
	return math.Round(float64(memory().Mallocs-before) / n)
}
