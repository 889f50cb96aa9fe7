package admin

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd"
)

// These are the limits on connections. [Handler] has the limits on requests.
const (
	maxConns        = 256
	headerTimeout   = 5 * time.Second
	requestTimeout  = 30 * time.Second
	idleTimeout     = time.Minute
	shutdownTimeout = time.Second // how long requests in progress may take after the node has stopped
)

// Server is an HTTP server for the admin API. It stops when its node stops.
type Server struct {
	listener net.Listener
	probes   net.Listener // nil without Config.ProbeAddress
	tls      *tls.Config
	servers  [2]*http.Server         // for listener and probes; a slice would make Server incomparable
	handler  atomic.Pointer[Handler] // nil until Attach
	opened   time.Time

	closeOnce sync.Once
	closed    chan struct{}
	running   sync.WaitGroup
}

// Serve starts serving the admin API on address in the background, until the node stops. Port 0
// selects a free port. A program that takes long to load its data should use [Listen] instead.
func Serve(node *clusterd.Node, address string, cfg Config) (*Server, error) {
	s, err := Listen(address, cfg)
	if err != nil {
		return nil, err
	}
	if err := s.Attach(node, cfg); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// Listen starts a server that has no node yet. Call it before opening stores and starting the node,
// so that a liveness probe does not kill a process that is loading its data. Until [Server.Attach]
// is called, /alive responds with 200 and every other route with 503.
func Listen(address string, cfg Config) (*Server, error) {
	ln, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("admin: listen on %s: %w", address, err)
	}
	s, err := newServer(ln, address, cfg)
	if err != nil {
		return nil, errors.Join(err, ln.Close())
	}
	return s, nil
}

func newServer(ln net.Listener, address string, cfg Config) (_ *Server, err error) {
	if err := errors.Join(cfg.checkListener(ln.Addr()), cfg.validate()); err != nil {
		return nil, err
	}
	s := &Server{listener: ln, tls: cfg.TLS, opened: time.Now(), closed: make(chan struct{})}
	if cfg.ProbeAddress != "" {
		if s.probes, err = net.Listen("tcp", cfg.ProbeAddress); err != nil {
			return nil, fmt.Errorf("admin: listen for probes on %s: %w", cfg.ProbeAddress, err)
		}
		s.servers[1] = s.start(s.probes, s.serveProbes)
	}
	serve := s.serveAll
	if cfg.TLS != nil {
		ln = tls.NewListener(ln, cfg.TLS)
	} else if isLoopback(ln.Addr()) {
		serve = checkHost(address, serve)
	}
	s.servers[0] = s.start(ln, serve)
	return s, nil
}

// Attach makes a server from [Listen] serve the admin API of node, until the node stops. Call it once.
// cfg replaces the configuration that was passed to Listen, except for TLS and ProbeAddress.
func (s *Server) Attach(node *clusterd.Node, cfg Config) error {
	if s.handler.Load() != nil {
		return errors.New("admin: the server already has a node")
	}
	cfg.TLS = s.tls
	if err := cfg.checkListener(s.listener.Addr()); err != nil {
		return err
	}
	h, err := New(node, cfg)
	if err != nil {
		return err
	}
	s.handler.Store(h)
	go func() {
		select {
		case <-node.Done():
			s.Close()
		case <-s.closed:
		}
	}()
	return nil
}

// Address returns the host:port on which the server listens.
func (s *Server) Address() string { return s.listener.Addr().String() }

// Wait blocks until the server has stopped, which happens shortly after its node stops.
func (s *Server) Wait() { <-s.closed }

// Close stops the server, after giving requests in progress a second to finish. It is needed only if
// no node was attached, and may be called more than once.
func (s *Server) Close() {
	s.closeOnce.Do(func() {
		ctx, cancel := context.WithTimeout(context.Background(), shutdownTimeout)
		defer cancel()
		for _, server := range s.servers {
			s.running.Go(func() {
				if server != nil && server.Shutdown(ctx) != nil {
					_ = server.Close() // the caller could do nothing about its error
				}
			})
		}
		s.running.Wait()
		close(s.closed)
	})
}

// start serves one listener in the background.
func (s *Server) start(ln net.Listener, handler http.HandlerFunc) *http.Server {
	server := &http.Server{
		Handler: handler, ConnState: new(connections).trackState,
		ReadHeaderTimeout: headerTimeout, ReadTimeout: requestTimeout, WriteTimeout: requestTimeout, IdleTimeout: idleTimeout,
		MaxHeaderBytes: 16 << 10,
		ErrorLog:       log.New(debugLog{s}, "", 0),
	}
	s.running.Go(func() {
		if err := server.Serve(ln); !errors.Is(err, http.ErrServerClosed) {
			s.log().Error("admin server stopped", "error", err)
		}
	})
	return server
}

func (s *Server) serveAll(w http.ResponseWriter, r *http.Request) {
	if h := s.handler.Load(); h != nil {
		h.ServeHTTP(w, r)
		return
	}
	reason := fmt.Sprintf("the node is starting, and has been loading its data for %v", time.Since(s.opened).Round(time.Second))
	switch r.URL.Path {
	case "/alive":
		fmt.Fprintln(w, "ok")
	case "/", "/startup", "/ready":
		http.Error(w, reason, http.StatusServiceUnavailable)
	default:
		w.Header().Set(startingHeader, "true")
		respond(w, nil, refuse(http.StatusServiceUnavailable, "%s", reason))
	}
}

// startingHeader marks the responses of a server without a node. pandoctl then exits as it does if the
// port is closed.
const startingHeader = "Pando-Starting"

// probePaths are the routes on Config.ProbeAddress.
var probePaths = []string{"/startup", "/ready", "/alive", "/safe-to-stop", "/metrics"}

func (s *Server) serveProbes(w http.ResponseWriter, r *http.Request) {
	if !slices.Contains(probePaths, r.URL.Path) {
		respond(w, nil, refuse(http.StatusNotFound, "this port serves only %s: use the node's admin address", strings.Join(probePaths, ", ")))
		return
	}
	s.serveAll(w, r)
}

// log returns the node's logger, or the default logger until there is a node.
func (s *Server) log() *slog.Logger {
	if h := s.handler.Load(); h != nil {
		return h.log
	}
	return slog.Default()
}

// debugLog logs the messages of net/http at Debug, because any client can cause them.
type debugLog struct{ server *Server }

// Write implements io.Writer.
func (d debugLog) Write(line []byte) (int, error) {
	d.server.log().Debug("admin connection failed", "error", strings.TrimSpace(string(line)))
	return len(line), nil
}
