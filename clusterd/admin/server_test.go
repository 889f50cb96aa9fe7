package admin

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/remote/memnet"
)

// web runs the server of node 1 over a network in memory.
func web(k *clustertest.Kit, cfg Config) (*Server, *http.Client) {
	k.T.Helper()
	return webOver(k, cfg, memnet.New())
}

func webOver(k *clustertest.Kit, cfg Config, network *memnet.Network) (*Server, *http.Client) {
	k.T.Helper()
	ln, err := network.Listen("admin:1")
	if err != nil {
		k.T.Fatal(err)
	}
	cfg.Plaintext = true
	s, err := newServer(ln, "admin:1", cfg)
	if err == nil {
		err = s.Attach(k.Node(1), cfg)
	}
	if err != nil {
		k.T.Fatal(err)
	}
	return s, &http.Client{Transport: &http.Transport{
		DisableKeepAlives: true,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			return network.Dial(ctx, "client:1", "admin:1")
		},
	}}
}

func get(t *testing.T, c *http.Client, method, path string) (*http.Response, error) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, "http://admin:1"+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Authorization", "Bearer "+token)
	return c.Do(req)
}

// The stream begins with everything, tells each change, and ends with the node, as
// the server does.
func TestEventsUntilTheNodeEnds(t *testing.T) {
	clustertest.Run(t, 3, nil, func(k *clustertest.Kit) {
		s, client := web(k, Config{})
		resp, err := get(k.T, client, "GET", "/events")
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		lines := bufio.NewScanner(resp.Body)
		next := func(kind string) adminapi.Event {
			for lines.Scan() {
				var e adminapi.Event
				if data, ok := strings.CutPrefix(lines.Text(), "data: "); !ok {
					continue
				} else if err := json.Unmarshal([]byte(data), &e); err != nil {
					t.Fatal(err)
				}
				if e.Type == kind {
					return e
				}
			}
			t.Fatalf("no %s came: %v", kind, lines.Err())
			return adminapi.Event{}
		}
		if e := next("Snapshot"); e.Cluster == nil || len(e.Cluster.Members) != 3 {
			t.Errorf("at first: got %+v", e)
		}
		k.Kill(3)
		if e := next("ReachabilityChanged"); e.Member == nil || e.Member.Address != "n3:1" || e.Member.Reachable {
			t.Errorf("after the kill: got %+v", e)
		}
		if e := next("MemberChanged"); e.Member == nil || e.Member.Status != "removed" {
			t.Errorf("after the kill: got %+v", e)
		}
		if err := k.Node(1).Close(); err != nil {
			t.Error(err)
		}
		for lines.Scan() {
		}
		s.Wait()
	})
}

// Whoever holds connections open and asks nothing keeps no probe out.
func TestIdleConnectionsDoNotBlockClients(t *testing.T) {
	clustertest.Run(t, 1, nil, func(k *clustertest.Kit) {
		network := memnet.New()
		s, client := webOver(k, Config{}, network)
		for range maxConns + 10 {
			conn, err := network.Dial(k.T.Context(), "idle:1", "admin:1")
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
		}
		resp, err := get(k.T, client, "GET", "/alive")
		if err != nil || resp.StatusCode != http.StatusOK {
			t.Fatalf("got %v, %v", resp, err)
		}
		resp.Body.Close()
		if err := k.Node(1).Close(); err != nil {
			t.Error(err)
		}
		s.Wait()
	})
}

// truncatedCopy is a copy that breaks off after some of its bytes.
type truncatedCopy struct {
	text   string
	fault  error
	closed bool
}

func (s *truncatedCopy) Size() int64  { return 10 }
func (s *truncatedCopy) Close() error { s.closed = true; return nil }
func (s *truncatedCopy) WriteTo(w io.Writer) (int64, error) {
	n, err := io.WriteString(w, s.text)
	return int64(n), errors.Join(err, s.fault)
}

func TestBackupIsWholeOrFails(t *testing.T) {
	clustertest.Run(t, 1, nil, func(k *clustertest.Kit) {
		copies := []*truncatedCopy{{text: "0123456789"}, {text: "01234", fault: errors.New("the disk is gone")}}
		next := 0
		s, client := web(k, Config{Token: token, Backup: func() (Copy, error) { next++; return copies[next-1], nil }})
		for i, c := range copies {
			resp, err := get(k.T, client, "POST", "/backup")
			var text []byte
			if err == nil {
				text, err = io.ReadAll(resp.Body)
				resp.Body.Close()
			}
			if (err == nil) != (c.fault == nil) || err == nil && string(text) != c.text {
				t.Errorf("copy %d: got %q, %v", i, text, err)
			}
		}
		if err := k.Node(1).Close(); err != nil {
			t.Error(err)
		}
		s.Wait()
		if !copies[0].closed || !copies[1].closed {
			t.Error("a copy was not closed")
		}
	})
}

func TestTokenBeyondLoopback(t *testing.T) {
	for _, c := range []struct {
		cfg  Config
		ip   string
		want bool
	}{
		{Config{}, "127.0.0.1", true},
		{Config{}, "10.0.0.1", false},
		{Config{Token: token}, "127.0.0.1", true},
		{Config{Token: token}, "::1", true},
		{Config{Token: token}, "10.0.0.1", false},
		{Config{Token: token}, "::", false},
		{Config{Token: token, Plaintext: true}, "10.0.0.1", true},
		{Config{Token: token, TLS: &tls.Config{}}, "10.0.0.1", true},
	} {
		if err := c.cfg.checkListener(&net.TCPAddr{IP: net.ParseIP(c.ip)}); (err == nil) != c.want {
			t.Errorf("%s with %+v: got %v", c.ip, c.cfg, err)
		}
	}
}
