package entity_test

import (
	"context"
	"fmt"
	"math"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

func (db *database) Items(ctx context.Context, r shardstate.ItemRange) (_ []*durablepb.Item, err error) {
	var delay time.Duration
	db.backend.set(func() {
		err, delay = db.loadErr, db.delay
		if now := time.Now(); now.After(db.lastTrip) {
			db.itemTrips, db.lastTrip = db.itemTrips+1, now
		}
	})
	if time.Sleep(delay); err != nil {
		return nil, err
	}
	return db.Replica.Items(ctx, r)
}

type (
	shelfTurn = entity.Context[int]
	shelfView = entity.View[int]
)

// shelf is a program with one map. Its methods use the entity "a".
type shelf[K entity.MapKey, V any] struct {
	entity.Map[K, V, int]
	shard  *shard // not embedded, which would compile its methods again for each K and V
	kind   *entity.Kind[int]
	change entity.Command[int, int]
	look   entity.Query[int, string, int]
	turns  registry[func(*shelfTurn) error]
	views  registry[func(*shelfView) string]
}

func newShelf[K entity.MapKey, V any](s *shard, name string, opts ...entity.KindOption) *shelf[K, V] {
	k := entity.Define[int]("shelf", opts...)
	return &shelf[K, V]{Map: entity.NewMap[K, V](k, name), shard: s, kind: k, change: entity.NewCommand[int](k, "change"), look: entity.NewQuery[int, string](k, "look")}
}

func (m *shelf[K, V]) handlers() []entity.Handler {
	return []entity.Handler{
		m.change.Handle(func(c *shelfTurn, i int) error { return m.turns.get(i)(c) }),
		m.look.HandleView(func(v *shelfView, i int) (string, error) { return m.views.get(i)(v), nil }),
	}
}

func deployShelf[K entity.MapKey, V any](s *shard, opts ...entity.KindOption) *shelf[K, V] {
	m := newShelf[K, V](s, "items", opts...)
	s.restart(0, m.handlers()...)
	return m
}

func onShelf[K entity.MapKey, V any](t *testing.T, test func(*shelf[K, V]), opts ...entity.KindOption) {
	onShard(t, func(s *shard) { test(deployShelf[K, V](s, opts...)) })
}

func (m *shelf[K, V]) script(f func(*shelfTurn)) int {
	return m.turns.add(func(c *shelfTurn) error { f(c); return nil })
}

func (m *shelf[K, V]) try(f func(*shelfTurn)) error {
	return m.change.Call(m.shard.soon(), m.shard, "a", m.script(f))
}
func (m *shelf[K, V]) do(f func(*shelfTurn)) { m.shard.Helper(); m.shard.must(m.try(f)) }

func (m *shelf[K, V]) put(key K, value V) error {
	return m.try(func(c *shelfTurn) { m.Put(c, key, value) })
}

func (m *shelf[K, V]) query(f func(*shelfView) string) (string, error) {
	return m.look.Call(m.shard.soon(), m.shard, "a", m.views.add(f))
}

func (m *shelf[K, V]) contents(v *shelfView) string {
	page := m.Page(v, entity.Span[K]{})
	equal(m.shard, "Len", m.Len(v), len(page))
	return fmt.Sprint(*v.State, page)
}

func (m *shelf[K, V]) wantContents(want string) {
	m.shard.Helper()
	got, err := m.query(m.contents)
	m.shard.must(err)
	equal(m.shard, "state and items", got, want)
}

func TestMapCommitsWithItsTurn(t *testing.T) {
	onShelf(t, func(m *shelf[string, string]) {
		m.shard.must(m.put("kept", "1"))
		large := strings.Repeat("x", 1<<20-100)
		for text, mistake := range map[string]func(*shelfTurn){
			"panic":                func(*shelfTurn) { panic("bug") },
			"UTF-8 without NUL":    func(c *shelfTurn) { m.Put(c, "\xff", "") },
			"at most 1024 bytes":   func(c *shelfTurn) { m.Put(c, large[:1025], "") },
			`key "k": encode`:      func(c *shelfTurn) { m.Put(c, "k", "\x00") },
			"the limit is 1048576": func(c *shelfTurn) { m.Put(c, "k", large+large[:100]) },
			"belongs to the kind":  func(c *shelfTurn) { entity.NewMap[string, string](entity.Define[int]("other"), "items").Clear(c) },
			"exceed 3145728 bytes": func(c *shelfTurn) {
				for _, key := range "abcd" {
					m.Put(c, string(key), large)
				}
			},
		} {
			m.shard.want(m.try(func(c *shelfTurn) { *c.State++; m.Delete(c, "kept"); mistake(c) }), permanent, text)
		}
		reject := m.turns.add(func(c *shelfTurn) error { m.Clear(c); return errFunds })
		m.shard.want(m.change.Call(m.shard.soon(), m.shard, "a", reject, entity.Key("stored")), rejected, "")
		m.shard.restart(0, m.handlers()...)
		m.wantContents("0 [{kept 1}]")
	})
}

func TestMapTurnsReadUncommittedWritesAndShareCommand(t *testing.T) {
	onShelf(t, func(m *shelf[int64, int]) {
		m.shard.pauseCommits()
		m.shard.set(func() { m.shard.silent = true })
		var calls []chan error
		for i := range int64(4) {
			calls = append(calls, background(func() error {
				return m.try(func(c *shelfTurn) {
					previous, _ := m.Get(c, i-1)
					m.Put(c, i, previous+10)
					*c.State, _ = m.Get(c, i)
				})
			}))
		}
		m.shard.set(func() { m.shard.silent = false })
		m.shard.resumeCommits()
		for _, done := range calls {
			m.shard.must(<-done)
		}
		m.shard.move()
		m.wantContents("40 [{0 10} {1 20} {2 30} {3 40}]")
	})
}

func TestMapWakesWatchersAndServesGuards(t *testing.T) {
	onShelf(t, func(m *shelf[string, int]) {
		m.shard.restart(0, append(m.handlers(), m.kind.Allow(func(v *shelfView) error {
			if _, banned := m.Get(v, "ban"); banned {
				return errFunds
			}
			return nil
		}, m.change, m.look))...)
		seen := background(func() error {
			return errOf(m.look.Wait(m.shard.soon(), m.shard, "a", m.views.add(m.contents), func(s string) bool { return s == "0 [{x 1}]" }))
		})
		m.shard.must(m.put("x", 1))
		m.shard.must(<-seen)
		m.shard.must(m.put("ban", 1))
		m.shard.want(m.put("y", 1), rejected, "")
		advance(0) // until the entity is idle, it keeps the items that it has read
		m.shard.set(func() { m.shard.db.loadErr = errBroken })
		m.shard.want(m.put("y", 1), retryable, "broken")
	})
}

func TestMapIsDeletedWithItsEntity(t *testing.T) {
	onShelf(t, func(m *shelf[string, int]) {
		for name, remove := range map[string]func(){
			"Kind.Delete":    func() { m.shard.must(m.kind.Delete(m.shard.soon(), m.shard, "a")) },
			"Context.Delete": func() { m.do(func(c *shelfTurn) { c.Delete(); m.Put(c, "late", 1) }) },
			"expiry": func() {
				m.do(func(c *shelfTurn) { m.change.Every(c, "tick", 10*time.Minute, m.script(func(*shelfTurn) {})) })
				advance(2 * time.Hour)
			},
		} {
			m.shard.must(m.put(name, 1))
			m.wantContents("0 [{" + name + " 1}]")
			remove()
			m.wantContents("0 []")
			equal(m.shard, "entities after "+name, m.shard.state.Total("typed:shelf"), 0)
		}
	}, entity.ExpireAfter(time.Hour))
}

func TestMapAloneKeepsItsEntity(t *testing.T) {
	onShelf(t, func(m *shelf[string, int]) {
		m.do(func(c *shelfTurn) {
			m.Put(c, "x", 1)
			m.change.After(c, "last", time.Second, m.script(func(*shelfTurn) {}))
		})
		advance(time.Minute)
		m.wantContents("0 [{x 1}]")
		m.do(func(c *shelfTurn) { m.Delete(c, "x") })
		equal(m.shard, "entities", m.shard.state.Total("typed:shelf"), 0)
	})
}

func TestMapQuerySeesOneMomentAndDelaysNoTurn(t *testing.T) {
	onShelf(t, func(m *shelf[string, int]) {
		m.do(func(c *shelfTurn) { m.Put(c, "a", 1); m.Put(c, "c", 1) })
		during := func(change func(*shelfTurn)) (got string) {
			gate := make(chan none)
			done := background(func() (err error) {
				got, err = m.query(func(v *shelfView) string { <-gate; return m.contents(v) })
				return err
			})
			m.do(change)
			close(gate)
			m.shard.must(<-done)
			return got
		}
		equal(m.shard, "overtaken", during(func(c *shelfTurn) { *c.State++; m.Delete(c, "a"); m.Put(c, "b", 2); m.Put(c, "c", 2) }), "0 [{a 1} {c 1}]")
		equal(m.shard, "repeated after Clear", during(func(c *shelfTurn) { *c.State++; m.Clear(c); m.Put(c, "d", 3) }), "2 [{d 3}]")
	})
}

func TestMapValuesAreCopies(t *testing.T) {
	onShelf(t, func(m *shelf[string, []int]) {
		m.do(func(c *shelfTurn) {
			put := []int{1}
			m.Put(c, "k", put)
			got, _ := m.Get(c, "k")
			put[0], got[0], m.Page(c, entity.Span[string]{})[0].Value[0] = 2, 3, 4
		})
		m.wantContents("0 [{k [1]}]")
	})
}

func TestFailedMapReadIsRetriedWhateverHandlerDoes(t *testing.T) {
	onShelf(t, func(m *shelf[string, int]) {
		m.shard.must(m.put("k", 1))
		setFault := func(err error) { m.shard.set(func() { m.shard.db.loadErr = err }) }
		for _, then := range []func(*shelfTurn) error{
			func(c *shelfTurn) error { *c.State = -1; return nil },
			func(*shelfTurn) error { return errFunds },
			func(*shelfTurn) error { panic("no item") },
			func(c *shelfTurn) error {
				for m.Len(c) == 0 {
				}
				return nil
			},
		} {
			fault := errBroken
			m.shard.must(m.change.Call(m.shard.soon(), m.shard, "a", m.turns.add(func(c *shelfTurn) error {
				setFault(fault)
				n, found := m.Get(c, "k")
				fault = nil
				if setFault(nil); !found {
					return then(c)
				}
				*c.State += n
				return nil
			})))
		}
		m.wantContents("4 [{k 1}]")
		setFault(errBroken)
		m.shard.want(errOf(m.query(m.contents)), retryable, "broken")
	})
}

func TestLateCallDoesNotOvertakeTimerThatUsesMapInOutage(t *testing.T) {
	for name, tt := range map[string]struct {
		loadErr, writeErr error
		lasts             time.Duration
		want              int // the state that the late call sees
	}{
		"read":                           {loadErr: errBroken, lasts: 5 * time.Second, want: 1},
		"write":                          {writeErr: entities.OutageError{Err: errBroken}, lasts: 5 * time.Second, want: 1},
		"lasting damage does not block":  {loadErr: errBroken, lasts: 40 * time.Second},
		"rejected change does not block": {writeErr: errBroken, lasts: 5 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			if *evicting && tt.loadErr != nil && tt.want == 0 {
				t.Skip("the fault would keep the evicted entity from loading, and not only its item")
			}
			onShelf(t, func(m *shelf[string, int]) {
				m.shard.must(m.put("k", 1))
				fail := sync.OnceFunc(func() { m.shard.set(func() { m.shard.db.loadErr, m.shard.db.writeErr = tt.loadErr, tt.writeErr }) })
				deadline := m.script(func(c *shelfTurn) { fail(); *c.State, _ = m.Get(c, "k") })
				m.do(func(c *shelfTurn) { m.change.After(c, "deadline", 500*time.Millisecond, deadline) })
				advance(tt.lasts)
				m.shard.set(func() { m.shard.db.loadErr, m.shard.db.writeErr = nil, nil })
				late := m.script(func(c *shelfTurn) { equal(m.shard, "state", *c.State, tt.want) })
				m.shard.must(m.change.Call(m.shard.Context(), m.shard, "a", late))
				advance(time.Minute)
				m.wantContents("1 [{k 1}]")
			})
		})
	}
}

