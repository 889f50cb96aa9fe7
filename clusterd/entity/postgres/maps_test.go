package postgres_test

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

var (
	lines = entity.NewMap[int64, string](accounts, "lines")
	files = entity.NewMap[string, *wrapperspb.BytesValue](accounts, "files")

	// The state of a pile is the sum of its coins.
	piles    = entity.Define[int]("pile")
	coins    = entity.NewMap[int64, int](piles, "coins")
	addCoin  = entity.NewCommand[int64](piles, "add")
	audit    = entity.NewQuery[none, int](piles, "audit")
	byParity = entity.NewIndex[int](piles, "by-parity")
)

func pileProgram() []entity.Handler {
	return []entity.Handler{
		addCoin.Handle(func(c *entity.Context[int], key int64) error {
			n, _ := coins.Get(c, key)
			coins.Put(c, key, n+1)
			*c.State++
			return nil
		}),
		audit.HandleView(func(v *entity.View[int], _ none) (sum int, _ error) {
			for _, item := range slices.Concat(allPages(coins, v, entity.Span[int64]{Limit: 2})...) {
				sum += item.Value
			}
			return sum, differs("sum of the items", sum, *v.State)
		}),
		byParity.Handle(func(id string, n *int) (string, string, int) {
			return fmt.Sprint(id[:1], *n%2), fmt.Sprintf("%04d", *n), *n
		}),
	}
}

func allPages[K entity.MapKey, V, S any](m entity.Map[K, V, S], r entity.Reader[S], span entity.Span[K]) (all [][]entity.Item[K, V]) {
	for page := m.Page(r, span); len(page) > 0; page = m.Page(r, span) {
		all, span.After = append(all, page), &page[len(page)-1].Key
	}
	return all
}

// check fails the test if a turn of an account returns an error.
func (c *cluster) check(id string, f func(*turn) error) {
	c.Helper()
	c.must(run.Call(c.Context(), c, id, script(f)))
}

// keysDiffer reads a map one item at a time, in both directions.
func keysDiffer[K entity.MapKey, V any](m entity.Map[K, V, account], t *turn, want ...K) (err error) {
	for _, reverse := range []bool{false, true} {
		var got []K
		for _, page := range allPages(m, t, entity.Span[K]{Limit: 1, Reverse: reverse}) {
			got = append(got, page[0].Key)
		}
		if reverse {
			slices.Reverse(got)
		}
		err = errors.Join(err, differs("length and keys", fmt.Sprint(m.Len(t), len(got), got), fmt.Sprint(len(want), len(want), want)))
	}
	return err
}

func orderedMaps(c *cluster) func(*cluster) {
	numbers := []int64{math.MinInt64, -256, -1, 0, 1, 255, 256, math.MaxInt64}
	names := []string{"", " ", "'); --", "B", "NULL", `\x00`, "a", "a\x01", "aa", strings.Repeat("é", 512)}
	content := func(name string) string { return strings.Repeat("\x00\xff", len(name)) }
	c.do("ordered", func(t *turn) {
		for _, n := range numbers {
			lines.Put(t, n, "")
		}
		for _, name := range names {
			files.Put(t, name, wrapperspb.Bytes([]byte(content(name))))
		}
	})
	return func(c *cluster) {
		c.check("ordered", func(t *turn) (err error) {
			for _, name := range names {
				file, found := files.Get(t, name)
				err = errors.Join(err, differs("found", found, true), differs("content", string(file.GetValue()), content(name)))
			}
			return errors.Join(err, keysDiffer(lines, t, numbers...), keysDiffer(files, t, names...))
		})
		c.do("ordered", func(t *turn) { files.Delete(t, ""); files.Delete(t, "\x00") })
		c.check("ordered", func(t *turn) error { return keysDiffer(files, t, names[1:]...) })
	}
}

func (c *cluster) fillLines(id string, from, to int64, text string) {
	c.Helper()
	c.do(id, func(t *turn) {
		for n := from; n < to; n++ {
			lines.Put(t, n, text)
		}
	})
}

func mapPages(c *cluster) func(*cluster) {
	c.fillLines("paged", 0, 1000, "")
	c.fillLines("paged", 1000, 1004, strings.Repeat("x", 350<<10))
	return func(c *cluster) {
		c.check("paged", func(t *turn) error {
			var sizes []int
			for _, page := range append(allPages(lines, t, entity.Span[int64]{}), allPages(lines, t, entity.Span[int64]{Reverse: true})...) {
				sizes = append(sizes, len(page))
			}
			return differs("sizes of pages", fmt.Sprint(sizes), "[1000 2 2 2 1000 2]")
		})
	}
}

