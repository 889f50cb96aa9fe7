package entity_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote"
)

// consumer reads a sequence in the background.
type consumer struct {
	mu     sync.Mutex
	values []string
	err    error
	ended  bool
}

func consume[V any](seq iter.Seq2[V, error]) *consumer {
	c := new(consumer)
	locked := func(f func()) { c.mu.Lock(); defer c.mu.Unlock(); f() }
	background(func() error {
		defer locked(func() { c.ended = true })
		for v, err := range seq {
			text := fmt.Sprint(v)
			if r, ok := any(v).(entity.Record[any]); ok {
				text = fmt.Sprint(r.Value)
			}
			locked(func() {
				if c.err = err; err == nil {
					c.values = append(c.values, text)
				}
			})
		}
		return nil
	})
	return c
}

// want checks all values so far, without letting time pass.
func (c *consumer) want(t testing.TB, values string) {
	t.Helper()
	advance(0)
	c.mu.Lock()
	defer c.mu.Unlock()
	equal(t, fmt.Sprintf("values (error %v)", c.err), strings.Join(c.values, " "), values)
}

func (c *consumer) wantEnd(t testing.TB, err error) {
	t.Helper()
	advance(0)
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.ended || !errors.Is(c.err, err) {
		t.Errorf("got ended=%v with %v, want an end with %v", c.ended, c.err, err)
	}
}

func (c *club) watch(u *user, subject string) *consumer {
	return consume(c.count.Watch(u.as(subject), u, clubID, none{}))
}

func (c *club) follow(u *user, subject string, after entity.Cursor) *consumer {
	return consume(c.kind.Follow(u.as(subject), u, clubID, after))
}

func TestWatchYieldsCurrentAndThenDifferentResults(t *testing.T) {
	onClub(t, func(_ *shard, u *user, c *club) {
		w := c.watch(u, "ada")
		w.want(u, "0")
		c.write(u, clubID)
		w.want(u, "0 1")
		c.ban(u, "bob")
		c.write(u, "other")
		advance(5 * time.Minute)
		w.want(u, "0 1")
		u.must(c.try(u, clubID, func(t *turn) { c.unlisted.After(t, "timer", time.Second, none{}) }))
		advance(time.Second)
		w.want(u, "0 1 2")
		u.must(c.kind.Delete(u.Context(), u, clubID))
		w.want(u, "0 1 2 0")
	})
}

func TestLiveReadsSeeOnlyCommittedChanges(t *testing.T) {
	onClub(t, func(s *shard, u *user, c *club) {
		w, f := c.watch(u, "ada"), c.follow(u, "ada", "")
		s.pauseCommits()
		ada := entity.WithIdentity(u.soon(), entity.Identity{Subject: "ada"})
		u.want(errOf(c.post.Call(ada, u, clubID, "lost")), unknown, "")
		s.move()
		advance(time.Second)
		w.want(u, "0")
		c.write(u, clubID, "kept")
		w.want(u, "0 1")
		f.want(u, "kept")
	})
}

func TestWaitEndsWithItsConditionOrContext(t *testing.T) {
	onShard(t, func(s *shard) {
		rich := func(a account) bool { return a.Balance >= 2 }
		_, err := get.Wait(s.within(2*time.Minute), s, "ada", none{}, rich)
		s.want(err, retryable, "deadline")
		equal(s, "the context's error matches", errors.Is(err, context.DeadlineExceeded), true)
		s.want(errOf(get.Wait(s.Context(), s, "", none{}, rich)), permanent, "entity id")
		s.do("ada", func(t *turn) {
			s.want(errOf(get.Wait(t, s, "bob", none{}, rich)), permanent, "must not make calls")
			add.Every(t, "pay", time.Minute, 1)
		})
		a, err := get.Wait(s.Context(), s, "ada", none{}, rich)
		s.must(err)
		equal(s, "balance", a.Balance, 2)
	})
}

func TestWatchSurvivesLostMessages(t *testing.T) {
	onClub(t, func(s *shard, u *user, c *club) {
		w := c.watch(u, "ada")
		lost := stall[*durablepb.Call](s, 2)
		<-lost
		<-lost
		c.write(u, clubID)
		advance(2 * time.Second)
		w.want(u, "0 1")
	})
}

func TestWatchOfQueryThatOutlastsHeldReads(t *testing.T) {
	j := newJournal()
	slow := entity.NewQuery[none, int](j.kind, "slow")
	onJournal(t, j.with(slow.HandleView(func(v *entity.View[account], _ none) (int, error) {
		select {
		case <-time.After(20 * time.Second):
		case <-v.Done():
		}
		return v.State.Balance, nil
	})), func(_ *shard, u *user) {
		for want := range 2 {
			u.must(errOf(slow.Wait(u.within(10*time.Minute), u, "ada", none{}, func(n int) bool { return n == want })))
			j.write(u, "ada")
		}
	})
}

