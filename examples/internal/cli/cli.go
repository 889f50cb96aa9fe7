// Package cli is what the commands of the examples share: flags with a help text,
// and the usual exit codes.
//
//	f := cli.Flags("kv node", about, os.Stderr)
//	fast := f.Bool("fast", false, "notice a dead node sooner")
//	if err := cli.Parse(f, args); err != nil {
//		return err
//	}
package cli

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"strings"
)

// Split splits off a leading command. The name is empty where flags or nothing come first.
func Split(args []string) (name string, rest []string) {
	if len(args) == 0 || strings.HasPrefix(args[0], "-") {
		return "", args
	}
	return args[0], args[1:]
}

// UsageError is a mistake in how the command was called.
type UsageError struct{ text string }

func (e *UsageError) Error() string { return e.text }

// Usagef makes a [UsageError].
func Usagef(format string, args ...any) error { return &UsageError{fmt.Sprintf(format, args...)} }

// Report prints what went wrong and turns it into an exit code: 0 ended as asked, 1
// failed, 2 called wrongly.
func Report(program string, err error, w io.Writer) int {
	if err == nil || errors.Is(err, flag.ErrHelp) {
		return 0
	}
	fmt.Fprintf(w, "%s: %s\n", program, err)
	if usage := (*UsageError)(nil); errors.As(err, &usage) {
		return 2
	}
	return 1
}

// Flags returns the flag set of a command. With -h it prints about, then the flags.
func Flags(name, about string, w io.Writer) *flag.FlagSet {
	f := flag.NewFlagSet(name, flag.ContinueOnError)
	f.SetOutput(w)
	f.Usage = func() {
		fmt.Fprintf(w, "%s\nFlags:\n", about)
		f.PrintDefaults()
	}
	return f
}

// Parse parses args and refuses extra arguments. The numbers or durations named in positive must be
// above zero.
func Parse(f *flag.FlagSet, args []string, positive ...string) error {
	help, out := f.Usage, f.Output()
	f.Usage = func() {} // the help text would hide the error
	f.SetOutput(io.Discard)
	err := f.Parse(args)
	f.Usage = help
	f.SetOutput(out)
	switch {
	case errors.Is(err, flag.ErrHelp):
		f.Usage()
		return err
	case err != nil:
		return Usagef("%s: try %s -h", err, f.Name())
	case f.NArg() > 0:
		return Usagef("unexpected argument %q: try %s -h", f.Arg(0), f.Name())
	}
	for _, name := range positive {
		value := f.Lookup(name).Value.String()
		if value == "0" || value == "0s" || strings.HasPrefix(value, "-") {
			return Usagef("-%s %s: must be positive", name, value)
		}
	}
	return nil
}

// Forward returns the arguments that repeat the flags set in f, limited to those that define adds.
func Forward(f *flag.FlagSet, define func(*flag.FlagSet)) (args []string) {
	var forwarded flag.FlagSet
	define(&forwarded)
	f.Visit(func(given *flag.Flag) {
		if forwarded.Lookup(given.Name) != nil {
			args = append(args, "-"+given.Name+"="+given.Value.String())
		}
	})
	return args
}