func droppedMaps(c *cluster) func(*cluster) {
	ways := map[string]func(*turn){"cleared": lines.Clear, "deleted": (*turn).Delete, "emptied": func(t *turn) { lines.Delete(t, 0); lines.Delete(t, 1) }}
	for id, drop := range ways {
		c.fillLines(id, 0, 2, "")
		c.do(id, drop)
	}
	return func(c *cluster) {
		for id := range ways {
			c.fillLines(id, 5, 6, "")
			c.check(id, func(t *turn) error { return keysDiffer(lines, t, 5) })
		}
	}
}

func concurrentItems(c *cluster) func(*cluster) {
	burst := func(c *cluster, want int) {
		c.concurrently(100, func(i int) error {
			return errors.Join(addCoin.Call(c.Context(), c, "busy", int64(i%5)), errOf(audit.Call(c.Context(), c, "busy", none{})))
		})
		sum, err := audit.Call(c.Context(), c, "busy", none{})
		c.must(errors.Join(err, differs("sum", sum, want)))
	}
	burst(c, 100)
	return func(c *cluster) { burst(c, 200) }
}

func (c *cluster) awaitGroup(group string, want ...int) {
	c.Helper()
	c.eventually(func() error {
		page, err := byParity.List.Call(c.Context(), c, group, entity.Span[string]{})
		var got []int
		for _, item := range page {
			got = append(got, item.Value)
		}
		return errors.Join(err, differs(group, fmt.Sprint(got), fmt.Sprint(want)))
	})
}

func indexes(c *cluster) func(*cluster) {
	for _, pile := range "aaaabbbccd" {
		c.must(addCoin.Call(c.Context(), c, "x"+string(pile), 0))
	}
	return func(c *cluster) {
		c.must(errors.Join(piles.Delete(c.Context(), c, "xb"), addCoin.Call(c.Context(), c, "xa", 0)))
		c.awaitGroup("x0", 2)
		c.awaitGroup("x1", 1, 5)
	}
}

func TestSystemIndexIsBackfilledAndDroppedItemsAreSwept(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	c.handlers = append(program(), entity.NewCommand[int64](entity.Define[int]("pile"), "add").Handle(func(c *entity.Context[int], n int64) error { *c.State = int(n); return nil }))
	n := c.start(small.New(db.Pool))
	c.concurrently(8, func(i int) error { return addCoin.Call(c.Context(), c, fmt.Sprint("x", i), int64(i)) })
	c.fillLines("large", 0, 10_001, "") // more than one sweep
	c.fillLines("kept", -3, -2, "text")
	c.do("large", lines.Clear)
	c.leave(n)

	store, err := pgstore.Open(t.Context(), db.Pool, pgstore.Config{Cluster: c.name, Shards: shards})
	c.must(err)
	c.eventually(func() error {
		return errors.Join(errOf(store.Sweep(t.Context())), db.differs(`(SELECT count(*) FROM pando.items), (SELECT count(*) FROM pando.dropped_maps)`, "(1,0)"))
	})
	c.must(db.differs(`SELECT concat(id, ('x' || encode(key, 'hex'))::bit(64)::bigint # (1::bigint << 63), json_text::jsonb)
		FROM pando.maps JOIN pando.items USING (map_id)`, `kept-3"text"`))
	names, err := store.Names(t.Context(), 0)
	c.must(errors.Join(err, lacks(names, fmt.Sprint(shardstate.Name{Kind: "typed:account", Map: "lines"}))))

	c.handlers = append(program(), pileProgram()...)
	c.start(small.New(db.Pool))
	page, err := byParity.List.Call(c.Context(), c, "x1", entity.Span[string]{})
	c.must(errors.Join(err, differs("entries in the first answer", len(page), 4)))
}

// The node has cached a state whose items the new primary lacks.
func TestSystemItemsMatchStateAfterFailover(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	c, pair := newCluster(t), pgtest.StartPair(t, pgtest.Asynchronous)
	c.handlers = pileProgram()
	a, b := c.startLinked(pair.Primary, small)
	c.must(addCoin.Call(c.Context(), c, "x", 1))
	pair.CatchUp()
	pair.Replication.Refuse()
	c.must(addCoin.Call(c.Context(), c, "x", 2))
	c.awaitGroup("x0", 2)
	pair.Failover()
	a.link.Route(pair.Primary)
	b.link.Route(pair.Primary)
	sum, err := audit.Call(c.Context(), c, "x", none{})
	c.must(errors.Join(err, differs("sum", sum, 1)))
	c.awaitGroup("x0")
	c.awaitGroup("x1", 1)
}
