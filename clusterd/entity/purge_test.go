package entity_test

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

var adaKey = shardstate.Key{Kind: "typed:account", ID: "ada"}

func (u *user) purgeAda() error { return accounts.Purge(u.Context(), u, "ada") }

var (
	quickTask = attempts(func(*entity.Attempt) (string, error) { return "new", nil })
	// stubbornTask succeeds when it is cancelled.
	stubbornTask = attempts(func(a *entity.Attempt) (string, error) { <-a.Done(); return "old", nil })
)

// fill gives the entity every part: one task holds a permit, and another awaits it. It returns a function that
// repeats the call.
func (l locker) fill(u *user) (repeat func() error) {
	request := succeeding(func(c *turn) {
		l.storeAndSay(c)
		l.items.Put(c, "k", "private")
		l.run.After(c, "later", 2*time.Minute, succeeding(l.storeAndSay))
		l.work.Start(c, "holder", stubbornTask)
		l.work.Start(c, "", stubbornTask)
		add.Send(c, "ada", -1)
	})
	repeat = func() error { return errOf(l.run.Call(u.Context(), u, "a", request, entity.Key("fill"))) }
	u.must(repeat())
	advance(15 * time.Second)
	u.wantParked(1)
	return repeat
}

func TestPurgeRemovesEveryPart(t *testing.T) {
	l := newLocker(entity.KeepFullHistory())
	for name, prepare := range map[string]func(*shard){
		"hosted":    func(*shard) {},
		"unhosted":  func(s *shard) { s.restart(0, program()...) },
		"full disk": func(s *shard) { s.set(func() { s.capacity = entities.Capacity{Full: true, Critical: true} }) },
		"unreadable": func(s *shard) {
			s.plant(&durablepb.Change{Kind: lockerKey.Kind, Id: "a", Replace: true, State: []byte("\x07?")})
		},
	} {
		l.test(t, name, func(s *shard) {
			repeat := l.fill(&s.user)
			prepare(s)
			s.must(l.Purge(s.Context(), s, "a"))
			s.wantNoRecord(lockerKey)
			s.set(func() { s.capacity = entities.Capacity{} })
			advance(5 * time.Minute)
			equal(s, "stored names, including those of the limit", fmt.Sprint(userNames(s)), "[]")
			s.restart(0, l.program()...)
			s.wantParked(0)
			s.want(repeat(), unknown, "purged")
			s.must(l.Purge(s.Context(), s, "a"))
		})
	}
}

func userNames(s *shard) (names []shardstate.Name) {
	for _, name := range s.db.State().Names() {
		if !entities.IsBookkeeping(name.Kind) {
			names = append(names, name)
		}
	}
	return names
}

func TestPurgeSurvivesCrashes(t *testing.T) {
	l := newLocker(entity.KeepFullHistory())
	entitytest.RunWithCrashes(t, func() []entity.Handler { return l.program() }, func(k *entitytest.Kit) {
		u := &user{k, k}
		repeat := l.fill(u)
		l.do(u, func(c *turn) { add.Send(c, "bob", 1) })
		u.must(errOf(l.run.Call(u.Context(), u, "b", succeeding(func(c *turn) { l.work.Start(c, "", quickTask) }))))
		u.must(l.Purge(u.Context(), u, "a"))
		k.Advance(15 * time.Second)
		equal(u, "the entity that awaited the permit", fmt.Sprint(entitytest.State(k, l.Kind, "b")), "&{0 [new]}")
		k.Advance(3 * time.Minute)
		u.want(repeat(), unknown, "purged")
		u.wantParked(0)
		u.wantBalance("bob", 1)
		l.wantEvents(u, 0)
		equal(u, "state", entitytest.State(k, l.Kind, "a"), nil)
	})
}

