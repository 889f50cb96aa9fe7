// Pandosim is a tool for testing Pando's membership protocol; applications do not need it. It runs random
// scenarios on simulated clusters, and reports those that violate an invariant.
//
//	go run ./clusterd/sim/cmd/pandosim -n 1000
//	go run ./clusterd/sim/cmd/pandosim -n 1000 -from 1   # the seeds 1 to 1000
//	go run ./clusterd/sim/cmd/pandosim -for 2m           # as many as fit
//	go run ./clusterd/sim/cmd/pandosim -seed 4711        # one seed again
//	go run ./clusterd/sim/cmd/pandosim -script scenario.txt # a script, with its output
//	go run ./clusterd/sim/cmd/pandosim -without V2-read  # scenarios that break without a rule
//	go run ./clusterd/sim/cmd/pandosim -large 1000       # how a large cluster forms, rests and grows
//	go run ./clusterd/sim/cmd/pandosim -report out.html  # pictures of a scenario, and of how news spreads
//	go run ./clusterd/sim/cmd/pandosim gossiptable       # rounds and messages of each gossip strategy
//	go run ./clusterd/sim/cmd/pandosim simday            # false failure detections during a simulated day
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"runtime/pprof"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/clusterd/internal/membership/sim"
)

// options holds the command-line flags.
type options struct {
	runs   int           // how many seeds
	length time.Duration // if not 0, run seeds for this long, and ignore runs
	seed   uint64        // if not 0, run only this seed
	from   uint64        // the first of the seeds; 0 = a fresh one
	nodes  int           // in each scenario; 0 = drawn
	script string        // a file to play instead
	shrink bool          // minimize the failing scenario
	stress string        // what the scenarios work on, a key of stresses; "" = everything

	without      string        // names of rules to take out, separated by blanks
	largeCluster int           // if not 0, form a cluster of this size instead
	batch        int           // of a large cluster: how many start at a time; 0 = all
	interval     time.Duration // between two gossip rounds of a large cluster
	message      int           // about how many bytes a message of a large cluster may have; 0 = the engine's default
	report       string        // if set, write an HTML report to this file instead
	profile      string        // if set, write a CPU profile to this file
}

