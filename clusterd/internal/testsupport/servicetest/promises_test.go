package servicetest

// These tests pin what the manual says about moves and about the order of messages.

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/remote"
)

// nextToMove returns n IDs that the next join will take from a node.
func nextToMove(k *clustertest.Kit, node int, kind string, n int) (ids []string) {
	joiner := slots.Member{Node: slots.Node(fmt.Sprintf("n%d:1", k.Len()+1))}
	moves := sharding.Preview(k.Node(node), kind, sharding.Change{Join: []slots.Member{joiner}})
	for i := 0; len(ids) < n; i++ {
		id := fmt.Sprint("user", i)
		slot := uint64(slots.Of(id))
		if slices.ContainsFunc(moves, func(m slots.Movement) bool {
			return string(m.From) == k.Address(node) && m.First <= slot && slot <= m.Last
		}) {
			ids = append(ids, id)
		}
	}
	return ids
}

// parent forwards all messages to a child, which it spawns on each node.
type parent struct {
	sharding.Movable[struct{}]
	child actor.Ref[string]
}

func (p *parent) Started(c *actor.Context[string]) (err error) {
	p.child, err = actor.Spawn(c, "", func() actor.Behavior[string] { return new(child) })
	return err
}

func (p *parent) Receive(c *actor.Context[string], _ string) error {
	c.Forward(p.child)
	return nil
}

// child replies with the number of its messages, but keeps the caller of "wait" until it stops.
type child struct {
	count   int
	waiting actor.Replier
}

func (b *child) Receive(c *actor.Context[string], m string) error {
	if b.count++; m == "wait" {
		b.waiting = c.Replier()
	} else {
		c.Reply(b.count)
	}
	return nil
}

func (b *child) Stopped(*actor.Context[string], error) { b.waiting.Fail(errors.New("moved")) }

func TestChildrenDoNotMove(t *testing.T) {
	parents := actor.NewKind("parent", func(string) actor.Behavior[string] { return new(parent) })
	clustertest.Run(t, 2, new(warnings).nodes(sharding.Host(parents)), func(k *clustertest.Kit) {
		time.Sleep(time.Second)
		ref := parents.Ref(k.Node(1).System(), nextToMove(k, 2, "parent", 1)[0])
		waiting := actor.AskFuture[int](k.T.Context(), ref.With("wait").Within(time.Minute))
		before := mustAsk[int](k, ref, "count")
		k.Add()
		if _, err := waiting.Result(); !errors.As(err, new(*actor.Failure)) {
			k.T.Errorf("the ask that the child kept returned %v, want its failure from Stopped", err)
		}
		if after := mustAsk[int](k, ref, "count"); before != 2 || after != 1 {
			k.T.Errorf("the child counted %d before the move and %d after it, want 2 and 1", before, after)
		}
	})
}

func TestAsksThatWaitBrieflyForBackgroundWorkOutliveAMove(t *testing.T) {
	const latency = 50 * time.Millisecond
	var prices actor.Kind[int]
	for name, quote := range map[string]func(*actor.Context[int], actor.Replier){
		"blocking": func(_ *actor.Context[int], caller actor.Replier) { time.Sleep(latency); caller.Reply(1) },
		"Go": func(c *actor.Context[int], caller actor.Replier) {
			query := func(context.Context) (int, error) { time.Sleep(latency); return 1, nil }
			actor.Go(c, query, func(n int, _ error) int { caller.Reply(n); return c.None() })
		},
		"AskThen": func(c *actor.Context[int], caller actor.Replier) {
			price := prices.Ref(c.System(), c.Self().PID().Id).With(0)
			actor.AskThen(c, price, 5*time.Second, func(n int, _ error) int { caller.Reply(n); return c.None() })
		},
	} {
		t.Run(name, func(t *testing.T) {
			prices = statefulKind("price", func(c *actor.Context[int], _ *int, _ int) { time.Sleep(latency); c.Reply(1) })
			carts := statefulKind("cart", func(c *actor.Context[int], _ *int, _ int) { quote(c, c.Replier()) })
			clustertest.Run(t, 3, new(warnings).nodes(sharding.Host(carts), sharding.Host(prices)), func(k *clustertest.Kit) {
				time.Sleep(time.Second)
				var callers sync.WaitGroup
				callers.Go(func() { time.Sleep(100 * time.Millisecond); closeNode(k, 2) })
				for id := range 300 {
					request := carts.Ref(k.Node(1).System(), fmt.Sprint(id)).With(0).Within(5 * time.Second)
					callers.Go(func() {
						if price, err := actor.Ask[int](k.T.Context(), request); price != 1 || err != nil {
							k.T.Errorf("got %d and %v, want 1", price, err)
						}
					})
					time.Sleep(time.Millisecond)
				}
				callers.Wait()
			})
		})
	}
}

// export asks for a series of pages, which an empty one ends.
type export struct{ To actor.Ref[[]byte] }

var _ = remote.RegisterType[export]("servicetest.export")

func TestReplyToACallerOutsideActorsMayOvertakeTells(t *testing.T) {
	const pages = 3
	clustertest.Run(t, 2, nil, func(k *clustertest.Kit) {
		source := spawnFor(k, 2, 1, "", func(c *actor.Context[export], m export) {
			for range pages {
				m.To.Tell(make([]byte, 1<<20))
			}
			m.To.Tell([]byte{})
			c.Reply(true)
		})
		var received, atEnd atomic.Int32
		sink := spawnFor(k, 1, 1, "", func(_ *actor.Context[[]byte], page []byte) {
			if len(page) == 0 {
				atEnd.Store(received.Load())
			}
			received.Add(1)
		})
		k.Slow(1, 2, time.Millisecond)
		mustAsk[bool](k, source, export{sink})
		atReply := received.Load()
		if time.Sleep(time.Second); atReply >= pages || atEnd.Load() != pages {
			k.T.Errorf("the reply came after %d pages and the last tell after %d, want fewer than %d and all", atReply, atEnd.Load(), pages)
		}
	})
}