func TestLiveReadsContinueThroughEveryCrash(t *testing.T) {
	c := newClub()
	entitytest.RunWithCrashes(t, c.guarded, func(k *entitytest.Kit) {
		u := &user{k, k}
		w, f := c.watch(u, "ada"), c.follow(u, "ada", "")
		c.write(u, clubID, "a", "b")
		k.Advance(time.Second)
		k.Crash(90 * time.Second)
		c.write(u, clubID, "c")
		k.Advance(2 * time.Second)
		w.want(k, "0 1 2")
		f.want(k, "a b c")
	})
}

func TestClientReadsLiveWhilePrimaryIsKilled(t *testing.T) {
	c := newClub()
	onCluster(t, 3, func(int) clusterd.Config { return hostOn(new(store.Memory), c.guarded()) }, func(nodes *cluster) {
		listener, dial := nodes.ClientNetwork("client:1") // in memory
		nodes.must(listener.Close())
		outside, err := client.Connect(nodes.Context(), client.Config{Name: "test", Nodes: []string{nodes.Address(1)}, Transport: remote.Config{Dial: dial}})
		nodes.must(err)
		defer outside.Close()
		u, primary := &user{nodes.T, outside}, nodes.primaryOf(clubID)
		c.write(u, clubID, "a")
		w, f, local := c.watch(u, "ada"), c.follow(u, "ada", ""), c.watch(&user{nodes.T, nodes.Node(primary)}, "ada")
		advance(time.Second)
		nodes.Kill(primary)
		c.write(u, clubID, "b")
		advance(6 * time.Second)
		w.want(u, "1 2")
		f.want(u, "a b")
		local.wantEnd(u, entity.ErrRetryable)
		outside.Close()
		advance(time.Second)
		f.wantEnd(u, entity.ErrRetryable)
	})
}

func TestStalledReadersHoldNothing(t *testing.T) {
	onClub(t, func(s *shard, u *user, c *club) {
		c.write(u, clubID, "0")
		nextCount, stopWatch := iter.Pull2(c.count.Watch(u.as("ada"), u, clubID, none{}))
		defer stopWatch()
		nextEvent, stopFollow := iter.Pull2(c.kind.Follow(u.as("ada"), u, clubID, ""))
		defer stopFollow()
		nextCount()
		nextEvent()
		began, checks := time.Now(), c.checks.Load()
		for _, text := range numbers(10)[1:] {
			c.write(u, clubID, text)
		}
		equal(u, "delay of the turns", time.Since(began), 0)
		equal(u, "evaluations and held reads", c.checks.Load()-checks+s.rt.TypedStats().HeldReads, 0)
		count, _, _ := nextCount()
		event, _, _ := nextEvent()
		equal(u, "next count and event", fmt.Sprint(count, " ", event.Value), "10 1")
	})
}

func TestDenialEndsLiveReads(t *testing.T) {
	onClub(t, func(_ *shard, u *user, c *club) {
		c.follow(u, "", "").wantEnd(u, errDenied)
		w, f, other := c.watch(u, "ada"), c.follow(u, "ada", ""), c.follow(u, "bob", "")
		u.must(c.try(u, clubID, func(t *turn) {
			*t.State = account{Balance: 1, Notes: []string{"ada"}}
			c.wrote.Emit(t, "secret")
		}))
		w.want(u, "0")
		w.wantEnd(u, errDenied)
		f.want(u, "")
		f.wantEnd(u, errDenied)
		other.want(u, "secret")
	})
}

func TestGuardOfIdleReaderRunsEveryHalfMinute(t *testing.T) {
	c := newClub()
	var expired atomic.Bool
	onJournal(t, append(c.unguarded(), c.kind.Allow(func(*entity.View[account]) error {
		if expired.Load() {
			return errDenied
		}
		return nil
	}, c.count)), func(_ *shard, u *user) {
		w := c.watch(u, "ada")
		expired.Store(true)
		advance(30 * time.Second)
		w.wantEnd(u, errDenied)
	})
}

func TestEqualReadsWithEqualIdentitiesShareEvaluation(t *testing.T) {
	onClub(t, func(_ *shard, u *user, c *club) {
		var watchers, followers []*consumer
		for i := range 20 {
			watchers = append(watchers, c.watch(u, fmt.Sprint(i%2)))
			followers = append(followers, c.follow(u, fmt.Sprint(i%2), ""))
		}
		before := c.checks.Load()
		c.write(u, clubID, "a")
		advance(20 * time.Second)
		for i := range watchers {
			watchers[i].want(u, "0 1")
			followers[i].want(u, "a")
		}
		equal(u, "evaluations", c.checks.Load()-before, 4)
	})
}

