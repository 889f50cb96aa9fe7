package postgres_test

import (
	"errors"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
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

// The second node learns from the database that tasks fail or wait.
func TestSystemLookupExplainsDelayedTasks(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	runs := entity.Define[int]("run")
	begin, draft := entity.NewCommand[none](runs, "begin"), entity.NewTask[none, none](runs, "draft")
	c, db := newCluster(t), newDatabase(t)
	c.handlers = append(c.handlers,
		begin.Handle(func(c *entity.Context[int], _ none) error { draft.Start(c, "text", none{}); return nil }),
		draft.Handle(func(*entity.Attempt, none) (none, error) {
			return none{}, entity.RetryAfter(time.Hour, errors.New("quota exceeded"))
		}, nil, draft.Limit(1, func(string, none) string { return "acme" })))
	first := c.start(small.New(db.Pool))
	c.must(begin.Call(t.Context(), first, "{t}holder", none{}))
	c.must(begin.Call(t.Context(), first, "{t}waiter", none{}))
	c.leave(first)

	rt := entities.Of(c.start(small.New(db.Pool)).System())
	for id, want := range map[string]string{"{t}holder": " min: quota exceeded", "{t}waiter": "run/draft/acme, held by task text of run/{t}holder"} {
		c.eventually(func() error {
			e, _ := rt.Lookup(t.Context(), shardstate.Key{Kind: "typed:run", ID: id}, true)
			return lacks(e.Contents.Tasks, want)
		})
	}
}

// The timer is an hour late, so it is overdue after failing for 30 seconds.
func TestSystemFailingTimerIsOverdue(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	c := newCluster(t)
	n := c.start(small.New(newDatabase(t).Pool))
	c.do("ada", func(t *turn) {
		run.At(t, "renew", time.Now().Add(-time.Hour), script(func(*turn) error { return errors.New("a bug") }))
	})
	time.Sleep(30 * time.Second)
	c.eventually(func() error { return lacks(health.Findings(n.System()), "1 timer") })
	c.must(lacks(entities.Of(n.System()).Overdue(), "a bug"))
	c.do("ada", func(t *turn) { t.Cancel("renew") })
	c.must(differs("overdue work", entities.Of(n.System()).Overdue().Count, 0))
}