func TestMapReadDoesNotSeeNextOwnersWrites(t *testing.T) {
	onShelf(t, func(m *shelf[string, int]) {
		m.shard.must(m.put("k", 0))
		gate := make(chan none)
		done := background(func() error {
			return errOf(m.query(func(v *shelfView) string {
				<-gate
				if n, found := m.Get(v, "k"); found {
					equal(m.shard, "item", n, *v.State)
				}
				return ""
			}))
		})
		m.shard.move()
		m.do(func(c *shelfTurn) { *c.State = 1; m.Put(c, "k", 1) })
		close(gate)
		m.shard.must(<-done)
	})
}

func TestMapPagesAreBounded(t *testing.T) {
	onShelf(t, func(m *shelf[time.Duration, string]) {
		m.do(func(c *shelfTurn) {
			for i := range time.Duration(1003) {
				m.Put(c, i, strings.Repeat("x", int(i/1000)*400<<10))
			}
		})
		m.do(func(c *shelfTurn) {
			for span, want := range map[entity.Span[time.Duration]]string{
				{}: "[1000 2 1]", {Limit: math.MaxInt}: "[1000 2 1]", {Limit: 600}: "[600 402 1]", {Limit: -1, Reverse: true}: "[2 1000 1]",
			} {
				var sizes []int
				for page := m.Page(c, span); len(page) > 0; page = m.Page(c, span) {
					sizes, span.After = append(sizes, len(page)), &page[len(page)-1].Key
				}
				equal(m.shard, "sizes of pages", fmt.Sprint(sizes), want)
			}
		})
	})
}

