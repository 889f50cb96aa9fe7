package postgres_test

import (
	"testing"

	"github.com/pando-go/pando/clusterd/entity"
)

// deployAddress replaces the cluster with a node whose state contains an A, and returns its only command.
func deployAddress[A any](c *cluster, db *database, opts ...entity.KindOption) entity.Command[A, struct{ Address A }] {
	move := entity.NewCommand[A](entity.Define[struct{ Address A }]("user", opts...), "move")
	c.handlers = []entity.Handler{move.Handle(func(c *entity.Context[struct{ Address A }], to A) error { c.State.Address = to; return nil })}
	if len(c.nodes) > 0 {
		c.leave(c.nodes[0])
	}
	_, err := c.launch(small.New(db.Pool))
	c.must(err)
	return move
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

	c.must(deployAddress[renamed](c, db, entity.DropFields[renamed]("City")).Call(t.Context(), c, "ada", renamed{"d", "3"}))
	c.eventually(c.nodes[0].Healthy)
	c.must(db.differs(address, `{"Zip": "3", "Town": "d"}`))
}
