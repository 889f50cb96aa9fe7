package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

var redeem = entity.NewCommand[none](entity.Define[account]("coupon"), "redeem")

// couponProgram shares no kind with program.
func couponProgram() []entity.Handler {
	return []entity.Handler{redeem.Handle(func(t *turn, _ none) error { t.State.Balance++; return nil })}
}

// createWith starts a pod with other handlers.
func (p *pods) createWith(handlers ...entity.Handler) *node {
	usual := p.handlers
	defer func() { p.handlers = usual }()
	p.handlers = handlers
	return p.create(1)[0]
}

func TestSystemOtherProgramNeverServes(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	db := newDatabase(t)
	p := newSteadyPods(t, db.url)
	shop := p.create(1)[0]
	p.eventually(shop.Healthy)
	other := p.createWith(couponProgram()...)
	p.awaitRefused(other, "Backend.Schema")
	p.writeShards(shop, "before")

	p.must(shop.Close())
	p.eventually(func() error { return db.differs(`SELECT holder FROM pando.cluster`, "") })
	p.must(differs("the other program serves", redeem.Call(p.briefly(), other, "spring", none{}) == nil, false))
	shop = p.create(1)[0]
	p.eventually(shop.Healthy)
	p.writeShards(shop, "after")
	p.awaitRefused(other, "Backend.Schema")
	p.must(db.differs(`SELECT count(*) FROM pando.entities WHERE kind = 'coupon'`, "0"))
}

func TestSystemProgramWithoutCommonKindMayServe(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	t.Run("if it ignores missing types", func(t *testing.T) {
		backend, c := small.New(newDatabase(t).Pool), newCluster(t)
		c.start(backend)
		c.handlers, c.host.IgnoreMissingTypes = couponProgram(), true
		c.awaitShard(c.start(backend))
	})
	t.Run("if the data is its own", func(t *testing.T) {
		backend, c := small.New(newDatabase(t).Pool), newCluster(t)
		shop := c.start(backend)
		c.add("ada", 1, 1)
		c.leave(shop)
		c.handlers = couponProgram()
		other, err := c.launch(backend)
		c.must(err)
		c.eventually(func() error { return lacks(other.Healthy(), "account version 1") })
		c.must(lacks(other.Healthy(), "Backend.Schema"))
		c.handlers = program()
		c.start(backend)
		c.awaitAvoided(other)
		c.add("ada", 1, 2)
	})
}

func TestSystemNodeWithoutHandlersOnlyCalls(t *testing.T) {
	t.Parallel()
	for name, nonVoting := range map[string]bool{"voting": false, "non-voting": true} {
		t.Run(name, func(t *testing.T) {
			if nonVoting {
				longtest.Only(t)
			}
			longtest.OrRace(t)
			t.Parallel()
			testCaller(t, nonVoting)
		})
	}
}

func testCaller(t *testing.T, nonVoting bool) {
	db := newDatabase(t)
	p := newSteadyPods(t, db.url)
	server := p.create(1)[0]
	p.serve("started", server)
	usual := p.cfg
	p.cfg.Cluster.Version, p.cfg.Cluster.NonVoting = "script", nonVoting
	caller := p.createWith()
	p.cfg = usual
	p.serve("with a caller", server, caller)
	// While versions differ, a call of an unknown kind is retried instead.
	p.wantError(redeem.Call(p.Context(), caller, "spring", none{}), entity.ErrPermanent)

	p.must(server.Close())
	p.eventually(func() error { return db.differs(`SELECT holder FROM pando.cluster`, "") })
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	result := make(chan error, 1)
	go func() { result <- note.Call(ctx, caller, "bob", "during the restart") }()
	p.must(db.differs(fmt.Sprint(`SELECT count(*) FROM pando.shards WHERE uid = `, int64(caller.Self().UID)), "0"))
	p.serve("restarted", p.create(1)[0], caller)
	p.must(<-result)
}

func TestSystemCallersDoNotKeepHostsFromLease(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	p := newPods(t, postgrestest.Database(t))
	callers := []*node{p.createWith(), p.createWith()}
	p.eventually(func() error { return formOneCluster(callers) })
	for _, caller := range callers {
		p.network.Cut(caller.System().Address(), "n3:1")
	}
	host := p.create(1)
	p.serve("host cannot reach the callers", host...)
	between(host, callers, p.network.Heal)
	p.serve("connected", append(host, callers...)...)

	between(host, callers, p.network.Cut)
	p.serve("host in the minority", host...)
	between(host, callers, p.network.Heal)
	p.serve("connected again", append(host, callers...)...)

	p.destroy(host...)
	p.serve("host replaced", append(p.create(1), callers...)...)
}

func TestSystemLastCallerReleasesSchema(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	db := newDatabase(t)
	p := newSteadyPods(t, db.url)
	caller := p.createWith()
	p.eventually(caller.Healthy)
	p.must(errors.Join(caller.Close(), db.differs(`SELECT holder || tenure FROM pando.cluster`, "0")))
}

func TestNewKindIsRetriedUntilItsHostsHaveIt(t *testing.T) {
	t.Parallel()
	backend, c := small.New(newDatabase(t).Pool), newCluster(t)
	old := c.start(backend)
	c.wantError(redeem.Call(t.Context(), old, "spring", none{}), entity.ErrPermanent)
	c.handlers = append(program(), couponProgram()...)
	next := c.start(backend)
	c.awaitShard(next)
	id := ""
	c.eventually(func() error { // until an id belongs to the old node
		id += "x"
		err := redeem.Call(c.briefly(), next, id, none{})
		c.must(differs("the error is permanent", errors.Is(err, entity.ErrPermanent), false))
		return lacks(err, "does not host kind")
	})
	c.leave(old)
	c.must(redeem.Call(t.Context(), next, id, none{}))
}