func TestMapKeepsUnknownFields(t *testing.T) {
	onShelf(t, func(m *shelf[string, []wide]) {
		m.shard.must(m.put("k", []wide{{2, 20}, {1, 10}}))
		older := deployShelf[string, []narrow](m.shard)
		m.shard.must(older.put("k", []narrow{{1}, {2}, {3}}))
		m.shard.want(older.put("k", []narrow{{1}, {5}}), retryable, `would lose the stored "B"`)
		deployShelf[string, []wide](m.shard).wantContents("0 [{k [{1 10} {2 20} {3 0}]}]")
		m.shard.must(deployShelf[string, []narrow](m.shard, entity.DropFields[narrow]("B")).put("k", []narrow{{1}}))
		deployShelf[string, []wide](m.shard).wantContents("0 [{k [{1 0}]}]")
	})
}

func TestMapWithChangedTypesIsNotMisread(t *testing.T) {
	onShelf(t, func(m *shelf[string, inCents]) {
		m.shard.deployTypes(m.handlers(), "")
		m.shard.must(m.put("12345678", inCents{5}))
		m.shard.deployTypes(newShelf[string, inCents](m.shard, "other").handlers(), "shelf map items")
		renamed := newShelf[string, inAmount](m.shard, "items")
		m.shard.deployTypes(renamed.handlers(), renameText)
		m.shard.want(errOf(renamed.query(renamed.contents)), retryable, renameText)
		m.shard.cfg.IgnoreMissingTypes = true
		m.shard.want(deployShelf[int64, inCents](m.shard).put(1, inCents{}), permanent, "another type of key")

		numbers := deployShelf[string, int](m.shard)
		m.shard.want(errOf(numbers.query(numbers.contents)), permanent, `map items, key "12345678": decode`)
		m.shard.want(numbers.put("12345678", 1), permanent, "can only be deleted")
		numbers.do(func(c *shelfTurn) { numbers.Delete(c, "12345678") })
		m.shard.cfg.IgnoreMissingTypes = false
		m.shard.deployTypes(program(), "")
	})
}

