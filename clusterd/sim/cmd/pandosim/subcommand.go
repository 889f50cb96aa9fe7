package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
)

// subcommands are the measurements that have their own flags.
var subcommands = map[string]func(args []string, out, errs io.Writer) error{
	"gossiptable": gossipTableMain,
	"simday":      simdayMain,
}

// errUsage marks a mistake in the arguments of a subcommand.
var errUsage = errors.New("usage")

func usagef(format string, args ...any) error {
	return fmt.Errorf("%w: %s", errUsage, fmt.Sprintf(format, args...))
}

// runSubcommand returns the exit code: 1 after a failure, and 2 for wrong arguments.
func runSubcommand(name string, args []string, out, errs io.Writer) int {
	err := subcommands[name](args, out, errs)
	if err == nil || errors.Is(err, flag.ErrHelp) {
		return 0
	}
	fmt.Fprintf(errs, "pandosim %s: %v\n", name, err)
	if errors.Is(err, errUsage) {
		return 2
	}
	return 1
}

// newFlagSet returns the flags of a subcommand, whose help begins with about.
func newFlagSet(name, about string, w io.Writer) *flag.FlagSet {
	f := flag.NewFlagSet(name, flag.ContinueOnError)
	f.SetOutput(w)
	f.Usage = func() {
		fmt.Fprintf(w, "%s\nFlags:\n", about)
		f.PrintDefaults()
	}
	return f
}

// parseFlags parses args, and refuses any that are left over.
func parseFlags(f *flag.FlagSet, args []string) error {
	if err := f.Parse(args); err != nil {
		return fmt.Errorf("%w: %w", errUsage, err)
	}
	if f.NArg() > 0 {
		return usagef("unexpected argument %q", f.Arg(0))
	}
	return nil
}
