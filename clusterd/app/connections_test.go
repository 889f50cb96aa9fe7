package app

import (
	"bufio"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"testing"
	"testing/synctest"

	"github.com/pando-go/pando/remote/memnet"
)

func TestOnlyIdleConnectionsGiveWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network, hijacked := memnet.New(), make(chan net.Conn, 1)
		plain, err := network.Listen("web:1")
		if err != nil {
			t.Fatal(err)
		}
		limited := &limitedListener{Listener: plain, limit: 3, log: slog.New(slog.DiscardHandler)}
		server := &http.Server{ConnState: limited.trackState, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch control := http.NewResponseController(w); r.URL.Path {
			case "/stream":
				_ = control.Flush()
				<-r.Context().Done()
			case "/socket":
				conn, _, _ := control.Hijack()
				fmt.Fprint(conn, "HTTP/1.1 101 Switching Protocols\r\n\r\n")
				hijacked <- conn
			}
		})}
		go server.Serve(limited)
		defer server.Close()
		dial := func() net.Conn {
			conn, err := network.Dial(t.Context(), "client:1", "web:1")
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { conn.Close() })
			synctest.Wait()
			return conn
		}
		expect := func(what string, conn net.Conn, path string, served bool) {
			t.Helper()
			fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: web\r\n\r\n", path)
			if _, err := http.ReadResponse(bufio.NewReader(conn), nil); (err == nil) != served {
				t.Errorf("%s: got the error %v, want served %t", what, err, served)
			}
			synctest.Wait()
		}
		first, second, silent := dial(), dial(), dial()
		expect("within the limit", second, "/", true)
		expect("within the limit", first, "/", true)
		expect("in place of a silent one", dial(), "/stream", true)
		expect("silent", silent, "/", false)
		expect("in place of an idle one", dial(), "/socket", true)
		expect("idle for longest", second, "/", false)
		expect("used lately", first, "/stream", true)
		expect("while all are in use", dial(), "/", false)
		(<-hijacked).Close()
		expect("after a hijacked one has closed", dial(), "/", true)
	})
}
