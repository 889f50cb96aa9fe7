//go:build linux

package main

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pando-go/pando/examples/bench/durablebench/internal/workload"
	"github.com/pando-go/pando/examples/internal/cli"
)

const about = `Usage: durablebench [flags]

Compares Pando with replicated stores, or with libraries for durable work.
All processes run on 127.0.0.1.

Stores, with the programs that they need on PATH, and their options. Each has
three replicas. Their loads are write, read and mixed (10% writes).
  pando      store=pebble|memory, shards=N, memorylimit=SIZE, exe=PATH
  typed      store=pebble|memory, shards=N, exe=PATH
  ring       store=pebble|memory, exe=PATH
  etcd       (etcd)
  postgres   (postgres, initdb)
  redis      (redis-server)
  nats       (nats-server) sync=always|DURATION

Applications, whose callers run in their own process. Their loads are add, hot,
keyed, hotkeyed, transfer, flow and timers.
  app        typed entities: store=pebble|postgres, nodes=1|3, shards=N, exe=PATH
  dbos       (postgres, initdb) connections=N
  river      (postgres, initdb) connections=N

Examples:
  durablebench -system dbos -system app,store=postgres -n 10000
  durablebench -system etcd -system pando -system pando,shards=16
  durablebench -growth -n 1000000 -size 1024`

// options holds the command line.
type options struct {
	entities, size      int
	rounds, warmup      int
	duration            time.Duration
	loads               []load
	systems             []spec
	skipMissing         bool // no system was named, so peers that are not installed are skipped
	growth, restart     bool
	parentDir, profiles string
}

// A state holds a counter, and must be small enough for the default limits of every peer.
const minSize, maxSize = 8, 512 << 10

// The default loads.
const (
	storeLoads       = "write/1,write/64,write/512,read/1,read/64"
	applicationLoads = "add/1,add/64,hot/64,keyed/1,keyed/64,hotkeyed/64,transfer/1,transfer/64,flow/1,flow/64"
)

func parseOptions(args []string, stderr io.Writer) (*options, error) {
	o := new(options)
	f := cli.Flags("durablebench", about, stderr)
	f.IntVar(&o.entities, "n", 100_000, "number of entities")
	f.IntVar(&o.size, "size", 200, "bytes per entity")
	f.IntVar(&o.rounds, "rounds", 5, "number of rounds; the systems take turns in each")
	f.IntVar(&o.warmup, "warmup", 0, "number of further rounds that come first and are not counted")
	f.BoolVar(&o.restart, "restart", false, "after the loads, print the memory and the restart time of pando, typed and ring")
	f.DurationVar(&o.duration, "d", 3*time.Second, "length of one measurement")
	f.BoolVar(&o.growth, "growth", false, "measure memory, disk, a restart and a new node, for pando, typed or ring")
	f.StringVar(&o.parentDir, "dir", "", "`directory` for the data (default: the temporary directory)")
	f.StringVar(&o.profiles, "profiles", "", "`directory` for CPU and heap profiles of each Pando cluster's first node")
	loads := f.String("loads", storeLoads, "`list` of LOAD/CALLERS; for applications the default is "+applicationLoads)
	f.Func("system", "system to measure, as `name[,option=value...]`; repeatable, and ratios refer to the first (default: pando and all installed peers)", func(text string) error {
		sp, err := parseSpec(text)
		o.systems = append(o.systems, sp)
		return err
	})
	err := cli.Parse(f, args, "n", "rounds", "d")
	if err != nil {
		return nil, err
	}
	switch {
	case o.size < minSize || o.size > maxSize:
		return nil, cli.Usagef("-size must be between %d and %d", minSize, maxSize)
	case o.warmup < 0:
		return nil, cli.Usagef("-warmup must not be negative")
	case slices.ContainsFunc(o.systems, func(sp spec) bool { return sp.isApplication() != o.systems[0].isApplication() }):
		return nil, cli.Usagef("stores and applications have different loads: compare them in separate runs")
	case len(o.systems) == 0:
		o.skipMissing = true
		for _, name := range []string{"pando", "etcd", "postgres", "redis", "nats"} {
			o.systems = append(o.systems, spec{text: name, name: name})
		}
	case o.growth && (len(o.systems) > 1 || !o.systems[0].isPando() || o.systems[0].store == "memory"):
		return nil, cli.Usagef("-growth takes one system: pando, typed or ring, with a store on disk")
	}
	ops := slices.Sorted(maps.Keys(shareOfWrites))
	if o.systems[0].isApplication() {
		ops = workload.Loads
		if *loads == storeLoads {
			*loads = applicationLoads
		}
	}
	o.loads, err = parseLoads(*loads, ops)
	return o, err
}

// spec is a system and its options, such as "pando,shards=16". A zero option means its default.
type spec struct {
	text, name    string
	store         string // a key of stores, or postgres
	exe           string // another build of this program, to run the servers
	shards, nodes int
	connections   int
	memoryLimit   cli.Size
	sync          string // the sync_interval of NATS
}

func (sp spec) String() string { return sp.text }

func (sp spec) hasEntities() bool { return sp.name == "pando" || sp.name == "typed" }

func (sp spec) isPando() bool { return sp.hasEntities() || sp.name == "ring" }

func (sp spec) isApplication() bool {
	return sp.name == "app" || sp.name == "dbos" || sp.name == "river"
}

func parseSpec(text string) (spec, error) {
	parts := strings.Split(text, ",")
	sp := spec{text: text, name: parts[0]}
	if starters[sp.name] == nil {
		return sp, fmt.Errorf("unknown system %q", sp.name)
	}
	for _, option := range parts[1:] {
		key, value, _ := strings.Cut(option, "=")
		if err := sp.set(key, value); err != nil {
			return sp, fmt.Errorf("option %q: %w", key, err)
		}
	}
	return sp, nil
}

func (sp *spec) set(key, value string) (err error) {
	switch {
	case key == "store" && sp.isPando():
		sp.store = value
		if stores[value] == nil {
			err = fmt.Errorf("unknown store %q", value)
		}
	case key == "store" && sp.name == "app":
		sp.store = value
		if value != "pebble" && value != "postgres" {
			err = fmt.Errorf("unknown store %q", value)
		}
	case key == "nodes" && sp.name == "app":
		sp.nodes, _ = strconv.Atoi(value)
		if sp.nodes != 1 && sp.nodes != 3 {
			err = fmt.Errorf("got %q, want 1 or 3", value)
		}
	case key == "connections" && (sp.name == "dbos" || sp.name == "river"):
		sp.connections, err = strconv.Atoi(value)
	case key == "exe" && (sp.isPando() || sp.name == "app"):
		sp.exe = value
	case key == "shards" && (sp.hasEntities() || sp.name == "app"):
		sp.shards, err = strconv.Atoi(value)
	case key == "memorylimit" && sp.name == "pando":
		err = sp.memoryLimit.Set(value)
	case key == "sync" && sp.name == "nats":
		sp.sync = value
		if value != "always" {
			_, err = time.ParseDuration(value)
		}
	default:
		err = fmt.Errorf("not supported by %s", sp.name)
	}
	return err
}
