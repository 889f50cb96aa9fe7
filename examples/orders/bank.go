package main

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// Bank is the payment service. Tasks run at least once, so it must treat the order's ID as an
// idempotency key. A canceled charge can arrive after its refund, and must then be declined.
type Bank interface {
	Charge(ctx context.Context, order, card string, cents int64) error
	Refund(ctx context.Context, order string) error
}

// ErrDeclined is a declared error, so it ends the task. All other errors of a Bank are retried.
var ErrDeclined = entity.NewError("card_declined")

var errBankDown = errors.New("the bank is unavailable")

// flakyBank simulates a Bank that is slow and fails one request in four. It moves no money.
type flakyBank struct{}

func (b flakyBank) Charge(ctx context.Context, _, card string, _ int64) error {
	switch card {
	case "stolen":
		return ErrDeclined
	case "offline":
		return errBankDown
	}
	return b.respond(ctx)
}

func (b flakyBank) Refund(ctx context.Context, _ string) error { return b.respond(ctx) }

func (flakyBank) respond(ctx context.Context) error {
	select {
	case <-time.After(rand.N(2 * time.Second)):
	case <-ctx.Done():
		return ctx.Err()
	}
	if rand.N(4) == 0 {
		return errBankDown
	}
	return nil
}
