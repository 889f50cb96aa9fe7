package entityhttp

import (
	"context"
	"net/http"
	"sync"
	"time"
)

// maxOutage is how long a stream's reads may fail. It then ends, so that its client knows that it is not
// current, and can try another server.
const maxOutage = 15 * time.Second

// streamSet limits the open streams of a handler, and ends them at shutdown.
type streamSet struct {
	limit, subjectLimit int

	mu        sync.Mutex
	open      int
	bySubject map[string]int
	servers   map[*http.Server]context.Context
}

func newStreamSet(limit, subjectLimit int) *streamSet {
	return &streamSet{limit: limit, subjectLimit: subjectLimit, bySubject: map[string]int{}, servers: map[*http.Server]context.Context{}}
}

// admit calls serve, unless a further stream would exceed a limit.
func (s *streamSet) admit(subject string, serve func() error) error {
	if err := s.add(subject); err != nil {
		return err
	}
	defer s.remove(subject)
	return serve()
}

func (s *streamSet) add(subject string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case subject != "" && s.bySubject[subject] >= s.subjectLimit:
		return newProblem(http.StatusTooManyRequests, "too_many_streams", "this user has too many open streams")
	case s.open >= s.limit:
		return newProblem(http.StatusServiceUnavailable, "too_many_streams", "this server has too many open streams")
	}
	s.open++
	s.bySubject[subject]++
	return nil
}

func (s *streamSet) remove(subject string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open--
	s.bySubject[subject]--
	if s.bySubject[subject] == 0 {
		delete(s.bySubject, subject)
	}
}

// untilShutdown returns a context that ends when the request's server begins to shut down. The server
// itself does not cancel requests, but waits for them.
func (s *streamSet) untilShutdown(r *http.Request) context.Context {
	server, ok := r.Context().Value(http.ServerContextKey).(*http.Server)
	if !ok {
		return context.Background()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.servers[server] == nil {
		ctx, cancel := context.WithCancel(context.Background())
		server.RegisterOnShutdown(cancel)
		s.servers[server] = ctx
	}
	return s.servers[server]
}
