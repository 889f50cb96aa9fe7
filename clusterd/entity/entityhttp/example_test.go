package entityhttp_test

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/entityhttp"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// startExampleNode is like embedded.StartDev, but has one shard and needs no directory.
func startExampleNode(handlers ...entity.Handler) *clusterd.Node {
	node, err := clusterd.Start(context.Background(), clusterd.Config{
		Name: "example", Listen: "127.0.0.1:0", FoundAlone: true, Timing: engine.Fast(),
		Services: []clusterd.Service{entity.Host(embedded.New(durable.Config{Store: new(store.Memory), Shards: 1, Replicas: 1}), handlers...)},
	})
	if err != nil {
		log.Fatal(err)
	}
	return node
}

// A repeated request has no further effect, and a misspelled field is an error.
func ExampleConfig_Handler() {
	type Payment struct {
		Cents int `json:"cents"`
	}
	deposit := entity.NewMethod[Payment, int](entity.Define[int]("account"), "deposit")
	node := startExampleNode(deposit.Handle(func(c *entity.Context[int], p Payment) (int, error) { // see embedded.StartDev
		*c.State += p.Cents
		return *c.State, nil
	}))
	defer node.Close()

	anyone := func(r *http.Request) (entity.Identity, string, error) {
		return entity.Identity{}, r.PathValue("id"), nil
	}
	api, err := entityhttp.Config{Identify: anyone, PathFields: true}.Handler(node,
		entityhttp.Call("POST /accounts/{id}/deposits", http.StatusCreated, deposit.Call))
	if err != nil {
		log.Fatal(err)
	}
	for _, body := range []string{`{"cents": 25}`, `{"cents": 25}`, `{"cent": 25}`} {
		w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/accounts/ada/deposits", strings.NewReader(body))
		r.Header.Set("Idempotency-Key", "first")
		api.ServeHTTP(w, r)
		fmt.Print(w.Code, w.Body)
	}
	// Output:
	// 201 25
	// 201 25
	// 400 {"title":"Bad Request","status":400,"code":"invalid_request","detail":"field \"cent\" is unknown; expected one of: cents","pointer":"#/cent"}
}

// The same route answers once, or streams its result. In a browser, use new EventSource("/visits").
func ExampleQuery() {
	var (
		counters = entity.Define[int]("counter")
		add      = entity.NewCommand[int](counters, "add")
		get      = entity.NewQuery[entity.None, int](counters, "get")
	)
	node := startExampleNode( // see embedded.StartDev
		add.Handle(func(c *entity.Context[int], n int) error { *c.State += n; return nil }),
		get.Handle(func(sum *int, _ entity.None) (int, error) { return *sum, nil }))
	defer node.Close()

	anyone := func(*http.Request) (entity.Identity, string, error) { return entity.Identity{}, "visits", nil }
	api, err := entityhttp.Config{Identify: anyone}.Handler(node, entityhttp.Query("GET /visits", get))
	if err != nil {
		log.Fatal(err)
	}
	server := httptest.NewServer(api)
	defer server.Close()

	request, _ := http.NewRequest("GET", server.URL+"/visits", nil)
	request.Header.Set("Accept", "text/event-stream")
	response, err := server.Client().Do(request)
	if err != nil {
		log.Fatal(err)
	}
	defer response.Body.Close()
	for lines := bufio.NewScanner(response.Body); lines.Scan() && lines.Text() != "data: 3"; {
		if strings.HasPrefix(lines.Text(), "data:") {
			fmt.Println(lines.Text())
			if err := add.Call(context.Background(), node, "visits", 1); err != nil {
				log.Fatal(err)
			}
		}
	}
	// Output:
	// data: 0
	// data: 1
	// data: 2
}
