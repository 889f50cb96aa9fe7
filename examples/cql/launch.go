package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/internal/adminflag"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/internal/launcher"
	"github.com/pando-go/pando/examples/internal/nodeflag"
)

const launchAbout = `cql starts a Cassandra-compatible cluster of three nodes on this machine, each
in its own process. Ctrl-C stops them.

Examples:
  cql                            on 127.0.0.1, 127.0.0.2 and 127.0.0.3, ports 9042 and 7000
  cql -dir data                  stores the data on disk
  cql node -h                    runs one node of a cluster

Then, in another terminal:
  cqlsh 127.0.0.1

Commands: node. Without a command, cql starts the cluster.
`

// nodesAtStart is how many nodes the launcher starts.
const nodesAtStart = 3

// launchConfig holds the launcher's flags. Clients identify nodes by IP address alone, so the nodes
// get consecutive addresses and the same port.
type launchConfig struct {
	listen, clients, name string
	dir, admin            string
	fast, verbose         bool
	access                access
	limits                limits
	pass                  []string // flags for the nodes
}

func launchMain(args []string, out, errs io.Writer) error {
	cfg, err := parseLaunch(args, errs)
	if err != nil {
		return err
	}
	listen, clients := nodeAddresses(cfg.listen), nodeAddresses(cfg.clients)
	if err := errors.Join(endpoint.CheckFree("listen", listen), endpoint.CheckFree("clients", clients), endpoint.CheckFree("admin", nodeAddresses(cfg.admin))); err != nil {
		if runtime.GOOS == "darwin" {
			return fmt.Errorf("%w\nmacOS has only one loopback address by default; run sudo ifconfig lo0 alias 127.0.0.2, and the same for 127.0.0.3", err)
		}
		return err
	}
	ctx, stop := launcher.UntilHangup(context.Background())
	defer stop()
	ctx, again, release := clusterd.UntilSignal(ctx)
	defer release()
	return launch(ctx, again, cfg, listen, clients, out)
}

func parseLaunch(args []string, w io.Writer) (launchConfig, error) {
	cfg := launchConfig{limits: defaultLimits()}
	f := cli.Flags("cql", launchAbout, w)
	f.StringVar(&cfg.clients, "clients", "127.0.0.1:9042", "client `address` of the first node; the other nodes use consecutive IP addresses and the same port")
	f.StringVar(&cfg.listen, "listen", "127.0.0.1:7000", "cluster `address` of the first node; the other nodes use consecutive IP addresses")
	f.StringVar(&cfg.admin, "admin", "", adminflag.Usage+"; the other nodes use consecutive IP addresses")
	f.StringVar(&cfg.name, "name", "cql", "`name` of the cluster")
	f.StringVar(&cfg.dir, "dir", "", "data `directory`, with a subdirectory for each node")
	f.BoolVar(&cfg.fast, "fast", false, "detect failed nodes sooner, using timings for a reliable local network")
	clientFlags(f, &cfg.access, &cfg.limits)
	f.BoolVar(&cfg.verbose, "v", false, "show the nodes' own logs")
	if err := cli.Parse(f, args); err != nil {
		return cfg, err
	}
	cfg.pass = forwardedFlags(f)
	for _, f := range []struct{ name, address string }{{"listen", cfg.listen}, {"clients", cfg.clients}, {"admin", cfg.admin}} {
		if f.address == "" && f.name == "admin" {
			continue
		}
		if err := endpoint.Check(f.name, f.address); err != nil {
			return cfg, err
		}
		if nodeAddresses(f.address) == nil {
			return cfg, cli.Usagef("-%s %s: want an IP address with %d others after it, such as 127.0.0.1:9042", f.name, f.address, nodesAtStart-1)
		}
	}
	return cfg, errors.Join(endpoint.CheckDistinct(nodeAddresses(cfg.clients), nodeAddresses(cfg.listen), nodeAddresses(cfg.admin)),
		endpoint.CheckClusterPort(cfg.listen, "", ""), cfg.limits.check(), cfg.access.check(cfg.clients))
}

// nodeAddresses returns consecutive addresses for all nodes, nil if first is not IP:PORT or they run
// out.
func nodeAddresses(first string) (all []string) {
	at, err := netip.ParseAddrPort(first)
	for ip := at.Addr(); err == nil && len(all) < nodesAtStart; ip = ip.Next() {
		if !ip.IsValid() {
			return nil
		}
		all = append(all, netip.AddrPortFrom(ip, at.Port()).String())
	}
	return all
}