// session tells the profile with its ID when it stops, and when it starts again.
type session struct {
	sharding.Movable[bool] // it has run before
	id                     string
}

func (s *session) Started(c *actor.Context[string]) error {
	if s.State {
		actor.EntityRef[string](c.System(), "profile", s.id).Tell("online")
	}
	s.State = true
	return nil
}

func (s *session) Stopped(c *actor.Context[string], _ error) {
	actor.EntityRef[string](c.System(), "profile", s.id).Tell("offline")
}

func (s *session) Receive(c *actor.Context[string], _ string) error { c.Reply(true); return nil }

var (
	sessions = actor.NewKind("session", func(id string) actor.Behavior[string] { return &session{id: id} })
	profiles = statefulKind("profile", func(c *actor.Context[string], history *string, m string) {
		if m == "" {
			c.Reply(*history)
		} else if m[0] != ' ' { // padding only fills the link
			*history += m + " "
		}
	})
)

// checkProfiles checks that all messages have arrived once and in order.
func checkProfiles(k *clustertest.Kit, ids []string) {
	time.Sleep(10 * time.Second)
	for _, id := range ids {
		if got, want := mustAsk[string](k, profiles.Ref(k.Node(1).System(), id), ""), "offline online "; got != want {
			k.T.Errorf("profile %s got %q, want %q", id, got, want)
		}
	}
}

func TestConsecutiveMovesKeepTheOrder(t *testing.T) {
	for _, pause := range []time.Duration{time.Second, 5500 * time.Millisecond} { // from the start of the first join
		clustertest.Run(t, 3, new(warnings).nodes(sharding.Host(sessions), sharding.Host(profiles)), func(k *clustertest.Kit) {
			join := func() {
				for joiner, other := k.Begin(), 1; other < joiner; other++ {
					k.Slow(joiner, other, time.Millisecond)
				}
			}
			time.Sleep(10 * time.Second)
			join()
			time.Sleep(pause)
			ids := nextToMove(k, 4, "session", 40)
			for _, id := range ids {
				mustAsk[bool](k, sessions.Ref(k.Node(1).System(), id), "hello")
			}
			join()
			checkProfiles(k, ids)
		})
	}
}

// The link carries about 1.3 MB a second.
func TestMovingSenderWaitsForALargeMessage(t *testing.T) {
	for _, backlog := range []int{2 << 20, 3 << 20} {
		clustertest.Run(t, 3, func(i int) clusterd.Config {
			if i == 1 {
				return new(warnings).nodes(sharding.Host(profiles))(i)
			}
			return new(warnings).nodes(sharding.Host(sessions))(i)
		}, func(k *clustertest.Kit) {
			k.Slow(1, 3, 50*time.Millisecond)
			time.Sleep(10 * time.Second)
			sys, ids := k.Node(3).System(), idsOn(k, 3, "session", 1)
			mustAsk[bool](k, sessions.Ref(sys, ids[0]), "hello")
			profiles.Ref(sys, ids[0]).Tell(strings.Repeat(" ", backlog))
			closeNode(k, 3)
			checkProfiles(k, ids)
		})
	}
}

// follow adds a viewer to a feed. With the zero ref, it only asks for their number.
type follow struct{ Viewer actor.Ref[int] }

var _ = remote.RegisterType[follow]("servicetest.follow")

// feed keeps its viewers under the text that their refs had on their arrival.
type feed struct {
	sharding.Movable[map[string]actor.Ref[int]]
	changedText *atomic.Bool
}

func (f *feed) Started(c *actor.Context[follow]) error {
	for text, viewer := range f.State {
		f.changedText.Store(viewer.String() != text)
		c.Watch(viewer)
	}
	return nil
}

func (f *feed) Terminated(_ *actor.Context[follow], who actor.Gone) error {
	maps.DeleteFunc(f.State, func(_ string, viewer actor.Ref[int]) bool { return viewer.String() == who.Ref })
	return nil
}

func (f *feed) Receive(c *actor.Context[follow], m follow) error {
	if !m.Viewer.IsZero() {
		f.State = map[string]actor.Ref[int]{m.Viewer.String(): m.Viewer}
	}
	c.Reply(len(f.State))
	return nil
}

func TestRefToAClientChangesItsTextInAMoveButStillMatches(t *testing.T) {
	var changedText atomic.Bool
	feeds := actor.NewKind("feed", func(string) actor.Behavior[follow] { return &feed{changedText: &changedText} })
	clustertest.Run(t, 2, new(warnings).nodes(sharding.Host(feeds)), func(k *clustertest.Kit) {
		time.Sleep(time.Second)
		c := connectTo(k, 1)
		defer c.Close()
		viewer, _ := actor.Spawn(c.System(), "", actor.Func(func(*actor.Context[int], int) error { return nil }))
		ref := feeds.Ref(c.System(), nextToMove(k, 1, "feed", 1)[0])
		mustAsk[int](k, ref, follow{viewer})
		k.Add()
		time.Sleep(time.Second)
		if err := actor.Stop(k.T.Context(), viewer); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(time.Second)
		if viewers := mustAsk[int](k, ref, follow{}); viewers != 0 || !changedText.Load() {
			k.T.Errorf("the feed has %d viewers, and the text has changed: %v; want 0 and true", viewers, changedText.Load())
		}
	})
}
