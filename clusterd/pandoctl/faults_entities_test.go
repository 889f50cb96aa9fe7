package main

import (
	"errors"
	"strings"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/mailbox"
)

// typedFaults are caused by a warehouse that a send and a projection depend on.
func typedFaults() []fault {
	type turn = entity.Context[int]
	var warehouseDown, warehouseSlow atomic.Bool
	var delivered atomic.Int64
	deliver := func() error {
		if warehouseDown.Load() {
			return entity.NewError("warehouse_down")
		}
		if warehouseSlow.Load() {
			time.Sleep(20 * time.Second)
		}
		delivered.Add(1)
		return nil
	}
	orders := entity.Define[int]("order")
	place, ship, note := entity.NewCommand[int](orders, "place"), entity.NewCommand[int](orders, "ship"), entity.NewCommand[string](orders, "note")
	noted := entity.NewEvent[string](orders, "noted")
	setup := drillSetup{configure: func(_ *drill, _ int, cfg *clusterd.Config) {
		cfg.Services[0] = entity.Config{MaxFeedBytes: 10_000}.Host(cfg.Services[0].(entity.Backend),
			place.Handle(func(c *turn, n int) error { ship.Send(c, "shipper", n); return nil }),
			ship.Handle(func(*turn, int) error { return deliver() }),
			note.Handle(func(c *turn, text string) error { noted.Emit(c, text); return nil }),
			entity.NewProjection("notes").Handle(entity.OnEvent(noted, func(*entity.Attempt, entity.Record[string]) error { return deliver() })),
		)
	}}
	var accepted int64
	fail := func() { warehouseDown.Store(true); delivered.Store(0); accepted = 0 }
	emit := func(limit int64) func(*drill) {
		return func(d *drill) {
			for fail(); accepted < limit && note.Call(d.T.Context(), d.Node(1), "o1", strings.Repeat("x", 1000)) == nil; {
				accepted++
			}
		}
	}
	repair := func(d *drill) {
		warehouseDown.Store(false)
		d.awaitHealthy()
		d.Eventually("all that was accepted is delivered", func() bool { return delivered.Load() >= accepted })
	}
	return []fault{{
		name: "a send is parked", setup: setup,
		inject:    func(d *drill) { fail(); d.check(place.Call(d.T.Context(), d.Node(1), "o1", 1)); accepted++ },
		condition: health.SendsParked, exit: 1, text: "are parked: 1", remedy: "pandoctl retry",
		follow: func(d *drill) { warehouseDown.Store(false); d.must("retry", "all"); repair(d) },
	}, {
		name: "a projection has stopped", setup: setup, inject: emit(1),
		condition: health.ProjectionStopped, exit: 1, text: "projection notes has stopped", remedy: "once the cause is fixed",
		follow: repair,
	}, {
		name: "a projection is slow", setup: setup,
		inject: func(d *drill) {
			warehouseSlow.Store(true)
			delivered.Store(0)
			for accepted = 0; accepted < 8; accepted++ {
				d.check(note.Call(d.T.Context(), d.Node(1), "o1", "x"))
			}
		},
		condition: health.ProjectionLagging, text: `projection notes is 1m\d+s behind`, remedy: "check its handlers",
		follow: func(d *drill) { warehouseSlow.Store(false); repair(d) },
	}, {
		name: "the feed is full", setup: setup, inject: emit(20),
		condition: health.FeedFull, exit: 1, text: "refuse new events", remedy: "repair",
		follow: repair,
	}}
}

// misdirected sends an account a message of a type that accounts do not accept.
type misdirected struct{ account }

func (*misdirected) Receive(c *durable.Context, _ *wrapperspb.Int64Value) error {
	return c.Send(accounts.Ref(c.System(), "recipient"), wrapperspb.String("ten"))
}

