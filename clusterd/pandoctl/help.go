package main

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/urfave/cli/v3"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// The help and the completions show flags with a single dash, as the manual does.

const rootHelp = `pandoctl inspects and operates a running cluster through the admin service of any node.

Commands:
{{range .VisibleCommands}}{{if ne .Name "help"}}  {{.Name}} {{.ArgsUsage}}	{{.Usage}}
{{end}}{{end}}
Run pandoctl help COMMAND for details. ADDRESS is a member's address as pandoctl status lists it.

Exit codes: 0 success, 1 refused or failed, 2 usage error, 3 node unavailable.
status, nodes and projections also exit with 1 if they find a problem that needs an operator.

Flags, before or after the command:
{{.Metadata.flags}}`

const commandHelp = `{{.FullName}}: {{.Usage}}

Usage: {{.FullName}} {{with .ArgsUsage}}{{.}} {{end}}[flags]
{{with .Description}}
{{.}}
{{end}}
Flags:
{{.Metadata.flags}}`

// describeFlags formats flags like package flag, optionally with the commands that accept them.
func describeFlags(flags []cli.Flag, withCommands bool) string {
	var b strings.Builder
	for _, f := range flags {
		doc := f.(cli.DocGenerationFlag)
		name, usage := flagName(f), flagUsage(f)
		if parts := strings.Split(doc.GetUsage(), "`"); len(parts) > 2 {
			name += " " + parts[1]
		} else if doc.TakesValue() {
			name += " " + doc.TypeName()
		}
		if withCommands && !containsFlag(commonFlags(), f) {
			usage = strings.Join(commandsWith(f), ", ") + ": " + usage
		}
		if value := cmp.Or(doc.GetDefaultText(), doc.GetValue()); doc.TakesValue() && !slices.Contains([]string{"", "0", "0s"}, value) {
			usage += " (default " + value + ")"
		}
		fmt.Fprintf(&b, "  -%s\n%s\n", name, wrapText(usage, "        "))
	}
	return b.String()
}

func flagUsage(f cli.Flag) string {
	return strings.ReplaceAll(f.(cli.DocGenerationFlag).GetUsage(), "`", "")
}

// wrapText indents text and breaks its long lines at spaces.
func wrapText(text, indent string) string {
	width := 80 - len(indent)
	var lines []string
	for line := range strings.SplitSeq(text, "\n") {
		for len(line) > width && strings.Contains(line[:width], " ") {
			end := strings.LastIndexByte(line[:width], ' ')
			lines, line = append(lines, indent+line[:end]), line[end+1:]
		}
		lines = append(lines, indent+line)
	}
	return strings.Join(lines, "\n")
}

// completionRequest is the argument that the completion scripts append to the command line.
const completionRequest = "--generate-shell-completion"

func describeCompletion(c *cli.Command) {
	c.Hidden, c.ArgsUsage, c.Usage = false, "SHELL", "print the completion script for bash, zsh, fish or pwsh"
}

// completer returns a function that completes the last word of args to a command or one of flags.
func completer(args []string, flags []cli.Flag) cli.ShellCompleteFunc {
	return func(ctx context.Context, c *cli.Command) {
		if len(args) < 2 || !strings.HasPrefix(args[len(args)-2], "-") {
			cli.DefaultCompleteWithFlags(ctx, c)
			return
		}
		word := args[len(args)-2]
		for _, f := range flags {
			if rest, ok := strings.CutPrefix(flagName(f), strings.TrimLeft(word, "-")); ok && rest != "" {
				fmt.Fprintf(c.Root().Writer, "%s%s:%s\n", word, rest, flagUsage(f))
			}
		}
	}
}

func versionCommand() command {
	return command{
		name:  "version",
		about: "print the version of pandoctl",
		run: func(_ context.Context, c *call) error {
			return c.printEffect(adminapi.Effect{Text: "pandoctl version " + version()})
		},
	}
}

// version returns the module version that the go command recorded, the toolchain and the platform.
func version() string {
	module := "(devel)"
	if info, ok := debug.ReadBuildInfo(); ok {
		module = cmp.Or(info.Main.Version, module)
	}
	return fmt.Sprintf("%s %s %s/%s", module, runtime.Version(), runtime.GOOS, runtime.GOARCH)
}
