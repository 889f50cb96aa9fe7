package entity_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
)

type card struct{ Group, Order, Label, Unlisted string }

// board is a program whose index, if it has one, lists the id and the label of each card.
type board struct {
	*user
	kind     *entity.Kind[card]
	write    entity.Command[card, card]
	index    entity.Index[string, card]
	handlers []entity.Handler
	entries  atomic.Int32 // that were computed
}

func newBoard(u *user, index string, opts ...entity.KindOption) *board {
	b := &board{user: u, kind: entity.Define[card]("card", opts...)}
	b.write = entity.NewCommand[card](b.kind, "write")
	b.handlers = []entity.Handler{b.write.Handle(func(c *entity.Context[card], to card) error { *c.State = to; return nil })}
	if index != "" {
		b.index = entity.NewIndex[string](b.kind, index)
		b.handlers = append(b.handlers, b.index.Handle(func(id string, c *card) (string, string, string) {
			if b.entries.Add(1); c.Label == "panic" {
				panic("bug")
			} else if c.Group == "slow" {
				time.Sleep(time.Millisecond)
			}
			return c.Group, c.Order, id + c.Label
		}))
	}
	return b
}

func deployBoard(s *shard, index string, opts ...entity.KindOption) *board {
	b := newBoard(&s.user, index, opts...)
	s.restart(0, b.handlers...)
	return b
}

func (b *board) set(id string, to card) { b.Helper(); b.must(b.write.Call(b.Context(), b, id, to)) }

func (b *board) list(ctx context.Context, group string, span entity.Span[string]) (values []string, _ error) {
	for {
		page, err := b.index.List.Call(ctx, b, group, span)
		if len(page) == 0 {
			return values, err
		}
		for _, item := range page {
			values, span.After = append(values, item.Value), &item.Key
		}
	}
}

func (b *board) wantList(group, want string) {
	b.Helper()
	advance(0)
	got, err := b.list(b.Context(), group, entity.Span[string]{Limit: 2})
	b.must(err)
	equal(b, "group "+group, strings.Join(got, " "), want)
	count, err := b.index.Count.Call(b.Context(), b, group, none{})
	b.must(err)
	equal(b, "count of group "+group, count, len(got))
}

func (b *board) wantRefusal(class, text string) {
	b.Helper()
	b.want(errOf(b.list(b.soon(), "g", entity.Span[string]{})), class, text)
	b.want(errOf(b.index.Count.Call(b.soon(), b, "g", none{})), class, text)
}

func TestIndexFollowsItsEntitiesThroughCrashes(t *testing.T) {
	b := newBoard(nil, "all", entity.ExpireAfter(time.Hour))
	entitytest.RunWithCrashes(t, func() []entity.Handler { return b.handlers }, func(k *entitytest.Kit) {
		b.user = &user{k, k}
		want := func(g, h string) { k.Helper(); k.Advance(time.Minute); b.wantList("g", g); b.wantList("h", h) }
		b.set("a", card{Group: "g", Order: "2"})
		b.set("b", card{Group: "g", Order: "1"})
		want("b a", "")
		b.set("b", card{Group: "g", Order: "3"})
		b.set("a", card{Group: "g", Order: "2", Label: "!"})
		want("a! b", "")
		b.set("a", card{Group: "h"})
		b.set("b", card{})
		want("", "a")
		k.Advance(2 * time.Hour)
		want("", "")
	})
}

func TestIndexSortsByOrderAndThenByID(t *testing.T) {
	onShard(t, func(s *shard) {
		b, longID := deployBoard(s, strings.Repeat("n", 48)), strings.Repeat("0", 512)
		for i, order := range []string{"", "a", "a\n", "a b", "a!", `a"`, "ab", "x" + strings.Repeat("é", 999)} {
			b.set(fmt.Sprint(9-i), card{Group: "g", Order: order})
		}
		b.set("80", card{Group: "g", Order: "a"})
		b.set(longID, card{Group: "g", Order: strings.Repeat(" ", 999)})
		b.wantList("g", "9 "+longID+" 8 80 7 6 5 4 3 2")
		for _, after := range []string{"", strings.Repeat("z", 5000)} {
			got, err := b.list(b.soon(), "g", entity.Span[string]{After: &after, Reverse: true, Limit: 3})
			equal(b, "in reverse", fmt.Sprint(got, err), "[2 3 4 5 6 7 80 8 "+longID+" 9] <nil>")
		}
	})
}

