package app

import (
	"context"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/node/harness"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/remote/memnet"
)

func TestNodeChecksTheNameThatItFound(t *testing.T) {
	const here, elsewhere = "192.0.2.1", "192.0.2.9"
	for name, c := range map[string]struct {
		a, b   string // the records after ten seconds; until then a leads here
		member bool
		want   string
	}{
		"outdated record":             {a: elsewhere, b: here, want: "stops"},
		"outdated record of a member": {a: elsewhere, b: here, member: true, want: "reports"},
		"correct record":              {a: here, b: elsewhere},
		"DNS is down":                 {},
		"own record is missing":       {b: here},
		"own record is wrong":         {a: elsewhere, b: elsewhere},
		"other record is wrong":       {a: here, b: here},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m, start, network := newMachine(), time.Now(), memnet.New()
				m.lookup = func(_ context.Context, _, host string) ([]net.IP, error) {
					records := map[string]string{"a": here, "b": elsewhere}
					if time.Since(start) > 10*time.Second {
						records["a"], records["b"] = c.a, c.b
					}
					if records[host] == "" {
						return nil, &net.DNSError{Err: "no such host", Name: host}
					}
					return []net.IP{net.ParseIP(records[host])}, nil
				}
				cfg := clusterd.Config{Name: "shop", Seeds: []string{"b:1", "a:1"}, Plaintext: true, Logger: slog.New(slog.DiscardHandler)}
				if c.member { // the first seed forms a cluster
					cfg.Seeds = []string{"a:1", "b:1"}
				}
				seeds, _ := candidateSeeds(&cfg)
				checker := &seedName{machine: m, seeds: seeds}
				check(t, m.completeAddress(t.Context(), &cfg))
				cfg.Services, cfg.Listen = []clusterd.Service{checker}, cfg.Advertise
				cfg.Harness = harness.Node{Small: true, Listen: network.Listen, Dial: func(ctx context.Context, to string) (net.Conn, error) {
					return network.Dial(ctx, "a:1", to)
				}}
				node, err := clusterd.Start(t.Context(), cfg)
				check(t, err)
				defer node.Close()
				go checker.watch(t.Context(), node)

				got := ""
				select {
				case <-node.Done():
					got = "stops"
					wantError(t, checker.err(), "its machine is b:1", envAddress)
				case <-time.After(15 * time.Second):
					check(t, checker.err())
					if found := health.Findings(node.System()); len(found) == 1 && strings.Contains(found[0].Text, "its machine is b:1") {
						got = "reports"
					}
				}
				if got != c.want {
					t.Errorf("got %q, want %q", got, c.want)
				}
			})
		})
	}
}
