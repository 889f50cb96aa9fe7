package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"
)

// runParked parks more than a page of sends. The admin service at "faulty:1" calls refuses before it
// retries one.
func runParked(t *testing.T, refuses func(s *shop, id string) bool, f func(s *shop)) {
	runShop(t, func(s *shop) {
		for i := range 105 {
			must(s.T, shopSet.Call(s.T.Context(), s.Node(2), fmt.Sprint(i), "send"))
		}
		time.Sleep(3 * time.Second)
		s.repaired.Store(true)
		proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "n2:1"})
		proxy.Transport = &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
			return s.network.Dial(ctx, "faulty:1", address)
		}}
		ln, err := s.network.Listen("faulty:1")
		must(s.T, err)
		server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			r.Body = io.NopCloser(bytes.NewReader(body))
			if r.URL.Path == "/retry" && refuses(s, strings.TrimPrefix(string(body), "id=")) {
				http.Error(w, `{"error": "damaged"}`, http.StatusConflict)
				return
			}
			proxy.ServeHTTP(w, r)
		})}
		defer server.Close()
		go func() { _ = server.Serve(ln) }() // until it is closed
		f(s)
	})
}

func TestRetryAllContinuesAfterARefusal(t *testing.T) {
	var once sync.Once
	var oldest string
	runParked(t, func(_ *shop, id string) bool {
		once.Do(func() { oldest = id })
		return id == oldest
	}, func(s *shop) {
		s.expect("retry all -admin faulty:1", 1, "damaged", "done for 104 of 105")
		s.expect("retry all", 0, "done for 1 parked")
	})
}

func TestRetryAllEndsIfEverySendIsRefused(t *testing.T) {
	runParked(t, func(*shop, string) bool { return true }, func(s *shop) {
		s.expect("retry all -admin faulty:1", 1, "done for 0 of 105")
	})
}

func TestRetryAllOutlastsChanges(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(s *shop, id string){
		"another operator": func(s *shop, id string) { s.expect("retry "+id, 0) },
		"shards without a primary": func(s *shop, _ string) {
			s.Split([]int{2}, []int{3})
			time.Sleep(5 * time.Second)
			time.AfterFunc(10*time.Second, func() { s.Heal(2, 3) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			var once sync.Once
			runParked(t, func(s *shop, id string) bool {
				once.Do(func() { change(s, id) })
				return false
			}, func(s *shop) {
				s.expect("retry all -admin faulty:1", 0, "done for 105 parked")
				s.expect("parked", 0, "no parked sends")
			})
		})
	}
}
