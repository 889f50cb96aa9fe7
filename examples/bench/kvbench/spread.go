package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/tidwall/redcon"
	"golang.org/x/sync/errgroup"

	"github.com/pando-go/pando/clusterd/slots"
)

// redis-benchmark --cluster gives all keys of a node one hash tag, so they share a slot. This file
// is the same load without the tag.

// replyTimeout is how long a pipeline may take.
const replyTimeout = 30 * time.Second

// primary is a node and the keys that it serves.
type primary struct {
	address string
	keys    [][]byte
}

// spreadLoad returns the load for a cluster, once no slot has moved for a second.
func spreadLoad(ctx context.Context, cfg config, address string) (func(r row, n int) (result, error), error) {
	var all []*primary
	err := retry(ctx, func() error {
		time.Sleep(time.Second)
		nodes, err := ask(ctx, address, "cluster", "nodes")
		if err != nil {
			return fmt.Errorf("cluster nodes: %w", err)
		}
		before := all
		if all, err = assignKeys(nodes, cfg.keys); err == nil && !reflect.DeepEqual(all, before) {
			return errors.New("not ready: slots are moving")
		}
		return err
	})
	return func(r row, n int) (result, error) { return sendRequests(ctx, cfg, all, r, n) }, err
}

// sendRequests sends n requests. Any error reply ends it, since a refused request would count as a
// quick one.
func sendRequests(ctx context.Context, cfg config, all []*primary, r row, n int) (result, error) {
	var left atomic.Int64
	left.Store(int64(n))
	latencies, begun := make([][]time.Duration, cfg.clients), time.Now()
	clients, ctx := errgroup.WithContext(ctx)
	for i := range cfg.clients {
		clients.Go(func() (err error) {
			latencies[i], err = all[i%len(all)].load(ctx, r, make([]byte, cfg.size), &left)
			return err
		})
	}
	if err := clients.Wait(); err != nil {
		return result{}, err
	}
	took, sorted := time.Since(begun), slices.Concat(latencies...)
	slices.Sort(sorted)
	ms := func(percentile int) float64 { return 1000 * sorted[len(sorted)*percentile/100].Seconds() }
	return result{rate: float64(n) / took.Seconds(), p50: ms(50), p99: ms(99)}, nil
}

// assignKeys makes n keys and sorts them by their primaries. nodes is the reply to CLUSTER NODES.
func assignKeys(nodes string, n int) (all []*primary, _ error) {
	var owners [slots.Count]*primary
	for line := range strings.Lines(nodes) {
		fields := strings.Fields(line)
		if len(fields) <= 8 {
			continue // it has no slots
		}
		p := new(primary)
		p.address, _, _ = strings.Cut(fields[1], "@")
		for _, span := range fields[8:] {
			var first, last uint
			parsed, _ := fmt.Sscanf(span, "%d-%d", &first, &last) // or a single slot
			for s := first; parsed > 0 && s <= min(max(first, last), slots.Count-1); s++ {
				owners[s] = p
			}
		}
	}
	for i := range n {
		key := fmt.Sprintf("key:%012d", i)
		p := owners[slots.Of(key)]
		if p == nil {
			return nil, fmt.Errorf("no node serves slot %d", slots.Of(key))
		}
		p.keys = append(p.keys, []byte(key))
		if len(p.keys) == 1 {
			all = append(all, p)
		}
	}
	return all, nil
}

// load is one connection. It sends pipelines while requests are left, and returns how long each took.
func (p *primary) load(ctx context.Context, r row, value []byte, left *atomic.Int64) (latencies []time.Duration, _ error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", p.address)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	var out []byte
	in, words := bufio.NewReader(conn), [][]byte{[]byte(r.command), nil}
	if r.command == "SET" {
		words = append(words, value)
	}
	for {
		n := r.pipeline + min(int(left.Add(-int64(r.pipeline))), 0)
		if n <= 0 {
			return latencies, nil
		}
		out = out[:0]
		for range n {
			words[1] = p.keys[rand.N(len(p.keys))]
			out = redcon.AppendArray(out, len(words))
			for _, word := range words {
				out = redcon.AppendBulk(out, word)
			}
		}
		sent := time.Now()
		_ = conn.SetDeadline(sent.Add(replyTimeout)) // if it is closed, Write says so
		for _, err = conn.Write(out); n > 0 && err == nil; n-- {
			err = skipReply(in)
		}
		if err != nil {
			return nil, fmt.Errorf("%s at %s: %w", r.command, p.address, err)
		}
		latencies = append(latencies, time.Since(sent))
	}
}

// skipReply reads the reply to a SET or GET that has succeeded.
func skipReply(in *bufio.Reader) error {
	line, err := in.ReadSlice('\n')
	if err != nil || line[0] == '+' {
		return err
	}
	size, err := strconv.Atoi(strings.TrimSpace(string(line[1:])))
	if err != nil || line[0] != '$' {
		return fmt.Errorf("unexpected reply %q", line)
	}
	if size >= 0 {
		_, err = in.Discard(size + len("\r\n"))
	}
	return err
}
