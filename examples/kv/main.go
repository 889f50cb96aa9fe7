// Kv is a key-value server made of entities: a cluster of equal nodes that real
// Redis clients take for Redis Cluster. Each of the 16384 slots is one entity,
// an actor that holds the keys of its slot and runs the commands on them, one
// after the other.
//
//	kv         starts a whole cluster of three processes on this machine
//	kv node    runs one node
//	kv backup  copies the data of a running cluster
//	kv restore makes a new cluster of such copies
//
// Each has -h. examples/kv/README.md has the table of commands, and what a client sees
// while slots move and nodes fail.
//
// The parts: slot.go is the entity and internal/store its data. memory.go and durable.go are the
// two backends that host the entities. client.go and pipeline.go serve a connection, and combine.go
// merges the writes of several. command.go and subcommand.go have the commands that are not about
// one slot; cluster.go and table.go implement CLUSTER. launch.go, node.go, backup.go and restore.go
// are the four commands above.
package main

import (
	"os"

	"github.com/pando-go/pando/examples/internal/cli"
)

func main() { os.Exit(run(os.Args[1:])) }

// Exit codes: 0 ended as asked, 1 failed, 2 called wrongly.
func run(args []string) int {
	var err error
	switch name, rest := cli.Split(args); name {
	case "":
		err = launchMain(rest, os.Stdout, os.Stderr)
	case "node":
		err = nodeMain(rest, os.Stderr)
	case "backup":
		err = backupMain(rest, os.Stdout, os.Stderr)
	case "restore":
		err = restoreMain(rest, os.Stdout, os.Stderr)
	case "help":
		err = launchMain([]string{"-h"}, os.Stdout, os.Stderr)
	default:
		err = cli.Usagef("there is no command %q: it is node, backup, restore or none; try -h", name)
	}
	return cli.Report("kv", err, os.Stderr)
}
