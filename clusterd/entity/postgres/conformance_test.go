package postgres_test

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// A backend of the conformance suite returns the backend for each of two nodes.
var backends = map[string]func(*testing.T) func(node int) entity.Backend{
	"embedded": func(*testing.T) func(int) entity.Backend {
		var disks [2]store.Memory
		return func(node int) entity.Backend {
			return embedded.New(durable.Config{Store: &disks[node], Shards: shards, Expect: 1})
		}
	},
	"postgres": func(t *testing.T) func(int) entity.Backend { return onEachNode(small.New(newDatabase(t).Pool)) },
	"postgres without cache": func(t *testing.T) func(int) entity.Backend {
		return onEachNode(postgres.Config{Shards: shards, Schema: "user", CacheBytes: 1}.New(newDatabase(t).Pool))
	},
	"ordinary role with one connection": func(t *testing.T) func(int) entity.Backend {
		return onEachNode(small.New(connectWith(t, pgtest.Start(t).OrdinaryRole(t), 1).Pool))
	},
	"pgbouncer": func(t *testing.T) func(int) entity.Backend {
		return onEachNode(small.New(connect(t, pgtest.PgBouncer(t, postgrestest.Database(t))).Pool))
	},
}

func onEachNode(b entity.Backend) func(int) entity.Backend {
	return func(int) entity.Backend { return b }
}

// A scenario begins on one node. The function that it returns runs after the cluster has stopped and
// started again, while a second node takes over shards. Scenarios use different ids.
var scenarios = map[string]func(*cluster) (afterRestart func(*cluster)){
	"failed turns change nothing":    failedTurns,
	"concurrent calls apply once":    concurrentCalls,
	"repeated attempts apply once":   repeatedAttempts,
	"keys outlive their entity":      idempotencyKeys,
	"values are stored exactly":      exactValues,
	"names are only data":            oddNames,
	"timers fire without a message":  timers,
	"sends arrive once and in order": orderedSends,
	"failed sends return or park":    failedSends,
	"tasks outlive their entity":     tasks,
	"guards precede scoped keys":     guardedKeys,
	"live reads resume":              liveReads,
	"listing spans pages":            listing,
	"maps are ordered by bytes":      orderedMaps,
	"map pages are bounded":          mapPages,
	"dropped items do not return":    droppedMaps,
	"map queries see one moment":     concurrentItems,
	"indexes follow their entities":  indexes,
	"histories are bounded":          boundedHistories,
	"histories can be erased":        erasedHistories,
	"deletions hide earlier events":  reusedIDs,
	"projections resume and rebuild": projections,
}

func TestSystemConformance(t *testing.T) {
	for name, open := range backends {
		t.Run(name, func(t *testing.T) {
			if name != "embedded" && name != "postgres" {
				longtest.OrRace(t)
			}
			t.Parallel()
			backend, c := open(t), newCluster(t)
			c.handlers = append(c.handlers, diaryProgram()...)
			c.handlers = append(c.handlers, forumProgram()...)
			c.handlers = append(c.handlers, pileProgram()...)
			as := func(t *testing.T) *cluster { sub := *c; sub.TB = t; return &sub }
			first, later := c.start(backend(0)), map[string]func(*cluster){}
			for name, begin := range scenarios {
				t.Run(name, func(t *testing.T) { later[name] = begin(as(t)) })
			}
			c.leave(first)
			c.start(backend(0))
			c.start(backend(1))
			for name, finish := range later {
				t.Run(name+" after a restart", func(t *testing.T) { finish(as(t)) })
			}
		})
	}
}

func failedTurns(c *cluster) func(*cluster) {
	c.add("failing", 5, 5)
	for class, fail := range map[error]func(*turn) error{
		errFunds:            func(*turn) error { return errFunds },
		entity.ErrPermanent: func(t *turn) error { return addNote(t, "\x00") },
	} {
		c.wantError(run.Call(c.Context(), c, "failing", script(func(t *turn) error {
			t.State.Balance++
			add.Send(t, "failing", 1)
			add.After(t, "now", 0, 1)
			return fail(t)
		})), class)
	}
	return func(c *cluster) { c.add("failing", 1, 6) }
}

func (c *cluster) concurrently(n int, f func(i int) error) {
	c.Helper()
	var group errgroup.Group
	group.SetLimit(64)
	for i := range n {
		group.Go(func() error { return f(i) })
	}
	c.must(group.Wait())
}

