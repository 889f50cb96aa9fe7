package main

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/remote/memnet"
)

// A node that does not come up tells for what it waits or who refuses it, and what helps:
// the cases of docs/operations/troubleshooting.md, but for those that pass at once.
func TestWhyANodeDoesNotComeUp(t *testing.T) {
	t.Parallel()
	const secret = "0123456789abcdef0123456789abcdef"
	for _, c := range []struct {
		name   string
		cfg    clusterd.Config // of the node, beside two that are Up
		cause  string
		remedy string
	}{
		{"not the first seed", clusterd.Config{Seeds: []string{"n9:1", "n8:1"}}, "only the first seed forms one", "start the first seed"},
		{"another name", clusterd.Config{Name: "other"}, `belongs to cluster "test"`, "use the same cluster name on both"},
		{"other settings", clusterd.Config{Settings: map[string]string{"color": "blue"}}, `color is "blue" here and "red" in the cluster`, "make the settings equal"},
		{"an address twice", clusterd.Config{Advertise: "n2:1"}, "another node is running at n2:1", "advertise a different address"},
		{"another secret", clusterd.Config{JoinSecrets: []string{strings.ToUpper(secret)}}, "join secret", "configure the same secret"},
	} {
		t.Run(c.name, func(t *testing.T) {
			clustertest.Run(t, 2, func(i int) clusterd.Config {
				cfg := clusterd.Config{}
				if i > 2 {
					cfg = c.cfg
				}
				if cfg.Settings == nil {
					cfg.Settings = map[string]string{"color": "red"}
				}
				if cfg.JoinSecrets == nil {
					cfg.JoinSecrets = []string{secret}
				}
				cfg.Logger = slog.New(slog.DiscardHandler)
				return cfg
			}, func(k *clustertest.Kit) {
				k.Settle()
				ask := serve(k, k.Begin())
				t.Logf("pandoctl why prints:\n%s", awaitOutput(t, ask, c.cause, c.remedy))
				for _, line := range []string{"status", "nodes"} {
					if got := ask(line); !strings.Contains(got, "\npandoctl: n") || !strings.Contains(got, c.cause) { // so the exit code says it, too
						t.Errorf("%s: got %q, want %q as an error", line, got, c.cause)
					}
				}
			})
		})
	}
}

// awaitOutput asks until the answer has all of some texts.
func awaitOutput(t *testing.T, ask func(line ...string) string, want ...string) string {
	t.Helper()
	text := ""
	for range 1000 {
		text = ask("why")
		if !slices.ContainsFunc(want, func(w string) bool { return !strings.Contains(text, w) }) {
			return text
		}
		time.Sleep(20 * time.Millisecond)
	}
	t.Errorf("got %q, want %q", text, want)
	return text
}

// A process that starts again at once waits until the one before it is removed.
func TestWhyARestartedNodeWaits(t *testing.T) {
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		cfg := clusterd.Config{Timing: engine.Wan(), Logger: slog.New(slog.DiscardHandler)}
		if i == 4 {
			cfg.Listen = "n2:1"
		}
		return cfg
	}, func(k *clustertest.Kit) {
		k.Settle()
		k.Slow(1, 3, 2*time.Second) // so a new view takes its time
		time.Sleep(10 * time.Second)
		k.Kill(2)
		t.Logf("pandoctl why prints:\n%s", awaitOutput(t, serve(k, k.Begin()), "n2:1#", "is still a member at this address", "wait until the previous process at this address has been removed"))
	})
}

// A member that has met another cluster of the same name tells what will come of it, and
// what an operator can do. His word makes the two one.
func TestWhyAndYieldWhenTwoClustersMeet(t *testing.T) {
	clustertest.Run(t, 2, func(i int) clusterd.Config {
		cfg := clusterd.Config{Seeds: []string{"n1:1", "n2:1", "n3:1"}, ReportIslands: true, Logger: slog.New(slog.DiscardHandler)}
		if i == 3 {
			cfg.Seeds, cfg.FoundAlone = []string{}, true
		}
		return cfg
	}, func(k *clustertest.Kit) {
		k.Settle()
		first := serve(k, 1)
		if text := first("yield"); !strings.Contains(text, "seen no other cluster") {
			t.Errorf("before they meet: got %q", text)
		}
		ask := serve(k, k.Begin())
		t.Logf("pandoctl why prints:\n%s", awaitOutput(t, ask, "n3:1 is up", "another cluster of the same name is running: 2 members", "run pandoctl yield on the cluster that should dissolve"))
		if text := ask("top"); !strings.Contains(text, "another cluster of the same name is running") {
			t.Errorf("top: got %q", text)
		}
		if text := ask("yield"); !strings.Contains(text, "all 1 members join the other cluster of 2") {
			t.Errorf("yield: got %q", text)
		}
		k.Settle()
	})
}

// serve gives a node its admin service, and returns how to ask it.
func serve(k *clustertest.Kit, i int) func(line ...string) string {
	k.T.Helper()
	h, err := admin.New(k.Node(i), admin.Config{Token: token})
	if err != nil {
		k.T.Fatal(err)
	}
	network := memnet.New()
	ln, err := network.Listen("admin:1")
	if err != nil {
		k.T.Fatal(err)
	}
	server := &http.Server{Handler: h}
	go func() { _ = server.Serve(ln) }() // until it is closed
	k.T.Cleanup(func() { server.Close() })
	return func(line ...string) string {
		var out strings.Builder
		transport := &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
			return network.Dial(ctx, "terminal:1", address)
		}}
		p := &program{out: &out, errs: &out, env: func(name string) string { return map[string]string{"PANDO_TOKEN": token}[name] }, transport: transport}
		ctx, cancel := context.WithTimeout(k.T.Context(), topInterval/2) // top has no end of its own
		defer cancel()
		p.run(ctx, append(line, "-admin", "admin:1"))
		return out.String()
	}
}
