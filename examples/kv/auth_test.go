package main

import (
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestPassword: the replies are those of Redis 7.0.15 with requirepass pw.
func TestPassword(t *testing.T) {
	withNodes(t, 1, levelMemory, false, func(_ *clustertest.Kit, nodes []*testNode) {
		x := nodes[0]
		for _, c := range []struct{ say, want string }{
			{"auth a", "-" + errNoPass + "\r\n"},
			{"auth a b", "-" + errWrongPass + "\r\n"},
			{"auth default b", "+OK\r\n"},
			{"reset", "+RESET\r\n"},
		} {
			if got := x.ask(c.say); got != c.want {
				t.Errorf("without a password: %s: got %q, want %q", c.say, got, c.want)
			}
		}
		x.srv.password = "pw"
		for _, c := range []struct{ say, want string }{
			{"get a", "-NOAUTH Authentication required.\r\n"},
			{"cluster info", "-NOAUTH Authentication required.\r\n"},
			{"multi", "-NOAUTH Authentication required.\r\n"},
			{"nonsense", "-ERR unknown command 'nonsense', with args beginning with: \r\n"},
			{"get", "-ERR wrong number of arguments for 'get' command\r\n"},
			{"hello 3", "-" + errNoHello + "\r\n"},
			{"hello 4", "-NOPROTO unsupported protocol version\r\n"},
			{"auth x", "-" + errWrongPass + "\r\n"},
			{"auth a pw", "-" + errWrongPass + "\r\n"},
			{"auth a b c", "-ERR syntax error\r\n"},
			{"auth default pw", "+OK\r\n"},
			{"get a", "$-1\r\n"},
			{"reset", "+RESET\r\n"},
			{"get a", "-NOAUTH Authentication required.\r\n"},
			{"hello 3 auth default bad", "-" + errWrongPass + "\r\n"},
			{"hello 2 auth default pw nonsense", "-ERR Syntax error in HELLO option 'nonsense'\r\n"},
			{"get a", "$-1\r\n"},
		} {
			if got := x.ask(c.say); got != c.want {
				t.Errorf("%s: got %q, want %q", c.say, got, c.want)
			}
		}
		x.ask("reset")
		if got := x.ask("get a", "auth pw", "get a"); got != "-NOAUTH Authentication required.\r\n+OK\r\n$-1\r\n" {
			t.Errorf("in a pipeline: got %q", got)
		}
	})
}

// redis-cli takes a certificate for its own authority only if it has signed itself.
func TestCommandForACertificateOfAnAuthority(t *testing.T) {
	cert, key := proctest.Certificate(t)
	as := credentials{cert: cert, key: key}
	if got, want := as.redisCLIFlags(), " --tls --cacert "+cert; got != want {
		t.Errorf("signed by itself: got %q, want %q", got, want)
	}
	ca, err := endpoint.LoadPair(cert, key)
	must(t, err)
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{Subject: pkix.Name{CommonName: "n1"}}, ca.Leaf, ca.Leaf.PublicKey, ca.PrivateKey)
	must(t, err)
	must(t, os.WriteFile(cert, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o600))
	if got, want := as.redisCLIFlags(), " --tls --cacert AUTHORITY-FILE"; got != want {
		t.Errorf("signed by an authority: got %q, want %q", got, want)
	}
}

func TestBackupNamesTheMissingFlag(t *testing.T) {
	for reply, want := range map[string]string{"": "-client-tls-ca", "-" + errNoAuth + "\r\n": "-requirepass-file"} {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		must(t, err)
		defer ln.Close()
		go func() {
			if conn, err := ln.Accept(); err == nil {
				defer conn.Close()
				_, _ = conn.Read(make([]byte, 100))
				_, _ = io.WriteString(conn, reply) // TLS closes without a reply
			}
		}()
		if err := backUp(t.Context(), &credentials{}, ln.Addr().String(), t.TempDir(), io.Discard); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("after %q: got %v, want a word on %s", reply, err, want)
		}
	}
}

// TestSystemSecureClients: redis-cli and kv backup with a password, over TLS.
func TestSystemSecureClients(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	t.Parallel()
	cert, key := proctest.Certificate(t)
	dir := t.TempDir()
	password := filepath.Join(dir, "password")
	if err := os.WriteFile(password, []byte("secret words\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	g := newTestCluster(t, 2, "quorum", "-fast", "-replicas", "1", "-dir", filepath.Join(dir, "1"),
		"-requirepass-file", password, "-client-tls-cert", cert, "-client-tls-key", key)
	g.start(0)
	tls := []string{"--tls", "--cacert", cert}
	with := append(tls, "--no-auth-warning", "-a", "secret words")
	proctest.Eventually(t, upTime, func() error {
		out, err := tool(t, "redis-cli", append([]string{"-p", g.port(0)}, append(with, "set", "a", "b")...)...)
		if err == nil && out != "OK\n" {
			err = os.ErrInvalid
		}
		return err
	})
	if got := g.cli(0, append(tls, "get", "a")...); !strings.Contains(got, "NOAUTH") {
		t.Errorf("without a password: got %q", got)
	}
	if got, err := tool(t, "redis-cli", "-p", g.port(0), "get", "a"); err == nil {
		t.Errorf("without TLS: got %q", got)
	}
	p := start(t, "backup", "-from", g.clients[0], "-to", filepath.Join(dir, "copy"), "-requirepass-file", password, "-client-tls-ca", cert)
	if code := p.Ends(upTime); code != 0 {
		t.Errorf("kv backup: exit code %d: %s", code, p.Log.String())
	}
}