func concurrentCalls(c *cluster) func(*cluster) {
	burst := func(c *cluster, want int) {
		c.concurrently(50*shards, func(i int) error { return errOf(add.Call(c.Context(), c, idIn(i%shards, "busy"), 1)) })
		for shard := range shards {
			c.add(idIn(shard, "busy"), 0, want)
		}
	}
	burst(c, 50)
	return func(c *cluster) { burst(c, 100) }
}

// attempt sends one attempt to add 1, as a caller's retry or a stalled connection would.
func (c *cluster) attempt(id string, number uint64, expiry time.Time) string {
	call := &durablepb.Call{
		Session: 1<<63 + 2, Number: number, Attempt: 2, Expiry: expiry.UnixNano(), Deadline: time.Now().Add(time.Minute).UnixNano(),
		Method: "add", Request: []byte("1"),
	}
	reply, _ := actor.Ask[*durablepb.Reply](c.Context(), actor.EntityRef[*durablepb.Call](c.System(), "typed:account", id).With(call))
	return fmt.Sprintf("%v %s", reply.GetOutcome().GetStatus(), reply.GetOutcome().GetResult())
}

func repeatedAttempts(c *cluster) func(*cluster) {
	remembered, forgotten := idIn(0, "repeated"), idIn(1, "repeated")
	future, past := time.Now().Add(110*time.Second), time.Now().Add(-time.Minute)
	check := func(c *cluster) {
		c.eventually(func() error { return lacks(c.attempt(remembered, 2, future), "OK 1") })
		c.eventually(func() error { return lacks(c.attempt(remembered, 1, future), "REFUSED") })
		c.add(remembered, 0, 1)
		c.eventually(func() error { return lacks(c.attempt(forgotten, 1, past), "REFUSED") })
		c.must(differs("applied at most once", c.get(forgotten).Balance <= 1, true))
	}
	check(c)
	return check
}

func idempotencyKeys(c *cluster) func(*cluster) {
	c.concurrently(20, func(int) error { return errOf(add.Call(c.Context(), c, "keyed", 5, entity.Key("paid"))) })
	c.wantError(errOf(add.Call(c.Context(), c, "keyed", -6, entity.Key("rejected"))), errFunds)
	c.must(accounts.Delete(c.Context(), c, "keyed"))
	return func(c *cluster) {
		c.add("keyed", 100, 100)
		c.add("keyed", 5, 5, entity.Key("paid"))
		c.wantError(errOf(add.Call(c.Context(), c, "keyed", -6, entity.Key("rejected"))), errFunds)
		c.wantError(errOf(add.Call(c.Context(), c, "keyed", 7, entity.Key("paid"))), entity.ErrBadCall)
		c.add("keyed", 0, 100)
	}
}

func exactValues(c *cluster) func(*cluster) {
	documents := []string{
		`{"b":1,"a":-0,"a":1e3}`, `"\ud83d\ude00 \\u0000"`, `1e999999`, "0." + strings.Repeat("1", 20_000),
		strings.Repeat("[", 9000) + strings.Repeat("]", 9000),
	}
	binary := []string{"\x00\xff", `"\u0000 is JSON with its header"`, strings.Repeat("\x01", 1<<20)}
	for i, raw := range documents {
		c.do(fmt.Sprint("exact", i), func(t *turn) { t.State.Raw = []byte(raw) })
	}
	for i, value := range binary {
		c.must(errOf(swapBlob.Call(c.Context(), c, fmt.Sprint(i), []byte(value))))
	}
	return func(c *cluster) {
		for i, raw := range documents {
			c.must(differs("document", string(c.get(fmt.Sprint("exact", i)).Raw), raw))
		}
		for i, value := range binary {
			for _, want := range []string{value, ""} {
				got, err := swapBlob.Call(c.Context(), c, fmt.Sprint(i), nil)
				c.must(errors.Join(err, differs("blob", string(got), want)))
			}
		}
	}
}

