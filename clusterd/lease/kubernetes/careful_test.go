package kubernetes

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/lease"
)

// TestRegisterFollowsAPIConventions goes through what the leader election of client-go and the API
// conventions expect of a client, and what they leave open.
func TestRegisterFollowsAPIConventions(t *testing.T) {
	for _, tt := range []struct {
		name   string
		others string // what client-go does
		test   func(t *testing.T, s *apiServer)
	}{
		{"an API server dies without a word", "asks an HTTP/2 connection for a sign of life every 30 s", deadServer},
		{"a connection breaks", "logs the error and tries again", brokenConnection},
		{"somebody labels the Lease", "loads it again with the next try", foreignChange},
		{"the answer to a renewal is lost", "loads it again and finds itself", lostAnswer},
		{"the Lease is deleted", "whoever comes first creates it anew and leads at once", deleted},
		{"there is no such namespace", "logs the error and tries again", noNamespace},
		{"the API server is overloaded", "waits as Retry-After says, and tries again", overloaded},
		{"two create the Lease at once", "one of them gets it", created},
	} {
		t.Run(tt.name, func(t *testing.T) { tt.test(t, newAPI(t)) })
	}
}

// relay forwards TCP. Connections that exist when freeze is called carry nothing more,
// as those to a host that has lost its power; new ones reach another API server.
type relay struct {
	net.Listener
	era atomic.Int64
	cut atomic.Bool // connections break in place of that
}

func newRelay(t *testing.T, to string) *relay {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	r := &relay{Listener: ln}
	t.Cleanup(func() { ln.Close() })
	go func() {
		for {
			a, err := ln.Accept()
			if err != nil {
				return
			}
			b, err := net.Dial("tcp", to)
			if err != nil {
				a.Close()
				continue
			}
			t.Cleanup(func() { a.Close(); b.Close() })
			era := r.era.Load()
			go r.pass(a, b, era)
			go r.pass(b, a, era)
		}
	}()
	return r
}

func (r *relay) freeze() { r.era.Add(1) }

func (r *relay) pass(to, from net.Conn, era int64) {
	buf := make([]byte, 32<<10)
	for {
		n, err := from.Read(buf)
		if r.era.Load() != era && r.cut.Load() {
			to.Close()
			from.Close()
			return
		}
		if r.era.Load() != era {
			io.Copy(io.Discard, from)
			return
		}
		if err != nil {
			to.Close()
			return
		}
		to.Write(buf[:n])
	}
}

func deadServer(t *testing.T, s *apiServer) { serverGone(t, s, false) }

func brokenConnection(t *testing.T, s *apiServer) { serverGone(t, s, true) }

func serverGone(t *testing.T, s *apiServer, cut bool) {
	r := newRelay(t, strings.TrimPrefix(s.URL, "https://"))
	reg := s.register(t)
	reg.API = "https://" + r.Addr().String()
	store := lease.New(reg)
	if _, err := store.Acquire(t.Context(), "a", time.Minute); err != nil {
		t.Fatal(err)
	}
	r.cut.Store(cut)
	r.freeze()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second) // one renewal has half of the TTL
	defer cancel()
	if _, err := store.Renew(ctx, "a", time.Minute, ""); err != nil {
		t.Errorf("not renewed by another API server: %v", err)
	}
}

// between calls before once, ahead of the nth exchange.
type between struct {
	lease.Register
	n      int
	before func()
}

func (b *between) Swap(ctx context.Context, old, next lease.Record) error {
	if b.n--; b.n == 0 {
		b.before()
	}
	return b.Register.Swap(ctx, old, next)
}

func foreignChange(t *testing.T, s *apiServer) {
	store := lease.New(&between{s.register(t), 2, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		meta := s.objects["pando"]["metadata"].(map[string]any)
		meta["resourceVersion"], meta["labels"] = "999", map[string]any{"team": "blue"}
	}})
	if _, err := store.Acquire(t.Context(), "a", time.Second); err != nil {
		t.Fatal(err)
	}
	if _, err := store.Renew(t.Context(), "a", time.Second, ""); err != nil {
		t.Errorf("a label was added, and the holder is told: %v", err)
	}
}

func lostAnswer(t *testing.T, s *apiServer) {
	store := lease.New(s.register(t))
	if _, err := store.Acquire(t.Context(), "a", time.Second); err != nil {
		t.Fatal(err)
	}
	var lost atomic.Bool
	serve := s.Config.Handler
	s.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPatch && !lost.Swap(true) {
			serve.ServeHTTP(discard{w}, r)
			<-r.Context().Done()
			return
		}
		serve.ServeHTTP(w, r)
	})
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	if _, err := store.Renew(ctx, "a", time.Second, "view 8"); err != nil {
		t.Errorf("the renewal was carried out, and the holder is told: %v", err)
	}
}

// discard carries a request out and keeps the answer.
type discard struct{ http.ResponseWriter }

func (discard) Header() http.Header         { return http.Header{} }
func (discard) Write(b []byte) (int, error) { return len(b), nil }
func (discard) WriteHeader(int)             {}

func deleted(t *testing.T, s *apiServer) {
	a, b := lease.New(s.register(t)), lease.New(s.register(t))
	first, err := a.Acquire(t.Context(), "a", time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	s.remove()
	var held *lease.HeldError
	if g, err := b.Acquire(t.Context(), "b", time.Hour); !errors.As(err, &held) || held.Owner != "a" {
		t.Errorf("a counts on it for an hour, b got %+v, %v", g, err)
	}
	if got, err := a.Renew(t.Context(), "a", time.Hour, "view 9"); err != nil || got.Number != first.Number {
		t.Errorf("its holder renews it: got %+v, %v", got, err)
	}
	if err := a.Release(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	s.remove()
	if got, err := b.Acquire(t.Context(), "b", time.Hour); err != nil || got != (lease.Grant{Number: first.Number + 1, Note: "view 9"}) {
		t.Errorf("after a has released it: got %+v, %v, want the next number and the note", got, err)
	}
}

func noNamespace(t *testing.T, s *apiServer) {
	s.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		status(w, 404, `namespaces "grove" not found`)
	})
	_, err := lease.New(s.register(t)).Acquire(t.Context(), "a", time.Second)
	var held *lease.HeldError
	if errors.As(err, &held) || err == nil || !strings.Contains(err.Error(), `namespaces "grove" not found`) {
		t.Errorf("got %v, want an error that names the namespace", err)
	}
}

func overloaded(t *testing.T, s *apiServer) {
	store := lease.New(s.register(t))
	if _, err := store.Acquire(t.Context(), "a", time.Minute); err != nil {
		t.Fatal(err)
	}
	var refused atomic.Int64
	serve := s.Config.Handler
	s.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if refused.Add(1) == 1 {
			w.Header().Set("Retry-After", "1")
			status(w, 429, "too many requests, please try again later")
			return
		}
		serve.ServeHTTP(w, r)
	})
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	began := time.Now()
	if _, err := store.Renew(ctx, "a", time.Minute, ""); err != nil || time.Since(began) < time.Second {
		t.Errorf("got %v after %v, want a renewal after the second that was asked for", err, time.Since(began))
	}
}

func created(t *testing.T, s *apiServer) {
	other := lease.New(s.register(t))
	store := lease.New(&between{s.register(t), 1, func() {
		if _, err := other.Acquire(t.Context(), "b", time.Minute); err != nil {
			t.Error(err)
		}
	}})
	var held *lease.HeldError
	if _, err := store.Acquire(t.Context(), "a", time.Minute); !errors.As(err, &held) {
		t.Errorf("got %v, want a *HeldError: b was faster", err)
	}
}
