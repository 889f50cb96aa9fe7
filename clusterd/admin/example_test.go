package admin_test

import (
	"context"
	"fmt"
	"log"
	"net/http"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
)

// A node serves the admin API, which includes the probes that a supervisor polls.
func ExampleServe() {
	ctx := context.Background()
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "shop", Listen: "127.0.0.1:0", FoundAlone: true,
	})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close()
	if err := node.Ready(ctx); err != nil {
		log.Fatal(err)
	}

	server, err := admin.Serve(node, "127.0.0.1:0", admin.Config{}) // commands also need Config.Token
	if err != nil {
		log.Fatal(err)
	}
	defer server.Close()

	response, err := http.Get("http://" + server.Address() + "/startup")
	if err != nil {
		log.Fatal(err)
	}
	defer response.Body.Close()
	fmt.Println(response.Status)
	// Output: 200 OK
}
