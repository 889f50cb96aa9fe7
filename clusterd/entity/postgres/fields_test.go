package postgres_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// deployAddress replaces the cluster with a node whose state contains an A, and returns its only command.
func deployAddress[A any](c *cluster, db *database, opts ...entity.KindOption) entity.Command[A, struct{ Address A }] {
	move := entity.NewCommand[A](entity.Define[struct{ Address A }]("user", opts...), "move")
	c.replaceWith(db, move.Handle(func(c *entity.Context[struct{ Address A }], to A) error { c.State.Address = to; return nil }))
	return move
}

func (c *cluster) replaceWith(db *database, handlers ...entity.Handler) {
	c.handlers = handlers
	if len(c.nodes) > 0 {
		c.leave(c.nodes[0])
	}
	_, err := c.launch(small.New(db.Pool))
	c.must(err)
}

func TestFieldsSurviveRollbackAndRenameIsReported(t *testing.T) {
	t.Parallel()
	type newer struct{ City, Zip string }
	type older struct{ City string }
	type renamed struct{ Town, Zip string }
	const address = "SELECT state->'Address' FROM pando.entities WHERE kind = 'user'"
	c, db := newCluster(t), newDatabase(t)
	c.must(deployAddress[newer](c, db).Call(t.Context(), c, "ada", newer{"a", "1"}))
	c.eventually(func() error {
		return db.differs("SELECT id FROM pando.bookkeeping WHERE kind = 'pando.fields'", "user")
	})
	c.must(deployAddress[older](c, db).Call(t.Context(), c, "ada", older{"b"}))
	c.must(db.differs(address, `{"Zip": "1", "City": "b"}`))

	const change = `lost "Address.City" and gained "Address.Town"`
	move := deployAddress[renamed](c, db)
	c.eventually(func() error { return lacks(c.nodes[0].Healthy(), change) })
	c.eventually(func() error { return lacks(move.Call(c.briefly(), c, "ada", renamed{"c", "2"}), change) })
	c.must(differs("a new entity is written", move.Call(c.briefly(), c, "bob", renamed{"c", "2"}) == nil, false))

	c.must(deployAddress[renamed](c, db, entity.DropFields[renamed]("City")).Call(t.Context(), c, "ada", renamed{"d", "3"}))
	c.eventually(c.nodes[0].Healthy)
	c.must(db.differs(address, `{"Zip": "3", "Town": "d"}`))
}

// deployParcels replaces the cluster with a node whose command stores a V in every table. Only the entity
// "state" gets a state.
func deployParcels[V any](c *cluster, db *database) entity.Command[V, V] {
	kind := entity.Define[V]("parcel", entity.KeepHistory(1))
	put, items, stored := entity.NewCommand[V](kind, "put"), entity.NewMap[string, V](kind, "items"), entity.NewEvent[V](kind, "stored")
	c.replaceWith(db, put.Handle(func(c *entity.Context[V], v V) error {
		if c.ID == "state" {
			*c.State = v
			return nil
		}
		items.Put(c, "", v)
		stored.Emit(c, v)
		put.After(c, "again", time.Hour, v)
		return nil
	}))
	return put
}

func TestChangedTypeIsCheckedAgainstEveryTable(t *testing.T) {
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	put := deployParcels[int](c, db)
	c.eventually(c.nodes[0].Healthy)
	c.concurrently(40, func(i int) error { return put.Call(t.Context(), c, fmt.Sprint(i), i) })
	c.must(put.Call(t.Context(), c, "state", 300))
	c.must(put.Call(t.Context(), c, "last", 300))

	refused := deployParcels[int8](c, db)
	c.must(differs("a new entity is written", refused.Call(c.briefly(), c, "new", 1) == nil, false))
	for _, subject := range []string{"state version 1", "map items", "event stored", "request put"} {
		c.eventually(func() error { return lacks(c.nodes[0].Healthy(), subject+" has changed its type from int64 to int8") })
	}
	c.eventually(func() error { return lacks(refused.Call(c.briefly(), c, "new", 1), "from int64 to int8") })
	c.must(db.differs(`SELECT count(*) FROM pando.timers WHERE id = 'new'`, "0"))
	c.must(deployParcels[int16](c, db).Call(t.Context(), c, "new", 1))
	c.eventually(c.nodes[0].Healthy)
	c.must(db.differs(`SELECT count(*) FROM pando.bookkeeping WHERE id = 'parcel' AND position('int64' IN state) > 0`, "0"))
}