func TestReadsWithDifferentClaimsOrRequestsShareNothing(t *testing.T) {
	j := newJournal()
	echo := entity.NewQuery[string, string](j.kind, "echo")
	onJournal(t, j.with(echo.HandleView(func(v *entity.View[account], text string) (string, error) {
		return fmt.Sprint(entity.IdentityOf(v).Claims["role"], text, v.State.Balance), nil
	})), func(_ *shard, u *user) {
		watchers := map[string]*consumer{}
		for _, name := range []string{"ax", "ay", "bx"} {
			watchers[name] = consume(echo.Watch(u.inRole("ada", name[:1]), u, clubID, name[1:]))
		}
		j.write(u, clubID)
		for name, w := range watchers {
			w.want(u, name+"0 "+name+"1")
		}
	})
}

func TestHeldReadsHaveTheirOwnLimit(t *testing.T) {
	c := newClub()
	onShardWith(t, entity.Config{MaxHeldReads: 2, MaxHandlers: 1}, c.unguarded(), func(s *shard) {
		u := &s.user
		w := c.watch(u, "ada")
		consume(c.count.Watch(u.within(time.Second), u, clubID, none{}))
		stats := s.rt.TypedStats()
		equal(u, "held reads, handlers and queued bytes", fmt.Sprint(stats.HeldReads, stats.Handlers, stats.QueuedBytes), "2 0 0")
		u.want(errOf(c.count.Wait(u.soon(), u, clubID, none{}, func(int) bool { return false })), retryable, "too many live reads")
		c.wantCount(u, 0)
		late := c.watch(u, "bob")
		advance(5 * time.Second)
		c.write(u, clubID)
		w.want(u, "0 1")
		late.want(u, "0 1")
	})
}

func TestWatchersDoNotDelayExpiry(t *testing.T) {
	c := newClub(entity.ExpireAfter(time.Minute))
	onJournal(t, c.guarded(), func(_ *shard, u *user) {
		c.write(u, clubID, "a")
		w, f := c.watch(u, "ada"), c.follow(u, "ada", "")
		advance(65 * time.Second)
		w.want(u, "1 0")
		f.wantEnd(u, entity.ErrGap)
	})
}

func TestChangesOfItemsReachWatchersAndGuards(t *testing.T) {
	j := newJournal()
	roles, role := entity.NewMap[string, string](j.kind, "roles"), entity.NewQuery[none, string](j.kind, "role")
	roleOf := func(v *entity.View[account], _ none) (string, error) {
		if name, ok := roles.Get(v, entity.IdentityOf(v).Subject); ok {
			return name, nil
		}
		return "", errDenied
	}
	size := entity.NewQuery[none, int](j.kind, "size")
	entitytest.Run(t, j.with(
		role.HandleView(roleOf), size.HandleView(func(v *entity.View[account], _ none) (int, error) { return roles.Len(v), nil }),
		j.kind.Allow(admitAll, j.run, role), j.kind.Allow(func(v *entity.View[account]) error { return errOf(roleOf(v, none{})) }, size),
	), func(k *entitytest.Kit) {
		u := &user{k, k}
		u.must(j.try(u, clubID, func(t *turn) { roles.Put(t, "ada", "guest") }))
		names, sizes := consume(role.Watch(u.as("ada"), u, clubID, none{})), consume(size.Watch(u.as("ada"), u, clubID, none{}))
		u.must(j.try(u, clubID, func(t *turn) { roles.Put(t, "ada", "admin") }))
		names.want(k, "guest admin")
		u.must(j.try(u, clubID, func(t *turn) { roles.Delete(t, "ada") }))
		sizes.want(k, "1")
		sizes.wantEnd(k, errDenied)
	})
}

func TestManyLargeResultsDoNotOverflowSendQueue(t *testing.T) {
	c, text := newClub(), strings.Repeat("x", 64<<10)
	onCluster(t, 2, func(int) clusterd.Config {
		cfg := hostOn(new(store.Memory), c.guarded())
		cfg.Transport.QueueBytes = 5 << 20
		return cfg
	}, func(nodes *cluster) {
		primary := nodes.primaryOf(clubID)
		u := &user{nodes.T, nodes.Node(3 - primary)}
		var followers []*consumer
		for range 100 {
			followers = append(followers, c.follow(u, "ada", ""))
		}
		nodes.Slow(primary, 3-primary, 10*time.Millisecond)
		advance(time.Second)
		c.write(u, clubID, text)
		advance(3 * time.Second)
		equal(u, "dropped messages", nodes.Node(primary).TransportStats().Overflow, 0)
		for _, f := range followers {
			f.want(u, text)
		}
	})
}
