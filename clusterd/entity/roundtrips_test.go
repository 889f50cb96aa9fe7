package entity_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// wantRoundTrips counts the sequential reads of items during f.
func (s *shard) wantRoundTrips(limit int, f func()) {
	s.Helper()
	s.set(func() { s.db.delay, s.db.itemTrips = time.Millisecond, 0 })
	f()
	var trips int
	s.set(func() { s.db.delay, trips = 0, s.db.itemTrips })
	s.Logf("%d round trips", trips)
	if trips < 1 || trips > limit {
		s.Errorf("want 1 to %d", limit)
	}
}

// wantRoundTripsForSends lets the sends of f pile up, and counts the sequential reads that deliver them.
func (s *shard) wantRoundTripsForSends(limit int, f func()) {
	s.Helper()
	advance(0)
	stall[*durablepb.Delivery](s, 10_000)
	f()
	advance(0)
	s.set(func() { s.intercept = nil })
	s.wantRoundTrips(limit, func() { s.move(); advance(5 * time.Second) })
}

func TestIndexUpdatesShareRoundTrips(t *testing.T) {
	onDatabase(t, func(s *shard) {
		const cards = 200
		b, want := deployBoard(s, "by-order"), make([]string, cards)
		shuffle := func(step int) {
			for i := range cards {
				place := i * step % cards
				want[place] = fmt.Sprint(i)
				b.set(want[place], card{Group: "g", Order: fmt.Sprintf("%03d", place)})
			}
		}
		shuffle(1)
		s.wantRoundTripsForSends(15, func() { shuffle(37) })
		b.wantList("g", strings.Join(want, " "))
	})
}

func TestPermitsShareRoundTrips(t *testing.T) {
	onDatabase(t, func(s *shard) {
		const permits = 100
		s.restart(0, limited(permits)...)
		request := startTimes()
		start := func(from, to int) {
			for i := from; i < to; i++ {
				s.startEach(fmt.Sprint("a", i), request)
			}
		}
		start(0, permits)
		s.wantRoundTripsForSends(15, func() { start(permits, 2*permits) })
		s.wantRoundTripsForSends(25, func() { advance(70 * time.Second) })
		advance(time.Hour)
		s.wantNotes(fmt.Sprint("a", 2*permits-1), "minute 1")
		s.wantNoPermits()
	})
}

func TestWritesOfOneTurnShareRoundTrips(t *testing.T) {
	onDatabase(t, func(s *shard) {
		m := deployShelf[int64, []int64](s)
		m.do(func(c *shelfTurn) {
			for i := range int64(300) {
				m.Put(c, 2*i, nil)
			}
		})
		change := func(c *shelfTurn) {
			reused := []int64{0}
			for i := range int64(600) {
				reused[0] = i
				m.Put(c, i, reused)
				if i >= 3 {
					m.Delete(c, i)
				}
			}
			*c.State = m.Len(c)
		}
		s.wantRoundTrips(12, func() { m.do(change) })
		m.wantContents("3 [{0 [0]} {1 [1]} {2 [2]}]")
	})
}

func TestBusyEntityStopsReadingSmallMap(t *testing.T) {
	onDatabase(t, func(s *shard) {
		const count = 100
		m := deployShelf[int64, int](s)
		increment := func(c *shelfTurn) {
			for i := range int64(count) {
				n, _ := m.Get(c, i)
				m.Put(c, i, n+1)
			}
		}
		m.do(increment)
		advance(time.Second)
		s.wantRoundTrips(count/2, func() {
			for range 10 {
				m.do(increment)
				advance(30 * time.Millisecond)
			}
		})
		advance(time.Second)
		equal(m.shard, "cached bytes", s.rt.TypedStats().CachedBytes, 0)
		m.do(func(c *shelfTurn) { n, _ := m.Get(c, count-1); equal(m.shard, "item", n, 11) })
	})
}

