package main

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/store/datadir"
	"github.com/pando-go/pando/examples/internal/adminflag"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/internal/nodeflag"
	"github.com/pando-go/pando/remote/wholefile"
)

const nodeAbout = `cql node runs one node of a Cassandra-compatible database.

The first address in -seeds is the first seed, the only node that may form a
new cluster. Other nodes join through any seed. After joining, all nodes are
equal. Reads and writes succeed once the number of nodes reaches -replicas.

Examples, one in each of three terminals:
  cql node -listen 127.0.0.1:7000 -clients 127.0.0.1:9042 -seeds 127.0.0.1:7000,127.0.0.2:7000
  cql node -listen 127.0.0.2:7000 -clients 127.0.0.2:9042 -seeds 127.0.0.1:7000,127.0.0.2:7000
  cql node -listen 127.0.0.3:7000 -clients 127.0.0.3:9042 -seeds 127.0.0.1:7000,127.0.0.2:7000

Clients identify nodes by IP address, so all nodes must use the same client port.
On Ctrl-C or SIGTERM, the node hands off its rows and leaves the cluster within
a minute. A second signal stops it immediately.
`

// leaveTimeout is how long a node may take to leave: others must have copied what it had in
// memory. A second signal cuts it short.
const leaveTimeout = time.Minute

// nodeConfig holds the flags of one node.
type nodeConfig struct {
	nodeflag.Node
	clients  string
	storage  nodeflag.Storage
	replicas int
	limits   limits
	access   access
	stores   map[string]func() (admin.Copy, error) // for backups, once the directory is open
}

func nodeMain(args []string, w io.Writer) error {
	cfg, err := parseNode(args, w)
	if err != nil {
		return err
	}
	return cfg.Main(w, cfg.run)
}

func parseNode(args []string, w io.Writer) (*nodeConfig, error) {
	cfg := &nodeConfig{limits: defaultLimits()}
	f := cli.Flags("cql node", nodeAbout, w)
	cfg.Flags(f, "cql", ", reported to clients as the data center")
	f.StringVar(&cfg.clients, "clients", "", "`address` to listen on for clients, which other nodes also advertise for this node (required)")
	cfg.storage.Flags(f)
	f.IntVar(&cfg.replicas, "replicas", 3, "`number` of replicas of each row; must be the same on all nodes")
	fast := f.Bool("fast", false, "detect failed nodes sooner, using timings for a reliable local network; must be the same on all nodes")
	clientFlags(f, &cfg.access, &cfg.limits)
	if err := cli.Parse(f, args); err != nil {
		return cfg, err
	}
	if *fast {
		cfg.Timing = engine.Fast()
	}
	if cfg.replicas < 1 || cfg.replicas > 7 {
		return cfg, cli.Usagef("-replicas %d: want 1 to 7", cfg.replicas)
	}
	apart := endpoint.CheckDistinct([]string{cfg.clients}, []string{cfg.Listen}, []string{cfg.Admin})
	return cfg, errors.Join(cfg.Check(), endpoint.Check("clients", cfg.clients), apart, cfg.storage.Check(cfg.Listen, cfg.clients), cfg.limits.check(), cfg.access.check(cfg.clients))
}

// run runs the node until ctx ends, then makes it leave; again cuts that short.
func (cfg *nodeConfig) run(ctx context.Context, again <-chan struct{}) error {
	log := cfg.Logger
	cfg.storage.WarnOfDefault(log)
	listener, err := net.Listen("tcp", cfg.clients)
	if err != nil {
		return endpoint.ListenError("clients", cfg.clients, err)
	}
	defer listener.Close()
	adminService, err := adminflag.Listen(cfg.Admin, cfg.Probes, cfg.Logger)
	if err != nil {
		return err
	}
	defer adminService.Close()
	if most, fits := endpoint.MaxClients(cfg.limits.clients); !fits {
		log.Warn("the open file limit is too low for -max-clients; raise it with ulimit -n or LimitNOFILE=", "clients", most)
		cfg.limits.clients = most
	}
	node, err := cfg.start(ctx, listener.Addr())
	if err != nil {
		return err
	}
	defer node.Close()
	if err := adminService.Attach(ctx, node, admin.Config{LogLevel: &cfg.Level, Stores: cfg.stores}); err != nil {
		return err
	}
	if err := adminflag.Ready(ctx, node, log, sharedFlags); err != nil { // clients that come meanwhile wait for their first answer
		if ctx.Err() != nil {
			return nil
		}
		return err
	}
	settling, enough := context.WithTimeout(ctx, 15*time.Second) // then clients are told that there are too few nodes
	adminflag.AwaitHealthy(settling, node)
	enough()
	s := newServer(node, cfg.Name, cfg.replicas, cfg.limits, log)
	if cfg.access.users != "" {
		s.users = &users{file: cfg.access.users, log: proclimit.Logger(log)}
		s.users.reload() // the file may break before the first login
	}
	stop := s.serve(endpoint.TLS(listener, cfg.access.cert, cfg.access.key, log))
	defer stop()
	log.Info("serving clients", "address", listener.Addr().String())

	select {
	case <-ctx.Done():
	case <-node.Done():
		return node.Err()
	}
	return cfg.Leave(node, again, func(ctx context.Context) {
		defer context.AfterFunc(ctx, s.abort)()
		stop() // clients go on at other nodes
	})
}

