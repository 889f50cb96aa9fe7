package entityhttp_test

import (
	"context"
	"database/sql/driver"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp"
)

var update = flag.Bool("update", false, "rewrite testdata/openapi.json")

const hello = `{"text":"hello"}`

func TestCallsAndQueries(t *testing.T) {
	run(t, entityhttp.Config{}, func(s site) {
		s.wantHeader(s.want(201, "1", "POST /boards/b", "\ufeff"+hello), "Content-Type", "application/json")
		s.want(201, "2", "POST /boards/b", hello+strings.Repeat(" ", 1<<20-len(hello)))
		s.wantHeader(s.want(200, "42", "GET /boards/b?plus=40", ""), "Cache-Control", "no-store")
		s.wantHeader(s.want(200, "0", "GET /boards/c", "", "Accept: text/event-stream;q=0.5, application/json"), "Content-Type", "application/json")
		s.wantHeader(s.want(204, "", "DELETE /boards/b/users?value=bob", ""), "Content-Type", "")
		s.want(403, `"code":"banned"`, "GET /boards/b", "", "User: bob")
	})
}

func TestIdempotencyKeys(t *testing.T) {
	run(t, entityhttp.Config{}, func(s site) {
		const key = "Idempotency-Key: k"
		s.want(201, "1", "POST /boards/b", hello, key)
		s.want(201, "2", "POST /boards/b", hello, key, "User: bob")
		s.want(201, "1", "POST /boards/b", ` {"TEXT": "hello"}`, key)
		s.want(422, "key_reused", "POST /boards/b", `{"text":"other"}`, key)
		s.want(400, "invalid_key", "POST /boards/b", hello, "Idempotency-Key: ")
		s.want(400, "invalid_key", "POST /boards/b", hello, key+strings.Repeat("k", 512))
		s.want(400, "invalid_key", "POST /boards/b", hello, key, key+"2")
	})
}

func TestProblems(t *testing.T) {
	run(t, entityhttp.Config{}, func(s site) {
		s.want(409, `{"title":"Conflict","status":409,"code":"empty","detail":"empty: write something"}`, "POST /boards/b", "{}")
		s.want(500, `{"title":"Internal Server Error","status":500,"code":"internal"}`, "POST /boards/b", `{"text":"fail"}`)
		s.want(400, `"pointer":"#/txet"`, "POST /boards/b", `{"txet":"a"}`)
		s.want(400, `"parameter":"text"`, "POST /boards/b?text=a", hello)
		s.want(400, `"parameter":"Plus"`, "GET /boards/b?plus=x", "")
		s.want(400, `"pointer":"#/Plus"`, "GET /boards/b", `{"Plus":1}`)
		s.want(400, "is empty", "POST /boards/b", "")
		s.want(400, "Content-Encoding", "POST /boards/b", hello, "Content-Encoding: gzip")
		s.want(400, "identity", "POST /boards/b", hello, "User: "+strings.Repeat("x", 5000))
		s.want(413, "too_large", "POST /boards/b", strings.Repeat(" ", 1<<20+1))
		for _, id := range []string{"%7Bx%7D", "%00", "%FF", strings.Repeat("x", 513)} {
			s.want(400, "invalid_id", "POST /boards/"+id, hello)
		}
		s.wantHeader(s.want(401, "unauthenticated", "POST /boards/b", "{", "User: nobody"), "WWW-Authenticate", "Bearer")
		s.want(404, "no_route", "POST /boards/b/ban", hello)
		s.wantHeader(s.want(405, "no_route", "PUT /boards/b", hello), "Allow", "GET, HEAD, POST")
		s.want(200, "0", "GET /boards/b", "")
	})
}

