package bank

import (
	"context"
	"errors"
	"fmt"

	"github.com/pando-go/pando/clusterd/entity"
)

// Teller serves a request on some node. Requests and responses can be passed to another process as JSON.
type Teller func(context.Context, Request) Response

// Request is one call to an account.
type Request struct {
	Action   Action
	Account  string
	Transfer Transfer
	Keyed    bool // the ID of a debit's transfer is its idempotency key
}

// Action is what a request does.
type Action int

// The actions.
const (
	Read      Action = iota
	Reconcile        // also compares the statement with the balance
	Debit            // starts the transfer
)

// Response has the account's state after a request has succeeded, and otherwise an error.
type Response struct {
	Outcome Outcome
	Account Account
	Error   string
}

// Outcome is what a caller knows about its request.
type Outcome string

// The outcomes.
const (
	Succeeded Outcome = "succeeded"
	Rejected  Outcome = "rejected" // the account lacks the funds
	Refused   Outcome = "refused"  // entity.ErrRetryable
	Unknown   Outcome = "unknown"  // entity.ErrUnknownOutcome, or no response
	Failed    Outcome = "failed"   // no fault excuses the error

	atRisk Outcome = "at risk" // succeeded during Books.AllowLoss, or after the mark of Books.RollBack
)

// Handled reports whether the account has replied.
func (r Response) Handled() bool { return r.Outcome == Succeeded || r.Outcome == Rejected }

// Teller returns a teller that calls through a node or client of this process.
func (p *Program) Teller(via entity.Caller) Teller {
	return func(ctx context.Context, req Request) Response {
		account, err := p.serve(ctx, via, req)
		if err == nil {
			return Response{Outcome: Succeeded, Account: account}
		}
		res := Response{Outcome: Failed, Error: err.Error()}
		switch {
		case errors.Is(err, entity.ErrUnknownOutcome) && req.Action == Debit:
			res.Outcome = Unknown
		case errors.Is(err, entity.ErrRetryable):
			res.Outcome = Refused
		case errors.Is(err, errFunds):
			res.Outcome = Rejected
		}
		return res
	}
}

func (p *Program) serve(ctx context.Context, via entity.Caller, req Request) (Account, error) {
	switch req.Action {
	case Read:
		return p.get.Call(ctx, via, req.Account, none{})
	case Reconcile:
		return p.reconcile.Call(ctx, via, req.Account, req.Transfer)
	}
	var options []entity.CallOption
	if req.Keyed {
		options = append(options, entity.Key(req.Transfer.ID))
	}
	r, err := p.debit.Call(ctx, via, req.Account, req.Transfer, options...)
	if err == nil && r.Transfer != req.Transfer.ID {
		err = fmt.Errorf("got the receipt of transfer %q", r.Transfer)
	}
	return r.Account, err
}
