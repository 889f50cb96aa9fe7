package app

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd"
)

// newMachine returns a machine at 192.0.2.1. The names "late" and "moved" lead to it after ten seconds.
func newMachine() machine {
	start := time.Now()
	return machine{
		log:        slog.New(slog.DiscardHandler),
		interfaces: func() ([]net.Addr, error) { return []net.Addr{&net.IPNet{IP: net.ParseIP("192.0.2.1")}}, nil },
		lookup: func(_ context.Context, _, host string) ([]net.IP, error) {
			records := map[string]string{host: host}
			records["debian"], records["moved"] = "127.0.1.1", "192.0.2.9"
			if time.Since(start) > 10*time.Second {
				records["late"], records["moved"] = "192.0.2.1", "192.0.2.1"
			}
			if ip := net.ParseIP(records[host]); ip != nil {
				return []net.IP{ip}, nil
			}
			return nil, errors.New("no such host")
		},
	}
}

func TestNodeFindsItsAddress(t *testing.T) {
	for name, c := range map[string]struct{ seeds, listen, advertise, want, wantErr string }{
		"by IP":           {seeds: "192.0.2.2:1 192.0.2.1:2 missing:3", want: "192.0.2.1:2 on :2"},
		"own host name":   {seeds: "debian:1 192.0.2.2:1", want: "debian:1 on :1"},
		"missing record":  {seeds: "missing:1 late:1", want: "late:1 on :1"},
		"outdated record": {seeds: "moved:1", want: "moved:1 on :1"},
		"by port":         {seeds: "192.0.2.1:1 192.0.2.1:2", listen: ":2", want: "192.0.2.1:2 on :2"},
		"loopback":        {seeds: "127.0.0.1:1", want: "127.0.0.1:1 on 127.0.0.1:1"},
		"advertised":      {seeds: "missing:1", advertise: "pod:2", want: "pod:2 on :2"},
		"own Listen":      {seeds: "missing:1", listen: "192.0.2.1:2", want: " on 192.0.2.1:2"},
		"no seed":         {seeds: "192.0.2.2:1", wantErr: "none of PANDO_SEEDS"},
		"never resolves":  {seeds: "missing:1", wantErr: "no such host"},
		"two seeds":       {seeds: "192.0.2.1:1 192.0.2.1:2", wantErr: "2 of PANDO_SEEDS"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg := clusterd.Config{Seeds: strings.Fields(c.seeds), Listen: c.listen, Advertise: c.advertise}
				err := newMachine().completeAddress(t.Context(), &cfg)
				if c.wantErr != "" {
					wantError(t, err, c.wantErr, envAddress)
				} else if got := cfg.Advertise + " on " + cfg.Listen; err != nil || got != c.want {
					t.Errorf("got %q and error %v, want %q", got, err, c.want)
				}
			})
		})
	}
}