func TestPurgeRefusesBadCalls(t *testing.T) {
	onShard(t, func(s *shard) {
		for _, name := range []string{"pando.limit", "pando.job", "pando.shard", "pando.index.account.x"} {
			s.want(entity.Define[account](name).Purge(s.Context(), s, "a"), permanent, "built in")
		}
		equal(s, "the empty id is a bad call", errors.Is(accounts.Purge(s.Context(), s, ""), entity.ErrBadCall), true)
		s.do("ada", func(c *turn) { s.want(accounts.Purge(c, s, "bob"), permanent, "must not make calls") })
	})
}

func TestPurgedAttemptDoesNotReachNextOwner(t *testing.T) {
	onShard(t, func(s *shard) {
		gate := make(chan none)
		s.do("ada", func(c *turn) {
			work.Start(c, "job", attempts(func(a *entity.Attempt) (string, error) {
				<-gate
				equal(s, "the attempt's context", a.Err(), context.Canceled)
				s.want(note.Call(context.WithoutCancel(a), a, a.ID, "progress"), permanent, "purged")
				return "old", nil
			}))
		})
		advance(0)
		s.must(s.purgeAda())
		s.want(s.try("ada", func(c *turn) { work.Start(c, "job", quickTask) }), succeeded, "")
		close(gate)
		advance(time.Minute)
		s.wantNotes("ada", "new")
	})
}

func TestPurgeDropsOutcomeThatArrivesDuringItsTurn(t *testing.T) {
	for _, delay := range []time.Duration{0, 500 * time.Millisecond} { // the outcome is overdue in the second case
		onShard(t, func(s *shard) {
			gate := make(chan none)
			s.do("ada", func(c *turn) {
				work.Start(c, "", attempts(func(*entity.Attempt) (string, error) { <-gate; return "old", nil }))
			})
			s.pauseCommits()
			written, purged := background(func() error { return s.add("ada", 1) }), background(s.purgeAda)
			close(gate)
			advance(delay)
			deliveries := stall[*durablepb.Delivery](s, 1)
			s.resumeCommits()
			s.must(errors.Join(<-written, <-purged))
			advance(time.Minute)
			equal(s, "outcomes that were sent", len(deliveries), 0)
			s.wantNoRecord(adaKey)
		})
	}
}

func TestPurgeDropsSentOutcomesAndKeepsOtherSends(t *testing.T) {
	onShard(t, func(s *shard) {
		stall[*durablepb.Delivery](s, 1000)
		s.do("bob", func(c *turn) { note.Send(c, "ada", "before") })
		s.do("ada", func(c *turn) {
			add.Send(c, "bob", 1)
			for range 2 {
				work.Start(c, "", attempts(func(*entity.Attempt) (string, error) { return "old", nil }))
			}
		})
		advance(time.Second)
		unfinished := s.purgeAda()
		s.want(unfinished, unknown, "yet to remove the entity's tasks")
		equal(s, "another unknown outcome matches ErrPurged", errors.Is(unfinished, entity.ErrPurged), false)
		s.must(accounts.Delete(s.Context(), s, "ada"))
		s.must(run.Call(s.Context(), s, "ada", succeeding(func(c *turn) { work.Start(c, "", quickTask) }), entity.Key("k")))
		s.restart(0, program()...)
		advance(time.Second)
		s.wantNotes("ada", "before new")
		s.wantBalance("bob", 1)
		equal(s, "timers", s.state.TimerCount(), 0)
	})
}

func TestRetriedCallsDoNotUndoPurge(t *testing.T) {
	onShard(t, func(s *shard) {
		stalled := stall[*durablepb.Call](s, 1)
		s.must(s.add("ada", 1))
		stalledPurge := stall[*durablepb.Call](s, 1)
		s.must(s.purgeAda())
		(<-stalled).deliverLosingReply()
		s.wantNoRecord(adaKey)
		s.must(s.add("ada", 5))
		(<-stalledPurge).deliverLosingReply()
		s.wantBalance("ada", 5)
	})
}

