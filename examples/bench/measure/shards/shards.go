// Package shards measures sharded entities on one machine: nodes in one process that
// talk over loopback sockets, so that a pause is the time between two readings of one
// clock. What it prints is quoted in examples/bench/measure/README.md.
package shards

import (
	"context"
	"io"
	"runtime"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/examples/internal/cli"
)

// config holds the flags.
type config struct {
	show     string
	n        int // hand-offs to observe
	entities int
	state    int // bytes of an entity's state
	moves    int // sharding.Settings.Moves
	profile  string
	heap     string        // file for a profile of the memory
	timing   engine.Timing // zero = Fast
}

const about = `shards measures sharded entities on several nodes in one process, over loopback sockets.
It fails if an ask fails or returns an unexpected sum.

Examples:
  measure shards -show handover -n 100
  measure shards -show join -entities 56000
  measure shards -show join -entities 1000000 -state 16
  measure shards -show ask
  measure shards -show idle -entities 100000
`

// Main is the command.
func Main(ctx context.Context, args []string, out, errs io.Writer) error {
	var cfg config
	f := cli.Flags("measure shards", about, errs)
	f.StringVar(&cfg.show, "show", "handover", "scenario: handover, join, ask or idle")
	f.IntVar(&cfg.n, "n", 100, "handover: minimum number of hand-overs to observe")
	f.IntVar(&cfg.entities, "entities", 56000, "join, idle: how many entities run")
	f.IntVar(&cfg.state, "state", 100, "join: state size per entity, in bytes")
	f.IntVar(&cfg.moves, "moves", 0, "number of slots that a node hands over concurrently; 0 selects the default")
	f.StringVar(&cfg.profile, "cpuprofile", "", "join: write a CPU profile to this file, starting when the fourth node starts")
	f.StringVar(&cfg.heap, "memprofile", "", "idle: write a memory profile to this file")
	if err := cli.Parse(f, args, "n", "entities"); err != nil {
		return err
	}
	if cfg.entities < minEntities {
		return cli.Usagef("-entities %d: it must be at least %d", cfg.entities, minEntities)
	}
	if cfg.heap != "" {
		runtime.MemProfileRate = 4096 // it counts from the start
	}
	return run(ctx, cfg, out)
}

// minEntities gives each client some entities, and exceeds the 64 that start before memory is
// measured.
const minEntities = 100

func run(ctx context.Context, cfg config, out io.Writer) error {
	shows := map[string]func(context.Context, config, io.Writer) error{
		"handover": showHandoff, "join": showJoin, "ask": showAsk, "idle": showIdle,
	}
	show, ok := shows[cfg.show]
	if !ok {
		return cli.Usagef("-show %q: want handover, join, ask or idle", cfg.show)
	}
	return show(ctx, cfg, out)
}