func TestMapShrinksOnFullDisk(t *testing.T) {
	onShelf(t, func(m *shelf[string, int]) {
		m.do(func(c *shelfTurn) { m.Put(c, "a", 1); m.Put(c, "b", 1) })
		m.shard.set(func() { m.shard.capacity = entities.Capacity{Full: true, Critical: true} })
		m.shard.want(m.put("c", 1), retryable, "disks")
		m.do(func(c *shelfTurn) { m.Delete(c, "a") })
		m.do(m.Clear)
		m.wantContents("0 []")
	})
}

func TestMistakenMapOrIndexFailsHost(t *testing.T) {
	for want, declare := range map[string]func(*entity.Kind[int]){
		"map items: it is declared twice": func(k *entity.Kind[int]) { entity.NewMap[int64, int](k, "items") },
		`map $x: name "$x"`:               func(k *entity.Kind[int]) { entity.NewMap[int64, int](k, "$x") },
		"map lossy: ":                     func(k *entity.Kind[int]) { entity.NewMap[int64, chan int](k, "lossy") },
		"index all: it has no handler":    func(k *entity.Kind[int]) { entity.NewIndex[int](k, "all") },
		"index all: it is declared twice": func(k *entity.Kind[int]) { entity.NewIndex[int](k, "all"); entity.NewIndex[int](k, "all") },
	} {
		m := newShelf[string, int](nil, "items")
		declare(m.kind)
		(&user{TB: t}).wantPart("error", fmt.Sprint(entity.Host(new(backend), m.handlers()...).Install(nil)), want)
	}
}
