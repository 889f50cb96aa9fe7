// Package workload implements one small application on Pando, DBOS and River, and runs loads on it. The
// callers are in the application's process, and every result is verified.
package workload

import (
	"context"
	"log/slog"
	"os"
	"sync"
	"time"
)

// Config describes one process of an application.
type Config struct {
	System      string // app, dbos or river
	Database    string // the URL of PostgreSQL; empty for Pando's embedded backend
	Connections int    // of DBOS and River; 0 means 20
	Dir         string
	Shards      int
	Addresses   []string // of Pando's nodes
	Node        int      // this process; only node 0 has callers
	Counters    int
	Duration    time.Duration // of one measurement
}

// app is the application that each system implements. Its first three methods start work, and call
// finish with the op's ID when that work is done.
type app interface {
	transfer(context.Context, op) error // takes 1 from From, and adds 1 to To in a later commit
	timer(context.Context, op) error    // adds 1 to To at Due
	flow(context.Context, op) error     // passes ID through three steps, storing each result
	counters(context.Context) (map[string]int64, error)
}

// adder is an app with calls that return a result.
type adder interface {
	add(ctx context.Context, counter, idempotencyKey string) (int64, error)
}

var apps = map[string]func(context.Context, Config) (app, error){"app": openPando, "dbos": openDBOS, "river": openRiver}

type op struct {
	ID   int64
	From string    `json:",omitempty"`
	To   string    `json:",omitempty"`
	Due  time.Time `json:",omitzero"`
}

const steps = 3

// step stands for a request to another system.
func step(n int64) (int64, error) { return n + 1, nil }

var (
	waiting sync.Map // from an op's ID to a chan int64
	logger  = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))
)

func finish(id, value int64) {
	if done, ok := waiting.LoadAndDelete(id); ok {
		done.(chan int64) <- value
	}
}

// await starts an op, and returns the value with which it finishes.
func await(ctx context.Context, start func(context.Context, op) error, o op) (int64, error) {
	done := make(chan int64, 1)
	waiting.Store(o.ID, done)
	if err := start(ctx, o); err != nil {
		return 0, err
	}
	select {
	case value := <-done:
		return value, nil
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}
