package entity_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

func listIDs[S any](u *user, k *entity.Kind[S]) (ids []string) {
	u.Helper()
	for e, err := range k.List(u.Context(), u) {
		u.must(err)
		ids = append(ids, e.ID)
	}
	slices.Sort(ids)
	return ids
}

func TestListYieldsEachStateOnceAcrossPages(t *testing.T) {
	onShard(t, func(s *shard) {
		for _, id := range []string{"a", "b", "c"} {
			s.must(note.Call(s.Context(), s, id, strings.Repeat("x", 100<<10)))
		}
		s.do("stateless", func(c *turn) { add.After(c, "t", time.Hour, 1) })
		equal(s, "ids", fmt.Sprint(listIDs(&s.user, accounts)), "[a b c]")
		for range accounts.List(s.Context(), s) {
			break // the runtime panics if the iterator continues
		}
		var errs []error
		for _, err := range accounts.List(s.within(0), s) {
			errs = append(errs, err)
		}
		s.want(errors.Join(errs...), retryable, "")
	})
}

func TestDeleteRemovesStateAndTimersButNotSendsOrTasks(t *testing.T) {
	onShard(t, func(s *shard) {
		s.do("ada", func(c *turn) {
			c.State.Balance = 5
			add.Every(c, "tick", time.Second, 1)
			work.Start(c, "pay", attempts(func(a *entity.Attempt) (string, error) { <-a.Done(); return "paid", nil }))
		})
		s.do("ada", func(c *turn) { add.Send(c, "bob", c.State.Balance); c.Delete() })
		s.restart(0, program()...)
		equal(s, "ids", fmt.Sprint(listIDs(&s.user, accounts)), "[bob]")
		advance(time.Hour)
		equal(s, "ada", fmt.Sprint(s.account("ada")), "{0 [paid]}")
		for _, id := range []string{"ada", "bob", "nobody"} {
			s.must(accounts.Delete(s.Context(), s, id))
		}
		advance(time.Hour)
		equal(s, "stored bytes and names", s.state.Size()+len(s.state.Names()), 0)
	})
}

func TestExpireAfterCountsOnlySuccessfulWrites(t *testing.T) {
	c := newCell[int](entity.ExpireAfter(16 * time.Hour))
	onShardWith(t, entity.Config{}, c.handlers, func(s *shard) {
		s.must(errors.Join(c.set.Call(s.Context(), s, "used", 1), c.set.Call(s.Context(), s, "read", 1)))
		advance(15 * time.Hour)
		s.must(errors.Join(c.set.Call(s.Context(), s, "used", 1), errOf(c.get.Call(s.Context(), s, "read", none{}))))
		advance(2 * time.Hour)
		equal(s, "ids", fmt.Sprint(listIDs(&s.user, c.kind)), "[used]")
		s.restart(0, newCell[int](entity.ExpireAfter(100*time.Hour)).handlers...)
		advance(97 * time.Hour)
		equal(s, "ids with a longer setting", fmt.Sprint(listIDs(&s.user, c.kind)), "[used]")
		advance(10 * time.Hour)
		equal(s, "stored bytes", s.state.Size(), 0)
	})
}

func TestUseUnderAnotherExpirySettingCounts(t *testing.T) {
	// With 16 h, the second write needs an expiry at about the time that the first has set.
	for name, other := range map[string]time.Duration{"none": 0, "shorter": 16 * time.Hour} {
		t.Run(name, func(t *testing.T) {
			c := newCell[int](entity.ExpireAfter(32 * time.Hour))
			onShard(t, func(s *shard) {
				s.must(c.write(s, 1))
				s.must(c.set.Call(s.Context(), s, "idle", 1))
				advance(17*time.Hour + 30*time.Minute)
				s.must(newCell[int](entity.ExpireAfter(other)).write(s, 2))
				s.restart(0, c.handlers...)
				advance(31 * time.Hour)
				equal(s, "ids", fmt.Sprint(listIDs(&s.user, c.kind)), "[a]")
				s.must(c.write(s, 3))
				advance(35 * time.Hour)
				equal(s, "ids after the next use has expired", fmt.Sprint(listIDs(&s.user, c.kind)), "[]")
			})
		})
	}
}

func TestEntityDoesNotExpireBeforeItsTaskOutcome(t *testing.T) {
	kind := entity.Define[account]("order", entity.ExpireAfter(time.Hour))
	place, pay := entity.NewCommand[none](kind, "place"), entity.NewTask[none, none](kind, "pay")
	seen := 0
	handlers := []entity.Handler{
		place.Handle(func(c *turn, n none) error { c.State.Balance = 5; pay.Start(c, "pay", n); return nil }),
		pay.Handle(func(_ *entity.Attempt, n none) (none, error) { return n, nil }, func(c *turn, _, _ none, _ error) error { seen = c.State.Balance; return nil }),
	}
	onShardWith(t, entity.Config{}, handlers, func(s *shard) {
		stall[*durablepb.Delivery](s, 1)
		s.must(place.Call(s.Context(), s, "1", none{}))
		s.restart(2*time.Hour, handlers...)
		advance(2 * time.Hour)
		equal(s, "the balance that the outcome saw", seen, 5)
		equal(s, "stored bytes", s.state.Size(), 0)
	})
}