// sharedFlags must be the same on all nodes.
var sharedFlags = []adminflag.SharedFlag{{Flag: "-fast", Setting: "timing."}, {Flag: "-replicas", Setting: "ring.copies"}}

func (cfg *nodeConfig) start(ctx context.Context, clients net.Addr) (*clusterd.Node, error) {
	id, services, err := openStorage(cfg)
	if err != nil {
		return nil, err
	}
	host, port := endpoint.Reachable(clients, cmp.Or(cfg.Advertise, cfg.Listen))
	address, err := addressOf(ctx, host, port)
	if err != nil {
		return nil, err
	}
	cfg.Meta, cfg.Services, cfg.LeaveTimeout = map[string]string{metaID: id, metaClients: address.String()}, services, leaveTimeout
	return cfg.Start(ctx)
}

// openStorage returns the node's host ID and the services that store rows and schema, in memory or
// on disk.
func openStorage(cfg *nodeConfig) (id string, services []clusterd.Service, err error) {
	if cfg.storage.Dir == "" {
		return uuidText([16]byte(randomUUID())), []clusterd.Service{ring.Host(ring.Config{Replicas: cfg.replicas, InMemory: true}), replicated.Host()}, nil
	}
	if id, err = loadHostID(cfg.storage.Dir); err != nil {
		return "", nil, err
	}
	stores, err := datadir.OpenAll(cfg.storage.Dir, "rows", "schema")
	if err != nil {
		return "", nil, cli.Usagef("-dir %s: %s", cfg.storage.Dir, err)
	}
	cfg.stores = stores.Snapshots()
	rows, schema := stores["rows"], stores["schema"]
	return id, []clusterd.Service{ring.Host(ring.Config{Replicas: cfg.replicas, Store: rows}), replicated.Host(replicated.StoredIn(schema))}, nil
}

// idFile is where a node's directory has its UUID.
const idFile = "id"

// loadHostID returns the UUID that is kept in a directory, a new one if there is none.
func loadHostID(dir string) (string, error) {
	file := filepath.Join(dir, idFile)
	text, err := os.ReadFile(file)
	id := strings.TrimSpace(string(text))
	switch {
	case err == nil && encodeUUID(id) != nil:
		return id, nil
	case err == nil && id != "": // a power cut may leave the file empty
		return "", cli.Usagef("%s does not hold a UUID", file)
	case err != nil && !errors.Is(err, os.ErrNotExist):
		return "", cli.Usagef("-dir: %s", err)
	}
	if there := nodeDirsIn(dir); len(there) > 0 {
		return "", cli.Usagef("-dir %s contains the directories of several nodes: choose one of them, such as %s", dir, filepath.Join(dir, there[0]))
	}
	if s, err := datadir.OpenCopy(dir); err == nil {
		_ = s.Close() // it was only read
		return "", cli.Usagef("-dir %s is a store itself: a node keeps its stores in the subdirectories rows and schema of -dir", dir)
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", cli.Usagef("-dir: %s", err)
	}
	id = uuidText([16]byte(randomUUID()))
	if err := wholefile.Write(file, []byte(id+"\n"), 0o600); err != nil {
		return "", cli.Usagef("-dir: %s", err)
	}
	return id, nil
}

// nodeDirsIn lists the node folders that a launcher or a restore has made in dir.
func nodeDirsIn(dir string) (names []string) {
	list, _ := os.ReadDir(dir) // an unreadable path has none
	for _, e := range list {
		if isNodeDir(filepath.Join(dir, e.Name())) {
			names = append(names, e.Name())
		}
	}
	return names
}

// isNodeDir tells whether a node has used a directory, or rows were restored into it.
func isNodeDir(dir string) bool {
	_, noID := os.Stat(filepath.Join(dir, idFile))
	_, noRows := os.Stat(filepath.Join(dir, "rows"))
	return noID == nil || noRows == nil
}
