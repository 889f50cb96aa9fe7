// Chat is a sample chat server whose rooms are actors distributed over a Pando cluster. Users can
// connect to any node, and everyone in a room sees the same lines in the same order.
//
//	chat         starts a cluster of three processes on this machine
//	chat node    runs one node
//	chat join    chats in the terminal
//
// Run any command with -h for its flags. examples/chat/README.md describes the design, guarantees
// and limits.
//
// room.go implements the room actor, and session.go the actor for one user's connection. ws.go,
// events.go and members.go serve the web page in static/. node.go, launch.go and join.go implement
// the three commands.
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
	case "join":
		err = joinMain(rest, os.Stderr)
	case "help":
		err = launchMain([]string{"-h"}, os.Stdout, os.Stderr)
	default:
		err = cli.Usagef("unknown command %q: want node, join or no command; try -h", name)
	}
	return cli.Report("chat", err, os.Stderr)
}
