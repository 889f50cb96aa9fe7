package banktest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/testsupport/bank"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
)

// This file has the faults of the application that runs beside the bank.

var applicationFaults = []func(*scenario){(*scenario).runFatalWork, (*scenario).rollBack, (*scenario).hang, (*scenario).overload}

// application is what a scenario shares with its handlers.
type application struct {
	canary        int // the node that runs the newer program, or 0
	hanging, slow atomic.Bool
	accountsHang  time.Time     // until when hung calls may hold accounts
	accountsPause time.Duration // for how long suspects may hold accounts after a takeover
	delays, beats atomic.Int64
	stoppedTasks  atomic.Int64
	crashes       chan int // the nodes whose process is to die
	ended         chan struct{}
}

type (
	none           = entity.None
	side           struct{ Armed bool }
	sideTurn       = entity.Context[side]
	address        struct{ Visits int } // each visit sets one bit
	addressV2      struct{ Visits, Zip int }
	profile[A any] struct{ Address A }
)

var (
	sides        = entity.Define[side]("side")
	startBeating = entity.NewCommand[none](sides, "start-beating")
	beat         = entity.NewCommand[none](sides, "beat")
	arm          = entity.NewCommand[int](sides, "arm")
	fatalTurn    = entity.NewCommand[none](sides, "fatal-turn")
	fatalTask    = entity.NewTask[bool, none](sides, "fatal-task") // with false, its outcome is fatal instead

	profilesV2 = entity.Define[profile[addressV2]]("profile")
	visit      = entity.NewCommand[int](entity.Define[profile[address]]("profile"), "visit")
	visitV2    = entity.NewCommand[int](profilesV2, "visit")
)

var fatalWork = []func(*sideTurn){
	func(c *sideTurn) { fatalTask.Start(c, "", true) },
	func(c *sideTurn) { fatalTask.Start(c, "", false) },
	func(c *sideTurn) { fatalTurn.At(c, "fatal", time.Time{}, none{}) },
	func(c *sideTurn) { fatalTurn.Send(c, "victim", none{}) },
}

func (s *scenario) program(node int) []entity.Handler {
	die := func(ctx context.Context) error {
		select {
		case s.crashes <- node:
			<-ctx.Done()
		case <-ctx.Done():
		}
		return ctx.Err()
	}
	visitor := visit.Handle(func(c *entity.Context[profile[address]], bit int) error { c.State.Address.Visits |= bit; return nil })
	if node == s.canary {
		visitor = visitV2.Handle(func(c *entity.Context[profile[addressV2]], bit int) error { c.State.Address.Zip |= bit; return nil })
	}
	handlers := append(shortKeyBank.Handlers(bank.Hooks{BeforeWork: s.delay, BeforeView: dawdle}), bank.CardHandlers()...)
	return append(handlers, visitor,
		startBeating.Handle(func(c *sideTurn, _ none) error { beat.Every(c, "beat", 3*time.Second, none{}); return nil }),
		beat.Handle(func(*sideTurn, none) error { s.beats.Add(1); return nil }),
		arm.Handle(func(c *sideTurn, i int) error {
			if !c.State.Armed {
				fatalWork[i](c)
			}
			c.State.Armed = true
			return nil
		}),
		fatalTurn.Handle(func(c *sideTurn, _ none) error { return die(c) }),
		fatalTask.Handle(func(a *entity.Attempt, fatal bool) (none, error) {
			if fatal {
				return none{}, die(a)
			}
			return none{}, nil
		}, func(c *sideTurn, fatal bool, _ none, _ error) error {
			if !fatal {
				return die(c)
			}
			s.stoppedTasks.Add(1)
			return nil
		}),
	)
}

func (a *application) delay(ctx context.Context, t bank.Transfer) {
	switch {
	case a.hanging.Load() && a.delays.Add(1)%3 == 0:
		<-a.ended
	case a.slow.Load():
		time.Sleep(50 * time.Millisecond)
	default:
		dawdle(ctx, t)
	}
}

