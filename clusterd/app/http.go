package app

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/seedjoin/member"
)

const (
	readHeaderTimeout = 10 * time.Second
	readTimeout       = time.Minute
	// idleTimeout exceeds that of common load balancers, which must be the side that closes a connection.
	idleTimeout = 11 * time.Minute
	// streamGrace lets a handler end its event stream or hijacked connection in its own way, as those of
	// package entityhttp do.
	streamGrace = time.Second
)

// httpServer serves the handler of Config.HTTP. Without a listener it does nothing.
type httpServer struct {
	listener *limitedListener
	server   http.Server
	routes   atomic.Pointer[http.Handler] // nil until route has succeeded
	failed   chan error
	running  sync.WaitGroup
}

// listenHTTP also replaces HTTPAddress with the address that is bound, if any.
func (c *Config) listenHTTP(listen func() (net.Listener, error)) (*httpServer, error) {
	if c.HTTP == nil {
		c.HTTPAddress = ""
		return new(httpServer), nil
	}
	listener, err := listen()
	if err != nil {
		return nil, err
	}
	c.HTTPAddress = listener.Addr().String()
	return newHTTPServer(listener, c.log()), nil
}

func newHTTPServer(listener net.Listener, log *slog.Logger) *httpServer {
	limited := &limitedListener{Listener: listener, limit: proclimit.Files().Clients(), log: proclimit.Logger(log)}
	return &httpServer{listener: limited, failed: make(chan error, 1), server: http.Server{
		ConnState: limited.trackState, ConnContext: connContext,
		ReadHeaderTimeout: readHeaderTimeout, ReadTimeout: readTimeout, IdleTimeout: idleTimeout,
		ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelError),
	}}
}

// route obtains the program's handler.
func (s *httpServer) route(node *clusterd.Node, newHandler func(entity.Caller) (http.Handler, error)) error {
	if s.listener == nil {
		return nil
	}
	handler, err := newHandler(node)
	switch {
	case err != nil:
		return fmt.Errorf("HTTP: %w", err)
	case handler == nil:
		return errors.New("HTTP returned a nil handler")
	}
	s.routes.Store(&handler)
	return nil
}

// ServeHTTP implements http.Handler.
func (s *httpServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if handler := s.routes.Load(); handler != nil {
		(*handler).ServeHTTP(w, r)
		return
	}
	w.Header().Set("Retry-After", "1")
	http.Error(w, "the service is starting", http.StatusServiceUnavailable)
}

// serve serves in the background until the node leaves. If the listener fails, it makes the node leave.
func (s *httpServer) serve(node *clusterd.Node, c *Config) {
	if s.listener == nil {
		return
	}
	s.limitShutdown(c.Cluster.LeaveTimeout / 2)
	node.OnLeave(clusterd.BeforeLeave, "http", func(ctx context.Context) error { return s.shutDownIfLast(ctx, node, c.Admin.Drain) })
	node.OnLeave(clusterd.HandedOver, "http", s.shutDown)
	s.running.Go(func() {
		if err := s.server.Serve(s.listener); !errors.Is(err, http.ErrServerClosed) {
			s.failed <- fmt.Errorf("serve HTTP: %w", err)
			_ = node.Close() // Run reports the first error
		}
	})
}

// limitShutdown ends the requests for which Shutdown would wait forever: event streams after streamGrace, and
// all others after limit. Both times count from the first call of Shutdown.
func (s *httpServer) limitShutdown(limit time.Duration) {
	streams, endStreams := context.WithCancel(context.Background())
	s.server.RegisterOnShutdown(func() {
		time.AfterFunc(streamGrace, endStreams)
		time.AfterFunc(limit, func() { _ = s.server.Close() }) // its listener is closed already
	})
	s.server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet && strings.Contains(r.Header.Get("Accept"), "text/event-stream") {
			ctx, cancel := context.WithCancel(r.Context())
			defer cancel()
			defer context.AfterFunc(streams, cancel)()
			r = r.WithContext(ctx)
		}
		s.ServeHTTP(w, r)
	})
}

// shutDownIfLast finishes the requests after the drain if no node could serve their calls after the hand-off.
func (s *httpServer) shutDownIfLast(ctx context.Context, node *clusterd.Node, drain time.Duration) error {
	select {
	case <-time.After(drain):
	case <-ctx.Done():
	}
	if hasSuccessor(ctx, node) {
		return nil
	}
	return s.shutDown(ctx)
}

// shutDown finishes the requests, and then ends the hijacked connections.
func (s *httpServer) shutDown(ctx context.Context) error {
	defer s.listener.endHijacked(ctx)
	return s.server.Shutdown(ctx)
}

func hasSuccessor(ctx context.Context, node *clusterd.Node) bool {
	for event := range node.Events(ctx) { // unlike View, its first event reports a shutdown of the cluster
		if s, ok := event.(clusterd.Snapshot); ok {
			return !s.Shutdown && slices.ContainsFunc(s.Members, func(m clusterd.Member) bool { return m.Node != s.Self && m.Status == member.Up })
		}
	}
	return false
}

// err returns why the listener has failed, or nil.
func (s *httpServer) err() error {
	select {
	case err := <-s.failed:
		return err
	default:
		return nil
	}
}

func (s *httpServer) close() {
	if s.listener != nil {
		_, _ = s.server.Close(), s.listener.Close() // both may be closed already
		s.running.Wait()
		s.listener.closeHijacked()
	}
}
