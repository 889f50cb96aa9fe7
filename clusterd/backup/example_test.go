package backup_test

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"

	"github.com/pando-go/pando/clusterd/backup"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
)

// A running cluster is backed up, and a new cluster starts from the backup.
func Example() {
	type Account struct{ Balance int }
	deposit := entity.NewMethod[int, int](entity.Define[Account]("account"), "deposit")
	handler := deposit.Handle(func(c *entity.Context[Account], cents int) (int, error) {
		c.State.Balance += cents
		return c.State.Balance, nil
	})
	dir, err := os.MkdirTemp("", "bank")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)

	ctx := context.Background()
	node, err := embedded.StartDev(ctx, filepath.Join(dir, "old"), handler)
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close()
	fmt.Println(deposit.Call(ctx, node, "ada", 500))

	agent, err := backup.StartAgent(node, nil) // on every node
	if err != nil {
		log.Fatal(err)
	}
	r, w := io.Pipe()
	defer r.Close()
	go func() { w.CloseWithError(agent.Stream(ctx, w)) }()
	saved, err := backup.Save(ctx, r, filepath.Join(dir, "backup"), backup.SaveOptions{})
	if err != nil {
		log.Fatal(err)
	}

	newDir := filepath.Join(dir, "new")
	if err := saved.Restore(ctx, []string{newDir}, backup.Options{}); err != nil {
		log.Fatal(err)
	}
	restored, err := embedded.StartDev(ctx, newDir, handler)
	if err != nil {
		log.Fatal(err)
	}
	defer restored.Close()
	fmt.Println(deposit.Call(ctx, restored, "ada", 1))
	// Output:
	// 500 <nil>
	// 501 <nil>
}
