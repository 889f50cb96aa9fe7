package app_test

import (
	"context"
	"fmt"
	"log"
	"net/http"

	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp"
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
