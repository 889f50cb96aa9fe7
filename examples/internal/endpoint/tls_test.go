package endpoint

import (
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestMissingKeyKeepsPreviousCertificate: clients get the former certificate, and the log one line, however many they are.
func TestMissingKeyKeepsPreviousCertificate(t *testing.T) {
	certFile, keyFile := proctest.Certificate(t)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	var log strings.Builder
	secure := TLS(l, certFile, keyFile, slog.New(slog.NewTextHandler(&log, nil)))
	os.Remove(keyFile) // even before the first client
	for i := range 5 {
		done := make(chan error, 1)
		go func() {
			conn, err := secure.Accept()
			if err == nil {
				defer conn.Close()
				err = conn.(*tls.Conn).Handshake()
			}
			done <- err
		}()
		conn, err := tls.Dial("tcp", l.Addr().String(), &tls.Config{InsecureSkipVerify: true})
		if err != nil {
			t.Fatalf("client %d: %v", i, err)
		}
		conn.Close()
		if err := <-done; err != nil {
			t.Errorf("client %d: %v", i, err)
		}
	}
	if n := strings.Count(log.String(), "level=ERROR"); n != 1 {
		t.Errorf("got %d lines, want 1: %s", n, &log)
	}
}

func TestKeyInUTF16NeedsItsMark(t *testing.T) {
	certFile, keyFile := proctest.Certificate(t)
	key, err := os.ReadFile(keyFile)
	if err != nil {
		t.Fatal(err)
	}
	wide := strings.Join(strings.Split(strings.ReplaceAll(string(key), "\n", "\r\n"), ""), "\x00") + "\x00"
	for mark, want := range map[string]string{"\xff\xfe": "<nil>", "": "without a byte-order mark"} {
		if err := os.WriteFile(keyFile, []byte(mark+wide), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := LoadPair(certFile, keyFile); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("mark %q: got %v, want %s", mark, err, want)
		}
	}
}
