package entityhttp_test

import (
	"net/http"
	"testing"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp"
)

func TestStreamsOmitTheEventsBeforeADeletion(t *testing.T) {
	identify := func(r *http.Request) (entity.Identity, string, error) {
		return entity.Identity{Subject: r.Header.Get("User")}, r.PathValue("id"), nil
	}
	run(t, entityhttp.Config{Identify: identify}, func(s site) {
		s.emit("first", "second")
		former := s.open("/boards/b/events", "User: ada").want("first")
		cursor := former.lastID
		former.want("second")
		check(s, boards.Delete(s.Context(), s, "b"))
		former.want("event: gap")
		check(s, ban.Call(entity.WithIdentity(s.Context(), entity.Identity{Subject: "bob"}), s, "b", "ada"))
		s.want(http.StatusCreated, "", "POST /boards/b", `{"text":"new"}`, "User: bob")
		s.open("/boards/b/events", "User: bob").want("new")
		s.open("/boards/b/events", "User: bob", "Last-Event-ID: "+cursor).want("event: gap", "new")
		s.open("/boards/b/events").want("new") // an anonymous user
	})
}
