// Cql is a database that Cassandra's clients take for Cassandra: cqlsh and gocql work with
// it. The rows lie on a ring of equal nodes (clusterd/ring), the schema is data that every
// node has (clusterd/replicated).
//
//	cql       starts a whole cluster of three processes on this machine
//	cql node  runs one node
//
// Each has -h. examples/cql/README.md says which part of CQL there is.
//
// The parts: internal/native is the protocol, internal/syntax the grammar and internal/value the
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
		err = cli.Usagef("there is no command %q: it is node or none; try -h", name)
	}
	return cli.Report("cql", err, os.Stderr)
}
