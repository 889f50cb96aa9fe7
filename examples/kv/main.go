// Kv is a sample key-value server that is compatible with Redis Cluster clients. Each of the
// 16384 hash slots is an entity: an actor that holds the keys of its slot and executes commands on
// them one at a time.
//
//	kv         starts a cluster of three processes on this machine
//	kv node    runs one node
//	kv backup  backs up a running cluster
//	kv restore creates a new cluster from a backup
//
// Run any command with -h for its flags. examples/kv/README.md lists the supported Redis commands
// and describes what clients see while slots move and nodes fail.
//
// slot.go implements the entity and internal/store its data. memory.go and durable.go are the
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
		err = cli.Usagef("unknown command %q: want node, backup, restore or no command; try -h", name)
	}
	return cli.Report("kv", err, os.Stderr)
}