func main() {
	if len(os.Args) > 1 && subcommands[os.Args[1]] != nil {
		os.Exit(runSubcommand(os.Args[1], os.Args[2:], os.Stdout, os.Stderr))
	}
	var o options
	flag.IntVar(&o.runs, "n", 1000, "how many scenarios")
	flag.DurationVar(&o.length, "for", 0, "begin fresh scenarios for so long, instead of -n of them")
	flag.Uint64Var(&o.seed, "seed", 0, "run only this seed, and print its scenario (default n fresh ones)")
	flag.Uint64Var(&o.from, "from", 0, "the first of -n seeds (default a fresh one)")
	flag.IntVar(&o.nodes, "nodes", 0, "nodes in each scenario (default 1 to 50, drawn from the seed)")
	flag.StringVar(&o.stress, "stress", "", "draw scenarios that work on one part: consensus, cuts, lease or external-lease")
	flag.StringVar(&o.script, "script", "", "play this script instead")
	flag.BoolVar(&o.shrink, "shrink", true, "shorten the scenario of the first failure")
	flag.StringVar(&o.without, "without", "", "take these rules of the protocol out, separated by blanks")
	flag.IntVar(&o.largeCluster, "large", 0, "form a cluster of so many nodes instead, let it rest, and let one more join")
	flag.IntVar(&o.batch, "batch", 0, "of a large cluster so many nodes start at a time, the next when these are up; 0 = all at once")
	flag.DurationVar(&o.interval, "interval", time.Second, "gossip interval of a large cluster")
	flag.IntVar(&o.message, "message", 0, "about how many bytes a message of a large cluster may have (default 64 KiB); every message is weighed then")
	flag.StringVar(&o.report, "report", "", "write a page of pictures into this file instead; with -script or -seed of that scenario")
	flag.StringVar(&o.profile, "cpuprofile", "", "write a profile of the processor into this file")
	flag.Usage = usage
	flag.Parse()
	if flag.NArg() > 0 {
		fmt.Fprintf(os.Stderr, "pandosim: %q is no flag; a script is played with -script\n", flag.Arg(0))
		os.Exit(2)
	}
	// Most simulations have a small heap but allocate quickly, so collect less often, up to a memory limit.
	debug.SetGCPercent(400)
	debug.SetMemoryLimit(2 << 30)
	if err := o.profiled(func() error { return o.run(os.Stdout) }); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// profiled runs f and writes a profile of it, if one is wanted.
func (o options) profiled(f func() error) error {
	if o.profile == "" {
		return f()
	}
	file, err := os.Create(o.profile)
	if err != nil {
		return err
	}
	if err := pprof.StartCPUProfile(file); err != nil {
		return err
	}
	defer func() {
		pprof.StopCPUProfile()
		_ = file.Close() // an incomplete profile is noticed when it is read
	}()
	return f()
}

func usage() {
	fmt.Fprint(flag.CommandLine.Output(), `pandosim runs random scenarios of simulated clusters and checks the invariants
after every event. It ends with status 1 when one broke, and prints its seed
and the shortest scenario that fails so.

Examples:
  pandosim -n 1000            a thousand fresh seeds
  pandosim -n 1000 -from 1    the seeds 1 to 1000
  pandosim -for 2m            as many as fit into two minutes
  pandosim -seed 4711         one seed again, with its scenario
  pandosim -script scenario.txt  a script, with its output
  pandosim -without V2-read   scenarios that break once that rule is out
  pandosim -stress consensus  rival leaders, and their messages late or lost
  pandosim -large 1000        how a large cluster forms, rests and grows
  pandosim -report out.html   pictures: rounds, messages, who knew what when
  pandosim gossiptable -h     rounds and messages of each gossip strategy
  pandosim simday -h          false failure detections during a simulated day

Flags:
`)
	flag.PrintDefaults()
}

// errFailed ends the command with an error after all failures were printed.
var errFailed = errors.New("pandosim: an invariant broke")

func (o options) run(out io.Writer) error {
	cfg, err := o.config()
	switch {
	case err != nil:
		return err
	case o.nodes < 0 || o.largeCluster < 0:
		return fmt.Errorf("pandosim: a cluster of %d nodes", min(o.nodes, o.largeCluster))
	case o.nodes > sim.MaxID || o.largeCluster >= sim.MaxID:
		return fmt.Errorf("pandosim: at most %d nodes, with the one that joins a large cluster", sim.MaxID)
	case o.stress != "" && (stresses[o.stress] == nil || o.nodes != 0):
		return errors.New("pandosim: -stress takes consensus, cuts, lease or external-lease, and draws the number of nodes itself")
	case o.report != "":
		return o.writeReport(out, cfg)
	case o.largeCluster > 0:
		return o.runLargeCluster(out, cfg)
	case o.script != "":
		return o.runScript(out, cfg)
	case o.seed != 0:
		return o.runSeed(out, cfg)
	}
	return o.runSeeds(out, cfg)
}

// stresses holds the scenario generator for each value of -stress.
var stresses = map[string]func(seed uint64) sim.Script{
	"consensus": sim.ConsensusStress, "lease": sim.LeaseStress, "external-lease": sim.ExternalLeaseStress,
	"cuts": func(seed uint64) sim.Script { return sim.CutStress(seed, 0) },
}

// draw returns the scenario of a seed.
func (o options) draw(seed uint64) sim.Script {
	if o.stress != "" {
		return stresses[o.stress](seed)
	}
	return sim.Random(seed, o.nodes)
}

// config returns the configuration that all scenarios share.
func (o options) config() (sim.Config, error) {
	without, err := rules.Parse(o.without)
	return sim.Config{Without: without}, err
}

// runScript plays a script file.
func (o options) runScript(out io.Writer, cfg sim.Config) error {
	text, err := os.ReadFile(o.script)
	if err != nil {
		return err
	}
	got, err := sim.ParseScript(string(text)).Run(cfg)
	fmt.Fprint(out, got.Text)
	return err
}

// runSeed runs a single seed and prints its scenario.
func (o options) runSeed(out io.Writer, cfg sim.Config) error {
	scenario := o.draw(o.seed)
	got, err := scenario.Run(cfg)
	fmt.Fprint(out, got.Text)
	if err != nil {
		o.printFailure(out, scenario, cfg, err)
		return errFailed
	}
	fmt.Fprintf(out, "# %d events, %d packets, %v simulated, hash %016x\n", got.Events, got.Packets, got.Time, got.Hash)
	return nil
}

// printFailure prints a failure and its shortest scenario.
func (o options) printFailure(out io.Writer, scenario sim.Script, cfg sim.Config, err error) {
	fmt.Fprintln(out, err)
	if o.shrink {
		fmt.Fprintf(out, "the shortest scenario that fails so:\n%s", sim.Shrink(scenario, cfg))
	}
}
