package remote

import (
	"context"
	"crypto/tls"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// derivedAuthority is part of the protocol, so it must never change.
const derivedAuthority = "Pando cluster authority"

func derivedFrom(secret string) func(*Config) {
	return func(c *Config) { c.TLS, c.Secrets = &tls.Config{ServerName: derivedAuthority}, []string{secret} }
}

// dialingOnly makes every address lead to target, as its other names do.
func dialingOnly(target string) func(*Config) {
	return func(c *Config) {
		dial := c.Dial
		c.Dial = func(ctx context.Context, _ string) (net.Conn, error) { return dial(ctx, target) }
	}
}

func TestDerivedTLSAcceptsOnlyTheAdvertisedHost(t *testing.T) {
	for _, tt := range []struct {
		name, advertised, dialed, secret string
		want                             string // in the error; empty if the connection works
	}{
		{"advertised name", "b.shop.test:1", "b.shop.test:1", oneSecret, ""},
		{"advertised IP address", "10.0.0.2:1", "10.0.0.2:1", oneSecret, ""},
		{"IP address for a name", "b.shop.test:1", "10.0.0.2:1", oneSecret, "use b.shop.test:1 "},
		{"short name", "b.shop.test:1", "b:1", oneSecret, "use b.shop.test:1 "},
		{"name for an IP address", "10.0.0.2:1", "b.shop.test:1", oneSecret, "use 10.0.0.2:1 "},
		{"name for an IPv6 address", "[fd00::2]:1", "b.shop.test:1", oneSecret, "use [fd00::2]:1 "},
		{"node with another secret", "b.staging.test:1", "b.shop.test:1", otherSecret, "different join secret"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			bubble(t, func(c *cluster) {
				var acceptorLog logged
				a := c.start("a:1", 1, derivedFrom(oneSecret), dialingOnly(tt.advertised))
				b := c.start(tt.advertised, 2, derivedFrom(tt.secret), acceptorLog.config)
				sender, receiver := a.handle("svc"), b.handle("svc")
				a.r.Post(Node{Address: tt.dialed}, "svc", []byte("hello"))
				time.Sleep(time.Second)
				synctest.Wait()

				got, _ := receiver.take()
				if tt.want == "" {
					wantTexts(t, "received", got, "a:1#1 hello")
					return
				}
				wantTexts(t, "received", got)
				_, failed := sender.take()
				if len(failed) != 1 || !refusedWith(failed[0], CodeCertificate) || !strings.Contains(failed[0].Error(), tt.want) {
					t.Fatalf("got %v, want one refusal with %q", failed, tt.want)
				}
				if tt.secret == oneSecret && strings.Contains(failed[0].Error(), "certificate") {
					t.Errorf("the error mentions certificates, which the user has not made: %v", failed[0])
				}
				if !acceptorLog.has("refused by the dialing node", "advertises "+tt.advertised) {
					t.Errorf("the accepting node does not log its advertised address:\n%s", &acceptorLog)
				}
			})
		})
	}
}
