package entity_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// club is a journal with guards. Its notes are the banned subjects, and anyone may call its run.
type club struct {
	journal
	post           entity.Method[string, int, account] // counts and emits a text
	act            entity.Command[int, account]        // takes a script
	count          entity.Query[none, int, account]
	whoami         entity.Query[none, string, account] // open to anyone
	unlisted       entity.Command[none, account]
	unlistedQuery  entity.Query[none, int, account]
	minute, hidden entity.Event[string, account] // for staff, and unlisted

	checks atomic.Int64 // calls of member
}

var errDenied = entity.NewError("denied")

func newClub(opts ...entity.KindOption) *club {
	j := newJournal(append([]entity.KindOption{entity.KeepHistory(1000)}, opts...)...)
	return &club{
		journal: j, post: entity.NewMethod[string, int](j.kind, "post", "say"), act: entity.NewCommand[int](j.kind, "act"),
		count: entity.NewQuery[none, int](j.kind, "count"), whoami: entity.NewQuery[none, string](j.kind, "whoami"),
		unlisted: entity.NewCommand[none](j.kind, "unlisted", "former"), unlistedQuery: entity.NewQuery[none, int](j.kind, "peek"),
		minute: entity.NewEvent[string](j.kind, "minute", "memo"), hidden: entity.NewEvent[string](j.kind, "hidden"),
	}
}

func (c *club) unguarded() []entity.Handler {
	count := func(a *account, _ none) (int, error) { return a.Balance, nil }
	return c.with(
		c.post.Handle(func(t *turn, text string) (int, error) {
			c.wrote.Emit(t, text)
			t.State.Balance++
			return t.State.Balance, nil
		}),
		c.act.Handle(func(t *turn, i int) error { return scripts.get(i)(t) }),
		c.whoami.HandleView(func(v *entity.View[account], _ none) (string, error) {
			return fmt.Sprint(v.ID, entity.IdentityOf(v)), nil
		}),
		c.unlisted.Handle(func(t *turn, _ none) error { t.State.Balance++; return nil }),
		c.count.Handle(count), c.unlistedQuery.Handle(count),
	)
}

func (c *club) guarded() []entity.Handler {
	return append(c.unguarded(),
		c.kind.Allow(admitAll, c.run, c.whoami),
		c.kind.Allow(c.member, c.post, c.act, c.count, c.wrote),
		c.kind.Allow(admitStaff, c.minute))
}

func admitAll(*entity.View[account]) error { return nil }

func (c *club) member(v *entity.View[account]) error {
	c.checks.Add(1)
	if who := entity.IdentityOf(v).Subject; who == "" || slices.Contains(v.State.Notes, who) {
		return errDenied
	}
	return nil
}

func admitStaff(v *entity.View[account]) error {
	switch entity.IdentityOf(v).Claims["role"] {
	case "staff":
		return nil
	case "broken":
		return errBroken
	}
	return errDenied
}

const clubID = "chess"

// ban replaces the list of banned subjects.
func (c *club) ban(u *user, subjects ...string) {
	u.Helper()
	u.must(c.try(u, clubID, func(t *turn) { t.State.Notes = subjects }))
}

// wantPost posts "hi" with a key, and checks the result.
func (c *club) wantPost(ctx context.Context, u *user, key string, want int) {
	u.Helper()
	got, err := c.post.Call(ctx, u, clubID, "hi", entity.Key(key))
	u.must(err)
	equal(u, "result of the post", got, want)
}

func (c *club) wantCount(u *user, want int) {
	u.Helper()
	advance(0)
	got, err := c.count.Call(u.as("auditor"), u, clubID, none{})
	u.must(err)
	equal(u, "count", got, want)
}

func onClub(t *testing.T, test func(*shard, *user, *club)) {
	c := newClub()
	onJournal(t, c.guarded(), func(s *shard, u *user) { test(s, u, c) })
}

func (u *user) as(subject string) context.Context {
	return entity.WithIdentity(u.Context(), entity.Identity{Subject: subject})
}

func (u *user) inRole(subject, role string) context.Context {
	return entity.WithIdentity(u.Context(), entity.Identity{Subject: subject, Claims: map[string]string{"role": role}})
}

// summarize lists the values of a finite sequence, and the classes of its errors.
func summarize(records iter.Seq2[entity.Record[any], error]) string {
	var all []string
	for r, err := range records {
		if r.Value != nil {
			all = append(all, fmt.Sprintf("%.20s", r.Value))
		}
		if err != nil {
			all = append(all, classOf(err))
		}
	}
	return strings.Join(all, " ")
}