func TestIndexSortsBinaryOrders(t *testing.T) {
	b := newBoard(nil, "")
	b.index = entity.NewIndex[string](b.kind, "by-length")
	byLength := b.index.Handle(func(id string, c *card) (string, string, string) {
		return "g", string(binary.BigEndian.AppendUint16(nil, uint16(len(c.Label)))), id
	})
	entitytest.Run(t, append(b.handlers, byLength), func(k *entitytest.Kit) {
		b.user = &user{k, k}
		for i, length := range []int{1, 127, 128, 255, 256} {
			b.set(fmt.Sprint(9-i), card{Label: strings.Repeat("x", length)})
		}
		b.wantList("g", "9 8 7 6 5")
	})
}

func TestIndexBackfillRestoresADeletedGroup(t *testing.T) {
	onShard(t, func(s *shard) {
		b := deployBoard(s, "all")
		b.set("a", card{Group: "g"})
		b.wantList("g", "a")
		deployBoard(s, "")
		group := shardstate.Key{Kind: "typed:pando.index.card.all", ID: "g"}
		outcome := caller.Of(s.System()).Repair(s.soon(), group, typed.Repair{Delete: true})
		equal(s, "repair: "+outcome.Text, outcome.Status, durablepb.Outcome_OK)
		deployBoard(s, "all").wantList("g", "a")
	})
}

func TestIndexSendsOnlyValidChanges(t *testing.T) {
	onShard(t, func(s *shard) {
		b := deployBoard(s, "all")
		b.set("a", card{Group: "g"})
		sent := s.state.LastSent()
		b.set("a", card{Group: "g", Unlisted: "changed"})
		s.want(b.write.Call(s.soon(), s, "a", card{Label: "panic"}), permanent, "bug")
		s.want(b.write.Call(s.soon(), s, "a", card{Group: strings.Repeat("g", 513)}), permanent, "card.all: group")
		equal(s, "last send", s.state.LastSent(), sent)
		b.wantList("g", "a")
	})
}

func TestIndexUpdatesWaitForSpaceAndDeletionsDoNot(t *testing.T) {
	onShard(t, func(s *shard) {
		b := deployBoard(s, "all")
		b.set("damaged", card{Group: "h"})
		s.plant(&durablepb.Change{Kind: "typed:card", Id: "damaged", Replace: true, State: []byte("\x01{")})
		advance(time.Minute)
		stall[*durablepb.Delivery](s, 1)
		b.set("a", card{Group: "g"})
		s.set(func() { s.capacity = entities.Capacity{Full: true, Critical: true} })
		s.must(b.kind.Delete(s.soon(), s, "damaged"))
		advance(10 * time.Minute)
		b.wantList("g", "")
		b.wantList("h", "")
		s.restart(48*time.Hour, program()...) // with space, but without the kind or its index
		s.wantParked(0)
		advance(time.Minute)
		equal(s, "unconfirmed sends", s.state.Unconfirmed(), 0)
		deployBoard(s, "all").wantList("g", "a")
	})
}

func TestIndexBackfillResumesAndDoesNotDelayExpiry(t *testing.T) {
	onShard(t, func(s *shard) {
		const cards = shardstate.FeedPageEntries + 10
		expiry := entity.ExpireAfter(time.Hour)
		b := deployBoard(s, "", expiry)
		for i := range cards {
			b.set(fmt.Sprint(i), card{Group: "g"})
		}
		b.set("skipped", card{Group: "g", Label: "panic"})
		b.set("z", card{Group: "slow"})
		advance(30 * time.Minute)
		b = deployBoard(s, "all", expiry)
		s.set(func() { s.intercept = func(m message) bool { return m.id == "slow" } })
		advance(time.Minute)
		b.wantRefusal(retryable, "being built")

		b = deployBoard(s, "all", expiry)
		b.wantList("slow", "z")
		got, err := b.list(b.soon(), "g", entity.Span[string]{})
		equal(s, "listed cards", fmt.Sprint(len(got), err), fmt.Sprint(cards, nil))
		s.move()
		equal(s, "entries computed after the restart", b.entries.Load(), 12)
		advance(40 * time.Minute)
		b.wantList("g", "")
	})
}

