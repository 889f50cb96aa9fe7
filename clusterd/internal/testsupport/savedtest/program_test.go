package savedtest

import (
	"cmp"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/saved"
)

func TestMain(m *testing.M) { os.Exit(postgrestest.Run(m)) }

const (
	interval = time.Second
	token    = "the-admin-token-0123456789abcdef"
)

// board is the state of a match.
type board struct {
	Title  string
	Points int
}

// move changes a match, which replies with its state as text.
type move struct {
	Title  string
	Points int
	Bonus  time.Duration // adds 100 points after this time
	Now    bool          // saves before the reply
}

// match applies moves to any version of the state.
type match[S any] struct {
	sharding.Movable[S]
	apply func(*S, move)
}

func (m *match[S]) Receive(c *actor.Context[move], msg move) error {
	m.apply(&m.State, msg)
	if msg.Bonus > 0 {
		c.After(msg.Bonus, move{Points: 100})
	}
	if msg.Now {
		if err := saved.Now(c); err != nil {
			return err
		}
	}
	c.Reply(fmt.Sprint(m.State))
	return nil
}

// program is one version of a game.
type program[S any] struct {
	boards  *entity.Kind[S]
	matches actor.Kind[move]
	more    []entity.Handler
}

func newProgram[S any](apply func(*S, move), opts ...entity.KindOption) *program[S] {
	return &program[S]{
		boards:  entity.Define[S]("board", opts...),
		matches: actor.NewKind("match", func(string) actor.Behavior[move] { return &match[S]{apply: apply} }),
	}
}

func newGame() *program[board] {
	return newProgram(func(b *board, m move) { b.Title, b.Points = cmp.Or(m.Title, b.Title), b.Points+m.Points })
}

func (p *program[S]) service(int) app.Config {
	c := app.Config{Name: "game", Handlers: append(saved.Handlers(p.boards), p.more...)}
	c.Cluster.Services = []clusterd.Service{sharding.Host(p.matches, saved.Every(p.boards, interval))}
	c.Cluster.Logger = slog.New(slog.DiscardHandler)
	return c
}

func (p *program[S]) ask(t *testing.T, n *clusterd.Node, id string, m move) (string, error) {
	return actor.Ask[string](t.Context(), sharding.Ref(n, p.matches, id).With(m).Within(time.Minute))
}

func (p *program[S]) play(t *testing.T, n *clusterd.Node, id string, m move, want string) {
	t.Helper()
	if got, err := p.ask(t, n, id, m); got != want || err != nil {
		t.Fatalf("%s: got %s and error %v, want %s", id, got, err, want)
	}
}

// copies returns the stored states by ID.
func (p *program[S]) copies(t *testing.T, n *clusterd.Node) map[string]S {
	t.Helper()
	all := map[string]S{}
	for e, err := range p.boards.List(t.Context(), n) {
		check(t, err)
		all[e.ID] = *e.State
	}
	return all
}

func newAdmin(t *testing.T, n *clusterd.Node) http.Handler {
	t.Helper()
	h, err := admin.New(n, admin.Config{Token: token})
	check(t, err)
	return h
}

// newAdmins gives each node an admin service, and returns that of the first.
func newAdmins(k *clustertest.Kit) (first http.Handler) {
	for i := k.Len(); i >= 1; i-- {
		first = newAdmin(k.T, k.Node(i))
	}
	return first
}

// request returns the body of a successful request such as "GET /metrics".
func request(t *testing.T, h http.Handler, line string) string {
	t.Helper()
	method, target, _ := strings.Cut(line, " ")
	r, w := httptest.NewRequest(method, target, nil), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer "+token)
	if h.ServeHTTP(w, r); w.Code != http.StatusOK {
		t.Fatalf("%s: %d %s", line, w.Code, w.Body)
	}
	return w.Body.String()
}

func wantText(t *testing.T, got string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(got, part) {
			t.Errorf("got %s\nwant it to contain %s", got, part)
		}
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
