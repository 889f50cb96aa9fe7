package entityhttp_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

// sheet takes 2 bytes in a request, 4 KB once decoded, and 1 KB in a call.
type sheet struct{ Cells [500]int64 }

type order struct {
	SKU   string
	Parts []order
}

var (
	books   = entity.Define[int]("book", entity.KeepHistory(10), entity.DropFields[order]("Discount"))
	load    = entity.NewCommand[[]sheet](books, "load")
	place   = entity.NewMethod[order, order](books, "place")
	write   = entity.NewCommand[string](books, "write")
	copyOut = entity.NewMethod[int, string](books, "copy")
	read    = entity.NewQuery[int, string](books, "read")
	written = entity.NewEvent[string](books, "written")
)

// library serves books, through a recorder or through a server with connections in memory.
type library struct {
	*entitytest.Kit
	handler  http.Handler
	listener pipeListener
}

// onLibrary runs a test whose handler has pools of 1 MiB.
func onLibrary(t *testing.T, test func(library), extra ...entityhttp.Route) {
	entitytest.Run(t, []entity.Handler{
		load.Handle(func(*entity.Context[int], []sheet) error { return nil }),
		place.Handle(func(_ *entity.Context[int], o order) (order, error) { return o, nil }),
		write.Handle(func(c *entity.Context[int], text string) error {
			*c.State = len(text)
			written.Emit(c, text)
			return nil
		}),
		copyOut.Handle(func(_ *entity.Context[int], n int) (string, error) { return strings.Repeat("x", n), nil }),
		read.Handle(func(size *int, n int) (string, error) { return strings.Repeat("x", *size+n), nil }),
	}, func(k *entitytest.Kit) {
		h, err := entityhttp.Config{Identify: identify}.Handler(k, append(extra,
			entityhttp.Command("POST /{id}/sheets", load), entityhttp.Command("POST /{id}", write),
			entityhttp.Call("POST /{id}/orders", 200, place.Call), entityhttp.Call("DELETE /{id}/orders", 200, place.Call),
			entityhttp.Call("POST /{id}/copies", 200, copyOut.Call),
			entityhttp.Query("GET /{id}", read), entityhttp.Events("GET /{id}/events", books))...)
		check(k, err)
		entityhttp.SetPoolBytes(h, 1<<20)
		server, listener := &http.Server{Handler: h}, make(pipeListener)
		go server.Serve(listener)
		defer time.Sleep(time.Second) // the server lingers on a connection with an unread body
		defer server.Close()
		test(library{k, h, listener})
	})
}

func (l library) do(route, body string) *httptest.ResponseRecorder {
	method, path, _ := strings.Cut(route, " ")
	w, r := httptest.NewRecorder(), httptest.NewRequest(method, path, strings.NewReader(body))
	l.handler.ServeHTTP(w, r)
	return w
}

func (l library) want(status int, part, route, body string) {
	l.Helper()
	if w := l.do(route, body); w.Code != status || !strings.Contains(w.Body.String(), part) {
		l.Errorf("%.80s: got %d %.200s, want %d with %s", route, w.Code, w.Body, status, part)
	}
}

func (l library) wantSmallRequestsToSucceed() {
	l.Helper()
	wantDuration(l, 0, time.Second/2, func() {
		l.want(204, "", "POST /small", textOf(20_000))
		l.want(200, "x", "GET /small?value=0", "")
	})
}

// begin sends the start of a request, and reads nothing.
func (l library) begin(route, header, body string) net.Conn {
	conn, accepted := net.Pipe()
	l.listener <- accepted
	go fmt.Fprintf(conn, "%s HTTP/1.1\r\nHost: test\r\n%s\r\n\r\n%s", route, header, body)
	l.Advance(time.Millisecond)
	return conn
}

