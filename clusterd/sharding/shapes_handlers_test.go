package sharding_test

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding"
)

// This file has the faulty handlers and the overload of TestRandomizedScenarios.

// A negative message makes a meter misbehave.
const (
	slowHandler = -1 - iota
	slowStopped
	slowWork
	panics
	fails
	hangs // for longer than a leave may take
)

const (
	slowTime = 6 * time.Second // long enough for a slot to be reopened
	hangTime = 25 * time.Second
	stopTime = 1200 * time.Millisecond // long enough for a slot to stall
)

func (e *meter) misbehave(c *actor.Context[*number], fault int64) error {
	s := e.s
	s.update(e.name, func(b *book) { b.mayForget = b.mayForget || fault <= panics; b.faults++ })
	defer s.update(e.name, func(b *book) { b.faults-- })
	switch fault {
	case slowHandler:
		time.Sleep(slowTime >> (e.count % 3))
	case slowStopped:
		e.stopDelay = stopTime
	case slowWork:
		s.update(e.name, func(b *book) { b.work[c.System().Address()]++ })
		at := c.System().Address()
		actor.Go(c, func(ctx context.Context) (int, error) {
			ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
			defer cancel()
			<-ctx.Done()
			time.Sleep(stopTime)
			s.update(e.name, func(b *book) { b.work[at]-- })
			return 0, nil
		}, func(int, error) *number { return c.None() })
	case panics:
		panic("on purpose")
	case fails:
		return errors.New("failed on purpose")
	case hangs:
		time.Sleep(hangTime)
	}
	return nil
}

func (s *shape) update(name string, f func(*book)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f(s.book(name))
}

// checkPredecessor checks that in a planned move an entity starts only after its last run and that
// run's background work have ended, or their node has been removed. Callers hold s.mu.
func (s *shape) checkPredecessor(name, at string, b *book) {
	if s.rough || b.node == nil || !b.node.MayAct() {
		return
	}
	if former := b.node.System().Address(); b.at != "" || former != at && b.work[former] > 0 {
		s.T.Errorf("%s starts on %s while it still runs on %s: %+v", name, at, former, b)
	}
}

// disturb sends faults, bursts of tells and bursts of asks until ctx ends.
func (s *shape) disturb(ctx context.Context, rnd *rand.Rand) {
	var asks sync.WaitGroup
	defer asks.Wait()
	for ; ctx.Err() == nil; time.Sleep(250 * time.Millisecond) {
		kind := kinds[rnd.IntN(len(kinds))]
		id := s.ids(kind)[rnd.IntN(len(s.ids(kind)))]
		s.mu.Lock()
		sys := s.running[slices.Sorted(maps.Keys(s.running))[rnd.IntN(len(s.running))]]
		busy := s.book(kind+"/"+id).faults > 0
		s.mu.Unlock()
		to := s.kind(kind).Ref(sys, id)
		switch what := rnd.IntN(16); {
		case what == 0:
			s.askBurst(&asks, s.boundedKind().Ref(sys, id), rnd)
		case busy:
		case what == 1:
			const burst = 1000 // about two seconds of work
			s.update(kind+"/"+id, func(b *book) { b.sent += burst })
			for range burst {
				to.Tell(wrapperspb.Int64(1))
			}
		case what == 2 && !s.rough: // a removed node with a hung handler ends instead of rejoining
			to.Tell(wrapperspb.Int64(hangs))
		case what < 5:
			to.Tell(wrapperspb.Int64(panics - rnd.Int64N(2)))
		default:
			to.Tell(wrapperspb.Int64(slowHandler - rnd.Int64N(3)))
		}
	}
}

// awaitHandlers waits until no entity has misbehaved or handled a message for a while.
func (s *shape) awaitHandlers() {
	for last := int64(-1); ; time.Sleep(5 * time.Second) {
		var got, faults int64
		s.mu.Lock()
		for _, b := range s.books {
			got, faults = got+b.got, faults+b.faults
		}
		s.mu.Unlock()
		if got == last && faults == 0 {
			return
		}
		last = got
	}
}

// boundedAsk is an ask to the kind with MaxQueue. Its message is its index.
type boundedAsk struct {
	deadline time.Time
	patient  bool // it cannot expire
	handled  []time.Time
	err      error
}

const shapeMaxQueue = 20

func (s *shape) boundedKind() actor.Kind[*number] {
	return actor.NewKind("bounded", func(string) actor.Behavior[*number] {
		return actor.Func(func(c *actor.Context[*number], m *number) error {
			s.mu.Lock()
			s.asks[m.Value].handled = append(s.asks[m.Value].handled, time.Now())
			s.mu.Unlock()
			time.Sleep(200 * time.Millisecond)
			c.Reply(m)
			return nil
		})()
	})
}

func (s *shape) askBurst(wg *sync.WaitGroup, to actor.Ref[*number], rnd *rand.Rand) {
	for range 2 * shapeMaxQueue {
		timeout := []time.Duration{500 * time.Millisecond, 30 * time.Second}[rnd.IntN(2)]
		a := &boundedAsk{deadline: time.Now().Add(timeout), patient: timeout > time.Second}
		s.mu.Lock()
		m := wrapperspb.Int64(int64(len(s.asks)))
		s.asks = append(s.asks, a)
		s.mu.Unlock()
		reply := actor.AskFuture[*number](s.T.Context(), to.With(m).Within(timeout))
		wg.Go(func() { _, a.err = reply.Result() })
	}
}

// checkAsks runs after all asks have ended.
func (s *shape) checkAsks() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, a := range s.asks {
		switch n, refused := len(a.handled), errors.Is(a.err, sharding.ErrFull); {
		case n > 1 || n == 1 && refused || n == 0 && a.err == nil:
			s.T.Errorf("ask %d ended with %v and was handled %d times", i, a.err, n)
		case s.rough:
		case n == 1 && a.handled[0].Sub(a.deadline) > 200*time.Millisecond:
			s.T.Errorf("ask %d was handled %v after its deadline", i, a.handled[0].Sub(a.deadline))
		case n == 0 && a.patient && !refused:
			s.T.Errorf("ask %d was neither handled nor refused: %v", i, a.err)
		}
	}
}
