package main

import (
	"slices"

	"github.com/pando-go/pando/clusterd/entity"
)

// maxListed keeps a customer's state small.
const maxListed = 100

// Customer is a read model, which the projection OpenOrders keeps up to date.
type Customer struct {
	Open       []string `json:",omitempty"` // the IDs of the open orders
	Incomplete bool     `json:",omitempty"` // the list has been full, so orders may be missing
}

// The customer's methods, and the projection that calls them. Refresh takes an order's ID.
var (
	Customers   = entity.Define[Customer]("customer")
	Refresh     = entity.NewCommand[string](Customers, "refresh")
	GetCustomer = entity.NewQuery[entity.None, Customer](Customers, "get")
	OpenOrders  = entity.NewProjection("open-orders")
)

func customerHandlers() []entity.Handler {
	return []entity.Handler{
		OpenOrders.Handle(entity.OnEvent(StatusChanged, func(a *entity.Attempt, r entity.Record[StatusChange]) error {
			return Refresh.Call(a, a, r.Value.Customer, r.ID)
		})),
		Refresh.Handle(refresh),
		GetCustomer.Handle(func(c *Customer, _ entity.None) (Customer, error) { return *c, nil }),
	}
}

// refresh reads the order's current status, so it does no harm if a crash repeats or delays an event.
func refresh(c *entity.Context[Customer], id string) error {
	order, err := GetOrder.Read(c, id, entity.None{})
	switch {
	case err != nil:
		return err
	case !order.Status.open():
		c.State.Open = slices.DeleteFunc(c.State.Open, func(listed string) bool { return listed == id })
	case slices.Contains(c.State.Open, id):
	case len(c.State.Open) < maxListed:
		c.State.Open = append(c.State.Open, id)
	default:
		c.State.Incomplete = true
	}
	return nil
}
