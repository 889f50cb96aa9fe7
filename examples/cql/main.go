// Cql is a sample database that is compatible with Cassandra clients such as cqlsh and gocql. Rows
// are stored in a ring (clusterd/ring), and the schema is replicated to every node
// (clusterd/replicated).
//
//	cql       starts a cluster of three processes on this machine
//	cql node  runs one node
//
// Run either command with -h for its flags. examples/cql/README.md lists the supported subset of
// CQL.
//
// internal/native implements the protocol, internal/syntax the grammar and internal/value the
// types; internal/row merges writes. server.go and client.go serve connections. compile.go plans
// statements, which write.go, read.go, ddl.go and describe.go execute. store.go calls the ring.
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
	case "help":
		err = launchMain([]string{"-h"}, os.Stdout, os.Stderr)
	default:
		err = cli.Usagef("unknown command %q: want node or no command; try -h", name)
	}
	return cli.Report("cql", err, os.Stderr)
}
