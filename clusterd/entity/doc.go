// Package entity provides typed, durable virtual actors. It is the recommended way to write the
// parts of an application that store data: states and messages are plain structs or protobuf messages,
// and calls are retried automatically and take effect at most once.
//
// Declare a kind and its methods in a package that clients can import too:
//
//	type Account struct{ Balance int64 }
//
//	var (
//		Accounts = entity.Define[Account]("account")
//		Withdraw = entity.NewMethod[int64, int64](Accounts, "withdraw")
//		ErrFunds = entity.NewError("insufficient_funds")
//	)
//
// Write the handlers, and run them on every node with package app:
//
//	func withdraw(c *entity.Context[Account], cents int64) (int64, error) {
//		if c.State.Balance < cents {
//			return 0, ErrFunds
//		}
//		c.State.Balance -= cents
//		return c.State.Balance, nil
//	}
//
//	service := app.Config{Name: "bank", Handlers: []entity.Handler{Withdraw.Handle(withdraw)}}
//	err := service.Run(ctx)
//
// Then call an entity by its id, from a node or a client:
//
//	balance, err := Withdraw.Call(ctx, node, "ada", 500)
//
// [github.com/pando-go/pando/clusterd/app] chooses the backend and the cluster from the environment. A
// program that starts its own node adds [Host] to its services instead.
//
// # Turns
//
// One run of a handler is a turn. An entity has one turn at a time, and a handler that blocks delays
// only its own entity. The turn's state, timers, sends and tasks commit atomically if the handler
// returns nil, and are discarded otherwise. The reply is sent after the commit.
//
// A handler may run more than once for one message, of which at most one run commits. It must therefore
// have no side effects. Change other entities with Send, and call other systems from a [Task].
//
// # Maps and indexes
//
// A turn reads and writes the whole state, so keep large collections in a [Map]. Each entity has its own
// ordered map, which is read and written item by item, and whose changes commit with the turn.
//
// An [Index] lists the entities of a kind in sorted groups, such as the open tickets of each tenant. Its
// entries are derived from the states, and are eventually consistent.
//
// # Events
//
// A turn may also emit an [Event]. Events form the entity's [Kind.History], and a [Projection] derives
// read models from events and states, for queries across entities.
//
// # Users and live reads
//
// [WithIdentity] attaches a user to calls, and the guards of [Kind.Allow] authorize them. [Query.Watch],
// [Query.Wait] and [Kind.Follow] report the changes of an entity as they commit.
//
// # Errors
//
// Every error of a call matches exactly one of [ErrRejected], [ErrPermanent], [ErrRetryable] and
// [ErrUnknownOutcome]. Only in the last case may the call have taken effect.
//
// # Concurrency
//
// Declare all methods of a kind before it is hosted, normally as package variables. Everything else
// may be called from any goroutine, except that a [Context] belongs to its handler. Handlers of
// different entities run concurrently, and a node that stops cancels them without waiting.
package entity