func TestFailedReadForPutIsRetriedWhateverHandlerReturns(t *testing.T) {
	onShelf(t, func(m *shelf[string, int]) {
		m.shard.must(m.put("z", 1))
		for _, result := range []error{nil, errFunds} {
			m.shard.want(m.change.Call(m.shard.soon(), m.shard, "a", m.turns.add(func(c *shelfTurn) error {
				m.shard.set(func() { m.shard.db.loadErr = errBroken })
				m.Put(c, "a", 1)
				m.Put(c, "b", 1)
				return result
			})), retryable, "broken")
			m.shard.set(func() { m.shard.db.loadErr = nil })
		}
		m.wantContents("0 [{z 1}]")
	})
}

func TestPutKeepsUnknownFieldsOfBothMessages(t *testing.T) {
	onShelf(t, func(m *shelf[string, *emptypb.Empty]) {
		for _, field := range []string{"\x08\x05", "\x10\x07"} { // the seconds and the nanoseconds of a Duration
			value := new(emptypb.Empty)
			value.ProtoReflect().SetUnknown([]byte(field))
			m.shard.must(m.put("k", value))
		}
		newer := deployShelf[string, *durationpb.Duration](m.shard)
		newer.do(func(c *shelfTurn) {
			got, _ := newer.Get(c, "k")
			equal(m.shard, "value", got.AsDuration(), 5*time.Second+7)
		})
	})
}

func TestCachedItemsAreCountedUntilEntityIsIdleOrMoves(t *testing.T) {
	onDatabase(t, func(s *shard) {
		m, large := deployShelf[string, string](s), strings.Repeat("x", 100<<10)
		m.shard.must(m.put("k", ""))
		for _, end := range []func(){m.shard.resumeCommits, m.shard.move} {
			m.shard.pauseCommits()
			done := background(func() error {
				return m.try(func(c *shelfTurn) { old, _ := m.Get(c, "k"); m.Put(c, "k", old+large) })
			})
			equal(m.shard, "a busy entity's items are cached", s.rt.TypedStats().CachedBytes > int64(len(large)), true)
			end()
			m.shard.must(<-done)
			advance(0)
			equal(m.shard, "an idle entity's items are cached", s.rt.TypedStats().CachedBytes > int64(len(large)), false)
		}
		m.do(func(c *shelfTurn) { got, _ := m.Get(c, "k"); equal(m.shard, "length", len(got), 2*len(large)) })
	})
}

func TestListReadsShardsConcurrently(t *testing.T) {
	const shards, roundTrip = 32, 20 * time.Millisecond
	kind, put, handlers := ballotProgram()
	clustertest.Run(t, 2, func(i int) clusterd.Config {
		service := durable.Proxy(durable.Config{Shards: shards})
		if i == 2 {
			service = entity.Host(embedded.New(durable.Config{Store: new(store.Memory), Shards: shards, Replicas: 1, Expect: 1}), handlers...)
		}
		return clusterd.Config{Timing: engine.Fast(), Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{service}}
	}, func(k *clustertest.Kit) {
		var want []string
		for i := range 400 {
			id := fmt.Sprintf("%03d", i)
			if i >= 100 {
				id = "{two pages}" + id
			}
			want = append(want, id)
			if err := put.Call(k.T.Context(), k.Node(1), id, "state"); err != nil {
				k.T.Fatal(err)
			}
		}
		list := func(ctx context.Context, each func()) (ids []string, _ error) {
			for e, err := range kind.List(ctx, k.Node(1)) {
				if err != nil {
					return nil, err
				}
				ids = append(ids, e.ID)
				each()
			}
			return slices.Sorted(slices.Values(ids)), nil
		}
		k.Slow(1, 2, roundTrip/2)
		began := time.Now()
		if got, err := list(k.T.Context(), func() {}); !slices.Equal(got, want) {
			k.T.Errorf("got %q and %v, want %q", got, err, want)
		}
		if got := int(time.Since(began) / roundTrip); got > 6 {
			k.T.Errorf("the listing took %d round trips, want at most 6", got)
		}
		ctx, cancel := context.WithCancel(k.T.Context())
		if _, err := list(ctx, cancel); !errors.Is(err, context.Canceled) {
			k.T.Errorf("a cancelled listing ended with %v", err)
		}
	})
}
