package admin

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/node/harness"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/remote/memnet"
)

type lookupFunc = func(ctx context.Context, host string) error

func failLookup(_ context.Context, host string) error {
	return &net.DNSError{Err: "server misbehaving", Name: host}
}

func delayLookup(d time.Duration) lookupFunc {
	return func(ctx context.Context, host string) error {
		select {
		case <-time.After(d):
			return nil
		case <-ctx.Done():
			return &net.DNSError{Err: "i/o timeout", Name: host}
		}
	}
}

// runWithDNS runs three settled nodes. While faulty is set, the lookups of node 2 go to fault.
func runWithDNS(t *testing.T, fault lookupFunc, f func(r *rig, faulty *atomic.Bool)) {
	var faulty atomic.Bool
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Harness: harness.Node{Lookup: func(ctx context.Context, host string) error {
			if i == 2 && faulty.Load() {
				return fault(ctx, host)
			}
			return nil
		}}}
	}, func(k *clustertest.Kit) {
		r := &rig{Kit: k}
		for i := range 3 {
			h, err := New(k.Node(i+1), Config{Token: token})
			if err != nil {
				k.T.Fatal(err)
			}
			r.at = append(r.at, h)
		}
		time.Sleep(15 * time.Second)
		f(r, &faulty)
	})
}

func (r *rig) reportsUnresolvedName() bool {
	var o adminapi.Overview
	r.ask(1, "GET", "/overview", &o)
	return slices.ContainsFunc(o.Problems, func(p adminapi.Problem) bool { return p.Code == "address_unresolved" })
}

func TestSafeToStopLooksUpNames(t *testing.T) {
	for name, fault := range map[string]lookupFunc{"down": failLookup, "silent": delayLookup(time.Hour)} {
		for _, asked := range []int{1, 2} {
			t.Run(fmt.Sprint(name, asked), func(t *testing.T) {
				runWithDNS(t, fault, func(r *rig, faulty *atomic.Bool) {
					faulty.Store(true)
					if status, text := r.ask(asked, "GET", "/safe-to-stop?member=n2:1", nil); status != http.StatusConflict || !strings.Contains(text, "cannot resolve n1:1") {
						r.T.Errorf("got %d %s, want the failed lookup", status, text)
					}
					if status, text := r.ask(asked, "GET", "/safe-to-stop?member=n3:1", nil); status != http.StatusOK {
						r.T.Errorf("for a node with working DNS: got %d %s", status, text)
					}
					faulty.Store(false)
					if status, text := r.ask(asked, "GET", "/safe-to-stop?member=n2:1&wait=10s", nil); status != http.StatusOK {
						r.T.Errorf("after the repair: got %d %s", status, text)
					}
				})
			})
		}
	}
}

// A member without an admin service cannot check its names.
func TestSafeToStopLooksUpNamesForAMemberThatCannot(t *testing.T) {
	runWithDNS(t, failLookup, func(r *rig, faulty *atomic.Bool) {
		path := "/safe-to-stop?member=" + r.Address(r.Add())
		r.Settle()
		if status, text := r.ask(2, "GET", path, nil); status != http.StatusOK {
			r.T.Errorf("with working DNS: got %d %s", status, text)
		}
		faulty.Store(true)
		if status, text := r.ask(2, "GET", path, nil); status != http.StatusConflict || !strings.Contains(text, "on n2:1 it cannot resolve") {
			r.T.Errorf("got %d %s, want the failed lookup", status, text)
		}
	})
}

func TestSettledNodeNoticesDNSOutage(t *testing.T) {
	runWithDNS(t, failLookup, func(r *rig, faulty *atomic.Bool) {
		faulty.Store(true)
		time.Sleep(40 * time.Second)
		if !r.reportsUnresolvedName() {
			r.T.Error("the outage is not reported")
		}
		faulty.Store(false)
		time.Sleep(10 * time.Second)
		if r.reportsUnresolvedName() {
			r.T.Error("the outage is reported after its end")
		}
	})
}

func TestImperfectDNSIsNoProblem(t *testing.T) {
	var lookups atomic.Int32
	for name, fault := range map[string]lookupFunc{
		"slow": delayLookup(5100 * time.Millisecond),
		"one failed query": func(ctx context.Context, host string) error {
			if lookups.Add(1) == 1 {
				return failLookup(ctx, host)
			}
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			runWithDNS(t, fault, func(r *rig, faulty *atomic.Bool) {
				faulty.Store(true)
				if status, text := r.ask(1, "GET", "/safe-to-stop?member=n2:1", nil); status != http.StatusOK || r.reportsUnresolvedName() {
					r.T.Errorf("got %d %s, or a problem", status, text)
				}
			})
		})
	}
}

func TestDialThatOutrunsItsLookupIsNoProblem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network, seeds := memnet.New(), []string{"n1:1", "n2:1", "n3:1"}
		var slow atomic.Bool
		lookup := func(ctx context.Context, host string) error {
			if slow.Load() {
				return delayLookup(5*time.Second)(ctx, host)
			}
			return nil
		}
		ips := map[string]string{"n1:1": "192.0.2.1:1", "n2:1": "192.0.2.2:1", "n3:1": "192.0.2.3:1"} // only in memory
		var h *Handler
		for _, name := range seeds {
			dial := func(ctx context.Context, _, ip string) (net.Conn, error) { return network.Dial(ctx, ips[name], ip) }
			n, err := clusterd.Start(t.Context(), clusterd.Config{
				Name: "test", Advertise: name, Listen: ips[name], Seeds: seeds, Plaintext: true, Logger: slog.New(slog.DiscardHandler),
				Harness: harness.Node{
					Small: true, Listen: network.Listen, Lookup: lookup, DialRemembered: dial,
					Dial: func(ctx context.Context, to string) (net.Conn, error) {
						if err := lookup(ctx, to); err != nil {
							return nil, err
						}
						return dial(ctx, to, ips[to])
					},
				},
			})
			if err != nil {
				t.Fatal(err)
			}
			defer n.Close()
			if h, err = New(n, Config{Token: token}); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(15 * time.Second)
		slow.Store(true)
		network.Reset(ips["n3:1"], ips["n1:1"])
		time.Sleep(20 * time.Second)
		if len(h.monitor.names.failedDials()) == 0 {
			t.Fatal("no dial has failed")
		}
		if status, text := ask(t, h, token, "GET", "/safe-to-stop", nil); status != http.StatusOK {
			t.Errorf("got %d %s", status, text)
		}
	})
}

func TestStoppedSeedNeedsNoRecord(t *testing.T) {
	runWithDNS(t, func(ctx context.Context, host string) error {
		if host == "n1" {
			return failLookup(ctx, host)
		}
		return nil
	}, func(r *rig, faulty *atomic.Bool) {
		if err := r.Node(1).Close(); err != nil {
			r.T.Fatal(err)
		}
		faulty.Store(true)
		time.Sleep(time.Minute)
		if status, text := r.ask(3, "GET", "/safe-to-stop?member=n2:1", nil); status != http.StatusOK {
			r.T.Errorf("got %d %s", status, text)
		}
	})
}
