package admin

import (
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd"
)

func TestListenRespondsBeforeTheNodeStarts(t *testing.T) {
	cfg := Config{Token: strings.Repeat("t", minToken), ProbeAddress: "127.0.0.1:0", LogLevel: new(slog.LevelVar)}
	s, err := Listen("127.0.0.1:0", cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	transport := &http.Transport{DisableKeepAlives: true}
	expect := func(method, path string, onAdmin, onProbes int) {
		t.Helper()
		for address, want := range map[string]int{s.Address(): onAdmin, s.probes.Addr().String(): onProbes} {
			req, err := http.NewRequestWithContext(t.Context(), method, "http://"+address+path, nil)
			if err != nil {
				t.Fatal(err)
			}
			req.Header.Set("Authorization", "Bearer "+cfg.Token)
			resp, err := transport.RoundTrip(req)
			if err != nil {
				t.Fatal(err)
			}
			if resp.Body.Close(); resp.StatusCode != want {
				t.Errorf("%s %s: got %s, want %d", method, req.URL, resp.Status, want)
			}
		}
	}
	expect("GET", "/alive", 200, 200)
	expect("GET", "/startup", 503, 503)
	expect("GET", "/ready", 503, 503)
	expect("POST", "/loglevel?level=warn", 503, 404)

	node, err := clusterd.Start(t.Context(), clusterd.Config{Name: "test", Listen: "127.0.0.1:0", FoundAlone: true, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer node.Close()
	if err := s.Attach(node, cfg); err != nil {
		t.Fatal(err)
	}
	if err := s.Attach(node, cfg); err == nil {
		t.Error("a second Attach succeeded")
	}
	expect("GET", "/metrics", 200, 200)
	expect("GET", "/cluster", 200, 404)
	expect("POST", "/loglevel?level=warn", 200, 404)
	node.Close()
	s.Wait()
}
