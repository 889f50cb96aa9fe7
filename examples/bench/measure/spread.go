package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"runtime"
	"strconv"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/examples/bench/measure/quantile"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/cputime"
	"github.com/pando-go/pando/examples/internal/launcher"
)

const spreadAbout = `spread starts a cluster of processes and prints how long a change to a replicated map,
or a new topic subscription, takes to reach all of them. With -entries, it also prints the
memory used per entry, how long a new node takes to copy the entries, and the latency of
changes during the copy.

Example:
  measure spread -nodes 5 -n 1000
`

// spread holds the command's flags.
type spread struct {
	nodes int
	n     int
	every time.Duration
	fill  int
}

// watcherEnv is the environment variable that passes a watcher to a subprocess.
const watcherEnv = "PANDO_SPREAD_WATCHER"

// watcher configures a subprocess.
type watcher struct {
	Seed   string // the address of the first node
	Copies int    // how many entries it waits for, in place of changes
}

// What the processes share: the changes that are measured, and when each node has seen
// each of them, in nanoseconds since 1970.
var (
	spreadChanges = replicated.NewMap[int]("changes")
	spreadSeen    = replicated.NewMap[map[string][]int64]("seen")
)

func spreadTopic(i int) pubsub.Topic[string] {
	return pubsub.NewTopic[string]("topic " + strconv.Itoa(i))
}

func spreadMain(ctx context.Context, args []string, out, errs io.Writer) error {
	var o spread
	f := cli.Flags("measure spread", spreadAbout, errs)
	f.IntVar(&o.nodes, "nodes", 5, "number of nodes, each in its own process")
	f.IntVar(&o.n, "n", 1000, "number of changes and of subscriptions")
	f.DurationVar(&o.every, "every", 15*time.Millisecond, "interval between operations")
	f.IntVar(&o.fill, "entries", 0, "number of entries for a new node to copy; 0 skips this measurement")
	if err := cli.Parse(f, args); err != nil {
		return err
	}
	switch {
	case o.nodes < 2 || o.nodes > 50:
		return cli.Usagef("-nodes %d: want 2 to 50", o.nodes)
	case o.fill < 0:
		return cli.Usagef("-entries %d: want 0 or more", o.fill)
	case o.n < 1:
		return cli.Usagef("-n %d: want 1 or more", o.n)
	}
	if text := os.Getenv(watcherEnv); text != "" {
		return o.watch(launcher.UntilEOF(ctx, os.Stdin), text)
	}
	return o.run(ctx, out, errs)
}

func (o *spread) start(ctx context.Context, address, seed string) (*clusterd.Node, error) {
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "spread", Listen: address, Seeds: []string{seed}, Logger: slog.New(slog.DiscardHandler),
		Services: []clusterd.Service{replicated.Host(), pubsub.Host()},
	})
	if err != nil {
		return nil, err
	}
	return node, node.Ready(ctx)
}

// run measures from the first node.
func (o *spread) run(ctx context.Context, out, errs io.Writer) error {
	free, err := launcher.FreeAddresses(1)
	if err != nil {
		return err
	}
	seed := free[0]
	node, err := o.start(ctx, seed, seed)
	if err != nil {
		return err
	}
	defer node.Close()
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	var others []*launcher.Part
	defer func() {
		for _, p := range others {
			_ = p.Kill() // it may have ended
		}
	}()
	add := func(copies int) error {
		p, err := launcher.StartPart(ctx, watcherEnv, watcher{seed, copies}, errs)
		if err == nil {
			others = append(others, p)
		}
		return err
	}
	for range o.nodes - 1 {
		if err := add(0); err != nil {
			return err
		}
	}
	for len(node.View().Members) < o.nodes || !node.View().Converged {
		if err := pause(ctx, 50*time.Millisecond); err != nil {
			return err
		}
	}
	if err := pause(ctx, 3*time.Second); err != nil { // until the processes have settled
		return err
	}
	if err := o.measure(ctx, node, out); err != nil || o.fill == 0 {
		return err
	}
	return o.measureCatchUp(ctx, node, add, out)
}

var (
	spreadEntries = replicated.NewMap[string]("entries")
	spreadTicks   = replicated.NewMap[int]("ticks")
)

