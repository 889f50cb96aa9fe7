package embedded_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
)

func ExampleStartDev() {
	type Counter struct{ Sum int }
	var (
		counters = entity.Define[Counter]("counter")
		add      = entity.NewMethod[int, int](counters, "add")
	)
	dir, err := os.MkdirTemp("", "counters") // with a fixed directory, the sum survives restarts
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)

	ctx := context.Background()
	node, err := embedded.StartDev(ctx, dir, add.Handle(func(c *entity.Context[Counter], n int) (int, error) {
		c.State.Sum += n
		return c.State.Sum, nil
	}))
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close()

	fmt.Println(add.Call(ctx, node, "visits", 1))
	fmt.Println(add.Call(ctx, node, "visits", 2))
	// Output:
	// 1 <nil>
	// 3 <nil>
}
