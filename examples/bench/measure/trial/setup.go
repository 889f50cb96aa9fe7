package trial

import (
	"context"
	"flag"
	"io"
	"os"
	"time"

	"github.com/pando-go/pando/examples/internal/cli"
)

// Setup configures the cluster that the commands use: three nodes in a new directory.
type Setup struct {
	Plan
	Log bool // print the nodes' warnings and the clients' unknown outcomes
}

// Flags adds the common flags to f.
func (s *Setup) Flags(f *flag.FlagSet) {
	f.StringVar(&s.Preset, "preset", "fast", "timing: fast or lan")
	f.DurationVar(&s.Pause, "pause", 2*time.Millisecond, "pause between a client's operations")
	f.BoolVar(&s.Log, "log", false, "print the nodes' warnings")
}

// Parse is [cli.Parse], and also checks the common flags.
func (s *Setup) Parse(f *flag.FlagSet, args []string, positive ...string) error {
	if err := cli.Parse(f, args, positive...); err != nil {
		return err
	}
	if s.Preset != "fast" && s.Preset != "lan" {
		return cli.Usagef("-preset %q: want fast or lan", s.Preset)
	}
	return nil
}

// Run starts the cluster, calls f, and ends the cluster.
func (s Setup) Run(ctx context.Context, f func(*Cluster) error) error {
	dir, err := os.MkdirTemp("", "pando-trial-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	log := io.Discard
	if s.Log {
		log = os.Stderr
	}
	begin, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	c, err := Start(begin, dir, 3, s.Plan, log)
	if err != nil {
		return err
	}
	defer c.Close()
	return f(c)
}
