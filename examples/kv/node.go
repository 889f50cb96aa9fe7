package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/examples/internal/adminflag"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/internal/launcher"
	"github.com/pando-go/pando/examples/internal/nodeflag"
	"github.com/pando-go/pando/examples/internal/seedflag"
	"github.com/pando-go/pando/examples/internal/version"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/remote/wholefile"
)

const nodeAbout = `kv node runs one node of the key-value server.

The first address in -seeds is the first seed, the only node that may form a
new cluster. Other nodes join through any seed. After joining, all nodes are
equal, and slots are rebalanced among them automatically.

Examples, one in each of three terminals:
  kv node -listen 127.0.0.1:7101 -clients 127.0.0.1:7001 -seeds 127.0.0.1:7101,127.0.0.1:7102
  kv node -listen 127.0.0.1:7102 -clients 127.0.0.1:7002 -seeds 127.0.0.1:7101,127.0.0.1:7102
  kv node -listen 127.0.0.1:7103 -clients 127.0.0.1:7003 -seeds 127.0.0.1:7101,127.0.0.1:7102

On Ctrl-C or SIGTERM, the node hands off its slots and leaves the cluster
within a minute. A second signal stops it immediately.
`

// leaveTimeout is how long a node may take to leave. Other nodes must first copy its data, which is
// slow with much data or a busy machine. A second signal cuts it short.
const leaveTimeout = time.Minute

// defaultShards cannot change: existing directories have that many.
const defaultShards = 256

// nodeConfig holds the flags of kv node.
type nodeConfig struct {
	listen, advertise, clients string
	seeds                      seedflag.Seeds
	name, zone                 string
	proxy, fast                bool
	acks                       string
	storage                    nodeflag.Storage
	replicas, shards           int
	tls                        remote.TLSFiles
	secrets                    string // a file of join secrets
	limits                     limits
	access                     access
	level                      *slog.LevelVar
	json                       bool   // log in JSON
	admin, probes              string // "" = none
	stdin                      bool   // also leave when standard input ends: the launcher is gone
}

func nodeMain(args []string, w io.Writer) error {
	cfg, err := parseNode(args, w)
	if err != nil {
		return err
	}
	log := adminflag.Logger(w, cfg.json, cfg.level)
	ctx, stop := launcher.UntilHangup(context.Background())
	defer stop()
	ctx, again, release := clusterd.UntilSignal(ctx)
	defer release()
	log.Info("starting", "version", version.String()) // from here on a broken pipe does not end the process
	if cfg.stdin {
		ctx = launcher.UntilEOF(ctx, os.Stdin)
	}
	return runNode(ctx, again, cfg, log)
}

func parseNode(args []string, w io.Writer) (nodeConfig, error) {
	cfg := nodeConfig{limits: defaultLimits(), level: new(slog.LevelVar)}
	var verbose, quiet bool
	f := cli.Flags("kv node", nodeAbout, w)
	f.StringVar(&cfg.listen, "listen", "", "`address` to listen on for other nodes, which also identifies this node in the cluster (required)")
	f.StringVar(&cfg.advertise, "advertise", "", "`address` at which other nodes reach this node, if different from -listen")
	f.StringVar(&cfg.clients, "clients", "", "`address` to listen on for clients, which other nodes also advertise for this node (required)")
	cfg.seeds.Flags(f)
	f.StringVar(&cfg.admin, "admin", "", adminflag.Usage)
	f.StringVar(&cfg.probes, "probes", "", adminflag.ProbesUsage)
	f.StringVar(&cfg.name, "name", "kv", "cluster `name`; nodes with a different name are refused")
	f.StringVar(&cfg.zone, "zone", "", "availability `zone` of the node")
	f.StringVar(&cfg.acks, "level", "quorum", "`when` writes are acknowledged: async (by the primary), quorum (by a majority of replicas) or all (by every replica); memory disables replication. Must be the same on all nodes")
	cfg.storage.Flags(f)
	f.IntVar(&cfg.replicas, "replicas", 3, "`number` of replicas of each slot; must be the same on all nodes")
	f.IntVar(&cfg.shards, "shards", defaultShards, "`number` of Raft groups, a power of two; fewer groups write faster, more groups scale to more nodes. Must be the same on all nodes, and cannot be changed for existing data")
	f.BoolVar(&cfg.proxy, "proxy", false, "serve all keys instead of redirecting clients to other nodes")
	f.BoolVar(&cfg.fast, "fast", false, "detect failed nodes sooner, using timings for a reliable local network; must be the same on all nodes")
	f.StringVar(&cfg.tls.Cert, "tls-cert", "", "certificate `file` of this node; with -tls-key and -tls-ca, enables mutual TLS between nodes")
	f.StringVar(&cfg.tls.Key, "tls-key", "", "private key `file` for -tls-cert")
	f.StringVar(&cfg.tls.CA, "tls-ca", "", "`file` with the CA certificates that sign node certificates")
	f.StringVar(&cfg.secrets, "secrets", "", "`file` with one join secret per line; the first is used and all are accepted")
	clientFlags(f, &cfg.access, &cfg.limits)
	f.BoolVar(&verbose, "v", false, "also log protocol details")
	f.BoolVar(&quiet, "q", false, "log only warnings and errors")
	f.BoolVar(&cfg.json, "log-json", false, adminflag.JSONUsage)
	f.BoolVar(&cfg.stdin, "until-eof", false, "leave the cluster when standard input is closed; for programs that launch nodes")
	if err := cli.Parse(f, args); err != nil {
		return cfg, err
	}
	switch {
	case verbose:
		cfg.level.Set(slog.LevelDebug)
	case quiet:
		cfg.level.Set(slog.LevelWarn)
	}
	return cfg, errors.Join(cfg.check(), cfg.seeds.Resolve(), cfg.access.resolve())
}

