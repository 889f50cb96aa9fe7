package bank

import (
	"cmp"
	"context"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// Account is the state of an account. All accounts start at 0, so their balances add up to 0.
type Account struct{ Balance, Debits, Bookings int }

// Transfer is debited from one account, and later credited to another or refunded.
type Transfer struct {
	ID, To string
	Cents  int
	Via    Route
}

// Route is how a transfer reaches its receiver.
type Route int

// The routes. ByCall is a task that calls the receiver, so idempotency keys must outlast every outage.
const (
	BySend Route = iota
	ByTimer
	ByTask
	ByCall
)

const (
	overdraft = 60
	closedID  = "closed" // rejects all credits
	decade    = 10 * 365 * 24 * time.Hour
)

// RandomTransfer returns a transfer to one of the accounts "0" to accounts-1, or to a closed account. It
// takes one of the routes up to last.
func RandomTransfer(rnd *rand.Rand, id string, accounts int, last Route) Transfer {
	t := Transfer{id, strconv.Itoa(rnd.IntN(accounts)), 1 + rnd.IntN(50), Route(rnd.IntN(int(last) + 1))}
	if t.Via != ByCall && rnd.IntN(8) == 0 {
		t.To = closedID
	}
	return t
}

// booking is the event of a debit, a credit or a refund.
type booking struct {
	Transfer string
	Debit    bool
	Cents    int // negative in a debit
	Number   int // counts the account's bookings from 1
}

func (a *Account) add(b booking) {
	a.Balance += b.Cents
	a.Bookings++
	if b.Debit {
		a.Debits++
	}
}

// receipt is the reply to a debit.
type receipt struct {
	Transfer string
	Account  Account
}

type (
	none = entity.None
	turn = entity.Context[Account]
)

var errFunds = entity.NewError("insufficient_funds")

// Program holds the declarations of the bank.
type Program struct {
	accounts        *entity.Kind[Account]
	debit           entity.Method[Transfer, receipt, Account]
	forward, credit entity.Command[Transfer, Account]
	approve, call   entity.Task[Transfer, none, Account]
	refund          entity.Fallback[Transfer, Account]
	get             entity.Query[none, Account, Account]
	reconcile       entity.Query[Transfer, Account, Account]
	booked          entity.Event[booking, Account]
	statement       entity.Map[string, int, Account] // its items add up to the balance
	byBalance       entity.Index[string, Account]
}

// NewProgram declares the kind "account". Its options must keep all events of a test.
func NewProgram(options ...entity.KindOption) *Program {
	accounts := entity.Define[Account]("account", options...)
	return &Program{
		accounts:  accounts,
		debit:     entity.NewMethod[Transfer, receipt](accounts, "debit"),
		forward:   entity.NewCommand[Transfer](accounts, "forward"),
		credit:    entity.NewCommand[Transfer](accounts, "credit"),
		approve:   entity.NewTask[Transfer, none](accounts, "approve"),
		call:      entity.NewTask[Transfer, none](accounts, "call"),
		refund:    entity.NewFallback[Transfer](accounts, "refund"),
		get:       entity.NewQuery[none, Account](accounts, "get"),
		reconcile: entity.NewQuery[Transfer, Account](accounts, "reconcile"),
		booked:    entity.NewEvent[booking](accounts, "booked"),
		statement: entity.NewMap[string, int](accounts, "statement"),
		byBalance: entity.NewIndex[string](accounts, "by-balance"),
	}
}

// Hooks let a test delay the handlers. A nil hook does nothing.
type Hooks struct {
	// BeforeWork runs at the start of turns and attempts, and BeforeView before a statement is read.
	BeforeWork, BeforeView Hook
}

// Hook gets the context and the request of a handler.
type Hook func(context.Context, Transfer)

func (h Hook) run(ctx context.Context, t Transfer) {
	if h != nil {
		h(ctx, t)
	}
}

// Handlers returns the handlers for one node.
func (p *Program) Handlers(hooks Hooks) []entity.Handler {
	delay := hooks.BeforeWork.run
	forward := func(c *turn, t Transfer) error {
		delay(c, t)
		p.credit.SendOr(c, t.To, t, p.refund)
		return nil
	}
	return []entity.Handler{
		p.debit.Handle(func(c *turn, t Transfer) (receipt, error) {
			delay(c, t)
			return p.handleDebit(c, t)
		}),
		p.forward.Handle(forward),
		p.approve.Handle(
			func(a *entity.Attempt, t Transfer) (none, error) { delay(a, t); return none{}, a.Err() },
			func(c *turn, t Transfer, _ none, err error) error { return cmp.Or(err, forward(c, t)) },
			entity.MaxConcurrent(4), entity.AttemptTimeout(2*time.Second), entity.GiveUpAfter(decade),
			p.approve.Limit(3, func(_ string, t Transfer) string { return strconv.Itoa(t.Cents % 2) }),
		),
		p.call.Handle(func(a *entity.Attempt, t Transfer) (none, error) {
			delay(a, t)
			return none{}, p.credit.Call(a, a, t.To, t, entity.Key(a.Key))
		}, nil),
		p.credit.Handle(func(c *turn, t Transfer) error {
			delay(c, t)
			if c.ID == closedID {
				return errFunds
			}
			p.book(c, booking{Transfer: t.ID, Cents: t.Cents})
			return nil
		}),
		p.refund.Handle(func(c *turn, f entity.FailedSend[Transfer]) error {
			p.book(c, booking{Transfer: f.Request.ID, Cents: f.Request.Cents})
			return nil
		}),
		p.get.Handle(func(a *Account, _ none) (Account, error) { return *a, nil }),
		p.reconcile.HandleView(func(v *entity.View[Account], t Transfer) (Account, error) {
			hooks.BeforeView.run(v, t)
			return *v.State, p.checkStatement(v, t.Via == BySend)
		}),
		p.byBalance.Handle(balanceEntry),
	}
}

func (p *Program) handleDebit(c *turn, t Transfer) (receipt, error) {
	if c.State.Balance-t.Cents < -overdraft {
		return receipt{}, errFunds
	}
	switch t.Via {
	case BySend:
		p.credit.SendOr(c, t.To, t, p.refund)
	case ByTimer:
		p.forward.At(c, t.ID, time.Now().Add(time.Second), t) // After would keep the time of a wrong clock
	case ByTask:
		p.approve.Start(c, t.ID, t)
	case ByCall:
		p.call.Start(c, t.ID, t)
	}
	p.book(c, booking{Transfer: t.ID, Debit: true, Cents: -t.Cents})
	return receipt{t.ID, *c.State}, nil
}

func (p *Program) book(c *turn, b booking) {
	c.State.add(b)
	b.Number = c.State.Bookings
	p.booked.Emit(c, b)
	p.addToStatement(c, b)
}
