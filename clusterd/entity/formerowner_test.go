package entity_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

func (l locker) write(u *user, text string) {
	u.Helper()
	l.do(u, func(c *turn) { c.State.Balance++; l.said.Emit(c, text) })
}

// wantTexts checks what History and HistoryAfter yield.
func (l locker) wantTexts(u *user, ctx context.Context, want string) {
	u.Helper()
	var all, after []string
	for r, err := range l.History(ctx, u, "a") {
		u.must(err)
		all = append(all, r.Value.(string))
	}
	for r, err := range l.HistoryAfter(ctx, u, "a", "") {
		u.must(err)
		after = append(after, r.Value.(string))
	}
	equal(u, "History", strings.Join(all, " "), want)
	equal(u, "HistoryAfter", strings.Join(after, " "), want)
}

func (u *user) asBob() context.Context {
	return entity.WithIdentity(u.Context(), entity.Identity{Subject: "bob"})
}

func TestDeletionHidesEventsFromCallersWithAnIdentity(t *testing.T) {
	l := newLocker(entity.KeepFullHistory(), entity.ExpireAfter(time.Hour))
	guard := l.Allow(func(*entity.View[account]) error { return nil }, l.run, l.said)
	for name, test := range map[string]struct {
		remove func(*shard)
		former string
	}{
		"by a handler":  {func(s *shard) { l.do(&s.user, (*turn).Delete) }, "old"},
		"from outside":  {func(s *shard) { s.must(l.Delete(s.Context(), s, "a")) }, "old"},
		"by its expiry": {func(*shard) { advance(2 * time.Hour) }, "old"},
		"with the first event of a run": {func(s *shard) {
			advance(time.Second)
			s.move()
			l.do(&s.user, func(c *turn) { c.Delete(); l.said.Emit(c, "last") })
		}, "old last"},
		"while the kind is not hosted": {func(s *shard) {
			s.restart(0, program()...)
			s.must(l.Delete(s.Context(), s, "a"))
		}, "old"},
	} {
		for access, handlers := range map[string][]entity.Handler{"open": l.program(), "guarded": l.program(guard)} {
			t.Run(name+" "+access, func(t *testing.T) {
				onShardWith(t, entity.Config{}, handlers, func(s *shard) {
					l.write(&s.user, "old")
					l.wantTexts(&s.user, s.asBob(), "old")
					test.remove(s)
					s.restart(0, handlers...)
					l.wantTexts(&s.user, s.asBob(), "")
					l.write(&s.user, "new")
					l.wantTexts(&s.user, s.asBob(), "new")
					l.wantTexts(&s.user, entity.WithIdentity(s.Context(), entity.Identity{}), "new")
					l.wantTexts(&s.user, s.Context(), test.former+" new")
				})
			})
		}
	}
}

func TestEachDeletionHidesEventsThroughCrashes(t *testing.T) {
	l := newLocker(entity.KeepHistory(10))
	entitytest.RunWithCrashes(t, func() []entity.Handler { return l.program() }, func(k *entitytest.Kit) {
		u := &user{k, k}
		for _, text := range []string{"first", "second"} {
			l.write(u, text)
			l.wantTexts(u, u.asBob(), text)
			l.do(u, func(c *turn) { l.said.Emit(c, "last"); c.Delete() })
		}
		l.wantTexts(u, u.asBob(), "")
		l.wantTexts(u, u.Context(), "first last second last")
	})
}

// The two followers make the same request, but must not share its result.
func TestFollowersOfAReusedID(t *testing.T) {
	l := newLocker(entity.KeepFullHistory())
	onShardWith(t, entity.Config{}, l.program(), func(s *shard) {
		next := func(ctx context.Context, after entity.Cursor) (entity.Record[any], error) {
			for r, err := range l.Follow(ctx, s, "a", after) {
				return r, err
			}
			panic("Follow has ended without an error")
		}
		var trusted, bob entity.Record[any]
		first := background(func() (err error) { trusted, err = next(s.Context(), ""); return err })
		second := background(func() (err error) { bob, err = next(s.asBob(), ""); return err })
		advance(time.Second)
		l.do(&s.user, func(c *turn) { l.said.Emit(c, "old"); l.said.Emit(c, "last"); c.Delete() })
		l.write(&s.user, "new")
		s.must(errors.Join(<-first, <-second))
		equal(s, "first events", [2]any{trusted.Value, bob.Value}, [2]any{"old", "new"})
		_, err := next(s.asBob(), trusted.Cursor())
		equal(s, "a cursor from before the deletion is a gap", errors.Is(err, entity.ErrGap), true)
	})
}

func TestNothingOutlivesAHiddenHistory(t *testing.T) {
	l := newLocker(entity.KeepFullHistory())
	for name, remove := range map[string]func(context.Context, entity.Caller, string) error{"erased": l.EraseHistory, "purged": l.Purge} {
		l.test(t, name, func(s *shard) {
			l.write(&s.user, "old")
			s.must(l.Delete(s.Context(), s, "a"))
			s.must(remove(s.Context(), s, "a"))
			s.wantNoRecord(lockerKey)
		})
	}
}