func TestUnlistedMethodsAcceptOnlyTimersAndSends(t *testing.T) {
	onClub(t, func(s *shard, u *user, c *club) {
		err := c.unlisted.Call(u.as("ada"), u, clubID, none{})
		u.want(err, permanent, "no Allow lists")
		equal(u, "the caller's arguments are blamed", errors.Is(err, entity.ErrBadCall), false)
		u.want(errOf(c.unlistedQuery.Call(u.Context(), u, clubID, none{})), permanent, "no Allow lists")
		consume(c.unlistedQuery.Watch(u.Context(), u, clubID, none{})).wantEnd(u, entity.ErrPermanent)
		u.must(c.try(u, clubID, func(t *turn) {
			u.want(errOf(c.unlistedQuery.Read(t, "other", none{})), permanent, "no Allow lists")
			c.unlisted.Send(t, clubID, none{})
			c.unlisted.After(t, "now", 0, none{})
			c.post.Send(t, clubID, "a send passes no guard")
		}))
		c.wantCount(u, 3)
		s.set(func() { s.upgrading = true })
		u.want(c.unlisted.Call(u.soon(), u, clubID, none{}), retryable, "no Allow lists")
	})
}

func TestAnonymousCallsAndAliasesAreGuarded(t *testing.T) {
	onClub(t, func(_ *shard, u *user, c *club) {
		older := entity.Define[account]("journal")
		u.want(errOf(c.post.Call(u.Context(), u, clubID, "hi")), rejected, "denied")
		u.want(errOf(c.count.Call(u.Context(), u, clubID, none{})), rejected, "denied")
		u.want(errOf(entity.NewMethod[string, int](older, "say").Call(u.Context(), u, clubID, "hi")), rejected, "denied")
		u.want(entity.NewCommand[none](older, "former").Call(u.as("ada"), u, clubID, none{}), permanent, "no Allow lists")
		c.wantCount(u, 0)
	})
}

func TestHistoryShowsOnlyAllowedEvents(t *testing.T) {
	onClub(t, func(s *shard, u *user, c *club) {
		u.must(c.try(u, clubID, func(t *turn) {
			for range 300 { // more than a page
				c.hidden.Emit(t, "secret")
			}
			c.wrote.Emit(t, "hi")
			c.minute.Emit(t, "agenda")
		}))
		for want, ctx := range map[string]context.Context{
			"hi": u.as("ada"), "hi agenda": u.inRole("ada", "staff"), rejected: u.Context(), permanent: u.inRole("ada", "broken"),
		} {
			equal(u, "History", summarize(c.kind.History(ctx, u, clubID)), want)
			equal(u, "HistoryAfter", summarize(c.kind.HistoryAfter(ctx, u, clubID, "")), want)
		}
		operator := caller.Of(u.System())
		failure := operator.History(u.Context(), clubID, &durablepb.HistoryRequest{Kind: "typed:journal"}, func(*durablepb.FeedEntry) bool { return false })
		equal(u, "answer to a read from the shard", failure.GetCode(), typed.GuardedCode)
		equal(u, "the inspector has events", len(operator.Inspect(u.Context(), typed.NewKind("typed:journal"), clubID).History) > 0, true)

		s.restart(0, append(c.unguarded(), c.kind.Allow(admitAll, c.post))...)
		equal(u, "without any listed event", summarize(c.kind.History(u.Context(), u, clubID)), permanent)
	})
}

func TestRenamedAndUndeclaredEventsStayGuarded(t *testing.T) {
	j, c := newJournal(entity.KeepHistory(10)), newClub()
	memo, unknown := entity.NewEvent[string](j.kind, "memo"), entity.NewEvent[string](j.kind, "unknown")
	onJournal(t, j.with(), func(s *shard, u *user) {
		u.must(j.try(u, clubID, func(t *turn) { memo.Emit(t, "agenda"); unknown.Emit(t, "secret"); j.wrote.Emit(t, "hi") }))
		s.restart(0, c.guarded()...)
		equal(u, "a member's history", summarize(j.kind.History(u.as("ada"), u, clubID)), "permanent hi")
		equal(u, "the staff's stream", summarize(j.kind.Follow(u.inRole("ada", "staff"), u, clubID, "")), "agenda permanent")
	})
}

func TestRetryKeepsOutcomeOfCallThatRevokesItsOwnAccess(t *testing.T) {
	onClub(t, func(s *shard, u *user, c *club) {
		first, leave := stall[*durablepb.Call](s, 1), script(func(t *turn) error { return addNote(t, "ada") })
		done := background(func() error { return c.act.Call(u.as("ada"), u, clubID, leave) })
		(<-first).deliverLosingReply()
		s.move()
		u.must(<-done)
		u.want(c.act.Call(u.as("ada"), u, clubID, leave), rejected, "denied")
	})
}

