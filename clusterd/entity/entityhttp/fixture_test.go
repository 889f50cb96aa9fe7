package entityhttp_test

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp"
)

type board struct {
	Notes  int
	Banned string
}

type note struct {
	Body string `json:"text"`
}

type offset struct{ Plus int }

var (
	boards = entity.Define[board]("board", entity.KeepHistory(3))
	post   = entity.NewMethod[note, int](boards, "post")
	ban    = entity.NewCommand[string](boards, "ban")
	count  = entity.NewQuery[offset, int](boards, "count")
	posted = entity.NewEvent[note](boards, "posted")

	emitAll = entity.NewCommand[[]string](boards, "emit")
	audited = entity.NewEvent[note](boards, "audited") // no Allow lists it

	// This kind has a guard that lists nothing.
	closedKind    = entity.Define[board]("closed", entity.KeepHistory(1))
	closedMethod  = entity.NewMethod[note, int](closedKind, "method")
	closedCommand = entity.NewCommand[string](closedKind, "command")
	closedQuery   = entity.NewQuery[offset, int](closedKind, "query")
	_             = entity.NewEvent[note](closedKind, "event")

	errBanned, errEmpty = entity.NewError("banned"), entity.NewError("empty")
)

// hidden makes emitAll emit an event that nobody may see.
const hidden = "secret"

func handlers() []entity.Handler {
	return []entity.Handler{
		post.Handle(func(c *entity.Context[board], n note) (int, error) {
			switch n.Body {
			case "":
				return 0, fmt.Errorf("%w: write something", errEmpty)
			case "fail":
				return 0, errors.New("secret")
			}
			posted.Emit(c, n)
			c.State.Notes++
			return c.State.Notes, nil
		}),
		ban.Handle(func(c *entity.Context[board], user string) error { c.State.Banned = user; return nil }),
		count.Handle(func(b *board, o offset) (int, error) { return b.Notes + o.Plus, nil }),
		emitAll.Handle(func(c *entity.Context[board], texts []string) error {
			for _, text := range texts {
				if text == hidden {
					audited.Emit(c, note{text})
				} else {
					posted.Emit(c, note{text})
				}
			}
			return nil
		}),
		boards.Allow(func(v *entity.View[board]) error {
			if entity.IdentityOf(v).Subject == v.State.Banned {
				return errBanned
			}
			return nil
		}, post, ban, count, emitAll, posted),

		closedKind.Allow(func(*entity.View[board]) error { return nil }),
		closedMethod.Handle(func(*entity.Context[board], note) (int, error) { return 0, nil }),
		closedCommand.Handle(func(*entity.Context[board], string) error { return nil }),
		closedQuery.Handle(func(*board, offset) (int, error) { return 0, nil }),
	}
}

func identify(r *http.Request) (entity.Identity, string, error) {
	user := cmp.Or(r.Header.Get("User"), "ada")
	if user == "nobody" {
		return entity.Identity{}, "", errors.New("secret")
	}
	return entity.Identity{Subject: user}, r.PathValue("id"), nil
}

// site is a handler under test.
type site struct {
	Kit
	http.Handler
}

// run is like runOn, both in the test kit and behind a client.
func run(t *testing.T, cfg entityhttp.Config, test func(site), extra ...entityhttp.Route) {
	t.Run("kit", func(t *testing.T) { runOn(t, inTestKit, cfg, test, extra...) })
	t.Run("client", func(t *testing.T) { runOn(t, behindClient, cfg, test, extra...) })
}

// runOn completes cfg, and serves the board's routes and the extra ones.
func runOn(t *testing.T, deploy deployment, cfg entityhttp.Config, test func(site), extra ...entityhttp.Route) {
	if cfg.Identify == nil {
		cfg.Identify = identify
	}
	if cfg.Status == nil {
		cfg.Status = map[error]int{errBanned: http.StatusForbidden}
	}
	deploy(t, func(k Kit) {
		h, err := cfg.Handler(k, append(extra,
			entityhttp.OpenAPI("GET /openapi.json"),
			entityhttp.Call("POST /boards/{id}", http.StatusCreated, post.Call),
			entityhttp.Command("DELETE /boards/{id}/users", ban),
			entityhttp.Query("GET /boards/{id}", count),
			entityhttp.Events("GET /boards/{id}/events", boards))...)
		check(k, err)
		test(site{k, h})
	})
}

func check(t testing.TB, err error) {
	if t.Helper(); err != nil {
		t.Fatal(err)
	}
}

// do makes a request with headers of the form "Name: value".
func (s site) do(route, body string, headers ...string) *httptest.ResponseRecorder {
	method, path, _ := strings.Cut(route, " ")
	w, r := httptest.NewRecorder(), httptest.NewRequest(method, path, strings.NewReader(body))
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		r.Header.Add(name, value)
	}
	s.ServeHTTP(w, r)
	return w
}

// want is like do, and checks the status and a part of the body.
func (s site) want(status int, part, route, body string, headers ...string) *httptest.ResponseRecorder {
	s.Helper()
	w := s.do(route, body, headers...)
	if got := w.Body.String(); w.Code != status || !strings.Contains(got, part) || strings.Contains(got, "secret") {
		s.Errorf("%.80s %.80q: got %d %s, want %d with %s", route, headers, w.Code, got, status, part)
	}
	if status >= 400 {
		s.wantHeader(w, "Content-Type", "application/problem+json")
	}
	return w
}

func (s site) wantHeader(w http.ResponseWriter, name, want string) {
	if s.Helper(); w.Header().Get(name) != want {
		s.Errorf("got %s %q, want %q", name, w.Header().Get(name), want)
	}
}

func (s site) post(texts ...string) {
	s.Helper()
	for _, text := range texts {
		s.want(201, "", "POST /boards/b", fmt.Sprintf(`{"text":%q}`, text))
	}
}

// emit adds events to the board b in one turn.
func (s site) emit(texts ...string) {
	s.Helper()
	check(s, emitAll.Call(entity.WithIdentity(s.Context(), entity.Identity{Subject: "ada"}), s, "b", texts))
}
