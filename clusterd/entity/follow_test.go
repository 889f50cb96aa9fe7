package entity_test

import (
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// newest returns the newest event that members see.
func (c *club) newest(u *user, id string) (last entity.Record[any]) {
	u.Helper()
	for r, err := range c.kind.History(u.as("ada"), u, id) {
		u.must(err)
		last = r
	}
	return last
}

func TestFollowYieldsEachEventOnceInOrder(t *testing.T) {
	onClub(t, func(s *shard, u *user, c *club) {
		texts := numbers(900)
		c.write(u, clubID, texts[:300]...)
		cursor := c.newest(u, clubID).Cursor()
		equal(u, "the escaped cursor", url.QueryEscape(string(cursor)), string(cursor))
		all, rest := c.follow(u, "ada", ""), c.follow(u, "ada", cursor)
		c.write(u, clubID, texts[300:600]...)
		all.want(u, strings.Join(texts[:600], " "))
		c.write(u, "other", "x")
		s.move()
		c.write(u, clubID, texts[600:]...)
		advance(time.Second)
		all.want(u, strings.Join(texts, " "))
		rest.want(u, strings.Join(texts[300:], " "))
		equal(u, "HistoryAfter", summarize(c.kind.HistoryAfter(u.as("ada"), u, clubID, cursor)), strings.Join(texts[300:], " "))
	})
}

func TestCursorPassesEventsThatFillAPage(t *testing.T) {
	onClub(t, func(_ *shard, u *user, c *club) {
		c.write(u, clubID, strings.Repeat("a", 530<<10), strings.Repeat("b", 530<<10), "c")
		want := strings.Repeat("a", 20) + " " + strings.Repeat("b", 20) + " c"
		equal(u, "events", summarize(c.kind.HistoryAfter(u.as("ada"), u, clubID, "")), want)
	})
}

func TestFollowNeedsHistory(t *testing.T) {
	j := newJournal()
	onJournal(t, j.with(), func(_ *shard, u *user) {
		f := consume(j.kind.Follow(u.Context(), u, "ada", ""))
		f.wantEnd(u, entity.ErrPermanent)
		u.want(f.err, permanent, "KeepHistory")
	})
}

func TestCursorWithoutItsEventIsGap(t *testing.T) {
	c := newClub(entity.KeepHistory(2))
	onJournal(t, c.guarded(), func(s *shard, u *user) {
		wantGap := func(r entity.Record[any]) {
			u.Helper()
			f := c.follow(u, "ada", r.Cursor())
			f.want(u, "")
			f.wantEnd(u, entity.ErrGap)
			f.wantEnd(u, entity.ErrPermanent)
			consume(c.kind.HistoryAfter(u.as("ada"), u, clubID, r.Cursor())).wantEnd(u, entity.ErrGap)
			c.follow(u, "", r.Cursor()).wantEnd(u, errDenied)
		}
		c.write(u, clubID, "a")
		dropped, overtaken := c.newest(u, clubID), c.follow(u, "ada", "")
		c.write(u, clubID, "b", "c", "d")
		wantGap(dropped)
		overtaken.want(u, "a")
		overtaken.wantEnd(u, entity.ErrGap)
		c.follow(u, "ada", "").want(u, "c d")

		c.write(u, "other", "x")
		wantGap(c.newest(u, "other"))

		restore := s.backUp()
		c.write(u, clubID, "lost")
		lost := c.newest(u, clubID)
		restore(c.guarded())
		advance(time.Microsecond)
		c.write(u, clubID, "e")
		wantGap(lost)
		kept := c.newest(u, clubID)
		lost.Number = kept.Number // as if the number had been reused
		wantGap(lost)

		u.must(c.kind.EraseHistory(u.Context(), u, clubID))
		wantGap(kept)
	})
}

func TestBurstThatOverflowsANewHistoryEndsFollow(t *testing.T) {
	for _, size := range []struct{ keep, burst int }{{5, 4}, {5, 8}, {300, 299}, {300, 301}} {
		c := newClub(entity.KeepHistory(size.keep))
		onJournal(t, c.guarded(), func(_ *shard, u *user) {
			f, texts := c.follow(u, "ada", ""), numbers(size.burst)
			f.want(u, "")
			c.write(u, clubID, texts...)
			kept := strings.Join(texts[max(size.burst-size.keep, 0):], " ")
			f.want(u, kept)
			if size.burst > size.keep {
				f.wantEnd(u, entity.ErrGap)
				return
			}
			c.write(u, clubID, "next")
			f.want(u, kept+" next")
		})
	}
}

func TestOverflowDuringTheFirstReadEndsFollow(t *testing.T) {
	c := newClub(entity.KeepHistory(3))
	slow := func(*entity.View[account]) error { time.Sleep(time.Second / 2); return nil }
	onJournal(t, append(c.unguarded(), c.kind.Allow(admitAll, c.run), c.kind.Allow(slow, c.wrote)), func(_ *shard, u *user) {
		f := c.follow(u, "ada", "")
		advance(2 * time.Second)
		c.write(u, clubID, "a", "b")
		advance(time.Second / 4)
		c.write(u, clubID, "c", "d") // the read that has begun gets only b
		advance(3 * time.Second)
		f.want(u, "b c d")
		f.wantEnd(u, entity.ErrGap)
	})
}

func TestMalformedCursorIsBadCall(t *testing.T) {
	onClub(t, func(_ *shard, u *user, c *club) {
		for _, text := range []string{"1", strings.Repeat("A", 22), strings.Repeat("\n", 22), strings.Repeat("é", 11), strings.Repeat("B", 1<<20)} {
			c.follow(u, "ada", entity.Cursor(text)).wantEnd(u, entity.ErrBadCall)
		}
		c.follow(u, "ada", entity.Cursor(strings.Repeat("_", 22))).wantEnd(u, entity.ErrGap)
	})
}

func TestHiddenEventsCauseNoGap(t *testing.T) {
	c := newClub(entity.KeepHistory(2))
	onJournal(t, c.guarded(), func(_ *shard, u *user) {
		c.write(u, clubID, "a")
		f := c.follow(u, "ada", "")
		for range 3 {
			u.must(c.try(u, clubID, func(t *turn) { c.minute.Emit(t, "secret") }))
			f.want(u, "a")
		}
		c.write(u, clubID, "b")
		f.want(u, "a b")
	})
}

func TestUndeclaredEventEndsFollow(t *testing.T) {
	c, older := newClub(), newJournal(entity.KeepHistory(10))
	onJournal(t, c.unguarded(), func(_ *shard, u *user) {
		u.must(c.try(u, clubID, func(t *turn) { c.wrote.Emit(t, "a"); c.minute.Emit(t, "new"); c.wrote.Emit(t, "b") }))
		equal(u, "Follow", summarize(older.kind.Follow(u.Context(), u, clubID, "")), "a permanent")
		equal(u, "HistoryAfter", summarize(older.kind.HistoryAfter(u.Context(), u, clubID, "")), "a permanent b")
	})
}

func TestSlowGuardAdmitsNoLaterEvents(t *testing.T) {
	c := newClub()
	slow := func(v *entity.View[account]) error { time.Sleep(time.Second / 2); return c.member(v) }
	onJournal(t, append(c.unguarded(), c.kind.Allow(admitAll, c.run), c.kind.Allow(slow, c.wrote)), func(_ *shard, u *user) {
		c.write(u, clubID, "a")
		f, began := c.follow(u, "ada", ""), time.Now()
		c.ban(u, "ada")
		c.write(u, clubID, "secret")
		equal(u, "delay of the turns", time.Since(began), 0)
		advance(3 * time.Second)
		f.want(u, "a")
		f.wantEnd(u, errDenied)
	})
}

func TestOverdueTimerRevokesAccessBeforeHistoryIsRead(t *testing.T) {
	onClub(t, func(s *shard, u *user, c *club) {
		u.must(c.try(u, clubID, func(t *turn) {
			c.wrote.Emit(t, "secret")
			c.run.After(t, "ban", time.Minute, script(func(t *turn) error { time.Sleep(time.Second / 2); return addNote(t, "ada") }))
		}))
		s.restart(time.Hour, c.guarded()...)
		equal(u, "history", summarize(c.kind.History(u.as("ada"), u, clubID)), rejected)
	})
}

func TestFollowersWithManyIdentitiesKeepUpWithWrites(t *testing.T) {
	onClub(t, func(_ *shard, u *user, c *club) {
		var followers []*consumer
		for _, subject := range numbers(200) {
			followers = append(followers, c.follow(u, subject, ""))
		}
		advance(time.Second)
		for _, text := range numbers(10) {
			c.write(u, clubID, text)
		}
		for _, f := range followers {
			f.want(u, strings.Join(numbers(10), " "))
		}
	})
}
