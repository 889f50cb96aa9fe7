package main

import (
	"slices"

	"github.com/pando-go/pando/clusterd/entity"
)

// maxListed keeps a customer's state small.
const maxListed = 1000

// Customer is a read model, which the projection OpenOrders keeps up to date.
type Customer struct {
	Open     []string // the IDs of the open orders
	Unlisted int      `json:",omitempty"` // the number of further open orders
}

// The customer's methods, and the projection that calls them. The commands take an order's ID.
var (
	Customers   = entity.Define[Customer]("customer")
	AddOrder    = entity.NewCommand[string](Customers, "add-order")
	RemoveOrder = entity.NewCommand[string](Customers, "remove-order")
	GetCustomer = entity.NewQuery[entity.None, Customer](Customers, "get")
	OpenOrders  = entity.NewProjection("open-orders")
)

func customerHandlers() []entity.Handler {
	return []entity.Handler{
		OpenOrders.Handle(entity.OnEvent(StatusChanged, updateCustomer)),
		AddOrder.Handle(addOrder),
		RemoveOrder.Handle(removeOrder),
		GetCustomer.Handle(func(c *Customer, _ entity.None) (Customer, error) { return *c, nil }),
	}
}

// updateCustomer may receive an event again after a crash. The key makes its call apply once.
func updateCustomer(a *entity.Attempt, r entity.Record[StatusChange]) error {
	switch change := r.Value; {
	case change.From.open() == change.To.open():
		return nil
	case change.To.open():
		return AddOrder.Call(a, a, change.Customer, r.ID, entity.Key(a.Key))
	default:
		return RemoveOrder.Call(a, a, change.Customer, r.ID, entity.Key(a.Key))
	}
}

func addOrder(c *entity.Context[Customer], order string) error {
	if len(c.State.Open) < maxListed {
		c.State.Open = append(c.State.Open, order)
	} else {
		c.State.Unlisted++
	}
	return nil
}

func removeOrder(c *entity.Context[Customer], order string) error {
	if i := slices.Index(c.State.Open, order); i >= 0 {
		c.State.Open = slices.Delete(c.State.Open, i, i+1)
	} else {
		c.State.Unlisted--
	}
	return nil
}
