package entity_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// lagging returns a program whose projection records states, and stops at the event "bad" while r is broken.
func (r *recorder) lagging(j journal) []entity.Handler {
	r.broken.Store(true)
	return j.with(report.Handle(r.states(j), entity.OnEvent(j.wrote, func(_ *entity.Attempt, e entity.Record[string]) error { return r.check(e.Value) })))
}

func (j journal) emit(u *user, texts ...string) {
	u.Helper()
	u.must(j.try(u, "other", func(c *turn) {
		for _, text := range texts {
			j.wrote.Emit(c, text)
		}
	}))
}

func (j journal) setAda(u *user, balance int) {
	u.Helper()
	u.must(j.try(u, "ada", func(c *turn) { c.State.Balance = balance }))
}

func (j journal) purgeAda(u *user)  { u.must(j.kind.Purge(u.Context(), u, "ada")) }
func (j journal) deleteAda(u *user) { u.must(j.try(u, "ada", (*turn).Delete)) }

func TestLaggingFeedDeliversPurgeBeforeNextState(t *testing.T) {
	plain, purging := newJournal(), newJournal(entity.PurgeOnDelete(), entity.ExpireAfter(time.Minute))
	for name, test := range map[string]struct {
		journal
		remove func(*user)
		want   string
	}{
		"purge":              {plain, plain.purgeAda, "ada=nil ada=7"},
		"purge after delete": {plain, func(u *user) { plain.deleteAda(u); plain.purgeAda(u) }, "ada=nil ada=7"},
		"two purges":         {plain, func(u *user) { plain.purgeAda(u); plain.setAda(u, 3); plain.purgeAda(u) }, "ada=nil ada=nil ada=7"},
		"purge on delete":    {purging, purging.deleteAda, "ada=nil ada=7"},
		"expiry":             {purging, func(*user) { advance(2 * time.Minute) }, "ada=nil ada=7"},
	} {
		for _, distance := range []int{0, 2 * shardstate.FeedPageEntries} {
			for _, restart := range []bool{false, true} {
				t.Run(fmt.Sprintf("%s/distance %d/restart %t", name, distance, restart), func(t *testing.T) {
					j, r := test.journal, new(recorder)
					entitytest.Run(t, r.lagging(j), func(k *entitytest.Kit) {
						u := &user{k, k}
						r.want(u, "")
						j.emit(u, "bad")
						j.setAda(u, 1)
						j.emit(u, numbers(distance)...)
						test.remove(u)
						j.setAda(u, 7)
						if restart {
							k.Crash(0)
						}
						r.broken.Store(false)
						r.want(u, test.want)
					})
				})
			}
		}
	}
}

func TestLaggingFeedSkipsPlainDeletion(t *testing.T) {
	j, r := newJournal(), new(recorder)
	onJournal(t, r.lagging(j), func(_ *shard, u *user) {
		r.want(u, "")
		j.emit(u, "bad")
		j.setAda(u, 1)
		j.deleteAda(u)
		j.setAda(u, 7)
		r.broken.Store(false)
		r.want(u, "ada=7")
	})
}

func TestFeedDeliversPurgesBeyondItsLookahead(t *testing.T) {
	longtest.OrRace(t)
	const purges = 4500
	j, r := newJournal(), new(recorder)
	onJournal(t, r.lagging(j), func(s *shard, u *user) {
		r.want(u, "")
		j.emit(u, "bad")
		j.setAda(u, 1)
		for _, id := range numbers(purges) {
			s.must(j.kind.Purge(u.Context(), u, id))
		}
		j.purgeAda(u)
		j.setAda(u, 7)
		r.broken.Store(false)
		s.must(report.WaitAll(u.Context(), u))
		equal(s, "purges", strings.Count(r.String(), "=nil"), purges+1)
		equal(s, "the state follows the last purge", strings.HasSuffix(r.String(), "ada=nil ada=7"), true)
	})
}

func TestBuildFromHistoryDeliversPurgeBeforeNextState(t *testing.T) {
	j, r := newJournal(entity.KeepHistory(1)), new(recorder)
	onJournal(t, j.with(), func(s *shard, u *user) {
		j.emit(u, "bad")
		j.setAda(u, 1)
		s.restart(0, r.lagging(j)...)
		j.purgeAda(u)
		j.setAda(u, 7)
		r.broken.Store(false)
		r.want(u, "ada=nil ada=7")
	})
}

// slowFeed delays each read.
type slowFeed struct{ shardstate.FeedReader }

func (f slowFeed) Entries(ctx context.Context, after, upTo uint64) (shardstate.FeedPage, error) {
	time.Sleep(2 * time.Second)
	return f.FeedReader.Entries(ctx, after, upTo)
}

func TestPurgeDuringReadPrecedesNextStateAndDelaysWait(t *testing.T) {
	j, r := newJournal(), new(recorder)
	new(shard).runTest(t, r.lagging(j), func(s *shard) {
		u := &s.user
		r.want(u, "")
		s.db.State().SetFeedReader(slowFeed{s.db.State().FeedReader()})
		j.setAda(u, 1)
		waited := background(func() error { return report.Wait(u.Context(), u, "ada") })
		j.emit(u, numbers(2*shardstate.FeedPageEntries)...)
		j.purgeAda(u)
		j.setAda(u, 7)
		s.must(<-waited)
		equal(s, "the purge has arrived in place of the awaited write", strings.HasPrefix(r.String(), "ada=nil"), true)
		r.want(u, "ada=nil ada=7")
	})
}

func TestRepeatedPurgeHasTheSameKey(t *testing.T) {
	j, r := newJournal(), new(recorder)
	var keys sync.Map
	handlers := j.with(report.Handle(entity.OnState(j.kind, func(a *entity.Attempt, e entity.Record[*account]) error {
		if _, repeated := keys.LoadOrStore(a.Key, true); repeated {
			return nil
		}
		return r.add(fmt.Sprint(e.Value))
	})))
	onJournal(t, handlers, func(s *shard, u *user) {
		advance(2 * time.Second)
		j.setAda(u, 1)
		advance(0)
		j.purgeAda(u)
		advance(0)
		j.setAda(u, 7)
		s.restart(0, handlers...) // before the offset is stored
		r.want(u, "&{1 []} <nil> &{7 []}")
	})
}
