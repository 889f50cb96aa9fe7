package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/examples/internal/adminflag"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/internal/launcher"
	"github.com/pando-go/pando/examples/internal/nodeflag"
)

const launchAbout = `kv starts a Redis-compatible cluster of three nodes on this machine, each in
its own process. Ctrl-C stops them.

Examples:
  kv                                             uses ports 7001-7003 and 7101-7103
  kv -clients 127.0.0.1:9001 -listen 127.0.0.1:9101
  kv -proxy                                      any node serves any key
  kv node -h                                     runs one node of a cluster

Then, in another terminal:
  redis-cli -c -p 7001

Commands: node, backup, restore. Without a command, kv starts the cluster.
`

// nodesAtStart is how many nodes the launcher starts.
const nodesAtStart = 3

// launchConfig holds the launcher's flags. The addresses are those of the first node.
type launchConfig struct {
	listen, clients, name string
	level, dir, admin     string
	proxy, fast, verbose  bool
	credentials           // for connecting to its nodes
	limits                limits
	pass                  []string // flags for the nodes
}

func launchMain(args []string, out, errs io.Writer) error {
	cfg, err := parseLaunch(args, errs)
	if err != nil {
		return err
	}
	var listen, clients, admins []string
	for i := range nodesAtStart {
		l, err := endpoint.Next("listen", cfg.listen, i)
		if err != nil {
			return err
		}
		c, err := endpoint.Next("clients", cfg.clients, i)
		if err != nil {
			return err
		}
		listen, clients = append(listen, l), append(clients, c)
		if cfg.admin != "" {
			a, err := endpoint.Next("admin", cfg.admin, i)
			if err != nil {
				return err
			}
			admins = append(admins, a)
		}
	}
	if err := errors.Join(endpoint.CheckFree("listen", listen), endpoint.CheckFree("clients", clients), endpoint.CheckFree("admin", admins)); err != nil {
		return err
	}
	if err := endpoint.CheckDistinct(clients, listen, admins); err != nil {
		return err
	}
	ctx, stop := launcher.UntilHangup(context.Background())
	defer stop()
	ctx, again, release := clusterd.UntilSignal(ctx)
	defer release()
	return launch(ctx, again, cfg, listen, clients, out)
}

// unservedWarnings describes the data in dir that the launcher's nodes will not serve.
func unservedWarnings(dir string, clients []string) (lines []string) {
	if others := otherNodes(dir, clients); len(others) > 0 {
		lines = append(lines, fmt.Sprintf("%s also contains keys of other nodes, which are not served: those with client ports %s", dir, strings.Join(others, ", ")))
	}
	switch {
	case isBackup(dir):
		lines = append(lines, fmt.Sprintf("%s is a backup, whose keys are not served: restore it with kv restore -from %[1]s -to NEW-FOLDER", dir))
	case hasStore(dir):
		lines = append(lines, fmt.Sprintf("%s is the directory of a single node, whose keys are not served: start that node with kv node -dir %[1]s", dir))
	}
	return lines
}

// otherNodes lists the node folders in dir, unless one of them belongs to one of these client
// addresses.
func otherNodes(dir string, clients []string) []string {
	there := nodesIn(dir)
	for _, address := range clients {
		if _, port, _ := net.SplitHostPort(address); slices.Contains(there, port) {
			return nil
		}
	}
	return there
}

// nodesIn lists the node folders that a launcher has made in dir.
func nodesIn(dir string) (names []string) {
	list, _ := os.ReadDir(dir) // empty if it is not a directory
	for _, e := range list {
		if _, err := os.Stat(filepath.Join(dir, e.Name(), idFile)); err == nil {
			names = append(names, e.Name())
		}
	}
	return names
}

