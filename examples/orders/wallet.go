package main

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/entity"
)

// Wallet holds the money of one user.
type Wallet struct {
	Cents  int64
	Frozen bool // a frozen wallet neither receives nor sends money
}

// Payment is a request to move money to another wallet.
type Payment struct {
	To    string
	Cents int64
}

// The wallet's methods and errors. Deposit and Transfer return the new balance.
var (
	Wallets   = entity.Define[Wallet]("wallet")
	Deposit   = entity.NewMethod[int64, int64](Wallets, "deposit")
	Transfer  = entity.NewMethod[Payment, int64](Wallets, "transfer")
	Bounce    = entity.NewFallback[int64](Wallets, "bounce")
	Freeze    = entity.NewCommand[bool](Wallets, "freeze")
	GetWallet = entity.NewQuery[entity.None, Wallet](Wallets, "get")

	ErrInvalid = entity.NewError("invalid_request")
	ErrFunds   = entity.NewError("insufficient_funds")
	ErrFrozen  = entity.NewError("wallet_frozen")
)

func walletHandlers() []entity.Handler {
	return []entity.Handler{
		Deposit.Handle(deposit),
		Transfer.Handle(transfer),
		Bounce.Handle(bounce),
		Freeze.Handle(freeze),
		GetWallet.Handle(func(w *Wallet, _ entity.None) (Wallet, error) { return *w, nil }),
	}
}

func deposit(c *entity.Context[Wallet], cents int64) (int64, error) {
	if err := checkAmount(cents); err != nil {
		return 0, err
	}
	if c.State.Frozen {
		return 0, ErrFrozen
	}
	c.State.Cents += cents
	return c.State.Cents, nil
}

// transfer commits the debit together with the send, so a crash neither loses nor duplicates money.
func transfer(c *entity.Context[Wallet], p Payment) (int64, error) {
	switch err := p.check(); {
	case err != nil:
		return 0, err
	case c.State.Frozen:
		return 0, ErrFrozen
	case c.State.Cents < p.Cents:
		return 0, ErrFunds
	}
	c.State.Cents -= p.Cents
	Deposit.SendOr(c, p.To, p.Cents, Bounce)
	return c.State.Cents, nil
}

// bounce takes back a transfer that its receiver has rejected.
func bounce(c *entity.Context[Wallet], failed entity.FailedSend[int64]) error {
	c.State.Cents += failed.Request
	return nil
}

func freeze(c *entity.Context[Wallet], frozen bool) error {
	c.State.Frozen = frozen
	return nil
}

func (p Payment) check() error {
	if !validID.MatchString(p.To) {
		return fmt.Errorf("%w: the receiver must match %v", ErrInvalid, validID)
	}
	return checkAmount(p.Cents)
}

func checkAmount(cents int64) error {
	const maxCents = 100_000_000
	if cents < 1 || cents > maxCents {
		return fmt.Errorf("%w: an amount must be 1 to %d cents", ErrInvalid, maxCents)
	}
	return nil
}
