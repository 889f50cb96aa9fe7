package entity_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/valuescan"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

const wideToInt = "changed its type from struct to int64"

// interceptValues counts the queries for stored values, and drops them if the shard is to be unavailable.
func (s *shard) interceptValues(available bool) *registry[string] {
	queries := new(registry[string])
	s.set(func() {
		s.intercept = func(m message) bool {
			call, _ := m.body.(*durablepb.Call)
			if call.GetMethod() != valuescan.Query {
				return false
			}
			queries.add(m.id)
			return !available
		}
	})
	return queries
}

func TestBrokenProgramThatRecordsFirstBlocksNoOther(t *testing.T) {
	onShard(t, func(s *shard) {
		right, broken := newCell[wide](), newCell[int]()
		s.must(right.write(s, wide{1, 2}))
		const withoutTypes = `{"state version 1":{"entries":[{"structs":[{"fields":[{"name":"A"},{"name":"B"}]}]}]}}`
		s.plant(&durablepb.Change{Kind: typecheck.CatalogKind, Id: "cell", Replace: true, State: []byte("\x01" + withoutTypes)})
		s.deployTypes(broken.handlers, "")
		s.deployTypes(right.handlers, "")
		s.deployTypes(broken.handlers, wideToInt)

		s.restart(0, right.handlers...)
		queries := s.interceptValues(true)
		s.wantPart("not ready", s.missingTypes(), "")
		equal(s, "queries for values that were checked before", len(queries.all), 0)

		s.cfg.IgnoreMissingTypes = true
		s.deployTypes(broken.handlers, "")
	})
}

func TestValuesOfUnavailableShardAreCheckedWhenItReturns(t *testing.T) {
	onShard(t, func(s *shard) {
		s.must(newCell[wide]().write(s, wide{1, 2}))
		s.wantPart("the first program", s.missingTypes(), "")
		changed := newCell[int]()
		s.restart(0, changed.handlers...)
		s.interceptValues(false)
		s.wantPart("before the shard is available", s.missingTypes(), "cell cannot be checked")
		s.want(changed.set.Call(s.soon(), s, "b", 1), retryable, "cell cannot be checked")
		s.interceptValues(true)
		s.wantPart("once it is", s.missingTypes(), wideToInt)
		s.interceptValues(false)
		s.wantPart("when it fails again", s.missingTypes(), wideToInt)
	})
}

func TestTypeOfRunningProgramStaysRecorded(t *testing.T) {
	onShard(t, func(s *shard) {
		old, changed := newCell[wide](), newCell[int]()
		s.deployTypes(old.handlers, "")
		s.restart(0, changed.handlers...)
		s.set(func() { s.upgrading = true })
		s.wantPart("while nothing is stored", s.missingTypes(), "")
		s.must(old.write(s, wide{1, 2})) // it records nothing, like a node that is running already
		s.deployTypes(changed.handlers, wideToInt)
	})
}

// depot is a program whose timer stores a value of type V in one way.
type depot struct {
	store, later entity.Command[none, int]
	count        entity.Query[none, int, int]
	kind         *entity.Kind[int]
	handlers     []entity.Handler
}

func newDepot[V any](way string, value V) depot {
	k, other := entity.Define[int]("depot", entity.KeepHistory(10)), newCell[V]()
	d := depot{kind: k, store: entity.NewCommand[none](k, "store"), later: entity.NewCommand[none](k, "later"), count: entity.NewQuery[none, int](k, "count")}
	items, stored, take := entity.NewMap[int64, V](k, "items"), entity.NewEvent[V](k, "stored"), entity.NewCommand[V](k, "take")
	work, fill := entity.NewTask[V, none](k, "work"), entity.NewCommand[none](other.kind, "fill")
	d.handlers = append(other.handlers,
		fill.Handle(func(c *entity.Context[V], _ none) error { *c.State = value; return nil }),
		d.count.Handle(func(n *int, _ none) (int, error) { return *n, nil }),
		take.Handle(func(*entity.Context[int], V) error { return nil }),
		work.Handle(func(a *entity.Attempt, _ V) (none, error) { <-a.Done(); return none{}, a.Err() }, nil),
		entity.NewIndex[V](k, "all").Handle(func(string, *int) (group, order string, row V) {
			return map[string]string{"index": "all"}[way], "", value
		}),
		d.later.Handle(func(c *entity.Context[int], _ none) error { d.store.After(c, "t", time.Second, none{}); return nil }),
		d.store.Handle(func(c *entity.Context[int], _ none) error {
			*c.State++
			switch way {
			case "item":
				items.Put(c, 1, value)
			case "event":
				stored.Emit(c, value)
			case "timer":
				take.After(c, "take", 24*time.Hour, value)
			case "send":
				take.Send(c, "receiver", value)
				if c.ID == "old" {
					take.After(c, "take", 24*time.Hour, value)
				}
			case "task":
				work.Start(c, "", value)
			case "state":
				fill.Send(c, c.ID, none{})
			}
			return nil
		}),
	)
	return d
}

