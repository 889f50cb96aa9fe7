// Package wrongtypes has a compile error in each marked line, and in no other.
package wrongtypes

import "github.com/pando-go/pando/clusterd/entity"

type (
	account struct{ Balance int }
	order   struct{ Item string }
)

var (
	accounts = entity.Define[account]("account")
	add      = entity.NewMethod[int, int](accounts, "add")
	get      = entity.NewQuery[int, int](accounts, "get")
	charge   = entity.NewTask[int, int](accounts, "charge")
	refund   = entity.NewFallback[string](accounts, "refund")
)

func use(a *entity.Context[account], o *entity.Context[order], via entity.Caller) (n int, s string) {
	n, _ = add.Call(a, via, "ada", 1)
	add.Send(o, "ada", 1)
	add.After(a, "timer", 0, 1)

	add.Call(a, via, "ada", "1")      // wrong request
	s, _ = add.Call(a, via, "ada", 1) // wrong reply
	add.Send(o, "ada", "1")           // wrong request
	add.SendOr(a, "ada", 1, refund)   // wrong fallback
	add.After(o, "timer", 0, 1)       // wrong kind
	charge.Start(o, "task", 1)        // wrong kind
	get.Send(a, "ada", 1)             // wrong use of a query

	add.Handle(func(*entity.Context[order], int) (int, error) { return 0, nil })       // wrong kind
	add.Handle(func(*entity.Context[account], int) (string, error) { return "", nil }) // wrong reply
	return n, s
}
