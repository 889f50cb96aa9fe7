package entity_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// This file declares the kind that most tests use.

type account struct {
	Balance int
	Notes   []string
}

type (
	turn = entity.Context[account]
	none = entity.None
)

var (
	accounts = entity.Define[account]("account")
	add      = entity.NewMethod[int, int](accounts, "add") // rejects a negative balance
	note     = entity.NewCommand[string](accounts, "note")
	pad      = entity.NewMethod[int, string](accounts, "pad") // adds 1, and replies with that many bytes
	get      = entity.NewQuery[none, account](accounts, "get")
	refund   = entity.NewFallback[int](accounts, "refund") // notes the failure
	run      = entity.NewCommand[int](accounts, "run")     // takes a script
	work     = entity.NewTask[int, string](accounts, "work")

	errFunds  = entity.NewError("insufficient_funds")
	errBroken = errors.New("broken")
)

// registry lets a request name a closure of its test.
type registry[T any] struct {
	mu  sync.Mutex
	all []T
}

func (r *registry[T]) add(v T) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.all = append(r.all, v)
	return len(r.all) - 1
}

func (r *registry[T]) get(i int) T {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.all[i]
}

type taskScript struct {
	attempt func(*entity.Attempt) (string, error)
	done    func(*turn) error // may be nil
}

var (
	scripts     registry[func(*turn) error]
	taskScripts registry[taskScript]
)

// script returns a request for run.
func script(f func(*turn) error) int { return scripts.add(f) }

// attempts returns a request for work.
func attempts(f func(*entity.Attempt) (string, error)) int {
	return taskScripts.add(taskScript{attempt: f})
}

// failWith returns a script that changes the state and then returns err.
func failWith(err error) int { return script(func(c *turn) error { c.State.Balance++; return err }) }

// waitFor returns a script that ignores its context, and adds 1 once gate is closed.
func waitFor(gate chan none) int {
	return script(func(c *turn) error { <-gate; c.State.Balance++; return nil })
}

func addNote(c *turn, text string) error { c.State.Notes = append(c.State.Notes, text); return nil }

func program(opts ...entity.TaskOption) []entity.Handler {
	return []entity.Handler{
		add.Handle(func(c *turn, n int) (int, error) {
			if c.State.Balance += n; c.State.Balance < 0 {
				return 0, fmt.Errorf("%w: %d missing", errFunds, -c.State.Balance)
			}
			return c.State.Balance, nil
		}),
		note.Handle(addNote),
		pad.Handle(func(c *turn, n int) (string, error) { c.State.Balance++; return strings.Repeat("x", n), nil }),
		get.Handle(func(a *account, _ none) (account, error) { return *a, nil }),
		refund.Handle(func(c *turn, f entity.FailedSend[int]) error { return addNote(c, f.To+":"+classOf(f.Err)) }),
		run.Handle(func(c *turn, i int) error { return scripts.get(i)(c) }),
		work.Handle(
			func(a *entity.Attempt, i int) (string, error) { return taskScripts.get(i).attempt(a) },
			func(c *turn, i int, result string, err error) error {
				c.State.Notes = append(c.State.Notes, result+classOf(err))
				if done := taskScripts.get(i).done; done != nil {
					return done(c)
				}
				return nil
			}, opts...),
	}
}

// The results of classOf.
const succeeded, rejected, permanent, retryable, unknown = "", "rejected", "permanent", "retryable", "unknown"

// classOf names all classes that an error matches, which should be exactly one.
func classOf(err error) (names string) {
	for name, class := range map[string]error{rejected: entity.ErrRejected, permanent: entity.ErrPermanent, retryable: entity.ErrRetryable, unknown: entity.ErrUnknownOutcome} {
		if errors.Is(err, class) {
			names += name
		}
	}
	if names == "" && err != nil {
		return "unclassified"
	}
	return names
}

func errOf[T any](_ T, err error) error { return err }

// user makes calls and checks their outcomes.
type user struct {
	testing.TB
	entity.Caller
}

func (u *user) within(d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(u.Context(), d)
	u.Cleanup(cancel)
	return ctx
}

// soon returns a context that ends before an unanswered attempt is repeated.
func (u *user) soon() context.Context { return u.within(300 * time.Millisecond) }

func (u *user) must(err error) {
	u.Helper()
	if err != nil {
		u.Fatal(err)
	}
}

// want checks an error's class and a part of its text.
func (u *user) want(err error, class, text string) {
	u.Helper()
	if classOf(err) != class || !strings.Contains(fmt.Sprint(err), text) {
		u.Errorf("got %.300v; want class %q and text %q", err, class, text)
	}
}

func equal[T comparable](t testing.TB, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

func (u *user) add(id string, n int, opts ...entity.CallOption) error {
	return errOf(add.Call(u.Context(), u, id, n, opts...))
}

// try runs f as a turn of an account.
func (u *user) try(id string, f func(*turn)) error {
	return run.Call(u.Context(), u, id, script(func(c *turn) error { f(c); return nil }))
}

func (u *user) do(id string, f func(*turn)) { u.Helper(); u.must(u.try(id, f)) }

func (u *user) account(id string) account {
	u.Helper()
	advance(0)
	a, err := get.Call(u.Context(), u, id, none{})
	u.must(err)
	return a
}

func (u *user) wantBalance(id string, want int) {
	u.Helper()
	equal(u, "balance of "+id, u.account(id).Balance, want)
}

func (u *user) wantNotes(id, want string) {
	u.Helper()
	equal(u, "notes of "+id, strings.Join(u.account(id).Notes, " "), want)
}

func (u *user) wantParked(n int) (all []entity.ParkedSend) {
	u.Helper()
	advance(0)
	for p, err := range entity.Parked(u.Context(), u) {
		u.must(err)
		all = append(all, p)
	}
	if len(all) != n {
		u.Fatalf("got %d parked sends, want %d; the first are %+v", len(all), n, all[:min(len(all), 5)])
	}
	return all
}
