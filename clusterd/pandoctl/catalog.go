package main

import (
	"context"
	"errors"
	"slices"

	"github.com/urfave/cli/v3"
)

// command is a subcommand of pandoctl.
type command struct {
	name             string
	args             string // the positional arguments, as the help shows them
	minArgs, maxArgs int
	about            string // one line for the list of commands
	details          string // further paragraphs for the command's own help

	// flags are accepted in addition to the common flags. A flag may precede the command, so
	// commands that use the same flag name must use the same definition.
	flags []cli.Flag

	// emptyLast lets the last argument be empty, which otherwise suggests an unset variable.
	emptyLast bool

	// oneNode refuses a list of -admin addresses, because the choice of node decides the effect.
	oneNode bool

	run func(ctx context.Context, c *call) error
}

// commands returns all commands in the order of the help.
func commands() []command {
	return slices.Concat(
		inspectCommands(),
		safeToStopCommands(),
		entityCommands(),
		dataCommands(),
		repairCommands(),
		indexCommands(),
		projectionCommands(),
		operateCommands(),
		backupCommands(),
		directoryCommands(),
		postgresCommands(),
	)
}

func inspectCommands() []command {
	return []command{{
		name:    "status",
		about:   "show the members, in-memory entities, recent removals and any problems",
		details: "Exits with 1 if a problem needs an operator, so a script can wait for a healthy cluster. A seed that is not a member is named, but is no problem, because scaling in looks the same. With -o json, the problems are under the key \"problems\". Members remember the last 32 removals for a week, in memory, so a full restart clears that list.",
		run:     withProblems("/cluster", printStatus),
	}, {
		name: "why", args: "[ADDRESS]", maxArgs: 1,
		about:   "explain the state of a member (default: the queried node)",
		details: "If a node cannot join, connect to that node with -admin and omit ADDRESS.",
		run:     query("/why", printWhy, "member"),
	}, {
		name: "node", args: "[ADDRESS]", maxArgs: 1,
		about: "show the health, entities, dead letters and store of one node",
		run:   showNode,
	}, {
		name:    "nodes",
		about:   "show the health and load of all nodes, and any problems",
		details: "Exits with 1 if a problem needs an operator.",
		run:     withProblems("/nodes", printNodes),
	}, {
		name:  "entities",
		about: "count the running entities by kind and node",
		run:   query("/nodes", printEntities),
	}, {
		name:  "shards",
		about: "show slot counts, and the primaries and replicas of shards",
		flags: []cli.Flag{kindFlag()},
		run:   shards,
	}, {
		name: "slots", args: "[KIND]", maxArgs: 1,
		about: "count the slots per node, or list the slots of one kind",
		flags: []cli.Flag{kindFlag()},
		run:   slots,
	}, {
		name: "peers", args: "[ADDRESS]", maxArgs: 1,
		about: "show the messages, queues and latency of a node's connections",
		run:   query("/peers", printPeers, "at"),
	}, {
		name:    "topics",
		about:   "list the topics with the most subscribers",
		details: "Requires the token.",
		run:     withToken(query("/topics", printTopics)),
	}, {
		name:    "tables",
		about:   "list replicated maps, sets and counters with their sizes",
		details: "Requires the token.",
		run:     withToken(query("/tables", printTables)),
	}, {
		name:  "ring",
		about: "show each node's share of the ring",
		run:   query("/nodes", printRing),
	}, {
		name:  "top",
		about: "show node activity every two seconds, until Ctrl-C",
		run:   untilInterrupt(top),
	}, {
		name:  "watch",
		about: "print membership changes, until Ctrl-C",
		run:   untilInterrupt(watch),
	}}
}

func operateCommands() []command {
	return []command{{
		name: "leave", args: "ADDRESS", minArgs: 1, maxArgs: 1,
		about:   "make a member hand off its entities and leave, and wait for it",
		details: "The member stops afterwards. Exits with 1 if it was removed before it finished its hand-off, or has lost queued work, messages or a state. Ctrl-C stops the wait, but the member continues to leave.",
		run:     leave,
	}, {
		name: "drain", args: "ADDRESS", minArgs: 1, maxArgs: 1,
		about: "copy a member's replicas to other nodes, and then make it leave",
		details: "Use it to remove a machine permanently. The member serves while its shards and ring ranges are copied, and missing replicas are rebuilt without waiting for Rebuild. " +
			"Progress goes to standard error. If no other node can take the replicas, it fails and the member keeps running; add a node, or use leave. " +
			"The directory can be deleted after exit status 0. After Ctrl-C the member keeps running, and takes replicas again unless you repeat the command within 90 s.",
		flags: []cli.Flag{&cli.BoolFlag{Name: "no-leave", Usage: "only copy the replicas; then stop the node with its process manager within 90 s"}},
		run:   drainMember,
	}, {
		name: "down", args: "ADDRESS", minArgs: 1, maxArgs: 1,
		about:   "forcibly remove a failed member",
		details: "The member hands nothing off, as in a crash. Use leave for a member that still runs.",
		run:     post("/down", "member"),
	}, {
		name: "move", args: "SHARD ADDRESS", minArgs: 2, maxArgs: 2,
		about:   "make another replica the primary of a shard",
		details: "SHARD is a number and ADDRESS is one of its replicas, as pandoctl shards lists them.",
		run:     post("/move", "shard", "to"),
	}, {
		name:  "rebalance",
		about: "do nothing; entities and replicas are rebalanced automatically",
		run:   rebalance,
	}, {
		name:    "finalize",
		about:   "finalize a rolling upgrade, after which nodes cannot roll back",
		details: "Run it once all members run the new release. It enables the features that the previous release does not support.",
		run:     post("/finalize"),
	}, {
		name: "recover", oneNode: true,
		about:   "continue without the unreachable members after the quorum is lost",
		details: "First make sure that the unreachable members have exited. If they still run behind a network partition, the result is two clusters (split brain).",
		run:     post("/recover"),
	}, {
		name: "yield", oneNode: true,
		about:   "dissolve this cluster and join the other cluster of the same name",
		details: "Connect to a node of the cluster that is to be dissolved. Run it with -dry-run first.",
		run:     post("/yield"),
	}, {
		name:    "shutdown",
		about:   "stop the whole cluster",
		details: "All nodes stop without moving entities or replicas. Their directories are kept. The command returns once the cluster has agreed to stop. A node that then loses queued work exits with an error.",
		run:     post("/shutdown"),
	}, {
		name: "loglevel", args: "LEVEL [ADDRESS]", minArgs: 1, maxArgs: 2,
		about:   "set the log level to debug, info, warn or error",
		details: "The level applies to one node (default: the queried node) until it restarts.",
		run:     post("/loglevel", "level", "at"),
	}}
}

func directoryCommands() []command {
	return []command{{
		name: "relocate", args: "DIR NEW-DIR", minArgs: 2, maxArgs: 2,
		about: "move a stopped node's directory to another disk; safe to rerun",
		details: "Run it as the directory's owner. NEW-DIR must be new or empty, and DIR must contain no symbolic links. " +
			"It verifies the copy, and leaves a note in DIR so that a node with the old path fails instead of starting empty. " +
			"After a crash during the copy, it first asks you to delete the partial copy.",
		run: relocate,
	}, {
		name: "adopt", args: "DIR", minArgs: 1, maxArgs: 1,
		about:   "mark a directory that was moved with other tools as the original",
		details: "Requires -accept-loss, because adopting an outdated copy can lose acknowledged writes.",
		flags:   []cli.Flag{acceptLossFlag()},
		run:     adopt,
	}}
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
