package saved

import (
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/rawstate"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/clusterd/sharding"
)

// ErrReplaced means that another instance has loaded the entity, or that its saved state was deleted. This instance
// stops without saving, and the entity's next message loads the saved state.
var ErrReplaced = router.ErrReplaced

// Every returns an option for sharding.Host that saves each entity's state and timers at most interval after a
// change, to the entity of store that has the same ID. The kind's behavior must embed a sharding.Movable[S], whose
// State is saved; its own Snapshot and Restore methods are not used. Each in-memory kind needs its own store.
//
// clusterd.Start fails unless interval is positive, and the node has the store's [Handlers] or is a durable.Proxy.
func Every[S any](store *entity.Kind[S], interval time.Duration) sharding.Option {
	return option{store: &storeKind{methodsOf(store), rawstate.Of(store), reflect.TypeFor[S]()}, interval: interval}
}

type option struct {
	sharding.Option // nil, because package sharding calls Saving instead
	store           *storeKind
	interval        time.Duration
}

var _ router.SavingOption = option{}

// Saving is called once by each node.
func (o option) Saving() *router.Saving {
	return &router.Saving{Interval: o.interval, Store: o.store.codec.Name(), Open: o.open, Check: o.check}
}

func (o option) open(kind, id string, sys *actor.System) router.Copy {
	return &storedCopy{storeKind: o.store, sys: sys, kind: kind, id: id}
}

func (o option) check(sys *actor.System) error {
	if o.interval <= 0 {
		return fmt.Errorf("the interval is %v, and must be positive", o.interval)
	}
	codec, app := o.store.codec, caller.Of(sys).Hosted.Load()
	hasHandlers := router.Of(sys).ReachesStores() // a proxy uses those of other nodes
	if app != nil {
		k := app.Kinds[shardstate.TypedPrefix+codec.Name()]
		hasHandlers = k != nil && k.Methods[writeMethod] != nil
	}
	if !hasHandlers {
		return fmt.Errorf("this node lacks the handlers of the typed kind %s: add saved.Handlers to those of entity.Host or app.Config", codec.Name())
	}
	return codec.Check()
}

// Handlers returns the handlers with which store keeps the states of an in-memory kind. Every node that stores
// typed entities needs them. Give them to a running cluster one deploy before the option [Every].
//
// The kind may have other handlers too, such as queries and indexes, which see the last save. They should not change
// the state, because a running entity does not notice that, and overwrites it.
func Handlers[S any](store *entity.Kind[S]) []entity.Handler {
	routeWakes := rawstate.OnHost(func(n *clusterd.Node) error {
		if err := rawstate.Of(store).Check(); err != nil || n == nil {
			return err
		}
		return sharding.Proxy().Install(n)
	})
	return append(methodsOf(store).handlers(), routeWakes.(entity.Handler))
}

// Now saves the entity's state and timers, and returns once they are committed, or after 5 s. Call it in a handler
// or in Started, before a reply or a message that must not be undone by a crash. Meanwhile the entity handles nothing else.
//
// After an error the change stays in memory, and may still be saved. After [ErrReplaced] the entity stops instead.
// Now fails in Stopped, and in an actor that is not a saved entity. Without a node, as in package actortest, it
// does nothing.
func Now[M any](c *actor.Context[M]) error {
	err := save(c, false)
	if errors.Is(err, ErrReplaced) {
		c.Stop()
	}
	return err
}

// Delete ends the entity for good. It deletes the saved copy as entity.Context.Delete does, waits for the commit
// like [Now], and stops the entity once the handler returns. A later message starts an empty entity.
//
// After an error other than [ErrReplaced] the entity keeps running. If the deletion has taken effect after all, it
// stops at its next save. Without a node, Delete only stops the actor.
func Delete[M any](c *actor.Context[M]) error {
	err := save(c, true)
	if err == nil || errors.Is(err, ErrReplaced) {
		c.Stop()
	}
	return err
}

func save[M any](c *actor.Context[M], delete bool) error {
	if clusterd.NodeOf(c.System()) == nil {
		return nil
	}
	return router.SaveNow(c.Context(), c.System(), c.Self().PID(), delete)
}