func parseLaunch(args []string, w io.Writer) (launchConfig, error) {
	cfg := launchConfig{limits: defaultLimits()}
	f := cli.Flags("kv", launchAbout, w)
	f.StringVar(&cfg.clients, "clients", "127.0.0.1:7001", "client `address` of the first node; the other nodes use consecutive ports")
	f.StringVar(&cfg.listen, "listen", "127.0.0.1:7101", "cluster `address` of the first node; the other nodes use consecutive ports")
	f.StringVar(&cfg.admin, "admin", "", adminflag.Usage+"; the other nodes use consecutive ports")
	f.StringVar(&cfg.name, "name", "kv", "`name` of the cluster")
	f.StringVar(&cfg.level, "level", "quorum", "`when` writes are acknowledged: async, quorum or all; memory disables replication")
	f.StringVar(&cfg.dir, "dir", "", "data `directory`, with a subdirectory for each node")
	f.BoolVar(&cfg.proxy, "proxy", false, "serve all keys from any node instead of redirecting clients")
	f.BoolVar(&cfg.fast, "fast", false, "detect failed nodes sooner, using timings for a reliable local network")
	clientFlags(f, &cfg.access, &cfg.limits)
	f.BoolVar(&cfg.verbose, "v", false, "show the nodes' own logs")
	if err := cli.Parse(f, args); err != nil {
		return cfg, err
	}
	if err := checkLevel(cfg.level, cfg.dir, cfg.limits.data); err != nil {
		return cfg, err
	}
	cfg.pass = forwardedFlags(f)
	return cfg, errors.Join(endpoint.Check("listen", cfg.listen), endpoint.Check("clients", cfg.clients),
		endpoint.CheckClusterPort(cfg.listen, "", ""), cfg.checkListener(cfg.clients), cfg.limits.check(), cfg.resolve())
}

// launch runs the nodes until ctx ends or all of them have; again kills what is left.
func launch(ctx context.Context, again <-chan struct{}, cfg launchConfig, listen, clients []string, out io.Writer) error {
	tell := launcher.SayTo(out)
	for _, line := range unservedWarnings(cfg.dir, clients) {
		tell("%s", line)
	}
	if cfg.dir == "" {
		tell(nodeflag.MemoryNotice)
	}
	var nodes []launcher.Node
	for i, name := range clients {
		nodes = append(nodes, launcher.Node{Name: "node " + name, Args: nodeArgs(cfg, listen, listen[i], name), Line: func(line string) { tell("%s | %s", name, line) }})
	}
	return launcher.Run(ctx, again, nodes, stopTimeout, tell, func(ctx context.Context, children []*launcher.Child) {
		for _, c := range children {
			tell("%s is process %d", c.Name, c.PID())
		}
		welcome(ctx, &cfg.credentials, clients, tell)
	})
}

// nodeArgs is the command line of one node, after the program's name.
func nodeArgs(cfg launchConfig, all []string, listen, clients string) []string {
	args := []string{"node", "-until-eof", "-name", cfg.name, "-listen", listen, "-clients", clients, "-seeds", strings.Join(all[:2], ",")}
	args = append(append(args, "-level", cfg.level), cfg.pass...)
	if cfg.dir != "" {
		_, port, _ := net.SplitHostPort(clients)
		args = append(args, "-dir", filepath.Join(cfg.dir, port))
	} else {
		args = append(args, "-in-memory")
	}
	if cfg.admin != "" {
		address, _ := endpoint.Next("admin", cfg.admin, slices.Index(all, listen)) // launchMain has checked it
		args = append(args, "-admin", address)
	}
	if cfg.proxy {
		args = append(args, "-proxy")
	}
	if cfg.fast {
		args = append(args, "-fast")
	}
	if cfg.verbose {
		return append(args, "-v")
	}
	return append(args, "-q")
}

// welcome waits until all nodes serve all slots, and says how to use them.
func welcome(ctx context.Context, creds *credentials, clients []string, tell launcher.Say) {
	for _, address := range clients {
		for !clusterReady(ctx, creds, address, len(clients)) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(100 * time.Millisecond):
			}
		}
	}
	host, port, _ := net.SplitHostPort(clients[0])
	flags := creds.redisCLIFlags()
	tell("all %d nodes are up and serve all 16384 slots. Try:\n\n  redis-cli -c -h %s -p %s%s\n  redis-cli --cluster check %s%s\n\nCtrl-C stops all.",
		len(clients), host, port, flags, clients[0], flags)
}

// clusterReady asks a node whether a cluster of n nodes serves all slots.
func clusterReady(ctx context.Context, creds *credentials, address string, n int) bool {
	conn, in, size, err := request(ctx, creds, address, "CLUSTER INFO")
	if err != nil {
		return false
	}
	defer conn.Close()
	text, err := io.ReadAll(io.LimitReader(in, size))
	return err == nil && strings.Contains(string(text), "cluster_state:ok\r\n") && strings.Contains(string(text), fmt.Sprintf("cluster_known_nodes:%d\r\n", n))
}

// stopTimeout bounds the stop of one child, which leaves within leaveTimeout.
const stopTimeout = leaveTimeout + 5*time.Second

func say(w io.Writer, format string, args ...any) { fmt.Fprintf(w, format+"\n", args...) }