func TestStalledAttemptDoesNotRunAfterDenial(t *testing.T) {
	onClub(t, func(s *shard, u *user, c *club) {
		c.ban(u, "ada")
		first := stall[*durablepb.Call](s, 1)
		u.want(errOf(c.post.Call(u.as("ada"), u, clubID, "hi")), rejected, "denied")
		c.ban(u)
		(<-first).deliverLosingReply()
		c.wantCount(u, 0)
	})
}

func TestGuardPrecedesKeyAndDenialStoresNone(t *testing.T) {
	onClub(t, func(s *shard, u *user, c *club) {
		c.wantPost(u.as("ada"), u, "old", 1)
		c.ban(u, "ada")
		s.pauseCommits() // a denial that stored anything would not be answered
		for _, call := range []struct{ key, text string }{{"old", "hi"}, {"old", "reused"}, {"new", "hi"}} {
			u.want(errOf(c.post.Call(u.as("ada"), u, clubID, call.text, entity.Key(call.key))), rejected, "denied")
		}
		s.resumeCommits()
		c.ban(u)
		c.wantPost(u.as("ada"), u, "old", 1)
		c.wantPost(u.as("ada"), u, "new", 2)
	})
}

func TestGuardedHandlersRejectionIsReplayed(t *testing.T) {
	onClub(t, func(_ *shard, u *user, c *club) {
		var runs atomic.Int64
		reject := script(func(*turn) error { runs.Add(1); return errFunds })
		for range 2 {
			u.want(c.act.Call(u.as("ada"), u, clubID, reject, entity.Key("k")), rejected, "insufficient_funds")
		}
		equal(u, "runs", runs.Load(), 1)
	})
}

func TestKeysAreScopedBySubjectAlone(t *testing.T) {
	c := newClub()
	onJournal(t, c.unguarded(), func(s *shard, u *user) {
		c.wantPost(u.as("ada"), u, "k", 1)
		c.wantPost(u.as("bob"), u, "k", 2)
		s.restart(0, c.unguarded()...)
		c.wantPost(u.inRole("ada", "staff"), u, "k", 1)
		c.wantPost(u.Context(), u, "k", 3)
		c.wantPost(u.as("bob"), u, "k", 2)

		imitation := typed.StoredKeys("ada", "k")[0]
		c.wantPost(u.as("bob"), u, imitation, 4)
		c.wantPost(u.Context(), u, imitation, 5)
		c.wantPost(u.Context(), u, imitation, 5)
	})
}

func TestReusedKeyHasItsOwnError(t *testing.T) {
	onClub(t, func(_ *shard, u *user, c *club) {
		c.wantPost(u.as("ada"), u, "k", 1)
		for key, reused := range map[string]bool{"k": true, "": false} {
			_, err := c.post.Call(u.as("ada"), u, clubID, "other", entity.Key(key))
			u.want(err, permanent, "idempotency key")
			equal(u, "ErrBadCall", errors.Is(err, entity.ErrBadCall), true)
			equal(u, "ErrKeyReused", errors.Is(err, entity.ErrKeyReused), reused)
		}
	})
}

func TestUnscopedKeysMatchUntilTheyExpire(t *testing.T) {
	c := newClub(entity.KeyTTL(time.Minute))
	onJournal(t, c.unguarded(), func(s *shard, u *user) {
		c.wantPost(u.Context(), u, "k", 1)
		s.restart(0, c.guarded()...)
		c.wantPost(u.as("ada"), u, "k", 1)
		u.must(errOf(c.post.Call(u.as("bob"), u, clubID, "another request", entity.Key("k"))))
		advance(2 * time.Minute)
		c.wantPost(u.as("ada"), u, "k", 3)
	})
}

func TestGuardSeesStateOfItsHandler(t *testing.T) {
	onClub(t, func(s *shard, u *user, c *club) {
		gate := make(chan none)
		banning := background(func() error { return c.try(u, clubID, func(t *turn) { <-gate; t.State.Notes = []string{"ada"} }) })
		posting := background(func() error { return errOf(c.post.Call(u.as("ada"), u, clubID, "hi")) })
		u.must(errOf(c.count.Call(u.as("ada"), u, clubID, none{})))
		s.pauseCommits()
		close(gate)
		advance(0)
		equal(u, "denials before the ban is committed", len(posting), 0)
		s.resumeCommits()
		u.must(<-banning)
		u.want(<-posting, rejected, "denied")
	})
}

func TestGuardCanNeitherChangeNorCall(t *testing.T) {
	c := newClub()
	onShard(t, func(s *shard) {
		s.restart(0, append(c.unguarded(), c.kind.Allow(func(v *entity.View[account]) error {
			v.State.Balance = 100
			_, isTurn := any(v).(entity.Turn)
			equal(s, "a View can send and read", isTurn, false)
			s.want(errOf(c.count.Call(v, s, "other", none{})), permanent, "must not make calls")
			if entity.IdentityOf(v).Subject == "bob" {
				panic("broken guard")
			}
			return nil
		}, c.post, c.count))...)
		s.want(errOf(c.post.Call(s.as("bob"), s, clubID, "hi")), permanent, "broken guard")
		c.wantPost(s.Context(), &s.user, "k", 1)
		c.wantCount(&s.user, 1)
	})
}