func TestIndexHealsAfterRollbackAndIsRemovedWhenRenamed(t *testing.T) {
	onShard(t, func(s *shard) {
		b := deployBoard(s, "old")
		for _, id := range []string{"deleted", "kept", "moved"} {
			b.set(id, card{Group: "g"})
		}
		b = deployBoard(s, "")
		equal(s, "not ready", s.missingTypes(), "")
		b.set("added", card{Group: "g"})
		b.set("moved", card{Group: "h"})
		s.must(b.kind.Delete(s.soon(), s, "deleted"))
		b = deployBoard(s, "old")
		b.wantList("g", "added kept")
		b.wantList("h", "moved")

		b = deployBoard(s, "new")
		for _, groups := range []int{2, 0} {
			advance(40 * time.Minute)
			equal(s, "groups of the former index", s.state.Total("typed:pando.index.card.old"), groups)
			b.wantList("g", "added kept")
		}
	})
}

func TestIndexOfGuardedKindNeedsItsOwnGuard(t *testing.T) {
	onShard(t, func(s *shard) {
		b := newBoard(&s.user, "all")
		guarded := append(b.handlers, b.kind.Allow(func(*entity.View[card]) error { return nil }, b.write))
		s.wantPart("error", fmt.Sprint(entity.Host(new(backend), guarded...).Install(nil)), "index all: the kind has guards")
		s.restart(0, append([]entity.Handler{b.index.Allow(func(v *entity.View[none]) error { return map[string]error{"g": errFunds}[v.ID] })}, guarded...)...)
		b.wantRefusal(rejected, "")
		seen := background(func() error {
			return errOf(b.index.List.Wait(s.soon(), s, "h", entity.Span[string]{}, func(page []entity.Item[string, string]) bool { return len(page) == 1 }))
		})
		b.set("a", card{Group: "h"})
		s.must(<-seen)
		b.wantList("h", "a")
	})
}

func TestIndexWaitsForAllNodes(t *testing.T) {
	var disks [4]store.Memory
	older, newer := newBoard(nil, ""), newBoard(nil, "all")
	programs := []*board{1: older, older, older}
	onCluster(t, 3, func(i int) clusterd.Config { return hostOn(&disks[i], programs[i].handlers) }, func(c *cluster) {
		upgrade := func(i int) {
			programs[i] = newer
			c.must(c.Node(i).Close())
			c.Restart(i)
			c.awaitHealthy(i)
		}
		first, second := typed.ShardEntity(0, 2), typed.ShardEntity(1, 2)
		older.user = &c.user
		older.set(first, card{Group: first, Order: "1"})
		older.set(second, card{Group: first, Order: "2"})
		upgrade(1)
		newer.user = &user{c.T, c.Node(1)}
		c.Eventually("an old and a new node have a shard each", func() bool {
			return durable.Transfer(c.soon(), c.Node(1), slots.Of(second), c.Address(2)) == nil && durable.Transfer(c.soon(), c.Node(1), slots.Of(first), c.Address(1)) == nil
		})
		c.want(errOf(newer.list(c.soon(), first, entity.Span[string]{})), retryable, "once all nodes declare it")
		equal(c, "computed entries", newer.entries.Load(), 0)
		upgrade(2)
		upgrade(3)
		newer.wantList(first, first+" "+second)
	})
}

func TestIndexBackfillDoesNotWaitForDeferredConfirmations(t *testing.T) {
	onShard(t, func(s *shard) {
		const cards = shardstate.FeedPageEntries + 1
		b := deployBoard(s, "")
		for i := range cards {
			b.set(fmt.Sprint(i), card{Group: "g"})
		}
		b = deployBoard(s, "all")
		advance(500 * time.Millisecond)
		got, err := b.list(b.soon(), "g", entity.Span[string]{})
		equal(s, "listed cards", fmt.Sprint(len(got), err), fmt.Sprint(cards, nil))
	})
}