func TestCrossOriginWrites(t *testing.T) {
	run(t, entityhttp.Config{TrustedOrigins: []string{"https://app.test"}}, func(s site) {
		s.want(403, "cross_origin", "POST /boards/b", hello, "Sec-Fetch-Site: same-site")
		s.want(403, "cross_origin", "POST /boards/b", hello, "Origin: https://other.test")
		s.want(201, "1", "POST /boards/b", hello, "Sec-Fetch-Site: same-origin")
		s.want(201, "2", "POST /boards/b", hello, "Sec-Fetch-Site: cross-site", "Origin: https://app.test")
	})
}

type sqlError string

func (e sqlError) Error() string    { return "secret" }
func (e sqlError) SQLState() string { return string(e) }

func TestStatusOfErrors(t *testing.T) {
	errOwn := errors.New("own")
	for _, c := range []struct {
		err                    error
		fromCall, fromIdentify int
	}{
		{errBanned, 451, 451},
		{errEmpty, 422, 401},
		{fmt.Errorf("secret: %w", errOwn), 402, 402},
		{errors.Join(errBanned, errOwn), 402, 402},
		{errors.New("secret"), 500, 401},
		{entity.ErrBadCall, 400, 401},
		{entity.ErrPermanent, 500, 500},
		{fmt.Errorf("secret: %w", entity.ErrRetryable), 503, 503},
		{entity.ErrUnknownOutcome, 504, 504},
		{context.DeadlineExceeded, 504, 504},
		{fmt.Errorf("secret: %w", &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}), 500, 503},
		{&url.Error{Op: "Get", Err: io.EOF}, 500, 503},
		{syscall.ECONNRESET, 500, 503},
		{driver.ErrBadConn, 500, 503},
		{sqlError("57P03"), 500, 503}, // the server is starting
		{sqlError("53300"), 500, 503}, // too many connections
		{sqlError("22P02"), 500, 401}, // a malformed token
		{&url.Error{Op: "parse", Err: io.EOF}, 500, 401},
		{&net.AddrError{}, 500, 401},
		{&os.PathError{Op: "open", Err: syscall.ENOENT}, 500, 401},
	} {
		cfg := entityhttp.Config{Status: map[error]int{errBanned: 451, errOwn: 402, entity.ErrRejected: 422}}
		cfg.Identify = func(r *http.Request) (entity.Identity, string, error) {
			return entity.Identity{}, "b", map[string]error{"GET": c.err}[r.Method]
		}
		runOn(t, inTestKit, cfg, func(s site) {
			s.want(c.fromCall, "", "POST /fail", "")
			s.want(c.fromIdentify, "", "GET /boards/b", "")
		}, entityhttp.Call("POST /fail", 200, func(context.Context, entity.Caller, string, entity.None, ...entity.CallOption) (int, error) {
			return 0, c.err
		}))
	}
}

func TestTimeoutAfterAWriteIsAnUnknownOutcome(t *testing.T) {
	postAndWait := func(ctx context.Context, via entity.Caller, id string, n note, opts ...entity.CallOption) (int, error) {
		if n.Body != "" {
			if _, err := post.Call(ctx, via, id, n, opts...); err != nil {
				return 0, err
			}
		}
		return count.Wait(ctx, via, id, offset{}, func(n int) bool { return n >= 2 })
	}
	run(t, entityhttp.Config{Timeout: 7 * time.Second}, func(s site) {
		start := time.Now()
		s.wantHeader(s.want(503, "unavailable", "POST /wait/b", "{}"), "Retry-After", "1")
		if got := time.Since(start); got != 7*time.Second {
			s.Errorf("the call took %v, want 7s", got)
		}
		s.want(504, "unknown_outcome", "POST /wait/b", hello, "Idempotency-Key: k")
		s.post("second")
		s.want(200, "2", "POST /wait/b", hello, "Idempotency-Key: k")
	}, entityhttp.Call("POST /wait/{id}", 200, postAndWait))
}

