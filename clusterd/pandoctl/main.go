// Pandoctl administers a running cluster from a terminal. It calls the admin service of any node,
// which a program starts with package clusterd/admin.
//
//	pandoctl status
//	pandoctl why 10.0.0.3:7001
//	pandoctl leave 10.0.0.3:7001 -dry-run
//
// Exit codes: 0 success, 1 refused or failed, 2 usage error, 3 node unavailable.
// status and nodes also exit with 1 if they find a problem that needs an operator.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
)

func main() {
	ctx, release := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer release()
	p := &program{out: os.Stdout, errs: os.Stderr, env: os.Getenv, transport: http.DefaultTransport.(*http.Transport).Clone()}
	os.Exit(p.run(ctx, os.Args[1:]))
}

// program holds the outputs, environment and transport of a run. Tests replace them.
type program struct {
	out, errs io.Writer
	env       func(string) string
	transport *http.Transport
}

// options are the flags, which may stand before a command or after it.
type options struct {
	admin, tokenFile, ca, output, kind, engine string
	dry, acceptLoss                            bool
}

// call is one invocation of a command.
type call struct {
	*client
	options
	args      []string
	out, errs io.Writer
}

// command is a subcommand of pandoctl.
type command struct {
	name, args, about string
	maxArgs           int
	minArgs           int
	run               func(ctx context.Context, c *call) error
}

func commands() []command {
	return []command{
		{"status", "", "show the members, the leader and any problems", 0, 0, withProblems(query("/cluster", printStatus))},
		{"why", "[ADDRESS]", "explain the state of a member (default: the queried node)", 1, 0, query("/why", printWhy, "member")},
		{"node", "[ADDRESS]", "show the health, entities, dead letters and store of one node", 1, 0, query("/node", printNode, "at")},
		{"nodes", "", "show the health and load of all nodes, and any problems", 0, 0, withProblems(query("/nodes", printNodes))},
		{"entities", "", "count the running entities by kind and node", 0, 0, query("/nodes", printEntities)},
		{"slots", "[KIND]", "count the slots per node, or list the slots of one kind", 1, 0, slots},
		{"shards", "", "show slot counts, and the primaries and replicas of durable shards", 0, 0, shards},
		{"peers", "[ADDRESS]", "show the messages, queues and latency of a node's connections", 1, 0, query("/peers", printPeers, "at")},
		{"topics", "", "list the topics with the most subscribers", 0, 0, query("/topics", printTopics)},
		{"tables", "", "list replicated maps, sets and counters with their sizes", 0, 0, query("/tables", printTables)},
		{"ring", "", "show each node's share of the ring", 0, 0, query("/nodes", printRing)},
		{"top", "", "show node activity every two seconds, until Ctrl-C", 0, 0, untilInterrupt(top)},
		{"watch", "", "print membership changes, until Ctrl-C", 0, 0, untilInterrupt(watch)},
		{"leave", "ADDRESS", "make a member hand off its entities and leave, and wait for it", 1, 1, leave},
		{"drain", "ADDRESS", "same as leave; the drained node stops", 1, 1, leave},
		{"down", "ADDRESS", "forcibly remove a failed member", 1, 1, post("/down", "member")},
		{"move", "SHARD ADDRESS", "make another replica the primary of a durable shard", 2, 2, post("/move", "shard", "to")},
		{"rebalance", "", "do nothing; slots and replicas are rebalanced automatically", 0, 0, rebalance},
		{"finalize", "", "finalize a rolling upgrade, after which nodes cannot roll back", 0, 0, post("/finalize")},
		{"recover", "", "continue without the unreachable members after the quorum is lost", 0, 0, post("/recover")},
		{"yield", "", "dissolve this cluster and join the other cluster of the same name", 0, 0, post("/yield")},
		{"shutdown", "", "stop the whole cluster", 0, 0, post("/shutdown")},
		{"loglevel", "LEVEL [ADDRESS]", "set the log level to debug, info, warn or error", 2, 1, post("/loglevel", "level", "at")},
		{"backup", "FILE [STORE]", "back up the queried node's store; STORE selects one of several", 2, 1, saveBackup},
		{"restore", "FOLDER FILE...", "create a new cluster's first store from the backups of all nodes; separate several folders with commas", 1000, 2, restore},
		{"migrate", "DIR", "convert a stopped node's directory to another storage engine; safe to rerun", 1, 1, migrate},
		{"relocate", "DIR NEW-DIR", "move a stopped node's directory to another disk; safe to rerun", 2, 2, relocate},
		{"adopt", "DIR", "mark a directory that was moved with other tools as the original", 1, 1, adopt},
	}
}

// untilInterrupt wraps a command that runs until Ctrl-C, which then is no error.
func untilInterrupt(run func(context.Context, *call) error) func(context.Context, *call) error {
	return func(ctx context.Context, c *call) error {
		if err := run(ctx, c); !errors.Is(ctx.Err(), context.Canceled) {
			return err
		}
		return nil
	}
}