func (cfg nodeConfig) check() error {
	faults := []error{endpoint.Check("listen", cfg.listen), endpoint.Check("clients", cfg.clients)}
	faults = append(faults, endpoint.CheckClusterPort(cfg.listen, cfg.secrets, cfg.tls.Cert), cfg.access.checkListener(cfg.clients))
	if cfg.acks != levelMemory {
		faults = append(faults, cfg.storage.Check(cfg.listen, cfg.clients))
	}
	if cfg.advertise != "" {
		faults = append(faults, endpoint.Check("advertise", cfg.advertise))
	}
	if cfg.admin != "" {
		faults = append(faults, endpoint.Check("admin", cfg.admin))
	}
	if cfg.replicas < 1 || cfg.replicas > 7 {
		faults = append(faults, cli.Usagef("-replicas %d: want 1 to 7", cfg.replicas))
	}
	if n := cfg.shards; n < 1 || n > slots.Count || n&(n-1) != 0 {
		faults = append(faults, cli.Usagef("-shards %d: want a power of two up to %d", n, slots.Count))
	}
	apart := endpoint.CheckDistinct([]string{cfg.clients}, []string{cfg.listen}, []string{cfg.admin})
	return errors.Join(append(faults, apart, checkLevel(cfg.acks, cfg.storage.Dir, cfg.limits.data), cfg.limits.check())...)
}

// checkLevel rejects a -level that is unknown or conflicts with -dir or -maxmemory.
func checkLevel(name, dir string, maxMemory cli.Size) error {
	if name == levelMemory && maxMemory > 0 {
		return cli.Usagef("-maxmemory requires -level async, quorum or all")
	}
	if name == levelMemory && dir != "" {
		return cli.Usagef("-dir requires -level async, quorum or all")
	}
	_, err := parseLevel(name)
	return err
}

// levelMemory is the value of -level for slots that are not replicated.
const levelMemory = "memory"

// parseLevel parses -level. It returns 0 for levelMemory.
func parseLevel(name string) (durable.Level, error) {
	for _, l := range []durable.Level{durable.Async, durable.Quorum, durable.All} {
		if l.String() == name {
			return l, nil
		}
	}
	if name == levelMemory {
		return 0, nil
	}
	return 0, cli.Usagef("-level %q: want memory, async, quorum or all", name)
}

// newBackend returns the backend that the flags select, and this node's ID.
func newBackend(cfg nodeConfig, log *slog.Logger) (b backend, services []clusterd.Service, id string, err error) {
	if cfg.acks == levelMemory {
		b, services = newMemory()
		return b, services, newID(), nil
	}
	level, err := parseLevel(cfg.acks)
	if err != nil {
		return nil, nil, "", err
	}
	cfg.storage.WarnOfDefault(log)
	if id, err = idIn(cfg.storage.Dir); err != nil {
		return nil, nil, "", err
	}
	b, services, err = newReplicated(level, cfg.replicas, cfg.shards, cfg.storage.Dir, int64(cfg.limits.data), log)
	if errors.Is(err, store.ErrLocked) {
		return nil, nil, "", cli.Usagef("-dir %s: another node uses it: each node needs its own directory", cfg.storage.Dir)
	}
	if err != nil {
		return nil, nil, "", cli.Usagef("-dir %s: %s", cfg.storage.Dir, err)
	}
	return b, services, id, nil
}