func TestHandlerReportsAllMistakes(t *testing.T) {
	plain := entity.Define[int]("plain")
	run(t, entityhttp.Config{}, func(s site) {
		_, err := entityhttp.Config{Timeout: -1, Status: map[error]int{errEmpty: 200}, TrustedOrigins: []string{"app.test"}}.Handler(s,
			entityhttp.Route{},
			entityhttp.Command("GET /a", ban),
			entityhttp.Query("/b", count),
			entityhttp.Call("POST /c", 404, post.Call),
			entityhttp.Query("GET /d/{id", count),
			entityhttp.Query("GET /e", count), entityhttp.OpenAPI("GET /e"),
			entityhttp.Events("GET /f", plain),
			entityhttp.Query("GET /g", entity.NewQuery[func(), int](plain, "g")))
		for _, want := range []string{"Identify", "negative", "maps empty to 200", "app.test", "zero Route",
			"begin with POST", "begin with GET", "200 to 299", "bad wildcard", "conflicts", "KeepHistory", "cannot represent"} {
			if !strings.Contains(fmt.Sprint(err), want) {
				s.Errorf("got %v, want %q in it", err, want)
			}
		}
	})
}

func TestOpenAPI(t *testing.T) {
	runOn(t, inTestKit, entityhttp.Config{}, func(s site) {
		s.Handler = http.StripPrefix("/v1", s.Handler)
		got := s.want(200, `"url": "/v1"`, "GET /v1/openapi.json", "", "User: nobody").Body
		if *update {
			check(s, os.WriteFile("testdata/openapi.json", got.Bytes(), 0o644))
		}
		want, err := os.ReadFile("testdata/openapi.json")
		check(s, err)
		if diff := cmp.Diff(got.String(), string(want)); diff != "" {
			s.Errorf("the document differs (-got +want); run with -update if that is intended:\n%s", diff)
		}
	})
}

func TestOpenAPIMergesEquivalentPaths(t *testing.T) {
	run(t, entityhttp.Config{}, func(s site) {
		got := s.want(200, `"/bans/{first}"`, "GET /openapi.json", "").Body.String()
		if strings.Contains(got, "second") || strings.Count(got, `"name": "first"`) != 2 {
			s.Errorf("got %s, want both operations with the wildcard of the first", got)
		}
	}, entityhttp.Command("PUT /bans/{first}", ban), entityhttp.Command("PATCH /bans/{second}", ban))
}

func TestOpenAPISuitsClientGenerators(t *testing.T) {
	run(t, entityhttp.Config{PathFields: true}, func(s site) {
		var document struct {
			Paths map[string]map[string]struct {
				OperationID string
				Parameters  []struct {
					Name, In string
					Schema   struct{ Type string }
				}
				Responses map[string]struct{ Content map[string]struct{} }
			}
		}
		s.want(200, `"banned"`, "GET /openapi.json", "")
		check(s, json.Unmarshal(s.want(200, `"unknown_outcome"`, "GET /openapi.json", "").Body.Bytes(), &document))
		for path, id := range map[string]string{"/a-b/{id}/{plus}": "getABByIdByPlus", "/a/b/{id}/{plus}": "getABByIdByPlus2"} {
			op := document.Paths[path]["get"]
			got := fmt.Sprint(op.OperationID, " ", op.Parameters, op.Responses["200"].Content)
			if want := id + " [{id path {string}} {plus path {integer}}] map[application/json:{}]"; got != want {
				s.Errorf("got %s, want %s", got, want)
			}
		}
	}, entityhttp.Query("GET /a-b/{id}/{plus}", count), entityhttp.Query("GET /a/b/{id}/{plus}", count))
}

func TestOpenAPIOmitsHiddenEvents(t *testing.T) {
	runOn(t, inTestKit, entityhttp.Config{}, func(s site) {
		if strings.Contains(s.want(200, `"posted"`, "GET /openapi.json", "").Body.String(), "audited") {
			s.Error("the document lists an event that no Allow lists")
		}
	})
}
