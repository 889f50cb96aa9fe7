//go:build unix

package pgbanktest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/internal/testsupport/bank"
)

const clusterName = "bank"

var program = bank.NewProgram(entity.KeepFullHistory())

// databaseEnv makes the test binary run a node. Its arguments are the seeds. It prints its cluster
// address and its HTTP address, and stops when its standard input ends.
const databaseEnv = "PANDO_BANK_TEST_DATABASE"

func TestMain(m *testing.M) {
	if url := os.Getenv(databaseEnv); url == "" {
		m.Run()
	} else if err := runNode(url, os.Args[1:]); err != nil {
		log.Fatal(err)
	}
}

func runNode(url string, seeds []string) error {
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		defer cancel()
		_, _ = io.Copy(io.Discard, os.Stdin) // an error also ends the input
	}()
	pool, err := pgxpool.New(ctx, url)
	if err != nil {
		return err
	}
	defer pool.Close()
	handlers := append(program.Handlers(bank.Hooks{}), program.Projection(pool))
	n, err := clusterd.Start(ctx, clusterd.Config{
		Name: clusterName, Listen: "127.0.0.1:0", Seeds: seeds, FoundAlone: len(seeds) == 0,
		Services: []clusterd.Service{entity.Host(postgres.Config{Shards: 16}.New(pool), handlers...), client.Gateway()},
	})
	if err != nil {
		return err
	}
	web, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	fmt.Println(n.System().Address(), web.Addr())
	go func() { log.Fatal(http.Serve(web, teller{n})) }()
	return n.Run(ctx)
}

// callTimeout is shorter than the longer outages, so that all outcomes occur.
const callTimeout = 3 * time.Second

// teller serves requests; one without an account checks the node's health. Unlike a client, HTTP lets the
// test choose the node that makes the call.
type teller struct{ node *clusterd.Node }

func (t teller) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var req bank.Request
	if json.NewDecoder(r.Body).Decode(&req) != nil {
		return
	}
	_ = json.NewEncoder(w).Encode(t.call(req)) // the test takes a missing response for an unknown outcome
}

func (t teller) call(req bank.Request) bank.Response {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	if req.Account != "" {
		return program.Teller(t.node)(ctx, req)
	}
	if err := errors.Join(t.node.Healthy(), bank.NoFindings(t.node)); err != nil {
		return bank.Response{Outcome: bank.Refused, Error: err.Error()}
	}
	return bank.Response{Outcome: bank.Succeeded}
}