func TestPurgeCoversUncommittedKeyAndQueuedRepetition(t *testing.T) {
	onDiskAndInMemory(t, func(s *shard) {
		pay := func() error { return s.add("ada", 1, entity.Key("k")) }
		s.pauseCommits()
		first, purged, second := background(pay), background(s.purgeAda), background(pay)
		s.resumeCommits()
		s.must(errors.Join(<-first, <-purged))
		s.want(<-second, unknown, "purged")
		s.wantNoRecord(adaKey)
	})
}

func TestPurgedKeysKeepTheirExpiry(t *testing.T) {
	onDiskAndInMemory(t, func(s *shard) {
		const keys, interval = 20, 7 * time.Minute // some have expired, and their buckets differ
		for i := range keys {
			s.must(s.add("ada", 1, entity.Key(fmt.Sprint(i))))
			advance(interval)
		}
		s.must(s.add("adam", 1, entity.Key("0")))
		s.must(s.purgeAda())
		s.restart(0, program()...)
		s.wantReplies(adaKey, 0)
		s.must(s.add("adam", 1, entity.Key("0")))
		s.wantBalance("adam", 1)
		for i := keys - int(time.Hour/interval); i < keys; i++ {
			s.want(errOf(add.Call(s.soon(), s, "ada", 1, entity.Key(fmt.Sprint(i)))), unknown, "purged")
			advance(interval)
			s.must(errors.Join(s.add("ada", 1, entity.Key(fmt.Sprint(i))), s.add("ada", 1, entity.Key(fmt.Sprint(i)))))
		}
		s.wantBalance("ada", int(time.Hour/interval))
	})
}

func TestLargePurgeResumesAfterEachCommit(t *testing.T) {
	const keys, parked = 600, 1100 // more than a page of each
	l := newLocker(entity.PurgeOnDelete())
	l.test(t, "deletion", func(s *shard) {
		nothing, deletion := succeeding(func(*turn) {}), succeeding((*turn).Delete)
		call := func(request int, key string) func() error {
			return func() error { return errOf(l.run.Call(s.Context(), s, "a", request, entity.Key(key))) }
		}
		for i := range keys {
			s.must(call(nothing, fmt.Sprint(i))())
		}
		l.do(&s.user, func(c *turn) {
			for range parked {
				add.Send(c, "ada", -1)
			}
		})
		s.do("bob", func(c *turn) { l.run.Send(c, "a", failWith(errFunds)) })
		advance(time.Second)
		s.wantParked(parked + 1)

		s.pauseCommits()
		deleted, repeated, later := background(call(deletion, "delete")), background(call(nothing, "99")), background(call(nothing, "later"))
		for range 20 {
			s.set(func() { // commit without reporting it
				for _, command := range s.pending {
					s.apply(command)
				}
				s.pending = nil
			})
			s.beginRun()
			s.set(func() { s.paused = true })
			advance(0)
		}
		s.resumeCommits()
		s.must(errors.Join(<-deleted, <-later))
		s.want(<-repeated, unknown, "purged")
		s.must(errors.Join(call(deletion, "delete")(), call(nothing, "later")()))
		s.wantReplies(lockerKey, 2)
		s.wantParked(1)
		s.wantNoRecord(lockerKey)
	})
}

