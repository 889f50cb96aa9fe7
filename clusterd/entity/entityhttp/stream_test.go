package entityhttp_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp"
)

const acceptStream = "Accept: text/event-stream"

// pipeListener accepts connections in memory, which have deadlines and no buffers.
type pipeListener chan net.Conn

func (l pipeListener) Accept() (net.Conn, error) {
	if conn, ok := <-l; ok {
		return conn, nil
	}
	return nil, net.ErrClosed
}
func (l pipeListener) Close() error { close(l); return nil }
func (pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

// reader is the client of a stream.
type reader struct {
	testing.TB
	server *http.Server
	conn   net.Conn
	body   *bufio.Reader
	lastID string
}

// open requests a stream from a new server, whose own timeouts must not end it.
func (s site) open(path string, headers ...string) *reader {
	s.Helper()
	server, listener := &http.Server{Handler: s, ReadTimeout: time.Second, WriteTimeout: time.Second}, make(pipeListener)
	if _, ok := s.Kit.(realTimeKit); ok {
		server.ReadTimeout, server.WriteTimeout = 0, 0
	}
	go server.Serve(listener)
	s.Cleanup(func() { server.Close() })
	conn, accepted := net.Pipe()
	listener <- accepted
	fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: test\r\n%s\r\n\r\n", path, strings.Join(append(headers, acceptStream), "\r\n"))
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	check(s, err)
	if got := response.Header.Get("Content-Type"); response.StatusCode != 200 || got != "text/event-stream" {
		s.Fatalf("got %s with %s, want a stream", response.Status, got)
	}
	r := &reader{TB: s, server: server, conn: conn, body: bufio.NewReader(response.Body)}
	return r.want(preamble)
}

// next returns the next message or heartbeat, or the error that ends the stream.
func (r *reader) next() (message string) {
	for message != heartbeat && message != preamble && !strings.HasSuffix(message, "\n\n") {
		line, err := r.body.ReadString('\n')
		if err != nil {
			return "end: " + err.Error()
		}
		if id, ok := strings.CutPrefix(line, "id:"); ok {
			r.lastID = strings.TrimSpace(id)
		}
		message += line
	}
	return message
}

const preamble, heartbeat, cleanEnd = "retry: 1000\n", ":\n", "end: EOF"

// want checks a part of each of the next messages. It skips heartbeats unless it expects one.
func (r *reader) want(parts ...string) *reader {
	r.Helper()
	for _, part := range parts {
		got := r.next()
		for got == heartbeat && part != heartbeat {
			got = r.next()
		}
		if !strings.Contains(got, part) {
			r.Fatalf("got %.200q, want %q in it", got, part)
		}
	}
	return r
}

func wantDuration(t testing.TB, least, most time.Duration, f func()) {
	t.Helper()
	start := time.Now()
	if f(); time.Since(start) < least || time.Since(start) > most {
		t.Errorf("took %v of virtual time, want %v to %v", time.Since(start), least, most)
	}
}

func TestQueryStreamsItsChanges(t *testing.T) {
	run(t, entityhttp.Config{}, func(s site) {
		r := s.open("/boards/b?plus=10").want("data: 10\n", heartbeat)
		s.post("one")
		r.want("data: 11\n")
	})
}

func TestEventsResume(t *testing.T) {
	run(t, entityhttp.Config{}, func(s site) {
		var r *reader
		wantDuration(s, 0, time.Second, func() { r = s.open("/boards/b/events") })
		s.post("one")
		first := r.want(`data: {"name":"posted","time":"2000-`).lastID
		s.post("two\n\nid: 7", "three")
		second := r.want(`"value":{"text":"two\n\nid: 7"}}`).lastID
		s.open("/boards/b/events?after="+first).want("two", "three", heartbeat)
		s.open("/boards/b/events?after="+first, "Last-Event-ID: "+second).want("three", heartbeat)

		s.post("four", "five")
		for _, cursor := range []string{first, "malformed"} {
			s.open("/boards/b/events", "Last-Event-ID: "+cursor).want(gap+" \n", "three", "four", "five", heartbeat)
		}
	})
}

var streamPaths = []string{"/boards/b", "/boards/b/events"}

// forEachStream runs a test for both types of stream. Each begins with one message.
func forEachStream(t *testing.T, cfg entityhttp.Config, test func(s site, path string)) {
	for _, path := range streamPaths {
		run(t, cfg, func(s site) { s.post("one"); test(s, path) })
	}
}

func TestIdleStreamSendsHeartbeats(t *testing.T) {
	forEachStream(t, entityhttp.Config{}, func(s site, path string) {
		r := s.open(path).want("data:")
		for range 3 {
			wantDuration(s, 3*time.Second, 3*time.Second, func() { r.want(heartbeat) })
		}
	})
}

func TestStreamOutlastsAnOutage(t *testing.T) {
	forEachStream(t, entityhttp.Config{}, func(s site, path string) {
		go s.Crash(100 * time.Second)
		time.Sleep(time.Second)
		s.want(503, "unavailable", "GET /boards/b", "")
		s.open(path).want(`"status":503`, cleanEnd)
		time.Sleep(45 * time.Second) // less than 15 s of the outage remain
		s.open(path).want(heartbeat, "data:", heartbeat)
	})
}

func TestOutageOfIdentifyLetsTheClientReconnect(t *testing.T) {
	unavailable := func(*http.Request) (entity.Identity, string, error) {
		return entity.Identity{}, "", entity.ErrRetryable
	}
	run(t, entityhttp.Config{Identify: unavailable}, func(s site) { s.open("/boards/b").want(`"status":503`, cleanEnd) })
}

func TestServerErrorLetsTheClientReconnect(t *testing.T) {
	run(t, entityhttp.Config{}, func(s site) {
		s.want(500, "internal", "GET /closed/b", "")
		s.open("/closed/b").want(`"status":500`, cleanEnd)
	}, entityhttp.Query("GET /closed/{id}", closedQuery))
}

func TestMaxStreamTime(t *testing.T) {
	forEachStream(t, entityhttp.Config{MaxStreamTime: 10 * time.Second}, func(s site, path string) {
		wantDuration(s, 9*time.Second, 10*time.Second, func() { s.open(path).want("data:", cleanEnd) })
	})
	run(t, entityhttp.Config{MaxStreamTime: 1}, func(s site) { s.want(200, preamble, "GET /boards/b/events", "") })
}

func TestStreamEnds(t *testing.T) {
	forEachStream(t, entityhttp.Config{}, func(s site, path string) {
		wantDuration(s, 4*time.Minute, 5*time.Minute, func() { s.open(path).want("data:", cleanEnd) })
		wantDuration(s, 0, time.Second, func() { s.want(200, "", "HEAD "+path, "", acceptStream) })
		wantDuration(s, 0, time.Second, func() {
			r, done := s.open(path).want("data:"), make(chan error)
			go func() { done <- r.server.Shutdown(s.Context()) }()
			r.want(cleanEnd)
			check(s, <-done)
		})
	})
}

func TestStalledClientIsDropped(t *testing.T) {
	forEachStream(t, entityhttp.Config{MaxStreams: 1}, func(s site, path string) {
		s.open(path).want("data:")
		wantDuration(s, 0, time.Second/2, func() { s.post("two", "three") })
		s.Advance(9 * time.Second)
		s.open(path).want("too_many_streams", cleanEnd)
		s.Advance(2 * time.Second)
		s.open(path).want(map[string]string{streamPaths[0]: "data: 3", streamPaths[1]: "one"}[path])
	})
}

func TestSlowClientIsKept(t *testing.T) {
	run(t, entityhttp.Config{}, func(s site) {
		s.post(strings.Repeat("x", 200<<10) + "last")
		r := s.open("/boards/b/events")
		for range 20 {
			time.Sleep(2 * time.Second)
			_, err := io.CopyN(io.Discard, r.body, 10<<10)
			check(s, err)
		}
		r.want("last")
	})
}

func TestSlowClientDoesNotDelayShutdown(t *testing.T) {
	run(t, entityhttp.Config{}, func(s site) {
		s.post(strings.Repeat("x", 200<<10))
		r, done := s.open("/boards/b/events"), make(chan struct{})
		go func() {
			defer close(done)
			for err := error(nil); err == nil; time.Sleep(2 * time.Second) {
				_, err = io.CopyN(io.Discard, r.body, 10<<10)
			}
		}()
		s.Advance(time.Second)
		wantDuration(s, 0, 10*time.Second, func() { check(s, r.server.Shutdown(s.Context())) })
		<-done
	})
}

func TestStreamLimits(t *testing.T) {
	run(t, entityhttp.Config{MaxStreams: 2, MaxStreamsPerSubject: 1}, func(s site) {
		first := s.open("/boards/b").want("data: 0")
		s.open("/boards/b").want(`"status":429`, cleanEnd)
		s.open("/boards/b", "User: bob").want("data: 0")
		s.open("/boards/b", "User: cy").want(`"status":503`, cleanEnd)
		s.want(200, "0", "GET /boards/b", "")
		first.conn.Close()
		s.Advance(0)
		s.open("/boards/b").want("data: 0")
	})
}

func TestWriterThatCannotFlush(t *testing.T) {
	run(t, entityhttp.Config{}, func(s site) {
		wrapped := func(w http.ResponseWriter, r *http.Request) { s.ServeHTTP(struct{ http.ResponseWriter }{w}, r) }
		site{s.Kit, http.HandlerFunc(wrapped)}.want(500, "internal", "GET /boards/b/events", "")
	})
}
