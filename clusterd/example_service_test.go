package clusterd_test

import (
	"context"
	"log"

	"github.com/pando-go/pando/clusterd"
)

// storefront advertises a node's HTTP address to the other members, and makes the cluster refuse nodes
// that use a different currency.
type storefront struct{ url, currency string }

func (s storefront) Install(node *clusterd.Node) error {
	handle := node.ServiceHandle()
	if err := handle.Compare("storefront.currency", s.currency); err != nil {
		return err
	}
	return handle.PublishMeta("storefront.url", s.url) // appears in the member's Meta
}

func ExampleService() {
	ctx := context.Background()
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "shop", Listen: "127.0.0.1:7101", FoundAlone: true,
		Services: []clusterd.Service{storefront{url: "http://127.0.0.1:8080", currency: "EUR"}},
	})
	if err != nil {
		log.Fatal(err)
	}
	if err := node.Run(ctx); err != nil {
		log.Fatal(err)
	}
}
