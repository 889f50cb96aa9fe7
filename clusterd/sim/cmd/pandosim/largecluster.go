package main

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/membership/sim"
	"github.com/pando-go/pando/clusterd/internal/membership/wire"
)

// The phases of a large cluster's run: the limit for forming or for one more join, the time for
// gossip to die down, and the time for which the idle cluster is measured.
const (
	settleTimeout = 2 * time.Minute
	quiesceTime   = 30 * time.Second
	idleTime      = 10 * time.Second
)

// watchedNodes is how many nodes of a very large cluster have their member lists checked. Each
// takes some 400 bytes for each member.
const watchedNodes = 32

// memoryLimit is the soft limit of the heap, in bytes. The live heap is smaller, and the process
// should stay below 4 GiB.
const memoryLimit = 3700 << 20

// largeProgressInterval is the time between progress lines while a large cluster forms.
const largeProgressInterval = time.Minute

// runLargeCluster forms a large cluster through three seeds, all nodes at once or some at a
// time, watches it at rest and lets one more node join. Links take 1 to 5 ms and lose 1 %.
func (o options) runLargeCluster(out io.Writer, cfg sim.Config) error {
	if o.batch < 0 {
		return fmt.Errorf("pandosim: -batch %d, want how many nodes start at a time, or 0 for all", o.batch)
	}
	debug.SetMemoryLimit(memoryLimit)
	timing := engine.Lan()
	timing.Gossip = o.interval
	watch := 0
	if o.largeCluster > 200 {
		watch = max(64, o.largeCluster/watchedNodes)
	}
	s := sim.New(sim.Config{
		Seed:   max(o.seed, 1),
		Seeds:  []int{1, 2, 3},
		Timing: timing,
		Link:   sim.Link{Min: time.Millisecond, Max: 5 * time.Millisecond, Loss: 0.01},
		Watch:  watch,

		MaxMessage: o.message,
		Without:    cfg.Without,
	})
	l := meter{sim: s, nodes: o.largeCluster, out: out}
	if o.message > 0 {
		s.MeasurePackets(l.size)
		defer func() { fmt.Fprintf(out, "the largest message had %d bytes: %s\n", l.largestSize, l.largestType) }()
	}
	for id := 1; id <= o.largeCluster; id++ {
		s.Start(id)
		if id == o.largeCluster || o.batch > 0 && id%o.batch == 0 {
			l.nodes = id
			if err := l.settle("formed"); err != nil {
				return err
			}
		}
	}
	s.Run(quiesceTime)
	l.begin()
	s.Run(idleTime)
	l.print("at rest for")
	l.begin()
	s.MeasurePackets(l.size) // encodes every packet
	s.Run(idleTime / 5)
	if o.message == 0 {
		s.MeasurePackets(nil)
	}
	l.print("weighed at rest for")
	s.Start(o.largeCluster + 1)
	if err := l.settle("one more joined after"); err != nil {
		return err
	}
	return s.Err()
}

// size returns the encoded size of a packet, and records the largest packet.
func (l *meter) size(p *core.Packet) int {
	b, err := wire.Append(l.scratch[:0], p)
	if err != nil {
		return 0
	}
	l.scratch = b
	if len(b) > l.largestSize {
		l.largestSize, l.largestType = len(b), "of the join machine"
		if p.Engine != nil {
			l.largestType = fmt.Sprintf("%T", p.Engine.Body)
		}
	}
	return len(b)
}

// meter measures one phase of a simulation.
type meter struct {
	sim         *sim.Sim
	nodes       int
	out         io.Writer
	began       time.Time
	busy        time.Duration // processor time so far
	at          time.Duration
	events      uint64
	packets     uint64
	bytes       uint64
	scratch     []byte
	largestSize int    // bytes of the largest packet
	largestType string // the type of that packet
}

func (l *meter) begin() {
	l.began, l.at, l.busy = time.Now(), l.sim.Now(), processorTime()
	l.events, l.packets, l.bytes = l.sim.Events(), l.sim.Packets(), l.sim.Bytes()
}

// settle runs until everybody is up and converged.
func (l *meter) settle(what string) error {
	l.begin()
	const step = 100 * time.Millisecond
	printedAt := l.began
	for end := l.at + settleTimeout; l.sim.Now() < end && l.sim.Err() == nil; {
		if l.sim.Settle(step) {
			l.print(what)
			return nil
		}
		if time.Since(printedAt) > largeProgressInterval {
			printedAt = time.Now()
			fmt.Fprintf(os.Stderr, "after %v: %.1f s simulated, %d events; %s\n",
				printedAt.Sub(l.began).Round(time.Second), (l.sim.Now() - l.at).Seconds(), l.sim.Events()-l.events, l.sim.WhyNotCalm())
		}
	}
	return cmp.Or(l.sim.Err(), fmt.Errorf("%d nodes were not calm after %v: %s", l.nodes, settleTimeout, l.sim.WhyNotCalm()))
}

// print prints the phase's simulated and real duration, its traffic and its memory use.
func (l *meter) print(what string) {
	real := time.Since(l.began)
	simulated := l.sim.Now() - l.at
	busy := processorTime() - l.busy
	perNode := 1 / float64(l.nodes) / simulated.Seconds()
	runtime.GC() // so that HeapAlloc counts only live memory
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	fmt.Fprintf(l.out, "%d nodes %s %.1f s: %.1f messages and %.0f bytes a node and second; %v real, %.0f times real time, %.0f times processor time, %d events, live heap %d MiB, %.0f bytes a pair of nodes, peak memory %d MiB\n",
		l.nodes, what, simulated.Seconds(),
		float64(l.sim.Packets()-l.packets)*perNode, float64(l.sim.Bytes()-l.bytes)*perNode,
		real.Round(time.Millisecond), simulated.Seconds()/real.Seconds(), simulated.Seconds()/busy.Seconds(), l.sim.Events()-l.events,
		m.HeapAlloc>>20, float64(m.HeapAlloc)/float64(l.nodes*l.nodes), peakMemory()>>20)
}
