package app

import (
	"bufio"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/remote/memnet"
)

func TestShutDownEndsHijackedConnections(t *testing.T) {
	for path, want := range map[string]struct {
		text  string
		after time.Duration
	}{"/context": {"bye", 0}, "/reader": {"", streamGrace}} {
		synctest.Test(t, func(t *testing.T) {
			network := memnet.New()
			listener, err := network.Listen("web:1")
			if err != nil {
				t.Fatal(err)
			}
			s := newHTTPServer(listener, slog.New(slog.DiscardHandler))
			s.server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				conn, _, _ := http.NewResponseController(w).Hijack()
				defer conn.Close()
				fmt.Fprintln(conn, "open")
				if path == "/reader" {
					_, _ = io.Copy(io.Discard, conn)
					return
				}
				<-r.Context().Done()
				fmt.Fprint(conn, "bye")
			})
			go s.server.Serve(s.listener)
			defer s.close()
			conn, err := network.Dial(t.Context(), "client:1", "web:1")
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: web\r\n\r\n", path)
			reader := bufio.NewReader(conn)
			if _, err := reader.ReadString('\n'); err != nil {
				t.Fatal(err)
			}

			began := time.Now()
			if err := s.shutDown(t.Context()); err != nil {
				t.Fatal(err)
			}
			rest, _ := io.ReadAll(reader)
			if took := time.Since(began); string(rest) != want.text || took.Round(100*time.Millisecond) != want.after {
				t.Errorf("%s: got %q after %v, want %+v", path, rest, took, want)
			}
		})
	}
}