// launch runs the nodes until ctx ends or all have exited. Closing again kills them.
func launch(ctx context.Context, again <-chan struct{}, cfg launchConfig, listen, clients []string, out io.Writer) error {
	tell := launcher.SayTo(out)
	if line := unservedWarning(cfg.dir, clients); line != "" {
		tell("%s", line)
	}
	if cfg.dir == "" {
		tell(nodeflag.MemoryNotice)
	}
	var nodes []launcher.Node
	for i, name := range clients {
		nodes = append(nodes, launcher.Node{Name: "node " + name, Args: nodeArgs(cfg, listen, clients, i), Line: func(line string) { tell("%s | %s", name, line) }})
	}
	return launcher.Run(ctx, again, nodes, leaveTimeout+5*time.Second, tell, func(ctx context.Context, children []*launcher.Child) {
		for _, c := range children {
			tell("%s is process %d", c.Name, c.PID())
		}
		welcome(ctx, cfg, clients, tell)
	})
}

// nodeArgs is the command line of one node, after the program's name.
func nodeArgs(cfg launchConfig, listen, clients []string, i int) []string {
	args := []string{"node", "-until-eof", "-name", cfg.name, "-listen", listen[i], "-clients", clients[i], "-seeds", strings.Join(listen[:2], ",")}
	args = append(args, cfg.pass...)
	if cfg.dir != "" {
		args = append(args, "-dir", filepath.Join(cfg.dir, folderOf(clients[i])))
	} else {
		args = append(args, "-in-memory")
	}
	if cfg.admin != "" {
		args = append(args, "-admin", nodeAddresses(cfg.admin)[i])
	}
	if cfg.fast {
		args = append(args, "-fast")
	}
	if cfg.verbose {
		return append(args, "-v")
	}
	return append(args, "-q")
}

// folderOf is the name of a node's folder in the launcher's directory.
func folderOf(clients string) string {
	host, _, _ := net.SplitHostPort(clients)
	return strings.ReplaceAll(host, ":", "-")
}

// unservedWarning returns a warning about rows in dir that the launcher's nodes do not serve, or "".
func unservedWarning(dir string, clients []string) string {
	there := nodeDirsIn(dir)
	switch {
	case dir != "" && isNodeDir(dir):
		return fmt.Sprintf("%s is the directory of a single node, whose rows are not served: start that node with cql node -dir %[1]s", dir)
	case len(there) > 0 && !slices.ContainsFunc(clients, func(a string) bool { return slices.Contains(there, folderOf(a)) }):
		return fmt.Sprintf("%s also contains rows of other nodes, which are not served: %s. Each node's directory is named after its client address", dir, strings.Join(there, ", "))
	}
	return ""
}

// welcome waits until all nodes answer, and says how to use them.
func welcome(ctx context.Context, cfg launchConfig, clients []string, tell launcher.Say) {
	for _, address := range clients {
		for !isServing(ctx, cfg.access, address) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(100 * time.Millisecond):
			}
		}
	}
	host, port, _ := net.SplitHostPort(clients[0])
	flags := ""
	if cfg.access.cert != "" {
		flags += " --ssl"
	}
	if cfg.access.users != "" {
		flags += " -u NAME"
	}
	tell("all %d nodes are up. Try:\n\n  cqlsh %s %s%s\n\nCtrl-C stops all.", len(clients), host, port, flags)
}

// isServing tells whether a node serves clients.
func isServing(ctx context.Context, a access, address string) bool {
	conn, err := (&net.Dialer{Timeout: time.Second}).DialContext(ctx, "tcp", address)
	if err != nil {
		return false
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	if a.cert != "" {
		if conn, err = endpoint.PinnedClient(conn, a.cert, a.key); err != nil {
			return false
		}
	}
	if _, err := conn.Write([]byte{native.Version, 0, 0, 0, byte(native.OpOptions), 0, 0, 0, 0}); err != nil {
		return false
	}
	answer := make([]byte, 5)
	_, err = io.ReadFull(conn, answer)
	return err == nil && answer[4] == byte(native.OpSupported)
}
