package admin

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// planted is in every ID, state, request, error and computed name of a [privateProgram].
const planted = "private"

// privateProgram has a user's data wherever the service might show it.
type privateProgram struct {
	release chan struct{}
	carts   actor.Kind[string]
	set     entity.Command[string, string]
}

func (p *privateProgram) services() []clusterd.Service {
	notes := entity.Define[string]("note", entity.KeepHistory(10))
	wasSet := entity.NewEvent[string](notes, "was-set")
	p.set = entity.NewCommand[string](notes, "set")
	p.carts = actor.NewKind("cart", func(string) actor.Behavior[string] {
		return actor.Func(func(*actor.Context[string], string) error { <-p.release; return nil })()
	})
	failure := errors.New(planted + "-error")
	set := func(c *entity.Context[string], text string) error {
		switch *c.State = text; text {
		case planted + "-hang":
			<-p.release
		case planted + "-fail":
			return failure
		case planted + "-refuse":
			return entity.NewError("refused")
		default:
			wasSet.Emit(c, text)
			p.set.After(c, planted+"-timer", time.Second, planted+"-fail")
			p.set.Send(c, planted+"-receiver", planted+"-refuse")
		}
		return nil
	}
	project := entity.OnEvent(wasSet, func(*entity.Attempt, entity.Record[string]) error { return failure })
	backend := embedded.New(durable.Config{Store: new(store.Memory), Shards: 4, Replicas: 2, Expect: 2})
	return []clusterd.Service{
		pubsub.Host(), replicated.Host(), sharding.Host(p.carts),
		entity.Host(backend, p.set.Handle(set), entity.NewProjection("copies").Handle(project)),
	}
}

func (p *privateProgram) plant(r *rig) {
	ctx, node := r.T.Context(), r.Node(1)
	subscriber, err := actor.Spawn(node.System(), "subscriber", actor.Func(func(*actor.Context[string], string) error { return nil }))
	err = errors.Join(err,
		pubsub.NewTopic[string](planted+"-topic").Subscribe(node, subscriber),
		replicated.NewMap[string](planted+"-table").At(node).Set(planted+"-key", planted+"-value"),
		p.set.Call(ctx, node, planted+"-note", planted+"-state"),
		p.set.Call(ctx, node, planted+"-purged", planted+"-state"))
	if err != nil {
		r.T.Fatal(err)
	}
	r.ask(1, "POST", "/purge?kind=note&id="+planted+"-purged", new(adminapi.Effect))
	time.Sleep(11 * time.Minute) // until the timer is overdue
	go func() { _ = p.set.Call(ctx, node, planted+"-hanging", planted+"-hang") }()
	cart := planted + "-cart"
	for home := 1; home <= 2; home++ {
		for range deepQueue + 1 { // only local messages need no codec
			if sharding.Home(node, "cart", cart) == r.Address(home) {
				sharding.Ref(r.Node(home), p.carts, cart).Tell(planted + "-message")
			}
		}
	}
	time.Sleep(20 * time.Second) // until the handlers are stuck
}

// walk returns the responses of every route on both nodes, directly and relayed, with several arguments.
func walk(r *rig, methods []string, token string) map[string]string {
	responses := map[string]string{}
	for _, line := range append([]string{"GET /", "GET /page/"}, r.at[0].index...) {
		route := strings.Fields(strings.ReplaceAll(line, "{name...}", "goroutine"))
		if !slices.Contains(methods, route[0]) {
			continue
		}
		for _, query := range []string{"", "scope=node", "kind=note", "kind=cart&running=true", "name=copies", "member=n2:1", "kind=note&id=other", "kind=cart&id=other&contents=true"} {
			for i, at := range []string{"", "&at=" + url.QueryEscape(r.Address(1)), "&at=" + url.QueryEscape(r.Address(2))} {
				ctx, cancel := context.WithTimeout(r.T.Context(), 100*time.Millisecond) // ends a stream
				request, response := httptest.NewRequestWithContext(ctx, route[0], route[1]+"?"+query+at, nil), httptest.NewRecorder()
				request.Header.Set("Authorization", "Bearer "+token)
				r.at[i%2].ServeHTTP(response, request)
				cancel()
				responses[route[0]+" "+request.URL.String()] = response.Body.String()
			}
		}
	}
	return responses
}

func TestNoRouteShowsUserDataWithoutTheToken(t *testing.T) {
	p := new(privateProgram)
	node := func(int) clusterd.Config {
		return clusterd.Config{Services: p.services(), Logger: slog.New(slog.DiscardHandler)}
	}
	runNodes(t, 2, node, nil, func(r *rig) {
		p.release = make(chan struct{})
		defer close(p.release)
		p.plant(r)

		var shown strings.Builder
		for _, text := range walk(r, []string{"GET"}, token) {
			shown.WriteString(text)
		}
		for _, want := range []string{"-topic", "-table", "-note", "-hanging", "-cart", "-receiver", "-timer", "-error", "-refuse"} {
			if !strings.Contains(shown.String(), planted+want) {
				t.Errorf("even with the token, no route shows %s", planted+want)
			}
		}
		for _, token := range []string{"", "a-wrong-token"} {
			for request, text := range walk(r, []string{"GET", "POST"}, token) {
				if i := strings.Index(text, planted); i >= 0 {
					t.Errorf("%s with the token %q shows %.200q", request, token, text[max(0, i-100):])
				}
			}
		}
		if _, text := ask(r.T, r.at[0], "", "GET", "/entity?kind=cart&id="+planted+"-cart", nil); !strings.Contains(text, `"queued": 0`) || strings.Contains(text, "running") {
			t.Errorf("got %s, want no sign that the entity exists", text)
		}
	})
}

func TestLoopbackListenerChecksTheHost(t *testing.T) {
	s, err := Listen("127.0.0.1:0", Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	const accepted = http.StatusServiceUnavailable // the server has no node
	for target, want := range map[string]int{
		"127.0.0.1:7080/cluster": accepted, "[::1]/cluster": accepted, "10.0.0.1/": accepted, "LocalHost.:80/": accepted, "shop.localhost/": accepted,
		"shop.example/ready": accepted, "shop.example/metrics": accepted,
		"shop.example/cluster": http.StatusForbidden, "localhost.example:7080/": http.StatusForbidden, "127.0.0.1.example/": http.StatusForbidden,
	} {
		response := httptest.NewRecorder()
		if s.servers[0].Handler.ServeHTTP(response, httptest.NewRequest("GET", "http://"+target, nil)); response.Code != want {
			t.Errorf("%s: got %d %s, want %d", target, response.Code, response.Body, want)
		}
	}
}