// dawdle makes some handlers slow.
func dawdle(ctx context.Context, t bank.Transfer) {
	if t.Cents%16 == 0 {
		select {
		case <-ctx.Done():
		case <-time.After(time.Duration(t.Cents) * 25 * time.Millisecond):
		}
	}
}

// runFatalWork kills and restarts each process that runs one piece of work, until that is stopped.
func (s *scenario) runFatalWork() {
	const maxDeaths = 10 // a move during a crash can lose its count
	s.accountsPause = suspectPause
	work := s.rnd.IntN(len(fatalWork))
	var arming sync.WaitGroup // the work may begin before its caller has a reply
	defer arming.Wait()
	arming.Go(func() {
		if err := s.insist(func(ctx context.Context) error { return arm.Call(ctx, s.caller(0), "hazard", work) }); err != nil {
			s.T.Error(err)
		}
	})
	for began, deaths := time.Now(), 0; deaths <= maxDeaths && time.Since(began) < 5*time.Minute; {
		select {
		case node := <-s.crashes:
			deaths++
			s.crash(node)
			time.Sleep(time.Duration(s.rnd.IntN(1500)) * time.Millisecond)
			s.restart(node)
			s.Settle()
		case <-time.After(time.Second):
			if s.stoppedTasks.Load() > 0 || s.discardFatalWork() {
				s.T.Log("deaths:", deaths)
				return
			}
		}
	}
	s.T.Fatal("the fatal work was not stopped")
}

// discardFatalWork reports whether there was any.
func (s *scenario) discardFatalWork() (found bool) {
	s.must(s.insist(func(ctx context.Context) error {
		for p, err := range entity.Parked(ctx, s.Node(1)) {
			if err != nil {
				return err
			}
			if p.Kind != "side" {
				s.T.Fatalf("innocent work is parked: %+v", p)
			}
			found = true
			return p.Discard(ctx, s.Node(1))
		}
		return nil
	}))
	return found
}

// hang makes some handlers and attempts ignore their context for good.
func (s *scenario) hang() {
	s.logf("handlers hang")
	s.hanging.Store(true)
	time.Sleep(2 * time.Second)
	s.hanging.Store(false)
	s.accountsHang = time.Now().Add(progressBound)
}

// overload offers the accounts several times their capacity.
func (s *scenario) overload() {
	s.logf("the accounts are overloaded")
	s.slow.Store(true)
	defer s.slow.Store(false)
	var calls sync.WaitGroup
	for i := range 300 {
		rnd := rand.New(rand.NewPCG(s.rnd.Uint64(), 0))
		calls.Go(func() { s.transfer(rnd, s.caller(i%len(s.systems)), fmt.Sprint("burst.", i)) })
		time.Sleep(2 * time.Millisecond)
	}
	calls.Wait()
}

// rollBack lets one node store a new nested field, and then returns it to the older program.
func (s *scenario) rollBack() {
	const profiles = 4
	node := s.anyNode()
	for round, canary := range []int{node, 0} {
		s.canary = canary
		s.leave(node)
		s.restart(node)
		s.Settle()
		s.Eventually("the node is healthy", func() bool { return s.Node(node).Healthy() == nil })
		for i := range profiles {
			ctx, cancel := context.WithTimeout(s.T.Context(), time.Second)
			_ = durable.Transfer(ctx, s.Node(node), slots.Of(fmt.Sprint(i)), s.Address(node)) // a wrong clock may prevent it
			cancel()
			s.must(s.insist(func(ctx context.Context) error { return visit.Call(ctx, s.Node(node), fmt.Sprint(i), 1<<round) }))
		}
	}
	s.must(s.insist(func(ctx context.Context) error {
		for e, err := range profilesV2.List(ctx, s.Node(node)) {
			if err != nil {
				return err
			}
			if e.State.Address.Visits|e.State.Address.Zip != 0b11 {
				s.T.Errorf("after two visits, profile %s is %+v", e.ID, *e.State)
			}
		}
		return nil
	}))
}
