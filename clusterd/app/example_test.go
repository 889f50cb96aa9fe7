package app_test

import (
	"context"
	"fmt"
	"log"
	"net/http"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
)

type Page struct{ Views int }

var (
	Pages = entity.Define[Page]("page")
	View  = entity.NewMethod[entity.None, int](Pages, "view")
)

func view(c *entity.Context[Page], _ entity.None) (int, error) {
	c.State.Views++
	return c.State.Views, nil
}

func routes(via entity.Caller) (http.Handler, error) {
	anonymous := func(r *http.Request) (entity.Identity, string, error) {
		return entity.Identity{}, r.PathValue("id"), nil
	}
	return entityhttp.Config{Identify: anonymous}.Handler(via, entityhttp.Call("POST /pages/{id}", http.StatusOK, View.Call))
}

// This is a complete main function. It serves until Ctrl-C, and the environment decides where.
func Example() {
	service := app.Config{Name: "views", Handlers: []entity.Handler{View.Handle(view)}, HTTP: routes}
	if err := service.Run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

// Without Handlers, nodes that have seeds need no directory. Each room runs on one of them.
func Example_actors() {
	lines := pubsub.NewTopic[string]("lines")
	room := actor.NewKind("room", func(id string) actor.Behavior[string] {
		return actor.Func(func(c *actor.Context[string], line string) error {
			return lines.Publish(clusterd.NodeOf(c.System()), id+": "+line)
		})()
	})
	service := app.Config{Name: "chat"}
	service.Cluster.Services = []clusterd.Service{sharding.Host(room)}
	service.OnStart = func(_ context.Context, node *clusterd.Node) error {
		printer, err := actor.Spawn(node.System(), "printer", actor.Func(func(_ *actor.Context[string], line string) error {
			fmt.Println(line)
			return nil
		}))
		if err != nil {
			return err
		}
		return lines.Subscribe(node, printer)
	}
	service.HTTP = func(via entity.Caller) (http.Handler, error) {
		mux := http.NewServeMux()
		mux.HandleFunc("POST /rooms/{id}", func(_ http.ResponseWriter, r *http.Request) {
			room.Ref(via.System(), r.PathValue("id")).Tell(r.FormValue("line"))
		})
		return mux, nil
	}
	if err := service.Run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

// A script calls the running service. It needs the declarations, but no handlers.
func ExampleConfig_Connect() {
	ctx := context.Background()
	caller, err := app.Config{Name: "views"}.Connect(ctx)
	if err != nil {
		log.Fatal(err)
	}
	defer caller.Close()
	fmt.Println(View.Call(ctx, caller, "home", entity.None{}))
}
