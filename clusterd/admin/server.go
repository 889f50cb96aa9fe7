package admin

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd"
)

// The limits of connections. Those of requests are with [Handler].
const (
	maxConns        = 256
	headerTimeout   = 5 * time.Second
	requestTimeout  = 30 * time.Second
	idleTimeout     = time.Minute
	shutdownTimeout = time.Second // that answers under way get when the node has ended
)

// Server is an HTTP server for the admin API. It stops when its node stops.
type Server struct {
	listener net.Listener
	http     *http.Server
	running  sync.WaitGroup
}

// Serve starts serving the admin API on address in the background, until the node stops. Port 0
// selects a free port.
func Serve(node *clusterd.Node, address string, cfg Config) (*Server, error) {
	ln, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("admin: listen on %s: %w", address, err)
	}
	s, err := serve(node, ln, cfg)
	if err != nil {
		return nil, errors.Join(err, ln.Close())
	}
	return s, nil
}

func serve(node *clusterd.Node, ln net.Listener, cfg Config) (*Server, error) {
	if err := cfg.checkListener(ln.Addr()); err != nil {
		return nil, err
	}
	h, err := New(node, cfg)
	if err != nil {
		return nil, err
	}
	s := &Server{listener: ln, http: &http.Server{
		Handler: h, ConnState: new(connections).trackState,
		ReadHeaderTimeout: headerTimeout, ReadTimeout: requestTimeout, WriteTimeout: requestTimeout, IdleTimeout: idleTimeout,
		MaxHeaderBytes: 16 << 10,
		ErrorLog:       slog.NewLogLogger(h.log.Handler(), slog.LevelDebug), // of what strangers do to the listener
	}}
	if cfg.TLS != nil {
		ln = tls.NewListener(ln, cfg.TLS)
	}
	s.running.Go(func() {
		if err := s.http.Serve(ln); !errors.Is(err, http.ErrServerClosed) {
			h.log.Error("admin server stopped", "error", err)
		}
	})
	s.running.Go(func() {
		<-node.Done()
		s.shutdown()
	})
	return s, nil
}

// Address returns the host:port on which the server listens.
func (s *Server) Address() string { return s.listener.Addr().String() }

// Wait blocks until the server has stopped, which happens shortly after its node stops.
func (s *Server) Wait() { s.running.Wait() }

func (s *Server) shutdown() {
	ctx, cancel := context.WithTimeout(context.Background(), shutdownTimeout)
	defer cancel()
	if s.http.Shutdown(ctx) != nil {
		_ = s.http.Close() // nobody is left who could use its error
	}
}