func oddNames(c *cluster) func(*cluster) {
	names := []string{`'); DROP TABLE pando.entities; --`, `{"a",NULL}\`, "NULL", "$1", " ", "\n", "task x", "expiry", strings.Repeat("é", 256)}
	for _, name := range names {
		c.add(name, 1, 1, entity.Key(name))
		c.do(name, func(t *turn) { add.After(t, name, time.Hour, 1); note.Send(t, name, name) })
	}
	return func(c *cluster) {
		for _, name := range names {
			c.add(name, 1, 1, entity.Key(name))
			c.do(name, func(t *turn) {
				if t.Pending(name) {
					t.State.Balance++
				}
			})
			c.awaitAccount(name, 2, name)
		}
	}
}

func timers(c *cluster) func(*cluster) {
	const sleepers = 150 // more than a page
	gate := make(chan none)
	report := script(func(t *turn) error { add.Send(t, "woken", 1); return await(t, gate) })
	c.concurrently(sleepers, func(i int) error {
		return run.Call(c.Context(), c, idIn(2, fmt.Sprint("sleeper", i)), script(func(t *turn) error {
			run.After(t, "wake", 50*time.Millisecond, report)
			return nil
		}))
	})
	c.do("alarms", func(t *turn) { note.After(t, "replaced", time.Hour, "old"); note.After(t, "cancelled", time.Hour, "") })
	c.do("alarms", func(t *turn) { note.After(t, "replaced", 0, "new"); t.Cancel("cancelled") })
	return func(c *cluster) {
		close(gate)
		c.do("late", func(t *turn) { run.After(t, "wake", 50*time.Millisecond, report) })
		c.awaitAccount("woken", sleepers+1)
		c.do("alarms", func(t *turn) { addNote(t, fmt.Sprint(t.Pending("replaced") || t.Pending("cancelled"))) })
		c.awaitAccount("alarms", 0, "new", "false")
	}
}

func orderedSends(c *cluster) func(*cluster) {
	gate, sender, receiver := make(chan none), idIn(0, "sender"), idIn(3, "receiver")
	var want []string
	for i := range 150 {
		want = append(want, fmt.Sprint(i))
	}
	c.do(sender, func(t *turn) {
		for i, text := range want {
			if note.Send(t, receiver, text); i == 9 { // the first ten are taken, but not confirmed
				run.Send(t, receiver, script(func(t *turn) error { return await(t, gate) }))
			}
		}
	})
	c.awaitAccount(receiver, 0, want[:10]...)
	return func(c *cluster) {
		c.do(sender, func(t *turn) { note.Send(t, receiver, "last") })
		close(gate)
		c.awaitAccount(receiver, 0, append(want, "last")...)
	}
}

func failedSends(c *cluster) func(*cluster) {
	awaitParked := func(c *cluster, want int) (all []entity.ParkedSend) {
		c.eventually(func() error {
			all = nil
			for p, err := range entity.Parked(c.Context(), c) {
				c.must(err)
				all = append(all, p)
			}
			return differs("parked sends", len(all), want)
		})
		return all
	}
	c.do("creditor", func(t *turn) { add.SendOr(t, "debtor", -1, refund); add.Send(t, "debtor", -2) })
	awaitParked(c, 1)
	return func(c *cluster) {
		c.add("debtor", 5, 5)
		c.must(awaitParked(c, 1)[0].Retry(c.Context(), c))
		c.awaitAccount("debtor", 3)
		c.awaitAccount("creditor", 0, "refund")
		awaitParked(c, 0)
	}
}

func tasks(c *cluster) func(*cluster) {
	gate := make(chan none)
	var keys sync.Map
	var distinct, finished atomic.Int64
	task := script(func(a *entity.Attempt) (string, error) {
		if _, seen := keys.Swap(a.Key, true); !seen {
			distinct.Add(1)
		}
		if err := await(a, gate); err != nil {
			return "", err
		}
		finished.Store(1)
		return "paid", nil
	})
	c.do("payer", func(t *turn) { t.State.Balance = 1; work.Start(t, "pay", task) })
	c.must(accounts.Delete(c.Context(), c, "payer"))
	c.eventually(func() error { return differs("keys", distinct.Load(), 1) })
	return func(c *cluster) {
		close(gate)
		c.eventually(func() error { return differs("finished without a message", finished.Load(), 1) })
		c.awaitAccount("payer", 0, "paid")
		c.must(differs("keys", distinct.Load(), 1))
	}
}

func listing(c *cluster) func(*cluster) {
	const count = 520
	id := func(i int) string { return idIn(1, fmt.Sprint("listed", i)) }
	c.concurrently(count+1, func(i int) error { return errOf(add.Call(c.Context(), c, id(i), 1)) })
	c.must(errors.Join(note.Call(c.Context(), c, id(99), strings.Repeat("x", 300<<10)), accounts.Delete(c.Context(), c, id(0))))
	return func(c *cluster) {
		total := 0
		for e, err := range accounts.List(c.Context(), c) {
			if c.must(err); strings.Contains(e.ID, "listed") {
				total += e.State.Balance
			}
		}
		c.must(differs("listed balances", total, count))
	}
}