func TestPurgeOnDelete(t *testing.T) {
	l := newLocker(entity.KeepFullHistory(), entity.ExpireAfter(30*time.Minute), entity.PurgeOnDelete())
	l.test(t, "the deleting turn takes effect", func(s *shard) {
		var projected atomic.Int32
		s.restart(0, l.program(entity.NewProjection("p").Handle(entity.OnEvent(l.said, func(*entity.Attempt, entity.Record[string]) error { projected.Add(1); return nil })))...)
		repeat := l.fill(&s.user)
		last := taskScripts.add(taskScript{taskScripts.get(quickTask).attempt, func(c *turn) error { add.Send(c, "bob", 10); return nil }})
		deletion := succeeding(func(c *turn) { l.say(c); c.Delete(); add.Send(c, "bob", 1); l.work.Start(c, "", last) })
		for range 2 {
			reply, err := l.run.Call(s.Context(), s, "a", deletion, entity.Key("delete"))
			s.must(err)
			equal(s, "reply", reply, "private")
		}
		advance(5 * time.Second)
		s.wantBalance("bob", 11)
		equal(s, "projected events", projected.Load(), 2)
		l.wantEvents(&s.user, 0)
		s.want(repeat(), unknown, "purged")
		s.wantNoRecord(lockerKey)
	})
	l.test(t, "an outcome deletes and reuses its name", func(s *shard) {
		first := taskScripts.add(taskScript{taskScripts.get(quickTask).attempt, func(c *turn) error { c.Delete(); l.work.Start(c, "job", quickTask); return nil }})
		l.do(&s.user, func(c *turn) { l.storeAndSay(c); l.work.Start(c, "job", first); l.work.Start(c, "", stubbornTask) })
		advance(5 * time.Second)
		l.do(&s.user, func(c *turn) { equal(s, "state", fmt.Sprint(c.State), "&{0 [new]}") })
	})
	l.test(t, "a rejected deletion removes nothing", func(s *shard) {
		repeat := l.fill(&s.user)
		s.want(errOf(l.run.Call(s.Context(), s, "a", script(func(c *turn) error { c.Delete(); return errFunds }), entity.Key("k"))), rejected, "")
		s.must(repeat())
		l.wantEvents(&s.user, 1)
	})
	for name, write := range map[string]func(*turn){"expiry": l.storeAndSay, "expiry without a state": l.say} {
		l.test(t, name, func(s *shard) {
			l.do(&s.user, write, entity.Key("k"))
			advance(35 * time.Minute)
			l.wantEvents(&s.user, 0)
			s.wantReplies(lockerKey, 0)
			s.wantNoRecord(lockerKey)
		})
	}
}

// wantReplies counts up to a page of stored replies, including expired ones.
func (s *shard) wantReplies(key shardstate.Key, want int) {
	s.Helper()
	page, err := s.db.Replies(s.Context(), key, shardstate.ReplyPosition{})
	s.must(err)
	equal(s, "stored replies", len(page.Replies), want)
}

func TestJobContinuesPastPurgedKeys(t *testing.T) {
	var serviceUp atomic.Bool
	bonus := entity.Job("bonus", "1 0 * * *", "UTC", func(a *entity.Attempt, _ time.Time) error {
		for _, id := range []string{"ada", "bob"} {
			if err := note.Call(a, a, id, "bonus", entity.Key(a.Key+"/note")); err != nil {
				return err
			}
			if _, err := add.Call(a, a, id, 1, entity.Key(a.Key)); err != nil && !errors.Is(err, entity.ErrPurged) {
				return err
			}
			if !serviceUp.Load() {
				return errors.New("not now")
			}
		}
		return nil
	})
	onShardWith(t, entity.Config{}, append(program(), bonus), func(s *shard) {
		advance(2 * time.Minute)
		s.wantBalance("ada", 1)
		s.must(s.purgeAda())
		serviceUp.Store(true)
		advance(2 * time.Minute)
		s.wantBalance("bob", 1)
		s.wantNoRecord(adaKey)
	})
}

// The custom routes of package entityhttp make several writes with one key.
func TestKeySequenceContinuesPastPurgedKey(t *testing.T) {
	onShard(t, func(s *shard) {
		for _, class := range []string{succeeded, unknown} {
			ctx := caller.WithKeySequences(s.Context(), "k")
			s.want(errOf(add.Call(ctx, s, "ada", 1, entity.Key("k"))), class, "")
			s.must(note.Call(ctx, s, "ada", "paid", entity.Key("k")))
			s.must(s.purgeAda())
		}
	})
}
