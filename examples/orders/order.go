package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// An order that misses one of these deadlines is canceled and refunded.
const (
	payWithin     = time.Minute
	deliverWithin = 5 * time.Minute
)

// Status is the stage that an order has reached. It is empty until the order is placed.
type Status string

// The stages of an order.
const (
	Charging    Status = "charging"
	Declined    Status = "declined"
	Paid        Status = "paid"
	Delivered   Status = "delivered"
	Refunding   Status = "refunding"
	Refunded    Status = "refunded"
	NeedsReview Status = "needs review" // the bank has not confirmed the refund for a day
)

// open reports whether the customer is still waiting for the delivery.
func (s Status) open() bool { return s == Charging || s == Paid }

// StatusChange is the event from which histories and the lists of open orders are made.
type StatusChange struct {
	Customer string
	To       Status
}

// Purchase is a request to place an order.
type Purchase struct {
	Customer, Card, Seller string
	Cents                  int64
}

// Order charges the buyer's card, and pays the seller's wallet on delivery.
type Order struct {
	Purchase
	Status Status
	Reason string `json:",omitempty"` // why the order is refunded
}

// The order's methods, tasks, event and errors. Cancel takes a reason.
var (
	Orders        = entity.Define[Order]("order", entity.KeepHistory(10))
	Place         = entity.NewCommand[Purchase](Orders, "place")
	Deliver       = entity.NewCommand[entity.None](Orders, "deliver")
	Cancel        = entity.NewCommand[string](Orders, "cancel")
	GetOrder      = entity.NewQuery[entity.None, Order](Orders, "get")
	Charge        = entity.NewTask[Purchase, entity.None](Orders, "charge")
	Refund        = entity.NewTask[entity.None, entity.None](Orders, "refund")
	PayoutFailed  = entity.NewFallback[int64](Orders, "payout-failed")
	StatusChanged = entity.NewEvent[StatusChange](Orders, "status-changed")

	ErrNotFound = entity.NewError("not_found")
	ErrStatus   = entity.NewError("wrong_status")
)

func orderHandlers(bank Bank) []entity.Handler {
	charge := func(a *entity.Attempt, p Purchase) (entity.None, error) {
		return entity.None{}, bank.Charge(a, a.ID, p.Card, p.Cents)
	}
	refund := func(a *entity.Attempt, _ entity.None) (entity.None, error) {
		return entity.None{}, bank.Refund(a, a.ID)
	}
	timeout := entity.AttemptTimeout(10 * time.Second)
	return []entity.Handler{
		Place.Handle(place),
		Deliver.Handle(deliver),
		Cancel.Handle(cancel),
		GetOrder.Handle(getOrder),
		Charge.Handle(charge, charged, timeout),
		Refund.Handle(refund, refunded, timeout),
		PayoutFailed.Handle(payoutFailed),
	}
}

func place(c *entity.Context[Order], p Purchase) error {
	if c.State.Status != "" {
		return c.State.wrongStatus()
	}
	if err := (Payment{p.Seller, p.Cents}).check(); err != nil {
		return err
	}
	if !validID.MatchString(p.Customer) {
		return fmt.Errorf("%w: the customer must match %v", ErrInvalid, validID)
	}
	c.State.Purchase = p
	setStatus(c, Charging)
	Charge.Start(c, "charge", p)
	Cancel.After(c, "deadline", payWithin, "not paid in time")
	return nil
}

func charged(c *entity.Context[Order], _ Purchase, _ entity.None, err error) error {
	switch {
	case c.State.Status != Charging: // canceled meanwhile; the refund covers any outcome
	case err == nil:
		setStatus(c, Paid)
		Cancel.After(c, "deadline", deliverWithin, "not delivered in time")
	case errors.Is(err, ErrDeclined):
		setStatus(c, Declined)
		c.Cancel("deadline")
	default: // the card may have been charged
		startRefund(c, "the payment was not confirmed")
	}
	return nil
}

func deliver(c *entity.Context[Order], _ entity.None) error {
	if c.State.Status != Paid {
		return c.State.wrongStatus()
	}
	setStatus(c, Delivered)
	c.Cancel("deadline")
	Deposit.SendOr(c, c.State.Seller, c.State.Cents, PayoutFailed)
	return nil
}

func payoutFailed(c *entity.Context[Order], _ entity.FailedSend[int64]) error {
	startRefund(c, "the seller cannot be paid")
	return nil
}

func cancel(c *entity.Context[Order], reason string) error {
	if !c.State.Status.open() {
		return c.State.wrongStatus()
	}
	startRefund(c, reason)
	return nil
}

// startRefund compensates for the charge, whether or not it has happened.
func startRefund(c *entity.Context[Order], reason string) {
	setStatus(c, Refunding)
	c.State.Reason = reason
	c.Cancel("deadline")
	c.Cancel("charge")
	Refund.Start(c, "refund", entity.None{})
}

func refunded(c *entity.Context[Order], _, _ entity.None, err error) error {
	if err != nil {
		setStatus(c, NeedsReview)
	} else {
		setStatus(c, Refunded)
	}
	return nil
}

func setStatus(c *entity.Context[Order], to Status) {
	StatusChanged.Emit(c, StatusChange{Customer: c.State.Customer, To: to})
	c.State.Status = to
}

func getOrder(o *Order, _ entity.None) (Order, error) {
	if o.Status == "" {
		return Order{}, ErrNotFound
	}
	return *o, nil
}

func (o *Order) wrongStatus() error {
	if o.Status == "" {
		return ErrNotFound
	}
	return fmt.Errorf("%w: the order's status is %q", ErrStatus, o.Status)
}
