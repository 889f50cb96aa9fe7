package entityhttp_test

import (
	"testing"

	"github.com/pando-go/pando/clusterd/entity/entityhttp"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// guardTests do not depend on virtual time.
var guardTests = map[string]func(site){
	"calls and replays": guardsCoverCallsAndReplays,
	"streams":           denialEndsStreams,
	"hidden events":     hiddenEventsAreSkipped,
}

func TestGuards(t *testing.T) {
	for name, test := range guardTests {
		t.Run(name, func(t *testing.T) { run(t, entityhttp.Config{}, test) })
	}
}

func TestSystemGuardsOnPostgres(t *testing.T) {
	longtest.Only(t)
	for name, test := range guardTests {
		t.Run(name, func(t *testing.T) { runOn(t, onPostgres, entityhttp.Config{}, test) })
	}
}

func guardsCoverCallsAndReplays(s site) {
	const key = "Idempotency-Key: k"
	s.want(201, "1", "POST /boards/b", hello, key)
	s.want(201, "2", "POST /boards/b", hello, key, "User: bob")
	s.want(204, "", "DELETE /boards/b/users?value=bob", "")
	s.want(403, "banned", "GET /boards/b", "", "User: bob")
	s.want(403, "banned", "POST /boards/b", hello, key, "User: bob")
	s.want(403, "banned", "POST /boards/b", hello, key+"2", "User: bob")
	s.want(204, "", "DELETE /boards/b/users?value=cy", "")
	s.want(201, "2", "POST /boards/b", hello, key, "User: bob")
	s.want(201, "3", "POST /boards/b", hello, key+"2", "User: bob")
}

func denialEndsStreams(s site) {
	s.post("one")
	var readers []*reader
	for _, path := range streamPaths {
		readers = append(readers, s.open(path, "User: bob").want("data:"))
	}
	s.want(204, "", "DELETE /boards/b/users?value=bob", "")
	s.post("two")
	for _, r := range readers {
		r.want("event: problem\nretry: 5000\n"+`data: {"title":"Forbidden"`, cleanEnd)
	}
	for _, path := range streamPaths {
		s.want(403, "banned", "GET "+path, "", acceptStream, "User: bob")
		s.want(403, "banned", "GET "+path, "", acceptStream, "User: bob", "Last-Event-ID: malformed")
		s.want(401, "unauthenticated", "GET "+path, "", acceptStream, "User: nobody")
		s.want(400, "is unknown", "GET "+path+"?x=1", "", acceptStream)
	}
	s.want(403, "banned", "GET /boards/b/events?after=now", "", "User: bob")
}

func hiddenEventsAreSkipped(s site) {
	s.emit("one", hidden)
	r := s.open("/boards/b/events?after=now").want(position)
	s.emit("two")
	r.want("two")
	s.open("/boards/b/events").want("one", "two")
}
