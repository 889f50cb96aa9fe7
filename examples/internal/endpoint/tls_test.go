package endpoint

import (
	"crypto/tls"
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
