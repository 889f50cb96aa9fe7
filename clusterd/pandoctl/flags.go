package main

import (
	"cmp"
	"slices"
	"strings"

	"github.com/urfave/cli/v3"
)

// commonFlags returns the flags that every command accepts.
func commonFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "admin", DefaultText: "$PANDO_ADMIN, or 127.0.0.1:7080", Usage: "`address`, local port or URL of any node's admin service; from a comma-separated list, the first ready node is used"},
		&cli.StringFlag{Name: "token-file", DefaultText: "the value of $PANDO_TOKEN", Usage: "`file` that contains the token for commands"},
		&cli.StringFlag{Name: "ca", DefaultText: "the system's CAs", Usage: "`file` with the CA certificates for an https address"},
		&cli.StringFlag{Name: "o", Value: "text", Usage: "output `format`: text or json"},
		&cli.BoolFlag{Name: "dry-run", Usage: "show what a command would do without doing it"},
	}
}

func kindFlag() cli.Flag {
	return &cli.StringFlag{Name: "kind", Usage: "`name` of an entity kind"}
}

func acceptLossFlag() cli.Flag {
	return &cli.BoolFlag{Name: "accept-loss", Usage: "continue even if the data may lack writes or whole ring ranges"}
}

// options are the values of the flags that several commands share.
type options struct {
	admin, tokenFile, ca, output, kind string
	dry, acceptLoss                    bool
}

func (p *program) options(parsed *cli.Command) (options, error) {
	o := options{
		admin: cmp.Or(parsed.String("admin"), p.env("PANDO_ADMIN")), tokenFile: parsed.String("token-file"), ca: parsed.String("ca"),
		output: parsed.String("o"), kind: parsed.String("kind"),
		dry: parsed.Bool("dry-run"), acceptLoss: parsed.Bool("accept-loss"),
	}
	if o.output != "text" && o.output != "json" {
		return o, usagef("-o %s: want text or json", o.output)
	}
	return o, nil
}

// checkFlags rejects flags that the command would ignore. It also rejects the empty value that a
// script passes for an unset variable, which would select a default: another node or cluster.
func checkFlags(parsed *cli.Command) error {
	for _, f := range parsed.Root().Flags {
		if !f.IsSet() || f.Get() == false {
			continue
		}
		if f.Get() == "" {
			return usagef("-%s is empty", flagName(f))
		}
		if users := commandsWith(f); len(users) > 0 && !slices.Contains(users, parsed.Name) {
			return usagef("-%s is for %s, not for %s", flagName(f), joinWithAnd(users), parsed.Name)
		}
	}
	return nil
}

// commandsWith returns the names of the commands that declare f: none for a common flag.
func commandsWith(f cli.Flag) (names []string) {
	for _, c := range commands() {
		if containsFlag(c.flags, f) {
			names = append(names, c.name)
		}
	}
	return names
}

func containsFlag(flags []cli.Flag, f cli.Flag) bool {
	return slices.ContainsFunc(flags, func(other cli.Flag) bool { return flagName(other) == flagName(f) })
}

func flagName(f cli.Flag) string { return f.Names()[0] }

func joinWithAnd(words []string) string {
	last := len(words) - 1
	if last == 0 {
		return words[0]
	}
	return strings.Join(words[:last], ", ") + " and " + words[last]
}
