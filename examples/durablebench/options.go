//go:build linux

package main

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/pando-go/pando/examples/internal/cli"
)

const about = `Usage: durablebench [flags]

Measures durable entities under evenly spread load, and compares them with other
replicated stores. Each system runs as three processes on 127.0.0.1.

Systems, with the programs that they need on PATH, and their options:
  pando      store=pebble|bolt|memory, shards=N, memorylimit=SIZE, exe=PATH
  ring       store=pebble|bolt|memory, exe=PATH
  etcd       (etcd)
  postgres   (postgres, initdb)
  redis      (redis-server)
  nats       (nats-server) sync=always|DURATION

Examples:
  durablebench -system etcd -system pando -system pando,shards=16
  durablebench -growth -n 1000000 -size 1024`

// options holds the command line.
type options struct {
	entities, size, rounds int
	duration               time.Duration
	loads                  []load
	systems                []spec
	skipMissing            bool // no system was named, so peers that are not installed are skipped
	growth                 bool
	parentDir, profiles    string
}

// A state holds a counter, and must be small enough for the default limits of every peer.
const minSize, maxSize = 8, 512 << 10

func parseOptions(args []string, stderr io.Writer) (*options, error) {
	o := new(options)
	f := cli.Flags("durablebench", about, stderr)
	f.IntVar(&o.entities, "n", 100_000, "number of entities")
	f.IntVar(&o.size, "size", 200, "bytes per entity")
	f.IntVar(&o.rounds, "rounds", 5, "number of rounds; the systems take turns in each")
	f.DurationVar(&o.duration, "d", 3*time.Second, "length of one measurement")
	f.BoolVar(&o.growth, "growth", false, "measure memory, disk, a restart and a new node, for pando or ring")
	f.StringVar(&o.parentDir, "dir", "", "`directory` for the data (default: the temporary directory)")
	f.StringVar(&o.profiles, "profiles", "", "`directory` for CPU and heap profiles of each Pando cluster's first node")
	loads := f.String("loads", "write/1,write/64,write/512,read/1,read/64", "`list` of OP/CALLERS, where OP is write, read or mixed (10% writes)")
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
	case len(o.systems) == 0:
		o.skipMissing = true
		for _, name := range []string{"pando", "etcd", "postgres", "redis", "nats"} {
			o.systems = append(o.systems, spec{text: name, name: name})
		}
	case o.growth && (len(o.systems) > 1 || !o.systems[0].isPando() || o.systems[0].store == "memory"):
		return nil, cli.Usagef("-growth takes one system: pando or ring, with a store on disk")
	}
	o.loads, err = parseLoads(*loads)
	return o, err
}

// spec is a system and its options, such as "pando,shards=16". A zero option means its default.
type spec struct {
	text, name  string
	store       string // a key of stores
	exe         string // another build of this program, to run the servers
	shards      int
	memoryLimit cli.Size
	sync        string // the sync_interval of NATS
}

func (sp spec) String() string { return sp.text }

func (sp spec) isPando() bool { return sp.name == "pando" || sp.name == "ring" }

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
		if sp.store = value; stores[value] == nil {
			err = fmt.Errorf("unknown store %q", value)
		}
	case key == "exe" && sp.isPando():
		sp.exe = value
	case key == "shards" && sp.name == "pando":
		sp.shards, err = strconv.Atoi(value)
	case key == "memorylimit" && sp.name == "pando":
		err = sp.memoryLimit.Set(value)
	case key == "sync" && sp.name == "nats":
		if sp.sync = value; value != "always" {
			_, err = time.ParseDuration(value)
		}
	default:
		err = fmt.Errorf("not supported by %s", sp.name)
	}
	return err
}
