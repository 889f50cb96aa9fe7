package main

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote/memnet"
)

// runMemos runs a node whose entities store a text, and counts the requests to its admin service.
func runMemos(t *testing.T, f func(s *shop, set func(id, text string), requests *atomic.Int64)) {
	set := entity.NewCommand[string](entity.Define[string]("memo"), "set")
	clustertest.Run(t, 1, func(int) clusterd.Config {
		backend := embedded.New(durable.Config{Store: new(store.Memory), Shards: 4, Replicas: 1, Expect: 1})
		handler := set.Handle(func(c *entity.Context[string], text string) error { *c.State = text; return nil })
		return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{entity.Host(backend, handler)}}
	}, func(k *clustertest.Kit) {
		k.Settle()
		c, requests := &terminal{Kit: k, network: memnet.New()}, new(atomic.Int64)
		h, err := admin.New(k.Node(1), admin.Config{Token: token})
		must(k.T, err)
		ln, err := c.network.Listen(c.Address(1))
		must(k.T, err)
		server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { requests.Add(1); h.ServeHTTP(w, r) })}
		go func() { _ = server.Serve(ln) }() // until it is closed
		defer server.Close()
		f(&shop{terminal: c}, func(id, text string) {
			ctx, cancel := context.WithTimeout(k.T.Context(), time.Minute)
			defer cancel()
			must(k.T, set.Call(ctx, k.Node(1), id, text))
		}, requests)
	})
}

func TestDumpReadsWholePages(t *testing.T) {
	runMemos(t, func(s *shop, set func(id, text string), requests *atomic.Int64) {
		var want strings.Builder
		for i := range 1200 {
			id, text := fmt.Sprintf("%04d", i), fmt.Sprint("text", i)
			if i == 100 { // it does not fit into a page
				text = strings.Repeat("x", 1<<20)
			}
			set(id, text)
			fmt.Fprintf(&want, `{"kind":"memo","id":%q,"part":"state","version":1,"value":%q}`+"\n", id, text)
		}
		if got := s.expect("dump memo -all", 0); got != want.String() {
			s.T.Errorf("got %d lines and %d bytes, want 1200 lines in order and %d bytes", strings.Count(got, "\n"), len(got), want.Len())
		}
		if n := requests.Load(); n > 20 {
			s.T.Errorf("the dump took %d requests, want at most 20", n)
		}
	})
}

func TestJSONOutputEscapesInvisibleCharacters(t *testing.T) {
	runMemos(t, func(s *shop, set func(id, text string), _ *atomic.Int64) {
		const id = "a\u202e\u009b"
		set(id, id)
		time.Sleep(10 * time.Second) // until the rankings have it
		for _, line := range []string{"hot", "entity memo " + id, "list memo", "dump memo -all", "state memo " + id, "delete memo " + id + " -dry-run", "purge memo " + id} {
			s.expect(line+" -o json", 0, `u202e.*u009b`, "![\u202e\u009b]")
		}
	})
}