// leaveWork stores one value, and sets a timer that stores another.
func (d depot) leaveWork(s *shard) {
	s.deployTypes(d.handlers, "")
	s.must(d.store.Call(s.soon(), s, "old", none{}))
	s.must(d.later.Call(s.soon(), s, "new", none{}))
}

func (d depot) wantCount(s *shard, want int) {
	s.Helper()
	got, err := d.count.Call(s.soon(), s, "new", none{})
	s.must(err)
	equal(s, "committed runs of the timer", got, want)
}

func TestRefusedProgramStoresNothingThatItsRollbackCannotRead(t *testing.T) {
	for _, way := range []string{"item", "event", "timer", "send", "task", "index", "state"} {
		t.Run(way, func(t *testing.T) {
			onShard(t, func(s *shard) {
				old, changed := newDepot(way, 7), newDepot(way, "seven")
				old.leaveWork(s)
				s.restart(time.Minute, changed.handlers...)
				advance(time.Second) // the timer is due before the backend starts the check
				s.wantPart("not ready", s.missingTypes(), "from int64 to string")
				changed.wantCount(s, 0)
				s.want(changed.store.Call(s.soon(), s, "called", none{}), retryable, "from int64 to string")

				s.deployTypes(old.handlers, "")
				old.wantCount(s, 1)
				s.wantParked(0)
				s.deployTypes(newDepot(way, int8(7)).handlers, "") // a narrower type makes it decode all values
			})
		})
	}
}

func TestChangedProgramWritesUnlessItIsRefused(t *testing.T) {
	for name, tt := range map[string]struct {
		old, changed depot
		notReady     string
		ignore       bool
		writes       int
	}{
		"nothing is stored":     {old: newDepot("", 7), changed: newDepot("item", "seven"), writes: 1},
		"all values fit":        {old: newDepot("item", 7), changed: newDepot("item", int8(7)), writes: 1},
		"narrower type":         {old: newDepot("item", 700), changed: newDepot("item", int8(7)), notReady: "int8"},
		"turn avoids that type": {old: newDepot("item", 7), changed: newDepot("", "seven"), notReady: "string"},
		"IgnoreMissingTypes":    {old: newDepot("item", 7), changed: newDepot("item", "seven"), ignore: true, writes: 1},
	} {
		t.Run(name, func(t *testing.T) {
			onShard(t, func(s *shard) {
				tt.old.leaveWork(s)
				s.cfg.IgnoreMissingTypes, s.cfg.MaxHandlers = tt.ignore, 1
				s.restart(time.Minute, tt.changed.handlers...)
				tt.changed.wantCount(s, tt.writes)
				s.wantPart("not ready", s.missingTypes(), tt.notReady)
			})
		})
	}
}

func TestRefusedProgramContinuesOnceOldValuesArePurged(t *testing.T) {
	for _, way := range []string{"item", "event", "timer", "index"} {
		t.Run(way, func(t *testing.T) {
			onShard(t, func(s *shard) {
				newDepot(way, 7).leaveWork(s)
				changed := newDepot(way, "seven")
				s.deployTypes(changed.handlers, "from int64 to string")
				s.must(changed.kind.Purge(s.soon(), s, "old"))
				advance(10 * time.Minute)
				s.wantPart("not ready", s.missingTypes(), "")
				changed.wantCount(s, 1)
			})
		})
	}
}

func TestWritesResumeWithRecordedTypes(t *testing.T) {
	onShard(t, func(s *shard) {
		d := newDepot("item", 7)
		d.leaveWork(s)
		s.restartWith(func(b *backend) {
			b.intercept = func(m message) bool { return m.kind == typecheck.CatalogKind }
		}, d.handlers...)
		advance(10 * time.Minute)
		d.wantCount(s, 0)
		s.wantPart("not ready", s.rt.Waiting(), "cannot be checked while shards are unavailable")
		select {
		case reason := <-typecheck.Of(s.System()).Conflict():
			s.Errorf("got the conflict %q, which stops a development node", reason)
		default:
		}
		s.set(func() { s.intercept = nil })
		advance(5 * time.Second)
		s.wantPart("not ready", s.rt.Waiting(), "")
		d.wantCount(s, 1)
	})
}