func TestDeniedCallCannotInterruptSlowTimer(t *testing.T) {
	c := newClub()
	onShardWith(t, entity.Config{TurnTimeout: 20 * time.Second}, c.guarded(), func(s *shard) {
		s.must(c.try(&s.user, clubID, func(t *turn) {
			c.run.After(t, "slow", 0, script(func(t *turn) error { <-t.Done(); return t.Err() }))
		}))
		advance(25 * time.Second) // waiting calls are tried out during its second attempt
		var runs atomic.Int64
		cancel := script(func(t *turn) error { runs.Add(1); t.Cancel("slow"); return nil })
		equal(s, "the anonymous call fails", c.act.Call(s.within(5*time.Second), s, clubID, cancel) != nil, true)
		equal(s, "runs of its handler", runs.Load(), 0)
		s.must(c.act.Call(entity.WithIdentity(s.within(5*time.Second), entity.Identity{Subject: "ada"}), s, clubID, cancel))
	})
}

func TestIdentityFollowsOnlyReads(t *testing.T) {
	c := newClub()
	onJournal(t, append(program(), c.guarded()...), func(_ *shard, u *user) {
		later := script(func(t *turn) error { return addNote(t, "later:"+entity.IdentityOf(t).Subject) })
		u.must(run.Call(u.inRole("ada", "staff"), u, "a", script(func(t *turn) error {
			entity.IdentityOf(t).Claims["role"] = "changed in a copy"
			run.Send(t, "a", later)
			run.After(t, "timer", 0, later)
			work.Start(t, "", attempts(func(a *entity.Attempt) (string, error) { return "later:" + entity.IdentityOf(a).Subject, nil }))
			who, err := c.whoami.Read(t, clubID, none{})
			return errors.Join(err, addNote(t, who))
		})))
		u.wantNotes("a", "chess{ada map[role:staff]} later: later: later:")
	})
}

func TestIdentityIsBounded(t *testing.T) {
	onClub(t, func(_ *shard, u *user, c *club) {
		c.wantPost(u.as(strings.Repeat("\x00", 4096)), u, strings.Repeat("k", 512), 1)
		for _, ctx := range []context.Context{u.inRole("a", strings.Repeat("x", 4092)), u.as("\xff"), u.inRole("ada", "\xff")} {
			u.want(errOf(c.post.Call(ctx, u, clubID, "hi")), permanent, "the identity")
			consume(c.count.Watch(ctx, u, clubID, none{})).wantEnd(u, entity.ErrBadCall)
		}
	})
}

func TestListDeleteAndProjectionsAreUnguarded(t *testing.T) {
	c, projected := newClub(), make(chan string, 1)
	projection := entity.NewProjection("audit").Handle(entity.OnEvent(c.hidden, func(_ *entity.Attempt, r entity.Record[string]) error {
		projected <- r.Value
		return nil
	}))
	onJournal(t, append(c.guarded(), projection), func(_ *shard, u *user) {
		u.must(c.try(u, clubID, func(t *turn) { t.State.Balance++; c.hidden.Emit(t, "secret") }))
		advance(5 * time.Second)
		equal(u, "projected events", len(projected), 1)
		equal(u, "ids", fmt.Sprint(listIDs(u, c.kind)), "[chess]")
		u.must(errors.Join(c.kind.Delete(u.Context(), u, clubID), c.kind.EraseHistory(u.Context(), u, clubID)))
		c.wantCount(u, 0)
	})
}

func TestHostRefusesMistakesInGuards(t *testing.T) {
	c := newClub()
	for want, guard := range map[string]entity.Handler{
		"the guard is nil":                    c.kind.Allow(nil, c.unlisted),
		"journal.post is listed twice":        c.kind.Allow(admitAll, c.post),
		"journal.wrote is listed twice":       c.kind.Allow(admitAll, c.wrote),
		"account.add belongs to another kind": c.kind.Allow(admitAll, add),
		"an operation is not declared":        c.kind.Allow(admitAll, nil, entity.Event[int, account]{}, entity.Command[int, account]{}),
	} {
		if err := entity.Host(new(backend), append(c.guarded(), guard)...).Install(nil); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestNodeWithoutTheKindWithholdsItsHistory(t *testing.T) {
	onClub(t, func(s *shard, u *user, c *club) {
		c.write(u, clubID, "secret")
		s.restart(0, program()...)
		history := consume(c.kind.History(u.Context(), u, clubID))
		history.want(u, "")
		history.wantEnd(u, entity.ErrPermanent)
	})
}
