package main

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strings"

	"github.com/urfave/cli/v3"
)

// call is one invocation of a command.
type call struct {
	*client
	options
	flags     *cli.Command // has the values of the command's own flags
	args      []string
	in        io.Reader
	out, errs io.Writer
	env       func(string) string
}

// dispatch parses a command line and runs its command.
func (p *program) dispatch(ctx context.Context, args []string) error {
	var notFound error
	root := &cli.Command{
		Name:    "pandoctl",
		Version: version(),
		Flags:   commonFlags(),
		Writer:  p.out, ErrWriter: p.errs,

		CustomRootCommandHelpTemplate:   rootHelp,
		ConfigureShellCompletionCommand: describeCompletion,
		ShellComplete:                   completer(args, commonFlags()),

		// run prints errors and chooses the exit code.
		ExitErrHandler:  func(context.Context, *cli.Command, error) {},
		OnUsageError:    func(_ context.Context, _ *cli.Command, err error, _ bool) error { return usagef("%s: try -h", err) },
		CommandNotFound: func(_ context.Context, _ *cli.Command, name string) { notFound = unknownCommand(name) },
		Action: func(_ context.Context, root *cli.Command) error {
			if root.Args().Present() {
				return unknownCommand(root.Args().First())
			}
			return cli.ShowRootCommandHelp(root)
		},
	}
	for _, c := range append(commands(), versionCommand()) {
		root.Commands = append(root.Commands, p.subcommand(c, args))
		for _, f := range c.flags { // the root parses all flags, because they may precede the command
			if !containsFlag(root.Flags, f) {
				root.Flags = append(root.Flags, f)
			}
		}
	}
	root.Metadata = map[string]any{"flags": describeFlags(root.Flags, true)}
	err := root.Run(ctx, append([]string{root.Name}, markLiterals(args)...))
	return cmp.Or(err, notFound)
}

func unknownCommand(name string) error { return usagef("unknown command %q: try -h", name) }

func (p *program) subcommand(c command, args []string) *cli.Command {
	flags := slices.Concat(c.flags, commonFlags())
	return &cli.Command{
		Name: c.name, ArgsUsage: c.args, Usage: c.about, Description: wrapText(c.details, ""),

		HideHelpCommand:    true, // "help" is a valid name for a kind or a file
		CustomHelpTemplate: commandHelp,
		Metadata:           map[string]any{"flags": describeFlags(flags, false)},
		ShellComplete:      completer(args, flags),
		Action:             func(ctx context.Context, parsed *cli.Command) error { return p.invoke(ctx, c, parsed, args) },
	}
}

// invoke validates the arguments and flags of a command, and runs it.
func (p *program) invoke(ctx context.Context, c command, parsed *cli.Command, line []string) error {
	args := parsed.Args().Slice()
	if len(args) < c.minArgs || len(args) > c.maxArgs {
		return usagef("usage: pandoctl %s %s", c.name, c.args)
	}
	for i, arg := range args {
		args[i] = strings.TrimPrefix(arg, literalMark)
		if arg == "" && !(c.emptyLast && i == c.maxArgs-1) {
			return usagef("argument %d of %s is empty", i+1, c.name)
		}
	}
	if err := checkFlags(parsed); err != nil {
		return err
	}
	// By convention, "purge -- KIND -all" names one entity, so it must not select the whole kind.
	if slices.Contains(line, "--") && (parsed.IsSet("all") || parsed.IsSet("prefix")) {
		return usagef("-- cannot be combined with -all or -prefix: omit it, or put it directly before the ID")
	}
	o, err := p.options(parsed)
	if err != nil {
		return err
	}
	node, err := p.client(o)
	if err != nil {
		return err
	}
	if c.oneNode && len(node.candidates) > 1 {
		return usagef("the effect of %s depends on the node that receives it: specify a single -admin address", c.name)
	}
	out := p.out
	if o.output == "json" {
		out = jsonWriter{out}
	}
	return c.run(ctx, &call{client: node, options: o, flags: parsed, args: args, in: p.in, out: out, errs: p.errs, env: p.env})
}

// literalMark hides an argument from the flag parser. No real argument contains a NUL byte.
const literalMark = "\x00"

// markLiterals makes "--" apply to the next argument only. The parser would apply it to all
// remaining arguments, and so take a trailing -dry-run for a file name.
func markLiterals(args []string) (marked []string) {
	if slices.Contains(args, completionRequest) {
		return args
	}
	literal := false
	for _, arg := range args {
		if arg == "--" && !literal {
			literal = true
			continue
		}
		if literal && strings.HasPrefix(strings.TrimSpace(arg), "-") { // the parser ignores spaces around a flag
			arg = literalMark + arg
		}
		marked, literal = append(marked, arg), false
	}
	return marked
}
