package entityhttp_test

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp"
)

// routeLog collects the log lines that name a route.
type routeLog struct {
	mu   sync.Mutex
	text string
}

func (l *routeLog) Write(line []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if strings.Contains(string(line), " route=") {
		l.text += string(line)
	}
	return len(line), nil
}

func (l *routeLog) take() (text string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	text, l.text = l.text, ""
	return text
}

func TestWarningsAtStartup(t *testing.T) {
	own := func(context.Context, entity.Caller, string, note, ...entity.CallOption) (int, error) {
		panic("a function of the application was called at startup")
	}
	var log routeLog
	onEmbeddedNode(t, slog.New(slog.NewTextHandler(&log, nil)), func(k *clustertest.Kit) {
		for i, c := range []struct {
			route entityhttp.Route
			want  string
		}{
			{route: entityhttp.Call("POST /{id}", 200, closedMethod.Call), want: "closed.method"},
			{route: entityhttp.Command("POST /{id}", closedCommand), want: "closed.command"},
			{route: entityhttp.Query("GET /{id}", closedQuery), want: "closed.query"},
			{route: entityhttp.Events("GET /{id}", closedKind), want: "events of closed"},
			{route: echoRoute[cartLine]("POST /{tenant}/{id}")},
			{route: entityhttp.Call("POST /{id}", 200, post.Call)},
			{route: entityhttp.Call("POST /{id}", 200, own)},
			{route: entityhttp.Command("POST /{id}", ban)},
			{route: entityhttp.Command("POST /{id}", entity.NewCommand[string](entity.Define[board]("elsewhere"), "ban"))},
			{route: entityhttp.Events("GET /{id}", boards)},
		} {
			_, err := entityhttp.Config{Identify: identify}.Handler(k.Node(1), c.route)
			check(k.T, err)
			if got := log.take(); !strings.Contains(got, c.want) || c.want == "" && got != "" {
				k.T.Errorf("route %d: got the log %q, want %q", i, got, c.want)
			}
		}
	})
}

func TestWildcardThatNamesAFieldNeedsPathFields(t *testing.T) {
	inTestKit(t, func(k Kit) {
		route := entityhttp.Query("GET /{id}/{plus}", count)
		_, err := entityhttp.Config{Identify: identify}.Handler(k, route)
		if got := fmt.Sprint(err); !strings.Contains(got, "{plus}") || !strings.Contains(got, "PathFields") {
			k.Errorf("got %v, want an error that names the wildcard and the option", err)
		}
		_, err = entityhttp.Config{Identify: identify, PathFields: true}.Handler(k, route)
		check(k, err)
	})
}

func TestWildcardCannotFillAList(t *testing.T) {
	inTestKit(t, func(k Kit) {
		route := echoRoute[[]string]("PUT /{id}/{value}")
		_, err := entityhttp.Config{Identify: identify, PathFields: true}.Handler(k, route)
		if !strings.Contains(fmt.Sprint(err), "{value}") {
			k.Errorf("got %v, want an error that names the wildcard", err)
		}
	})
}
