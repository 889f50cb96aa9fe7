package main

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/examples/chat/chatpb"
	"github.com/pando-go/pando/examples/internal/adminflag"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/internal/nodeflag"
)

const nodeAbout = `chat node runs one node of the chat cluster.

The first address in -seeds is the first seed, the only node that may form a
new cluster. Other nodes join through any seed. After joining, all nodes are
equal.

Examples, one in each of three terminals:
  chat node -listen 127.0.0.1:7001 -seeds 127.0.0.1:7001,127.0.0.1:7002 -http 127.0.0.1:8081
  chat node -listen 127.0.0.1:7002 -seeds 127.0.0.1:7001,127.0.0.1:7002 -http 127.0.0.1:8082
  chat node -listen 127.0.0.1:7003 -seeds 127.0.0.1:7001,127.0.0.1:7002 -http 127.0.0.1:8083

On Ctrl-C or SIGTERM, the node hands off its rooms and leaves the cluster
within 10 seconds. A second signal stops it immediately.
`

// leaveTimeout bounds the whole leave, and drainTimeout the last HTTP requests.
const (
	leaveTimeout = 10 * time.Second
	drainTimeout = 2 * time.Second
)

// nodeConfig holds the flags of chat node.
type nodeConfig struct {
	nodeflag.Node
	http string
}

func nodeMain(args []string, w io.Writer) error {
	cfg, err := parseNode(args, w)
	if err != nil {
		return err
	}
	return cfg.Main(w, cfg.run)
}

func parseNode(args []string, w io.Writer) (*nodeConfig, error) {
	cfg := &nodeConfig{}
	f := cli.Flags("chat node", nodeAbout, w)
	cfg.Flags(f, "chat", ", shown in the member list")
	f.StringVar(&cfg.http, "http", "", "loopback `address` for the web page and the terminal client (required)")
	roles := f.String("roles", "", "comma-separated `roles` of the node, shown in the member list")
	if err := cli.Parse(f, args); err != nil {
		return cfg, err
	}
	cfg.Roles = endpoint.Split(*roles)
	return cfg, errors.Join(cfg.Check(), checkHTTP(cfg.http))
}

// checkHTTP accepts only a loopback address, because the chat has no login.
func checkHTTP(address string) error {
	return errors.Join(endpoint.CheckAnyPort("http", address), endpoint.CheckPublic("http", address, false, "run the sample durablechat, which has a password"))
}

// run runs the node until ctx ends, then makes it leave; again cuts that short.
func (cfg *nodeConfig) run(ctx context.Context, again <-chan struct{}) error {
	listener, err := net.Listen("tcp", cfg.http)
	if err != nil {
		return endpoint.ListenError("http", cfg.http, err)
	}
	defer listener.Close()
	adminService, err := adminflag.Listen(cfg.Admin, cfg.Probes, cfg.Logger)
	if err != nil {
		return err
	}
	defer adminService.Close()
	host, port := endpoint.Reachable(listener.Addr(), cmp.Or(cfg.Advertise, cfg.Listen))
	cfg.Meta = map[string]string{metaHTTP: net.JoinHostPort(host, strconv.Itoa(port))}
	cfg.Services = []clusterd.Service{
		// Sessions repeat an ask that fails, so an overloaded room may skip or refuse it.
		sharding.Host(Room, sharding.MaxQueue(maxRoomQueue)),
		sharding.Host(Lobby),
	}
	cfg.LeaveTimeout = leaveTimeout
	node, err := cfg.Start(ctx)
	if err != nil {
		return err
	}
	defer node.Close()
	if err := adminService.Attach(ctx, node, admin.Config{LogLevel: &cfg.Level}); err != nil {
		return err
	}
	h := &hub{node: node, sessions: map[string]actor.Ref[chatpb.Notice]{}}
	s := newServer(node, newRooms(h.listRooms, h.home), h.slots, cfg.Logger)
	s.open, s.closeSession = h.open, h.close
	stop := serve(s, h, listener, cfg.Logger)
	defer stop()
	cfg.Logger.Info("serving HTTP", "url", "http://"+listener.Addr().String())

	select {
	case <-ctx.Done():
	case <-node.Done():
		return node.Err()
	}
	return cfg.Leave(node, again, func(ctx context.Context) { // users reconnect to other nodes
		ctx, done := context.WithTimeout(ctx, drainTimeout)
		defer done()
		s.leave(ctx)
	})
}

// serve runs the HTTP server and what it needs. stop ends all of it and waits.
func serve(s *server, h *hub, l net.Listener, log *slog.Logger) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	web := newHTTPServer(s.handler(), log)
	var wg sync.WaitGroup
	wg.Go(func() {
		if err := web.Serve(l); !errors.Is(err, http.ErrServerClosed) {
			log.Error("HTTP server stopped", "err", err)
		}
	})
	wg.Go(func() { s.rooms.run(ctx) })
	wg.Go(func() { s.pages.follow(ctx, s.cluster) })
	wg.Go(func() { h.run(ctx) })
	return func() {
		bound, done := context.WithTimeout(ctx, drainTimeout)
		defer done()
		s.leave(bound)
		if web.Shutdown(bound) != nil {
			_ = web.Close()
		}
		cancel()
		wg.Wait()
	}
}
