package main

import (
	"context"
	"embed"
	"errors"
	"io/fs"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/examples/chat/chatpb"
	"github.com/pando-go/pando/seedjoin/member"
)

// errLeaving ends every connection when the node leaves; clients go to another one.
var errLeaving = errors.New("this node is leaving the cluster")

//go:embed static
var static embed.FS

// server is the HTTP side of a node: the page, its WebSocket and the state of
// the cluster. Set all fields before serve.
type server struct {
	slots   func() []slotRange // where the rooms are
	cluster cluster
	rooms   *rooms
	pages   knownPages
	log     *slog.Logger

	// open starts a session; closeSession stops it.
	open         func(q wsQuery, send func(frame any)) (actor.Ref[chatpb.Notice], error)
	closeSession func(actor.Ref[chatpb.Notice])

	mu          sync.Mutex
	serving     context.Context // ends when the node leaves
	stopServing context.CancelFunc
	users       sync.WaitGroup
}

func newServer(c cluster, r *rooms, slots func() []slotRange, log *slog.Logger) *server {
	s := &server{cluster: c, rooms: r, slots: slots, log: log}
	s.serving, s.stopServing = context.WithCancel(context.Background())
	return s
}

// handler routes all requests.
func (s *server) handler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /members", s.checkOrigin(func(w http.ResponseWriter, _ *http.Request) { writeJSON(w, stateOf(s.cluster)) }))
	mux.HandleFunc("GET /rooms", s.checkOrigin(s.serveRooms))
	mux.HandleFunc("GET /slots", s.checkOrigin(func(w http.ResponseWriter, _ *http.Request) { writeJSON(w, s.slots()) }))
	mux.HandleFunc("GET /events", s.checkOrigin(s.serveEvents))
	mux.HandleFunc("GET /ws", s.checkOrigin(s.serveWS))
	mux.HandleFunc("GET /ready", s.serveReady)
	mux.Handle("GET /", page())
	return mux
}

// page serves the embedded files. They change with the binary only, but a
// browser does not know which binary it talks to, so it asks each time.
func page() http.Handler {
	root, err := fs.Sub(static, "static")
	if err != nil {
		panic("chat: embedded files: " + err.Error())
	}
	files := http.FileServerFS(root)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Cache-Control", "no-cache")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer")
		// Other members are other origins: the page moves to one when its node dies.
		h.Set("Content-Security-Policy", "default-src 'self'; connect-src 'self' http: https: ws: wss:; frame-ancestors 'none'")
		files.ServeHTTP(w, r)
	})
}

func (s *server) serveRooms(w http.ResponseWriter, r *http.Request) {
	list, err := s.rooms.list(r.Context())
	if err != nil {
		http.Error(w, "the lobby is not responding: "+err.Error(), http.StatusServiceUnavailable)
		return
	}
	writeJSON(w, list)
}

// slotRange is one entry of GET /slots: the node at address Home hosts slots First to Last.
type slotRange struct {
	First uint16 `json:"first"`
	Last  uint16 `json:"last"`
	Home  string `json:"home"`
}

func writeJSON(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_, _ = w.Write(append(encode(v), '\n')) // fails only if the client is gone
}

// serveReady answers 200 while this node is up and not leaving.
func (s *server) serveReady(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	if why := s.notReady(r.Context()); why != "" {
		http.Error(w, why, http.StatusServiceUnavailable)
		return
	}
	_, _ = w.Write([]byte("ready\n")) // fails only if the client is gone
}

func (s *server) notReady(ctx context.Context) string {
	if s.serving.Err() != nil {
		return errLeaving.Error()
	}
	switch s.cluster.Self().Status {
	case member.Up:
		return ""
	case member.Leaving, member.Exiting: // a leave through pandoctl bypasses this server
		return errLeaving.Error()
	}
	ctx, cancel := context.WithCancel(ctx)
	cancel() // makes Ready return the current reason without waiting
	err := s.cluster.Ready(ctx)
	var waiting *clusterd.WaitingError
	switch {
	case err == nil:
		return ""
	case errors.As(err, &waiting) && waiting.For != "":
		return waiting.For
	case errors.As(err, &waiting):
		return "not up yet: no seed node has answered"
	}
	return err.Error()
}

// addUser counts a new connection. It returns false if the node is leaving.
func (s *server) addUser() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.serving.Err() != nil {
		return false
	}
	s.users.Add(1)
	return true
}

func (s *server) removeUser() { s.users.Done() }

// leave makes the node unready and sends its users to others. It waits until
// they are gone or ctx ends.
func (s *server) leave(ctx context.Context) {
	s.mu.Lock()
	s.stopServing()
	s.mu.Unlock()
	gone := make(chan struct{})
	go func() { s.users.Wait(); close(gone) }() // the connections' timeouts bound this wait
	select {
	case <-gone:
	case <-ctx.Done():
	}
}

// untilClosed returns a context that ends, with errLeaving as its cause, when
// the node leaves.
func (s *server) untilClosed(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := context.AfterFunc(s.serving, func() { cancel(errLeaving) })
	return ctx, func() { stop(); cancel(nil) }
}

// newHTTPServer sets timeouts for headers and idle connections. Streams set their own deadline for
// each write.
func newHTTPServer(h http.Handler, log *slog.Logger) *http.Server {
	return &http.Server{
		Handler:           h,
		ReadHeaderTimeout: 10 * time.Second,
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    16 << 10,
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelDebug),
	}
}
