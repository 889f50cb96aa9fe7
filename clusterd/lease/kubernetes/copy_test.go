package kubernetes

import (
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/lease"
)

// remove deletes the Lease, and leaves its copy.
func (s *apiServer) remove() {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.objects, "pando")
}

// TestNoSequenceComesTwice: the copy misses renewals. Those who took it for a record that they
// saw long ago would take the lease from a holder that has just renewed it.
func TestNoSequenceComesTwice(t *testing.T) {
	s := newAPI(t)
	r := s.register(t)
	store, last := lease.New(r), uint64(0)
	for i, step := range []string{"acquire", "acquire", "delete", "acquire", "acquire", "delete", "acquire"} {
		if step == "delete" {
			s.remove()
		} else if _, err := store.Acquire(t.Context(), "a", time.Hour); err != nil {
			t.Fatal(err)
		}
		rec, err := r.Load(t.Context())
		if err != nil || rec.Sequence <= last {
			t.Fatalf("step %d, %s: got sequence %d, %v, want more than %d", i, step, rec.Sequence, err, last)
		}
		last = rec.Sequence
	}
}

// TestDeletedDuringARenewal: nobody else has the lease then, so its holder keeps it.
func TestDeletedDuringARenewal(t *testing.T) {
	s := newAPI(t)
	store := lease.New(&between{s.register(t), 3, s.remove})
	if _, err := store.Acquire(t.Context(), "a", time.Hour); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if _, err := store.Renew(t.Context(), "a", time.Hour, ""); err != nil {
			t.Fatal(err)
		}
	}
}

// TestAcquireBeforeReleaseIsCopied: the next holder has the lease before the one that released it has copied that.
func TestAcquireBeforeReleaseIsCopied(t *testing.T) {
	s := newAPI(t)
	a, b, c := lease.New(s.register(t)), lease.New(s.register(t)), lease.New(s.register(t))
	var releasing atomic.Bool
	serve := s.Config.Handler
	s.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, copySuffix) && releasing.Swap(false) {
			if _, err := b.Acquire(t.Context(), "b", time.Hour); err != nil {
				t.Error(err)
			}
		}
		serve.ServeHTTP(w, r)
	})
	if _, err := a.Acquire(t.Context(), "a", time.Hour); err != nil {
		t.Fatal(err)
	}
	releasing.Store(true)
	if err := a.Release(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	s.remove()
	if g, err := c.Acquire(t.Context(), "c", time.Hour); !errors.As(err, new(*lease.HeldError)) {
		t.Errorf("b counts on it for an hour, c got %+v, %v", g, err)
	}
}
