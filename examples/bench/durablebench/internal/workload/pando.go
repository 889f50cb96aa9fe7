package workload

import (
	"context"
	"log"
	"strconv"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

type (
	counter  struct{ N int64 }
	progress struct{ ID, Value, Steps int64 }
)

var (
	counterKind = entity.Define[counter]("counter")
	addMethod   = entity.NewMethod[entity.None, int64](counterKind, "add")
	debit       = entity.NewCommand[op](counterKind, "debit")
	credit      = entity.NewCommand[int64](counterKind, "credit")
	schedule    = entity.NewCommand[op](counterKind, "schedule")

	flowKind = entity.Define[progress]("flow")
	begin    = entity.NewCommand[int64](flowKind, "begin")
	stepTask = entity.NewTask[int64, int64](flowKind, "step")

	finished = pubsub.NewJSONTopic[progress]("finished")
)

var handlers = []entity.Handler{
	addMethod.Handle(func(c *entity.Context[counter], _ entity.None) (int64, error) {
		c.State.N++
		return c.State.N, nil
	}),
	debit.Handle(func(c *entity.Context[counter], o op) error {
		c.State.N--
		credit.Send(c, o.To, o.ID)
		return nil
	}),
	credit.Handle(func(c *entity.Context[counter], id int64) error {
		c.State.N++
		entity.Publish(c, finished, progress{ID: id})
		return nil
	}),
	schedule.Handle(func(c *entity.Context[counter], o op) error {
		credit.At(c, "due", o.Due, o.ID)
		return nil
	}),
	begin.Handle(func(c *entity.Context[progress], id int64) error {
		c.State.ID = id
		stepTask.Start(c, "step", id)
		return nil
	}),
	stepTask.Handle(
		func(_ *entity.Attempt, n int64) (int64, error) { return step(n) },
		func(c *entity.Context[progress], _, value int64, err error) error {
			c.State.Value = value
			c.State.Steps++
			if c.State.Steps < steps {
				stepTask.Start(c, "step", value)
			} else {
				entity.Publish(c, finished, *c.State)
			}
			return err
		}),
}

type pandoApp struct{ node *clusterd.Node }

func openPando(ctx context.Context, c Config) (app, error) {
	cfg := clusterd.Config{Name: "bench", Listen: c.Addresses[c.Node], FoundAlone: true, Logger: logger}
	if len(c.Addresses) > 1 {
		cfg.FoundAlone, cfg.Seeds = false, c.Addresses
	}
	var backend entity.Backend
	if c.Database != "" {
		pool, err := pgxpool.New(ctx, c.Database)
		if err != nil {
			return nil, err
		}
		backend = postgres.Config{Shards: c.Shards}.New(pool)
	} else {
		data, err := datadir.Open(c.Dir)
		if err != nil {
			return nil, err
		}
		backend = embedded.New(durable.Config{Store: data, Expect: len(c.Addresses), Shards: c.Shards})
	}
	cfg.Services = []clusterd.Service{pubsub.Host(), entity.Host(backend, handlers...)}
	node, err := clusterd.Start(ctx, cfg)
	if err != nil || c.Node != 0 {
		return pandoApp{node}, err
	}
	if err := node.Ready(ctx); err != nil {
		return nil, err
	}
	messages, err := finished.Listen(ctx, node)
	if err != nil {
		return nil, err
	}
	go func() {
		for m, err := range messages {
			if err != nil {
				log.Fatal(err)
			}
			finish(m.ID, m.Value)
		}
	}()
	return pandoApp{node}, nil
}

func (p pandoApp) add(ctx context.Context, id, key string) (int64, error) {
	if key == "" {
		return addMethod.Call(ctx, p.node, id, entity.None{})
	}
	return addMethod.Call(ctx, p.node, id, entity.None{}, entity.Key(key))
}

func (p pandoApp) transfer(ctx context.Context, o op) error {
	return debit.Call(ctx, p.node, o.From, o)
}

func (p pandoApp) timer(ctx context.Context, o op) error { return schedule.Call(ctx, p.node, o.To, o) }

func (p pandoApp) flow(ctx context.Context, o op) error {
	return begin.Call(ctx, p.node, strconv.FormatInt(o.ID, 10), o.ID)
}

func (p pandoApp) counters(ctx context.Context) (map[string]int64, error) {
	all := map[string]int64{}
	for e, err := range counterKind.List(ctx, p.node) {
		if err != nil {
			return nil, err
		}
		all[e.ID] = e.State.N
	}
	return all, nil
}
