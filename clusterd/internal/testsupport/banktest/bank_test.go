package banktest

import (
	"cmp"
	"context"
	"strconv"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// account counts how often each step of each transfer was applied. Nothing here checks for duplicates.
type account struct {
	Balance int
	Steps   map[string]int
}

type transfer struct {
	ID, To string
	Cents  int
	Via    route
}

// route is how a transfer reaches its receiver.
type route int

const (
	bySend route = iota
	byTimer
	byTask
	routes
)

const (
	year         = 365 * 24 * time.Hour
	accountCount = 6
	overdraft    = 60       // all accounts start at 0
	closedID     = "closed" // rejects all credits
)

var (
	accounts = entity.Define[account]("account", entity.KeyTTL(5*time.Second), entity.KeepHistory(10_000))
	debit    = entity.NewMethod[transfer, string](accounts, "debit")
	forward  = entity.NewCommand[transfer](accounts, "forward")
	approve  = entity.NewTask[transfer, entity.None](accounts, "approve")
	credit   = entity.NewCommand[transfer](accounts, "credit")
	refund   = entity.NewFallback[transfer](accounts, "refund")
	debited  = entity.NewQuery[string, int](accounts, "debited")
	errFunds = entity.NewError("insufficient_funds")
)

type turn = entity.Context[account]

func book(c *turn, step string, t transfer, cents int) error {
	if c.State.Steps == nil {
		c.State.Steps = map[string]int{}
	}
	c.State.Steps[step+" "+t.ID]++
	c.State.Balance += cents
	booked.Emit(c, c.State.bookings())
	addToStatement(c, t.ID+" "+step, cents)
	return nil
}

func send(c *turn, t transfer) error {
	credit.SendOr(c, t.To, t, refund)
	return nil
}

// dawdle makes some handlers outlast an attempt's timeout.
func dawdle(ctx context.Context, t transfer) {
	if t.Cents%16 == 0 {
		select {
		case <-ctx.Done():
		case <-time.After(time.Duration(t.Cents) * 25 * time.Millisecond):
		}
	}
}

// bankHandlers returns handlers that call delay before their work.
func bankHandlers(delay func(context.Context, transfer)) []entity.Handler {
	return []entity.Handler{
		debit.Handle(func(c *turn, t transfer) (string, error) {
			if delay(c, t); c.State.Balance-t.Cents < -overdraft {
				return "", errFunds
			}
			switch t.Via {
			case byTimer:
				forward.At(c, t.ID, time.Now().Add(time.Second), t) // After would keep the time of a wrong clock
			case byTask:
				approve.Start(c, t.ID, t)
			default:
				credit.SendOr(c, t.To, t, refund)
			}
			return t.ID, book(c, "debit", t, -t.Cents)
		}),
		bookingsHandler(),
		forward.Handle(func(c *turn, t transfer) error { delay(c, t); return send(c, t) }),
		approve.Handle(
			func(a *entity.Attempt, t transfer) (entity.None, error) { delay(a, t); return entity.None{}, a.Err() },
			func(c *turn, t transfer, _ entity.None, err error) error { delay(c, t); return cmp.Or(err, send(c, t)) },
			entity.MaxConcurrent(4), entity.AttemptTimeout(2*time.Second), entity.GiveUpAfter(10*year),
			approve.Limit(3, func(_ string, t transfer) string { return strconv.Itoa(t.Cents % 2) }),
		),
		credit.Handle(func(c *turn, t transfer) error {
			if delay(c, t); c.ID == closedID {
				return errFunds
			}
			return book(c, "credit", t, t.Cents)
		}),
		refund.Handle(func(c *turn, f entity.FailedSend[transfer]) error {
			return book(c, "credit", f.Request, f.Request.Cents)
		}),
		debited.Handle(func(a *account, id string) (int, error) { return a.Steps["debit "+id], nil }),
	}
}
