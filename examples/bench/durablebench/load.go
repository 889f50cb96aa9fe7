//go:build linux

package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"log"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/examples/internal/cli"
)

const maxCallers = 512

// load is a closed loop: each caller sends its next request as soon as it has a reply.
type load struct {
	op      string
	callers int
}

var shareOfWrites = map[string]float64{"write": 1, "mixed": 0.1, "read": 0}

func (l load) String() string { return fmt.Sprintf("%s/%d", l.op, l.callers) }

func parseLoads(list string, ops []string) (loads []load, err error) {
	for text := range strings.SplitSeq(list, ",") {
		op, number, _ := strings.Cut(text, "/")
		callers, _ := strconv.Atoi(number)
		if !slices.Contains(ops, op) || callers < 1 || callers > maxCallers {
			return nil, cli.Usagef("invalid load %q: want one of %s, a slash, and 1 to %d", text, strings.Join(ops, ", "), maxCallers)
		}
		loads = append(loads, load{op, callers})
	}
	return loads, nil
}

type result struct {
	rate                 float64 // operations per second
	p50, p99, worst      float64 // ms
	serverCPU, callerCPU float64 // µs per operation
	diskBytes, flushes   float64 // per operation, over all replicas
	allocations          float64 // per operation, of all servers
	done, failed         int
}

func (r result) String() string {
	return fmt.Sprintf("%.0f/s, p50 %.1f ms, p99 %.0f ms, max %.0f ms, %.0f µs of CPU and %.0f disk bytes each, %d failed",
		r.rate, r.p50, r.p99, r.worst, r.serverCPU, r.diskBytes, r.failed)
}

func idOf(entity int) string { return "e" + strconv.Itoa(entity) }

// newState returns bytes that no store can compress.
func (s *system) newState() []byte {
	state := make([]byte, 0, s.size+8)
	for len(state) < s.size {
		state = binary.LittleEndian.AppendUint64(state, rand.Uint64())
	}
	return state[:s.size]
}

// fill writes each entity once.
func (s *system) fill(ctx context.Context) (result, error) {
	callers := maxCallers
	if s.spec.hasEntities() {
		callers *= 8 // to save time; this client ignores the number of the caller
	}
	filling, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	r := s.drive(ctx, callers, s.eachEntity(filling), func(caller int, id string) error {
		err := s.await(ctx, func() error { return s.client.write(ctx, caller, id, s.newState()) })
		if err != nil {
			abort(err)
		}
		return err
	})
	log.Printf("filled %s: %v", s.spec, r)
	if r.done < s.entities {
		return r, fmt.Errorf("fill %s: stopped after %d entities: %w", s.spec, r.done, context.Cause(filling))
	}
	return r, nil
}

// eachEntity returns a function that yields every entity once, to any number of goroutines,
// until ctx ends.
func (s *system) eachEntity(ctx context.Context) func() (int, bool) {
	var taken atomic.Int64
	return func() (int, bool) {
		i := int(taken.Add(1)) - 1
		return i, i < s.entities && ctx.Err() == nil
	}
}

// measure runs a load on entities that are chosen uniformly.
func (s *system) measure(ctx context.Context, l load) result {
	defer s.profile(ctx, l)()
	end := sync.OnceValue(func() time.Time { return time.Now().Add(s.duration) })
	writes := shareOfWrites[l.op]
	next := func() (int, bool) { return rand.IntN(s.entities), time.Now().Before(end()) }
	allocated := s.allocations(ctx)
	r := s.drive(ctx, l.callers, next, func(caller int, id string) error {
		if rand.Float64() < writes {
			return s.client.write(ctx, caller, id, s.newState())
		}
		_, err := s.readWhole(ctx, caller, id)
		return err
	})
	r.allocations = (s.allocations(ctx) - allocated) / float64(max(r.done, 1))
	return r
}

func (s *system) readWhole(ctx context.Context, caller int, id string) ([]byte, error) {
	state, err := s.client.read(ctx, caller, id)
	if err == nil && len(state) != s.size {
		err = fmt.Errorf("%s has %d bytes, want %d", id, len(state), s.size)
	}
	return state, err
}

// drive calls op for the entities that next yields, and measures the calls.
func (s *system) drive(ctx context.Context, callers int, next func() (int, bool), op func(caller int, id string) error) result {
	var wg sync.WaitGroup
	var failed atomic.Int64
	latencies := make([][]time.Duration, callers)
	before, began := s.usage(), time.Now()
	for caller := range callers {
		wg.Go(func() {
			for i, ok := next(); ok && ctx.Err() == nil; i, ok = next() {
				asked := time.Now()
				if err := op(caller, idOf(i)); err == nil {
					latencies[caller] = append(latencies[caller], time.Since(asked))
				} else if failed.Add(1) == 1 && ctx.Err() == nil {
					log.Printf("%s: %v", s.spec, err)
				}
			}
		})
	}
	s.awaitCallers(ctx, &wg)
	took, after := time.Since(began), s.usage()
	r := summarize(slices.Concat(latencies...), took, before, after)
	r.failed = int(failed.Load())
	return r
}

// summarize returns the result for the latencies of all successful operations.
func summarize(all []time.Duration, took time.Duration, before, after usage) result {
	if len(all) == 0 {
		return result{}
	}
	slices.Sort(all)
	n := float64(len(all))
	quantile := func(q float64) float64 { return all[int(q*(n-1))].Seconds() * 1e3 }
	return result{
		rate: n / took.Seconds(), p50: quantile(0.5), p99: quantile(0.99), worst: quantile(1),
		serverCPU: (after.serverCPU - before.serverCPU) * 1e6 / n, callerCPU: (after.callerCPU - before.callerCPU) * 1e6 / n,
		diskBytes: (after.diskBytes - before.diskBytes) / n, flushes: (after.flushes - before.flushes) / n,
		done: len(all),
	}
}

// awaitCallers waits for the callers. If ctx ends or a server exits, it kills the servers, since
// some clients would otherwise wait for them forever.
func (s *system) awaitCallers(ctx context.Context, callers *sync.WaitGroup) {
	done := make(chan struct{})
	go func() {
		callers.Wait()
		close(done)
	}()
	for {
		select {
		case <-done:
			return
		case <-time.After(time.Second):
			if ctx.Err() != nil || s.checkServers() != nil {
				s.signalServers()
			}
		}
	}
}
