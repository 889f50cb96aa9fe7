package protocluster_test

import (
	"log"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/cluster"
	"github.com/asynkron/protoactor-go/remote"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/protocluster"
)

func Example() {
	var kinds []*cluster.Kind // the program's grains

	provider := protocluster.New(clusterd.Config{
		Listen: "127.0.0.1:7001",
		Seeds:  []string{"127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003"},
	})
	config := cluster.Configure("shop", provider, provider.Lookup(), remote.Configure("127.0.0.1", 0), cluster.WithKinds(kinds...))
	cluster.New(actor.NewActorSystem(), config).StartMember()

	node := provider.Node()
	if _, err := admin.Serve(node, "127.0.0.1:8001", admin.Config{}); err != nil {
		log.Fatal(err)
	}

	<-node.Done()
	if err := node.Err(); err != nil {
		log.Fatal(err) // the member was removed, and must be restarted
	}
}