// idFile holds the node ID in a node's directory.
const idFile = "id"

// idIn returns the node ID stored in dir, and creates one if there is none.
func idIn(dir string) (string, error) {
	if dir == "" {
		return newID(), nil
	}
	file := filepath.Join(dir, idFile)
	text, err := os.ReadFile(file)
	id := strings.TrimSpace(string(text))
	if err == nil && isID(id) {
		return id, nil
	}
	if err == nil && id != "" { // a power cut may leave the file empty
		return "", cli.Usagef("%s does not hold 40 hexadecimal digits", file)
	}
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return "", cli.Usagef("-dir: %s", err)
	}
	if there := nodesIn(dir); len(there) > 0 && !hasStore(dir) {
		return "", cli.Usagef("-dir %s contains the directories of several nodes: choose one of them, such as %s", dir, filepath.Join(dir, there[0]))
	}
	if staging := wholefile.Staged(dir); staging != "" && !hasStore(dir) { // the ID's file would make the restore fail
		return "", cli.Usagef("-dir %s: a restore into it is unfinished: %s: %s, and restore again", dir, staging, wholefile.ErrStaged)
	}
	if isBackup(dir) {
		return "", cli.Usagef("-dir %s is a backup: restore it with kv restore -from %s -to NEW-FOLDER", dir, shellQuote(dir))
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", cli.Usagef("-dir: %s", err)
	}
	id = newID()
	if err := wholefile.Write(file, []byte(id+"\n"), 0o600); err != nil {
		return "", cli.Usagef("-dir: %s", err)
	}
	return id, nil
}

// storeFile is the main file of a store.
const storeFile = "shards.db"

// hasStore tells whether a node has kept its keys in a directory, or kv restore has made it.
func hasStore(dir string) bool { return slices.Contains(copiesIn(dir), filepath.Join(dir, storeFile)) }

// isBackup tells whether a directory has the files that kv backup writes.
func isBackup(dir string) bool {
	return backup.IsCluster(dir) || slices.ContainsFunc(copiesIn(dir), func(file string) bool {
		return isID(strings.TrimSuffix(filepath.Base(file), copySuffix))
	})
}

func isID(text string) bool {
	raw, err := hex.DecodeString(text)
	return err == nil && len(raw) == 20
}

// gcBallast is allocated but never touched, so it uses no physical memory. The collector runs when
// the heap doubles, so without it a node with few keys would collect constantly.
const gcBallast = 64 << 20

// runNode runs the node until ctx ends, then makes it leave; again cuts that short.
func runNode(ctx context.Context, again <-chan struct{}, cfg nodeConfig, log *slog.Logger) error {
	defer runtime.KeepAlive(make([]byte, gcBallast))
	listener, err := net.Listen("tcp", cfg.clients)
	if err != nil {
		return endpoint.ListenError("clients", cfg.clients, err)
	}
	defer listener.Close()
	adminService, err := adminflag.Listen(cfg.admin, cfg.probes, log)
	if err != nil {
		return err
	}
	defer adminService.Close()
	slots, services, id, err := newBackend(cfg, log)
	if err != nil {
		return err
	}
	cfg.limits.clients = fitClients(cfg.limits.clients, log)
	s := newServer(slots, log)
	s.id, s.proxy, s.limits = id, cfg.proxy, cfg.limits
	s.password, s.tls = cfg.access.password, cfg.access.cert != ""
	adminCfg := admin.Config{LogLevel: cfg.level}
	if r, ok := slots.(*replicated); ok && r.data != nil {
		s.data, adminCfg.Backup = r.data, r.data.Snapshot
	}
	s.host, s.port = endpoint.Reachable(listener.Addr(), cmp.Or(cfg.advertise, cfg.listen))
	node, err := startNode(ctx, cfg, s, services, log)
	if err != nil {
		return err
	}
	defer node.Close()
	if err := adminService.Attach(ctx, node, adminCfg); err != nil {
		return err
	}
	if s.backups, err = startBackupAgent(node, s.data); err != nil {
		return err
	}
	if err := s.channels.start(node); err != nil {
		return err
	}
	slots.start(node)
	s.down, s.finalize, s.sys = node.Down, upgradeFinalizer(node), node.System()
	if err := startSurveyActor(node, slots); err != nil {
		return err
	}
	// Clients that know this address connect before the node has joined, and wait in the listen
	// backlog. The wait is short, so that a node which cannot join can still be queried.
	joins, cancel := context.WithTimeout(ctx, clientWait)
	adminflag.AwaitHealthy(joins, node)
	cancel()
	stop := s.serve(endpoint.TLS(listener, cfg.access.cert, cfg.access.key, log))
	defer stop()
	var joining sync.WaitGroup
	joining.Go(func() { // ends with ctx or the node
		if adminflag.Ready(ctx, node, log, sharedFlags) == nil && adminflag.AwaitHealthy(ctx, node) {
			log.Info("serving clients", "address", listener.Addr().String())
		}
	})
	defer joining.Wait()

	select {
	case <-ctx.Done():
	case <-node.Done():
		return node.Err()
	}
	return leave(again, node, slots, log)
}

