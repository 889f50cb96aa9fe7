package postgres_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/entity"
)

type account struct {
	Balance int
	Notes   []string        `json:",omitempty"`
	Raw     json.RawMessage `json:",omitempty"`
}

type (
	turn = entity.Context[account]
	none = entity.None
)

var (
	accounts = entity.Define[account]("account")
	add      = entity.NewMethod[int, int](accounts, "add") // rejects a negative balance
	note     = entity.NewCommand[string](accounts, "note")
	get      = entity.NewQuery[none, account](accounts, "get")
	refund   = entity.NewFallback[int](accounts, "refund")
	run      = entity.NewCommand[int64](accounts, "run") // takes a script
	work     = entity.NewTask[int64, string](accounts, "work")

	blobs    = entity.Define[wrapperspb.BytesValue]("blob")
	swapBlob = entity.NewMethod[[]byte, []byte](blobs, "swap")

	errFunds = entity.NewError("insufficient_funds")
)

// closures lets a request name a function of its test.
var (
	closures    sync.Map
	lastClosure atomic.Int64
)

func script[F func(*turn) error | func(*entity.Attempt) (string, error)](f F) int64 {
	id := lastClosure.Add(1)
	closures.Store(id, f)
	return id
}

func addNote(c *turn, text string) error { c.State.Notes = append(c.State.Notes, text); return nil }

func program() []entity.Handler {
	return []entity.Handler{
		add.Handle(func(c *turn, n int) (int, error) {
			if c.State.Balance += n; c.State.Balance < 0 {
				return 0, errFunds
			}
			return c.State.Balance, nil
		}),
		note.Handle(addNote),
		get.Handle(func(a *account, _ none) (account, error) { return *a, nil }),
		refund.Handle(func(c *turn, f entity.FailedSend[int]) error { return addNote(c, "refund") }),
		run.Handle(func(c *turn, id int64) error {
			f, _ := closures.Load(id)
			return f.(func(*turn) error)(c)
		}),
		work.Handle(func(a *entity.Attempt, id int64) (string, error) {
			f, _ := closures.Load(id)
			return f.(func(*entity.Attempt) (string, error))(a)
		}, func(c *turn, _ int64, result string, _ error) error { return addNote(c, result) }),
		swapBlob.Handle(func(c *entity.Context[wrapperspb.BytesValue], next []byte) (old []byte, _ error) {
			old, c.State.Value = c.State.Value, next
			return old, nil
		}),
	}
}

func errOf[T any](_ T, err error) error { return err }

// await waits for a gate to be closed, or for the turn or attempt to be cancelled.
func await(ctx context.Context, gate <-chan none) error {
	select {
	case <-gate:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// add fails the test unless the call returns the wanted balance.
func (c *cluster) add(id string, n, want int, opts ...entity.CallOption) {
	c.Helper()
	if got, err := add.Call(c.Context(), c, id, n, opts...); got != want || err != nil {
		c.Fatalf("add %d to %.40q: got %d, %v; want %d", n, id, got, err, want)
	}
}

// do runs f as a turn of an account.
func (c *cluster) do(id string, f func(*turn)) {
	c.Helper()
	c.must(run.Call(c.Context(), c, id, script(func(t *turn) error { f(t); return nil })))
}

func (c *cluster) get(id string) account {
	c.Helper()
	a, err := get.Call(c.Context(), c, id, none{})
	c.must(err)
	return a
}

// awaitAccount waits for a balance and notes.
func (c *cluster) awaitAccount(id string, balance int, notes ...string) {
	c.Helper()
	c.eventually(func() error {
		a := c.get(id)
		return differs(id, fmt.Sprint(a.Balance, a.Notes), fmt.Sprint(balance, notes))
	})
}

func (c *cluster) wantError(err, want error) {
	c.Helper()
	if !errors.Is(err, want) {
		c.Fatalf("got %v, want %v", err, want)
	}
}

func differs[T comparable](what string, got, want T) error {
	if got != want {
		return fmt.Errorf("%s: got %.300s, want %.300s", what, fmt.Sprint(got), fmt.Sprint(want))
	}
	return nil
}