func sendFaults() []fault {
	senders := durable.NewKind("sender", func(string) durable.Behavior[*wrapperspb.Int64Value] { return new(misdirected) })
	return []fault{{
		name: "a durable send is dropped",
		setup: drillSetup{configure: func(d *drill, node int, cfg *clusterd.Config) {
			cfg.Services[0] = durable.Host(durable.Config{Shards: 4, Store: &d.machines[node].durable}, accounts, senders)
		}},
		inject:    func(d *drill) { durable.Ref(d.Node(1), senders, "s1").Tell(wrapperspb.Int64(1)) },
		condition: health.SendsUndelivered, text: "sent by durable entities were never handled", remedy: "check its log for the recipients",
		follow: func(d *drill) {
			if d.log.count("durable send dropped") == 0 || d.log.count("recipient") == 0 {
				d.T.Error("the log does not name the recipient")
			}
			for node := 1; node <= 3; node++ { // otherwise the problem is reported for an hour
				d.expect("safe-to-stop -wait 1m "+d.Address(node), 0, "it is safe")
				d.stop(node)
				d.restart(node)
				d.Settle()
			}
		},
	}}
}

// messageFaults are caused by a worker that is hung, slow or missing.
func messageFaults() []fault {
	type job = *wrapperspb.Int64Value
	var hung, slow atomic.Bool
	worker := actor.Func(func(*actor.Context[job], job) error {
		for wait := slow.Load(); wait || hung.Load(); wait = false {
			time.Sleep(time.Second)
		}
		return nil
	})
	workers := actor.NewKind("worker", func(string) actor.Behavior[job] { return worker() })
	var unstartable atomic.Bool
	billing := actor.NewKind("billing", func(string) actor.Behavior[job] {
		if unstartable.Load() {
			return nil
		}
		return actor.Func(func(*actor.Context[job], job) error { return errors.New("restart") })()
	})
	hostedFrom := func(first int) drillSetup {
		return drillSetup{configure: func(_ *drill, node int, cfg *clusterd.Config) {
			service := sharding.Proxy()
			if node >= first {
				service = sharding.Host(workers)
			}
			cfg.Services = append(cfg.Services, service)
		}}
	}
	tell := func(d *drill, jobs int) {
		for range jobs {
			sharding.Ref(d.Node(1), workers, "w1").Tell(wrapperspb.Int64(1))
		}
	}
	return []fault{{
		name: "a handler is stuck", setup: hostedFrom(1),
		inject:    func(d *drill) { hung.Store(true); d.T.Cleanup(func() { hung.Store(false) }); tell(d, 1) },
		condition: health.HandlerStuck, exit: 1, text: "an entity of the kind worker has been in", remedy: "run pandoctl stuck",
		follow: func(d *drill) { d.says(true, "worker/w1", "stuck"); hung.Store(false) },
	}, {
		name: "a queue is deep", setup: hostedFrom(1),
		inject:    func(d *drill) { slow.Store(true); tell(d, 12_000) },
		condition: health.QueueDeep, text: "messages are waiting for an entity of the kind worker", remedy: "make the handler faster",
		follow: func(*drill) { slow.Store(false) },
	}, {
		name: "a singleton cannot start", setup: drillSetup{configure: func(_ *drill, _ int, cfg *clusterd.Config) {
			cfg.Services = append(cfg.Services, sharding.Singleton(billing))
		}},
		inject: func(d *drill) {
			unstartable.Store(true)
			sharding.Ref(d.Node(1), billing, sharding.SingletonID).Tell(wrapperspb.Int64(1))
		},
		condition: health.StartFailing, exit: 1, text: "kind billing cannot start", remedy: "find the error in the node's log",
		follow: func(*drill) { unstartable.Store(false) },
	}, {
		name: "no node hosts a kind", setup: hostedFrom(4),
		inject:    func(d *drill) { tell(d, 1) },
		condition: health.MessagesExpired, text: "n1:1: messages expired", remedy: "start a node that hosts their kind",
		follow: func(d *drill) { d.startWith(new(machine)); d.Settle(); tell(d, 1) },
	}, {
		name: "a mailbox overflows",
		inject: func(d *drill) {
			slow.Store(true)
			ref, err := actor.Spawn(d.Node(1).System(), "worker", worker, actor.WithMailbox(mailbox.Bounded(1, mailbox.Fail)))
			d.check(err)
			for range 10 {
				ref.Tell(wrapperspb.Int64(1))
			}
		},
		condition: health.DeadLetters, text: "n1:1: it dropped messages", remedy: "slow the senders down",
		follow: func(*drill) { slow.Store(false) },
	}}
}