func (l library) response(conn net.Conn, status int) *bufio.Reader {
	l.Helper()
	check(l, conn.SetReadDeadline(time.Now().Add(time.Minute)))
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	check(l, err)
	if response.StatusCode != status {
		l.Errorf("got status %d, want %d", response.StatusCode, status)
	}
	return bufio.NewReader(response.Body)
}

// wantData checks a part of the data of a stream's next message.
func (l library) wantData(stream *bufio.Reader, part string) {
	l.Helper()
	line, err := "", error(nil)
	for err == nil && !strings.HasPrefix(line, "data:") {
		line, err = stream.ReadString('\n')
	}
	if err != nil || !strings.Contains(line, part) {
		l.Errorf("got %.80q and %v, want %s in it", line, err, part)
	}
}

func textOf(size int) string    { return `"` + strings.Repeat("x", size-2) + `"` }
func emptyObjects(n int) string { return "[{}" + strings.Repeat(",{}", n-1) + "]" }

// slowRoute holds its request for two seconds.
func slowRoute[Req any](pattern string) entityhttp.Route {
	return entityhttp.Call(pattern, 204, func(context.Context, entity.Caller, string, Req, ...entity.CallOption) (entity.None, error) {
		time.Sleep(2 * time.Second)
		return entity.None{}, nil
	})
}

func TestLargeRequestsTakeTurns(t *testing.T) {
	for name, tt := range map[string]struct {
		route        entityhttp.Route
		target, body string
	}{
		"structs":    {slowRoute[[]sheet]("PUT /{id}"), "PUT /b", emptyObjects(100)},
		"protobuf":   {slowRoute[*descriptorpb.DescriptorProto]("PUT /{id}"), "PUT /b", `{"field":` + emptyObjects(1000) + "}"},
		"parameters": {slowRoute[[]sheet]("DELETE /{id}"), "DELETE /b?value=" + strings.ReplaceAll(emptyObjects(100), "{", "%7b"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			onLibrary(t, func(l library) {
				statuses := make([]int, 8)
				var requests sync.WaitGroup
				for i := range statuses {
					requests.Go(func() { statuses[i] = l.do(tt.target, tt.body).Code })
				}
				l.Advance(time.Second)
				l.wantSmallRequestsToSucceed()
				requests.Wait()
				slices.Sort(statuses)
				if want := []int{204, 204, 204, 204, 204, 204, 503, 503}; !slices.Equal(statuses, want) { // two at a time, for five seconds
					l.Errorf("got the statuses %v, want %v", statuses, want)
				}
			}, tt.route)
		})
	}
}

func TestRequestThatNoCallCanCarryIsNotDecoded(t *testing.T) {
	onLibrary(t, func(l library) {
		l.want(400, "with the fields that it omits", "POST /b/sheets", emptyObjects(3200))
		l.want(204, "", "PUT /b", emptyObjects(3200)) // a function may split it
	}, slowRoute[[]sheet]("PUT /{id}"))
}

func TestSlowUploadsYieldToOthers(t *testing.T) {
	onLibrary(t, func(l library) {
		const length = "Content-Length: 400000"
		body := textOf(400_000)
		alone := l.begin("POST /b", length, body[:100_000])
		l.begin("POST /b", length, body[:100]) // reserves nothing
		l.Advance(time.Minute)
		l.want(204, "", "POST /b", body)
		go io.WriteString(alone, body[100_000:])
		l.response(alone, 204)

		slow := l.begin("POST /b", length, body[:100_000])
		l.begin("POST /b", length, body[:100_000])
		l.wantSmallRequestsToSucceed()
		l.response(l.begin("POST /b", length, body[:100_000]), 503)
		l.Advance(5 * time.Second)
		l.want(204, "", "POST /b", body)
		l.response(slow, 503)
	})
}