// fitClients lowers wanted to what the open-file limit allows.
func fitClients(wanted int, log *slog.Logger) int {
	most, all := endpoint.MaxClients(wanted)
	if all {
		return wanted
	}
	log.Warn("the open file limit is too low for -maxclients; raise it with ulimit -n or LimitNOFILE=",
		"clients", most)
	return most
}

// sharedFlags must be the same on all nodes.
var sharedFlags = []adminflag.SharedFlag{
	{Flag: "-fast", Setting: "timing."}, {Flag: "-level", Setting: "kind."}, {Flag: "-replicas", Setting: "durable.replicas"},
	{Flag: "-shards", Setting: "durable.shards"},
}

// newID returns a random node ID.
func newID() string {
	var b [20]byte
	_, _ = rand.Read(b[:]) // never fails
	return hex.EncodeToString(b[:])
}

func startNode(ctx context.Context, cfg nodeConfig, s *server, services []clusterd.Service, log *slog.Logger) (*clusterd.Node, error) {
	timing := engine.Timing{}
	if cfg.fast {
		timing = engine.Fast()
	}
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: cfg.name, Listen: cfg.listen, Advertise: cfg.advertise,
		Seeds: cfg.seeds.Seeds, Discovery: cfg.seeds.Discovery, Expect: cfg.seeds.Expect, Symmetric: cfg.seeds.Symmetric,
		Zone: cfg.zone, Version: version.String(),
		Meta:           map[string]string{metaID: s.id, metaClients: net.JoinHostPort(s.host, strconv.Itoa(s.port))},
		TLSFiles:       cfg.tls,
		JoinSecretFile: cfg.secrets,
		Plaintext:      true, // allows -secrets without TLS
		LeaveTimeout:   leaveTimeout,
		Services:       append(services, pubsub.Host()),
		Timing:         timing,
		ReportIslands:  cfg.acks == levelMemory, // merging two clusters would lose the keys of one
		Logger:         log,
	})
	var bind *net.OpError
	switch {
	case errors.As(err, &bind) && bind.Op == "listen":
		return nil, endpoint.ListenError("listen", cfg.listen, err)
	case err != nil:
		return nil, fmt.Errorf("start %s: %w", cfg.listen, err)
	}
	return node, nil
}

// After it has left, a node keeps redirecting clients for lingerTime, so that no connection closes
// in the middle of a command.
const (
	lingerTime  = time.Second
	handOffPoll = 20 * time.Millisecond // how often it checks whether it still has slots
)

// leave hands off the slots while still serving clients, leaves the cluster and lingers. A second
// signal, on again, cuts it short.
func leave(again <-chan struct{}, node *clusterd.Node, slots backend, log *slog.Logger) error {
	log.Info("leaving; a second signal stops this process immediately", "within", leaveTimeout)
	ctx, cancel := launcher.LeaveContext(again, leaveTimeout, clusterd.ErrInterrupted)
	defer cancel()
	handed := make(chan struct{})
	node.OnLeave(clusterd.HandedOver, "clients", func(ctx context.Context) error {
		if t := lastTable(ctx, slots); t != nil {
			slots.freeze(t)
			close(handed)
		}
		return nil
	})
	if err := node.Leave(ctx); err != nil {
		return fmt.Errorf("leave: %w", err)
	}
	log.Info("stopped")
	select {
	case <-handed:
		linger(ctx)
	default: // there is no node to send clients to
	}
	return nil
}

// lastTable returns the table once other nodes own all slots, or nil if none takes them.
func lastTable(ctx context.Context, slots backend) *table {
	ctx, cancel := context.WithTimeout(ctx, lingerTime)
	defer cancel()
	for {
		switch t := slots.table(); {
		case t.handedOff():
			return t
		case len(t.nodes) < 2:
			return nil
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(handOffPoll):
		}
	}
}

// linger waits while clients are sent to other nodes.
func linger(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(lingerTime):
	}
}
