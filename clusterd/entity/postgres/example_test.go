package postgres_test

import (
	"context"
	"fmt"
	"log"
	"os"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// TestSystemExampleNew runs the example, which has no output comment because it needs a database.
func TestSystemExampleNew(t *testing.T) {
	longtest.OrRace(t)
	url := postgrestest.Database(t)
	t.Setenv("DATABASE_URL", url)
	ExampleNew()

	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	var sum int
	err = conn.QueryRow(t.Context(), `SELECT (state->'Sum')::int FROM pando.entities WHERE id = 'visits'`).Scan(&sum)
	if err != nil || sum != 1 {
		t.Errorf("got the sum %d and the error %v, want 1", sum, err)
	}
}

// A single node keeps a counter in the table pando.entities. Each run adds one.
func ExampleNew() {
	type Counter struct{ Sum int }
	var (
		counters = entity.Define[Counter]("counter")
		add      = entity.NewMethod[int, int](counters, "add")
	)
	handler := add.Handle(func(c *entity.Context[Counter], n int) (int, error) {
		c.State.Sum += n
		return c.State.Sum, nil
	})

	ctx := context.Background()
	pool, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	defer pool.Close()
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "shop", Listen: "127.0.0.1:0", FoundAlone: true,
		Services: []clusterd.Service{entity.Host(postgres.New(pool), handler)},
	})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close()

	fmt.Println(add.Call(ctx, node, "visits", 1))
	if err := node.Leave(ctx); err != nil { // releases the schema for the next run
		log.Fatal(err)
	}
}
