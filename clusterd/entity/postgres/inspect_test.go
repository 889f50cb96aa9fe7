package postgres_test

import (
	"net/http/httptest"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// A new node has no entities in memory, so each lookup must read the database.
func TestSystemInspectionLoadsEntities(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	const token = "0123456789abcdef"
	c, db := newCluster(t), newDatabase(t)
	c.handlers = append(c.handlers, diaryProgram()...)
	first := c.start(small.New(db.Pool))
	c.add("ada", 4711, 4711)
	c.do("ada", func(t *turn) {
		note.After(t, "reminder", time.Hour, "")
		add.Send(t, "overdrawn", -1)
	})
	c.write("grace", "first entry")
	c.leave(first)

	handler, err := admin.New(c.start(small.New(db.Pool)).Node, admin.Config{Token: token})
	c.must(err)
	for _, query := range []struct{ path, want string }{
		{"/types", "method note"},
		{"/entity?contents=true&kind=account&id=ada", "4711"},
		{"/entity?contents=true&kind=account&id=ada", "reminder"},
		{"/entity?contents=true&kind=account&id=nobody", "no stored state"},
		{"/entity?contents=true&kind=diary&id=grace", "first entry"},
		{"/parked", "overdrawn"},
		{"/projections", "copies"},
	} {
		c.eventually(func() error {
			w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "http://localhost"+query.path, nil)
			r.Header.Set("Authorization", "Bearer "+token)
			handler.ServeHTTP(w, r)
			return lacks(w.Body.String(), query.want)
		})
	}
}