func TestUnreadResponsesYieldToOthers(t *testing.T) {
	onLibrary(t, func(l library) {
		const route = "GET /b?value=200000"
		l.begin(route, "Accept: */*", "")
		l.begin(route, "Accept: */*", "")
		l.wantSmallRequestsToSucceed()
		var writer sync.WaitGroup
		writer.Go(func() { l.want(504, "unknown_outcome", "POST /b/copies", "200000") })
		l.want(503, "unavailable", route, "")
		writer.Wait()
		l.Advance(5 * time.Second)
		l.want(200, "x", route, "")
	})
}

func TestSlowStreamsYieldToOthers(t *testing.T) {
	for _, route := range []string{"GET /b?value=0", "GET /b/events"} {
		onLibrary(t, func(l library) {
			l.want(204, "", "POST /b", textOf(200_000))
			for range 2 {
				conn := l.begin(route, acceptStream, "")
				go func() { // just fast enough not to stall
					for err := error(nil); err == nil; time.Sleep(time.Second / 2) {
						_, err = io.CopyN(io.Discard, conn, 4<<10)
					}
				}()
			}
			l.wantSmallRequestsToSucceed()
			l.wantData(l.response(l.begin(route, acceptStream, ""), 200), `"status":503`)
			l.Advance(5 * time.Second)
			l.wantData(l.response(l.begin(route, acceptStream, ""), 200), "xxx")
		})
	}
}

func TestHealthyStreamsShareLittleMemory(t *testing.T) {
	onLibrary(t, func(l library) {
		var updated atomic.Int64
		for range 50 {
			stream := l.response(l.begin("GET /b?value=0", acceptStream, ""), 200)
			go func() {
				l.wantData(stream, `""`)
				l.wantData(stream, "xxx")
				updated.Add(1)
				_, _ = io.Copy(io.Discard, stream)
			}()
		}
		l.want(204, "", "POST /b", textOf(50_000))
		l.Advance(time.Second)
		if updated.Load() != 50 {
			l.Errorf("got %d updates, want 50", updated.Load())
		}
	})
}

func TestDroppedFieldsAreIgnored(t *testing.T) {
	onLibrary(t, func(l library) {
		l.want(200, `{"SKU":"a","Parts":[{"SKU":"b",`, "POST /b/orders", `{"Discount":5,"SKU":"a","Parts":[{"discount":{"x":[1]},"SKU":"b"}]}`)
		l.want(200, `"SKU":"a"`, "DELETE /b/orders?discount=5&sku=a", "")
		l.want(400, "is unknown", "POST /b/orders", `{"Discounts":5}`)
		l.want(400, "is unknown", "POST /b/sheets", `[{"Discount":5}]`)
	})
}

func TestQueriesOfLargeStatesTakeTurns(t *testing.T) {
	texts := entity.Define[wrapperspb.BytesValue]("text")
	fill, scan := entity.NewCommand[int](texts, "fill"), entity.NewQuery[entity.None, int](texts, "scan")
	var started atomic.Int64
	entitytest.Run(t, []entity.Handler{
		fill.Handle(func(c *entity.Context[wrapperspb.BytesValue], n int) error {
			c.State.Value = make([]byte, n)
			return nil
		}),
		scan.Handle(func(*wrapperspb.BytesValue, entity.None) (int, error) {
			started.Add(1)
			time.Sleep(20 * time.Second) // the others must not wait for this
			return 7, nil
		}),
	}, func(k *entitytest.Kit) {
		check(k, fill.Call(k.Context(), k, "a", 2<<20))
		h, err := entityhttp.Config{Identify: identify}.Handler(k, entityhttp.Query("GET /{id}", scan))
		check(k, err)
		total := int64(2*runtime.GOMAXPROCS(0) + 4)
		var requests sync.WaitGroup
		for range total {
			requests.Go(func() { library{Kit: k, handler: h}.want(200, "7", "GET /a", "") })
		}
		k.Advance(time.Second / 2)
		if started.Load() == total {
			k.Errorf("all %d queries have decoded the state at the same time", total)
		}
		requests.Wait()
		time.Sleep(time.Minute) // a repeated attempt may have started a query again
	})
}
