package entityhttp_test

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"testing"

	"github.com/pando-go/pando/clusterd/entity/entityhttp"
)

// flushingWriter is the ResponseWriter of a middleware that hides the connection's deadlines.
type flushingWriter struct{ http.ResponseWriter }

func (w flushingWriter) Flush() { w.ResponseWriter.(http.Flusher).Flush() }

type unwrappingWriter struct{ flushingWriter }

func (w unwrappingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func TestStreamBehindMiddlewareWithUnwrap(t *testing.T) {
	runOn(t, inTestKit, entityhttp.Config{}, func(s site) {
		wrapped := func(w http.ResponseWriter, r *http.Request) { s.ServeHTTP(unwrappingWriter{flushingWriter{w}}, r) }
		site{s.Kit, http.HandlerFunc(wrapped)}.open("/boards/b").want("data: 0", heartbeat, heartbeat)
	})
}

func TestStreamBehindMiddlewareWithoutUnwrapFails(t *testing.T) {
	runOn(t, inTestKit, entityhttp.Config{}, func(s site) {
		wrapped := func(w http.ResponseWriter, r *http.Request) { s.ServeHTTP(flushingWriter{w}, r) }
		server, listener := &http.Server{Handler: http.HandlerFunc(wrapped)}, make(pipeListener)
		go server.Serve(listener)
		defer server.Close()
		for _, path := range []string{"/boards/b", "/boards/b/events"} {
			conn, accepted := net.Pipe()
			listener <- accepted
			fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: test\r\n%s\r\n\r\n", path, acceptStream)
			response, err := http.ReadResponse(bufio.NewReader(conn), nil)
			check(s, err)
			if response.StatusCode != http.StatusInternalServerError {
				s.Errorf("%s: got %s, want 500", path, response.Status)
			}
		}
	})
}
