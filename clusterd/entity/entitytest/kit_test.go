package entitytest_test

import (
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
	"github.com/pando-go/pando/clusterd/pubsub"
)

type account struct{ Balance, Charges, Ticks int }

type payment struct {
	To    string
	Cents int
}

var (
	accounts  = entity.Define[account]("account")
	topUp     = entity.NewCommand[int](accounts, "top-up")
	charge    = entity.NewTask[int, int](accounts, "charge")
	pay       = entity.NewCommand[payment](accounts, "pay")
	deposit   = entity.NewCommand[int](accounts, "deposit")
	refund    = entity.NewFallback[int](accounts, "refund")
	tick      = entity.NewCommand[entity.None](accounts, "tick")
	errClosed = entity.NewError("closed")
	deposits  = pubsub.NewTopic[string]("deposits")
)

type turn = entity.Context[account]

func bank() []entity.Handler {
	var attempts atomic.Int32
	return []entity.Handler{
		topUp.Handle(func(c *turn, cents int) error { charge.Start(c, "card", cents); return nil }),
		charge.Handle(
			func(*entity.Attempt, int) (int, error) { panic("the real service") },
			func(c *turn, _, cents int, err error) error { c.State.Balance += cents; c.State.Charges++; return err },
		),
		charge.Fake(func(_ *entity.Attempt, cents int) (int, error) {
			if attempts.Add(1) == 1 {
				return 0, errors.New("unavailable")
			}
			return cents, nil
		}),
		pay.Handle(func(c *turn, p payment) error {
			c.State.Balance -= p.Cents
			deposit.SendOr(c, p.To, p.Cents, refund)
			return nil
		}),
		deposit.Handle(func(c *turn, cents int) error {
			c.State.Balance += cents
			if entity.Publish(c, deposits, c.ID); c.ID == "closed" {
				return errClosed
			}
			return nil
		}),
		refund.Handle(func(c *turn, f entity.FailedSend[int]) error { c.State.Balance += f.Request; return nil }),
		tick.Handle(func(c *turn, n entity.None) error { c.State.Ticks++; tick.Every(c, "tick", time.Hour, n); return nil }),
	}
}

func TestRunWithCrashesCrashesAfterEveryCommit(t *testing.T) {
	runs, lostPublications := 0, 0
	entitytest.RunWithCrashes(t, bank, func(k *entitytest.Kit) {
		runs++
		ctx := k.Context()
		if err := errors.Join(topUp.Call(ctx, k, "ada", 100), pay.Call(ctx, k, "ada", payment{"bob", 30}), pay.Call(ctx, k, "ada", payment{"closed", 5})); err != nil {
			k.Fatal(err)
		}
		k.Advance(time.Hour)
		ada, bob, closed := entitytest.State(k, accounts, "ada"), entitytest.State(k, accounts, "bob"), entitytest.State(k, accounts, "closed")
		if *ada != (account{Balance: 70, Charges: 1}) || bob.Balance != 30 || closed != nil {
			k.Errorf("got %+v, %+v and %+v; want 70 after one charge, 30, and no state", ada, bob, closed)
		}
		if got := entitytest.Published(k, deposits); len(got) == 0 {
			lostPublications++
		} else if !slices.Equal(got, []string{"bob"}) {
			k.Errorf("published %v, want bob once", got)
		}
	})
	if runs < 8 || lostPublications == runs {
		t.Errorf("got %d runs, %d of them without the publication", runs, lostPublications)
	}
}

func TestSimulatedWeek(t *testing.T) {
	var nights atomic.Int32
	nightly := entity.Job("nightly", "0 3 * * *", "UTC", func(*entity.Attempt, time.Time) error { nights.Add(1); return nil })
	entitytest.Run(t, append(bank(), nightly), func(k *entitytest.Kit) {
		if err := tick.Call(k.Context(), k, "ada", entity.None{}); err != nil {
			k.Fatal(err)
		}
		k.Advance(7 * 24 * time.Hour)
		k.Crash(3 * 24 * time.Hour)
		if got := entitytest.State(k, accounts, "ada").Ticks; got != 1+7*24+1 || nights.Load() != 7+1 {
			k.Errorf("got %d ticks and %d nightly runs, want one more of each after the downtime", got, nights.Load())
		}
	})
}

func TestRunWithCrashesRepeatsSideEffects(t *testing.T) {
	kind := entity.Define[int]("mailer")
	greet, mail := entity.NewCommand[int](kind, "greet"), entity.NewTask[int, int](kind, "mail")
	var runs, turns, mails atomic.Int32
	entitytest.RunWithCrashes(t, func() []entity.Handler {
		runs.Add(1)
		return []entity.Handler{
			greet.Handle(func(c *entity.Context[int], _ int) error {
				turns.Add(1)
				mail.Start(c, "", 1)
				mail.Start(c, "", 2)
				return nil
			}),
			mail.Handle(func(*entity.Attempt, int) (int, error) { mails.Add(1); return 0, nil }, nil),
		}
	}, func(k *entitytest.Kit) {
		if err := greet.Call(k.Context(), k, "ada", 0); err != nil {
			k.Fatal(err)
		}
		k.Advance(time.Minute)
	})
	if turns.Load() <= runs.Load() || mails.Load() <= 2*runs.Load() {
		t.Errorf("got %d turns and %d mails in %d runs, want some of each to be repeated", turns.Load(), mails.Load(), runs.Load())
	}
}