// usageError is a mistake in how pandoctl was called.
type usageError struct{ error }

func usagef(format string, args ...any) error { return &usageError{fmt.Errorf(format, args...)} }

func (p *program) run(ctx context.Context, args []string) (code int) {
	err := p.dispatch(ctx, args)
	if err == nil {
		return 0
	}
	for line := range strings.SplitSeq(err.Error(), "\n") {
		fmt.Fprintf(p.errs, "pandoctl: %s\n", sanitize(line))
	}
	switch {
	case errors.As(err, new(*usageError)):
		return 2
	case errors.As(err, new(*unavailableError)):
		return 3
	}
	return 1
}

func (p *program) dispatch(ctx context.Context, args []string) error {
	var o options
	f := flag.NewFlagSet("pandoctl", flag.ContinueOnError)
	f.SetOutput(io.Discard) // run prints the error, in one line
	f.StringVar(&o.admin, "admin", p.env("PANDO_ADMIN"), "`address`, local port or URL of any node's admin service (default $PANDO_ADMIN, or 127.0.0.1:7080)")
	f.StringVar(&o.tokenFile, "token-file", "", "`file` that contains the token for commands (default: the value of $PANDO_TOKEN)")
	f.StringVar(&o.ca, "ca", "", "`file` with the CA certificates for an https address (default: the system's CAs)")
	f.StringVar(&o.output, "o", "text", "output `format`: text or json")
	f.StringVar(&o.kind, "kind", "", "shards, slots: `name` of an entity kind")
	f.StringVar(&o.engine, "engine", "", "storage `engine`, pebble or bolt; the default is pebble for migrate and bolt for restore")
	f.BoolVar(&o.dry, "dry-run", false, "show what a command would do without doing it")
	f.BoolVar(&o.acceptLoss, "accept-loss", false, "restore, adopt: continue even if the data may lack writes or whole ring ranges")
	words, err := parse(f, args)
	if errors.Is(err, flag.ErrHelp) || err == nil && (len(words) == 0 || words[0] == "help") {
		f.SetOutput(p.errs)
		usage(f)
		return nil
	}
	if err != nil {
		return err
	}
	if o.output != "text" && o.output != "json" {
		return usagef("-o %s: want text or json", o.output)
	}
	for _, c := range commands() {
		if c.name != words[0] {
			continue
		}
		if n := len(words) - 1; n < c.minArgs || n > c.maxArgs {
			return usagef("usage: pandoctl %s %s", c.name, c.args)
		}
		if err := checkNoEmptyArgs(f, words); err != nil {
			return err
		}
		if o.kind != "" && c.name != "shards" && c.name != "slots" {
			return usagef("-kind is for shards and slots, not for %s", c.name)
		}
		if o.acceptLoss && c.name != "restore" && c.name != "adopt" {
			return usagef("-accept-loss is for restore and adopt, not for %s", c.name)
		}
		if err := checkEngine(c.name, o.engine); err != nil {
			return err
		}
		asked, err := p.client(o)
		if err != nil {
			return err
		}
		return c.run(ctx, &call{asked, o, words[1:], p.out, p.errs})
	}
	return usagef("unknown command %q: try -h", words[0])
}

// parse reads flags wherever they stand, and returns the other words.
func parse(f *flag.FlagSet, args []string) (words []string, err error) {
	for len(args) > 0 {
		if err := f.Parse(args); errors.Is(err, flag.ErrHelp) {
			return nil, err
		} else if err != nil {
			return nil, usagef("%s: try -h", err)
		}
		if args = f.Args(); len(args) > 0 {
			words, args = append(words, args[0]), args[1:]
		}
	}
	return words, nil
}

// checkNoEmptyArgs rejects the empty argument that a script passes for an unset variable. It would
// select a default: another node, or another cluster.
func checkNoEmptyArgs(f *flag.FlagSet, words []string) (err error) {
	if i := slices.Index(words, ""); i >= 0 {
		return usagef("argument %d of %s is empty", i, words[0])
	}
	f.Visit(func(given *flag.Flag) {
		if given.Value.String() == "" {
			err = usagef("-%s is empty", given.Name)
		}
	})
	return err
}

func usage(f *flag.FlagSet) {
	var b strings.Builder
	b.WriteString("pandoctl inspects and operates a running cluster through the admin service of any node.\n\nCommands:\n")
	for _, c := range commands() {
		fmt.Fprintf(&b, "  %-26s %s\n", strings.TrimSpace(c.name+" "+c.args), c.about)
	}
	fmt.Fprintf(f.Output(), "%s\nExit codes: 0 success, 1 refused or failed, 2 usage error, 3 node unavailable.\nstatus and nodes also exit with 1 if they find a problem that needs an operator.\n\nFlags:\n", &b)
	f.PrintDefaults()
}