// measureCatchUp measures how a new node copies many entries.
func (o *spread) measureCatchUp(ctx context.Context, node *clusterd.Node, add func(copies int) error, out io.Writer) error {
	entries, tick := spreadEntries.At(node), spreadTicks.At(node)
	before, began := heap(), time.Now()
	for i := range o.fill {
		if err := entries.Set("key "+strconv.Itoa(i), "12345678"); err != nil {
			return err
		}
	}
	written := time.Since(began)
	if err := tick.SetAt(ctx, replicated.All, "written", 1); err != nil {
		return err
	}
	fmt.Fprintf(out, "%d entries written after %v, known to all after %v, %d bytes each\n",
		o.fill, written.Round(time.Millisecond), time.Since(began).Round(time.Millisecond), (heap()-before)/uint64(o.fill))
	if err := o.measureIdle(ctx, node, out); err != nil {
		return err
	}
	began = time.Now()
	if err := add(o.fill); err != nil {
		return err
	}
	var took []time.Duration
	for i := 0; ; i++ {
		if _, copied := tick.Get("copied"); copied {
			break
		}
		at := time.Now()
		if err := errors.Join(tick.SetAt(ctx, replicated.Quorum, "tick", i), pause(ctx, 10*time.Millisecond)); err != nil {
			return err
		}
		took = append(took, time.Since(at)-10*time.Millisecond)
	}
	fmt.Fprintf(out, "a fresh node had all of them %v after its start; meanwhile most members had a change after p50 %v, p99 %v\n",
		time.Since(began).Round(time.Millisecond), quantile.Of(took, 0.5).Round(10*time.Microsecond), quantile.Of(took, 0.99).Round(10*time.Microsecond))
	return nil
}

// measureIdle prints the traffic and CPU time of an idle node.
func (o *spread) measureIdle(ctx context.Context, node *clusterd.Node, out io.Writer) error {
	const rest = 10 * time.Second
	if err := pause(ctx, rest/2); err != nil {
		return err
	}
	sent, used := node.TransportStats().SentBytes, cputime.Used()
	if err := pause(ctx, rest); err != nil {
		return err
	}
	fmt.Fprintf(out, "an idle node sends %d bytes per second, and uses %v of CPU\n",
		(node.TransportStats().SentBytes-sent)/uint64(rest/time.Second), ((cputime.Used() - used) / 10).Round(10*time.Microsecond))
	return nil
}

func heap() uint64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

func (o *spread) measure(ctx context.Context, node *clusterd.Node, out io.Writer) error {
	who, err := actor.Spawn(node.System(), "", actor.Func(func(*actor.Context[string], string) error { return nil }))
	if err != nil {
		return err
	}
	for _, part := range []struct {
		name string
		do   func(i int) error
	}{
		{"Set", func(i int) error { return spreadChanges.At(node).Set(strconv.Itoa(i), i) }},
		{"Subscribe", func(i int) error { return spreadTopic(i).Subscribe(node, who) }},
	} {
		began := make([]time.Time, o.n)
		for i := range o.n {
			began[i] = time.Now()
			if err := errors.Join(part.do(i), pause(ctx, o.every)); err != nil {
				return err
			}
		}
		took, err := o.collect(ctx, node, part.name, began)
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "from %s to known on all %d nodes, %d times: p50 %v, p99 %v\n", part.name, o.nodes, o.n,
			quantile.Of(took, 0.5).Round(10*time.Microsecond), quantile.Of(took, 0.99).Round(10*time.Microsecond))
	}
	return nil
}

// collect waits for what the others have seen.
func (o *spread) collect(ctx context.Context, node *clusterd.Node, name string, began []time.Time) ([]time.Duration, error) {
	took, nodes := make([]time.Duration, o.n), 0
	for ch := range spreadSeen.At(node).Changes(ctx) {
		seen, ok := ch.Value[name]
		if !ok {
			continue
		}
		for i, at := range seen {
			took[i] = max(took[i], time.Unix(0, at).Sub(began[i]))
		}
		nodes++
		if nodes == o.nodes-1 {
			return took, nil
		}
	}
	return nil, ctx.Err()
}

// watch runs in the subprocesses and records when changes arrive.
func (o *spread) watch(ctx context.Context, text string) error {
	var w watcher
	if err := json.Unmarshal([]byte(text), &w); err != nil {
		return err
	}
	node, err := o.start(ctx, "127.0.0.1:0", w.Seed)
	if err != nil {
		return err
	}
	defer node.Close()
	if w.Copies > 0 {
		return w.copy(ctx, node)
	}
	sets, seen := make([]int64, o.n), 0
	for ch := range spreadChanges.At(node).Changes(ctx) {
		sets[ch.Value] = time.Now().UnixNano()
		seen++
		if seen == o.n {
			break
		}
	}
	address := node.Self().Address
	if err := spreadSeen.At(node).Set("Set "+address, map[string][]int64{"Set": sets}); err != nil {
		return err
	}
	subscribed := make([]int64, o.n)
	for i := range subscribed {
		for subscribed[i] == 0 {
			for range spreadTopic(i).Members(node) {
				subscribed[i] = time.Now().UnixNano()
			}
			if err := pause(ctx, 200*time.Microsecond); err != nil {
				return err
			}
		}
	}
	if err := spreadSeen.At(node).Set("Subscribe "+address, map[string][]int64{"Subscribe": subscribed}); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}

// copy runs on the new node and waits for all entries.
func (w *watcher) copy(ctx context.Context, node *clusterd.Node) error {
	has := 0
	for range spreadEntries.At(node).Changes(ctx) {
		has++
		if has == w.Copies {
			break
		}
	}
	if err := spreadTicks.At(node).Set("copied", 1); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