// After a crash of all nodes, the shard of the recorded types may be the last to elect a primary.
func TestWritesWaitForLateRecordedTypes(t *testing.T) {
	for name, tt := range map[string]struct {
		next     depot
		checking bool
		want     int
	}{
		"same type":                     {next: newDepot("event", 7), want: 1},
		"changed type":                  {next: newDepot("event", "seven")},
		"changed type during the check": {next: newDepot("event", "seven"), checking: true},
	} {
		t.Run(name, func(t *testing.T) {
			onShard(t, func(s *shard) {
				newDepot("event", 7).leaveWork(s)
				elected := time.Now().Add(15 * time.Second)
				s.restartWith(func(b *backend) {
					b.intercept = func(m message) bool { return m.kind == typecheck.CatalogKind && time.Now().Before(elected) }
				}, tt.next.handlers...)
				if tt.checking {
					s.rt.CheckStoredNames()
				}
				advance(20 * time.Second)
				tt.next.wantCount(s, tt.want)
			})
		})
	}
}

// court is a program whose background work calls a new entity with a state of type V.
type court[V any] struct {
	fines    cell[V]
	open     entity.Command[none, int]
	blocked  *atomic.Bool // attempts do not count, and wait for the end of the program
	attempts *atomic.Int32
	handlers []entity.Handler
}

var courtWays = []string{"task", "job", "projection"}

func newCourt[V any](way string, value V) court[V] {
	k := entity.Define[int]("case")
	p := court[V]{newCell[V](), entity.NewCommand[none](k, "open"), new(atomic.Bool), new(atomic.Int32), nil}
	work, closed := entity.NewTask[none, none](k, "work"), entity.NewEvent[none](k, "closed")
	impose := func(a *entity.Attempt) error {
		if p.blocked.Load() {
			return errOf(awaitCancel(a))
		}
		p.attempts.Add(1)
		return p.fines.set.Call(a, a, "new", value, entity.Key(a.Key))
	}
	p.handlers = append(p.fines.handlers,
		work.Handle(func(a *entity.Attempt, _ none) (none, error) { return none{}, impose(a) }, nil, entity.GiveUpAfter(time.Hour)),
		p.open.Handle(func(c *entity.Context[int], _ none) error {
			closed.Emit(c, none{})
			if way == "task" {
				work.Start(c, "work", none{})
			}
			return nil
		}),
	)
	switch way {
	case "job":
		p.handlers = append(p.handlers, entity.Job("fines", "5 0 * * *", "UTC", func(a *entity.Attempt, _ time.Time) error { return impose(a) }))
	case "projection":
		p.handlers = append(p.handlers, entity.NewProjection("fines").Handle(
			entity.OnEvent(closed, func(a *entity.Attempt, _ entity.Record[none]) error { return impose(a) })))
	}
	return p
}

// leaveWork stores one state, and has the background work store another within five minutes.
func (p court[V]) leaveWork(s *shard, value V) {
	s.deployTypes(p.handlers, "")
	s.must(p.fines.set.Call(s.soon(), s, "old", value))
	p.blocked.Store(true)
	s.must(p.open.Call(s.soon(), s, "a", none{}))
	advance(time.Second)
	p.blocked.Store(false)
}

func (p court[V]) wantFine(s *shard, want V) {
	s.Helper()
	got, err := p.fines.get.Call(s.soon(), s, "new", none{})
	s.must(err)
	equal(s, "the state that the background work has stored", fmt.Sprint(got), fmt.Sprint(want))
	equal(s, "attempts", p.attempts.Load(), 1)
	s.wantParked(0)
}

