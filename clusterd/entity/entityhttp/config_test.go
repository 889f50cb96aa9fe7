package entityhttp_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp"
)

// wantInDocument checks whether the OpenAPI document, without its white space, has a part.
func (s site) wantInDocument(want bool, part string) {
	s.Helper()
	document := strings.Join(strings.Fields(s.want(200, "", "GET /openapi.json", "").Body.String()), "")
	if got := strings.Contains(document, part); got != want {
		s.Errorf("the document has %s: got %v, want %v", part, got, want)
	}
}

func TestWriteErrorWritesEveryErrorResponse(t *testing.T) {
	cfg := entityhttp.Config{WriteError: func(w http.ResponseWriter, _ *http.Request, status int, code, detail string, err error) {
		if errors.Is(err, errEmpty) {
			status = 422
		}
		w.WriteHeader(status)
		fmt.Fprintf(w, "%s(%s)", code, detail)
	}}
	busy := func(context.Context, entity.Caller, string, selection) (int, error) { return 0, entity.ErrRetryable }
	runOn(t, inTestKit, cfg, func(s site) {
		want := func(response, route, body string, headers ...string) *httptest.ResponseRecorder {
			s.Helper()
			w := s.do(route, body, headers...)
			if got := fmt.Sprint(w.Code, " ", w.Body); !strings.HasPrefix(got, response) || !strings.HasSuffix(got, ")") {
				s.Errorf("%s: got %s, want %s", route, got, response)
			}
			s.wantHeader(w, "Content-Type", "application/json")
			return w
		}
		want("422 empty(empty: write something)", "POST /boards/b", `{}`)
		want("500 internal()", "POST /boards/b", `{"text":"fail"}`)
		want(`400 invalid_request(field "txet"`, "POST /boards/b", `{"txet":""}`)
		want("413 too_large", "POST /boards/b", textOf(2<<20))
		want("403 cross_origin", "POST /boards/b", hello, "Sec-Fetch-Site: cross-site")
		want("404 no_route", "GET /nothing", "")
		s.wantHeader(want("405 no_route", "PUT /busy", ""), "Allow", "GET, HEAD")
		s.wantHeader(want("503 unavailable", "GET /busy", ""), "Retry-After", "1")
		s.wantHeader(want("401 unauthenticated()", "GET /boards/b", "", "User: nobody"), "WWW-Authenticate", "Bearer")

		open := s.open("/boards/b", "User: bob").want("data:")
		s.want(204, "", "DELETE /boards/b/users?value=bob", "")
		open.want("event: problem\nretry: 5000\n"+`data: {"title":"Forbidden"`, cleanEnd)
		for _, path := range streamPaths {
			want("403 banned", "GET "+path, "", acceptStream, "User: bob")
		}
		s.wantInDocument(false, "application/problem+json")
	}, entityhttp.Read("GET /busy", busy))
}

func mirror[T any](_ context.Context, _ entity.Caller, _ string, req T, _ ...entity.CallOption) (T, error) {
	return req, nil
}

func TestIgnoreUnknownFields(t *testing.T) {
	type line struct {
		LineNo int
		Notes  map[int]note `json:",omitempty"`
	}
	var routes []entityhttp.Route
	for _, method := range []string{"PUT", "DELETE"} {
		routes = append(routes,
			entityhttp.Call(method+" /lines/{id}/{line_no}", 200, mirror[line]),
			entityhttp.Call(method+" /proto/{id}/{oneof_index}", 200, mirror[*descriptorpb.FieldDescriptorProto]),
			entityhttp.Call(method+" /ranges/{id}/{start}", 200, mirror[*descriptorpb.DescriptorProto_ReservedRange]))
	}
	runOn(t, inTestKit, entityhttp.Config{IgnoreUnknownFields: true, PathFields: true}, func(s site) {
		s.want(201, "1", "POST /boards/b?utm=1", `{"text":"a","extra":[{}]}`, "Idempotency-Key: k")
		s.want(201, "1", "POST /boards/b", `{"text":"a","extra":2}`, "Idempotency-Key: k")
		s.want(200, "3", "GET /boards/b?plus=2&_=1&_=2", "")
		s.want(204, "", "DELETE /boards/b/users?value=bob&x=1", `{"x":1}`)
		s.want(403, "banned", "GET /boards/b?x=1", "", "User: bob")
		s.want(200, `{"1":{"text":"a"}}`, "PUT /lines/b/1", `{"notes":{"1":{"text":"a","x":1}}}`)
		s.want(200, `"end":2`, "PUT /ranges/b/1", `{"end":2,"x":1}`)
		s.wantInDocument(false, `"additionalProperties":false`)

		// The other checks and the limits remain.
		s.want(400, "is missing", "DELETE /boards/b/users?x=1", "")
		s.want(400, "text", "POST /boards/b?text=a", `{}`)
		s.want(400, "notes", "DELETE /lines/b/1", `{"notes":{}}`)
		s.want(400, "must be a string", "POST /boards/b", `{"x":1,"text":1}`)
		s.want(400, "not a valid key", "PUT /lines/b/1", `{"notes":{"x":{}}}`)
		s.want(400, "levels deep", "POST /boards/b", `{"x":`+strings.Repeat("[", 99)+strings.Repeat("]", 99)+`}`)
		s.want(413, "too_large", "POST /boards/b", `{"x":`+textOf(2<<20)+`}`)

		// A name that only resembles a field does not displace the path.
		s.want(200, `{"LineNo":1}`, "PUT /lines/b/1", `{"line_no":2}`)
		s.want(200, `{"LineNo":1}`, "DELETE /lines/b/1?line_no=2", "")
		s.want(400, "contradicts", "PUT /lines/b/0", `{"line_no":0,"lineNo":2}`)
		s.want(400, "contradicts", "PUT /proto/b/1", `{"oneof_index":2}`)
		s.want(400, "is unknown", "DELETE /proto/b/1?oneof_index=1", "")
		s.want(400, "contradicts", "DELETE /ranges/b/0?START=2", "")
	}, routes...)
}