func TestBackgroundWorkOfRefusedProgramWaitsForRollback(t *testing.T) {
	for _, way := range courtWays {
		t.Run(way, func(t *testing.T) {
			onShard(t, func(s *shard) {
				old, changed := newCourt(way, 7), newCourt(way, "seven")
				old.leaveWork(s, 7)
				s.deployTypes(changed.handlers, "from int64 to string")
				advance(90 * time.Minute) // longer than GiveUpAfter, but not by KeyTTL
				if way != "projection" {
					s.wantOverdue("read the stored types")
				}

				// The next node inherits the work before it knows the recorded types.
				elected := time.Now().Add(15 * time.Second)
				s.restartWith(func(b *backend) {
					b.intercept = func(m message) bool { return m.kind == typecheck.CatalogKind && time.Now().Before(elected) }
				}, changed.handlers...)
				advance(time.Minute)
				equal(s, "attempts of the refused program", changed.attempts.Load(), 0)
				stopping := time.Now()
				s.rt.Drain(s.soon())
				equal(s, "duration of a graceful stop", time.Since(stopping), 0)

				s.restart(0, old.handlers...)
				advance(time.Second) // the backend has not started the check
				old.wantFine(s, 7)
			})
		})
	}
}

func TestBackgroundWorkContinuesOnceProgramIsAccepted(t *testing.T) {
	for _, way := range courtWays {
		for _, remedy := range []string{"purge", "delete", "IgnoreMissingTypes"} {
			t.Run(way+"/"+remedy, func(t *testing.T) {
				onShard(t, func(s *shard) {
					newCourt(way, 7).leaveWork(s, 7)
					changed := newCourt(way, "seven")
					s.deployTypes(changed.handlers, "from int64 to string")
					advance(10 * time.Minute)
					switch remedy {
					case "purge":
						s.must(changed.fines.kind.Purge(s.soon(), s, "old"))
					case "delete":
						s.must(changed.fines.kind.Delete(s.soon(), s, "old"))
					default:
						s.cfg.IgnoreMissingTypes = true
						s.restart(0, changed.handlers...)
					}
					s.wantPart("not ready", s.missingTypes(), "")
					advance(time.Minute) // the longest pause of a refused timer
					changed.wantFine(s, "seven")
					s.wantOverdue()
				})
			})
		}
	}
}

func TestRefusedProgramCancelsWaitingTask(t *testing.T) {
	onShard(t, func(s *shard) {
		newCourt("task", 7).leaveWork(s, 7)
		changed := newCourt("task", "seven")
		s.deployTypes(changed.handlers, "from int64 to string")
		advance(time.Hour)
		outcome := caller.Of(s.System()).Repair(s.soon(), shardstate.Key{Kind: "typed:case", ID: "a"}, typed.Repair{Cancel: "work"})
		equal(s, "the repair's error", outcome.Text, "")
		advance(time.Minute)
		s.deployTypes(newCourt("task", 7).handlers, "")
		s.wantParked(0)
		equal(s, "tasks", s.state.Usage().Tasks, 0)
		equal(s, "attempts", changed.attempts.Load(), 0)
		s.wantOverdue()
	})
}

// The feed keeps the old events of a purged entity until every projection has passed them.
func TestDroppedProjectionOfRefusedProgramReleasesOldEvents(t *testing.T) {
	withProjection := func(d depot, failure error) []entity.Handler {
		stored := entity.NewEvent[none](d.kind, "other")
		return append(d.handlers, entity.NewProjection("all").Handle(
			entity.OnEvent(stored, func(*entity.Attempt, entity.Record[none]) error { return nil }),
			entity.OnState(d.kind, func(*entity.Attempt, entity.Record[*int]) error { return failure })))
	}
	onShard(t, func(s *shard) {
		old, changed := newDepot("event", 7), newDepot("event", "seven")
		s.deployTypes(withProjection(old, errFunds), "")
		for range 2 {
			s.must(old.store.Call(s.soon(), s, "old", none{}))
		}
		s.deployTypes(withProjection(changed, nil), "from int64 to string")
		s.must(changed.kind.Purge(s.soon(), s, "old"))
		s.wantPart("while the projection waits", s.missingTypes(), "from int64 to string")
		s.must(entity.NewProjection("all").Drop(s.Context(), s))
		s.wantPart("not ready", s.missingTypes(), "")
	})
}

func TestRenameWaitsForTheShardsThatMayStoreTheField(t *testing.T) {
	onShard(t, func(s *shard) {
		old, renamed := newCell[struct{ Cents int }](), newCell[struct{ Amount int }]()
		s.deployTypes(old.handlers, "")
		s.must(old.set.Call(s.soon(), s, "a", struct{ Cents int }{1}))
		s.restartWith(func(b *backend) {
			b.intercept = func(m message) bool { return m.kind == typed.ShardKind }
		}, renamed.handlers...)
		s.wantPart("not ready", s.missingTypes(), "cell cannot be checked")
		s.want(renamed.set.Call(s.soon(), s, "b", struct{ Amount int }{1}), retryable, "cell cannot be checked")
	})
}
