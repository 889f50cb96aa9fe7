package actor_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
)

// These examples and tests share a poll, and a parent that opens and closes polls.

// Command is what a poll understands.
type Command interface{ poll() string }

// Send Vote with Tell, and Count with Ask.
type (
	Vote  struct{ Poll, Choice string }
	Count struct{ Poll, Choice string }
)

func (m Vote) poll() string  { return m.Poll }
func (m Count) poll() string { return m.Poll }

type poll struct{ votes map[string]int }

func newPoll() actor.Behavior[Command] { return &poll{votes: map[string]int{}} }

var errNoChoice = errors.New("a vote needs a choice")

func (p *poll) Receive(c *actor.Context[Command], m Command) error {
	switch m := m.(type) {
	case Vote:
		if m.Choice == "" {
			c.Fail(errNoChoice)
			return nil
		}
		p.votes[m.Choice]++
	case Count:
		c.Reply(p.votes[m.Choice])
	}
	return nil
}

type polls struct{ open map[string]actor.Ref[Command] }

func newPolls() actor.Behavior[Command] { return &polls{open: map[string]actor.Ref[Command]{}} }

func (b *polls) Receive(c *actor.Context[Command], m Command) error {
	poll, ok := b.open[m.poll()]
	if !ok {
		var err error
		poll, err = actor.Spawn(c, "", newTimedPoll)
		if err != nil {
			return err
		}
		b.open[m.poll()] = poll
		c.After(time.Hour, closing{m.poll()})
	}
	if _, last := m.(closing); last {
		delete(b.open, m.poll())
	}
	c.Forward(poll)
	return nil
}

type closing struct{ Poll string }

func (m closing) poll() string { return m.Poll }

type timedPoll struct{ poll }

func newTimedPoll() actor.Behavior[Command] {
	return &timedPoll{poll{votes: map[string]int{}}}
}

func (p *timedPoll) Receive(c *actor.Context[Command], m Command) error {
	if _, ok := m.(closing); ok {
		c.Stop()
		return nil
	}
	return p.poll.Receive(c, m)
}

func ExampleRef() {
	ctx := context.Background()
	sys, err := actor.NewSystem(actor.Config{})
	if err != nil {
		panic(err)
	}
	defer sys.Close(ctx)

	poll, err := actor.Spawn(sys, "lunch", newPoll)
	if err != nil {
		panic(err)
	}
	poll.Tell(Vote{"lunch", "soup"})
	poll.Tell(Vote{"lunch", "soup"})

	n, err := actor.Ask[int](ctx, poll.With(Count{"lunch", "soup"}))
	fmt.Println(n, err) // 2 <nil>
	// Output: 2 <nil>
}

// A rejection reaches the caller, and the actor keeps its state.
func ExampleContext_Fail() {
	ctx := context.Background()
	sys, _ := actor.NewSystem(actor.Config{})
	defer sys.Close(ctx)
	poll, _ := actor.Spawn(sys, "lunch", newPoll)
	poll.Tell(Vote{"lunch", "soup"})

	_, err := actor.Ask[any](ctx, poll.With(Vote{"lunch", ""}).Ack())
	fmt.Println(err) // a vote needs a choice

	fmt.Println(actor.Ask[int](ctx, poll.With(Count{"lunch", "soup"})))
	// Output:
	// a vote needs a choice
	// 1 <nil>
}

func (m Count) Ask(ctx context.Context, poll actor.Ref[Command]) (int, error) {
	return actor.Ask[int](ctx, poll.With(m).Within(5*time.Second))
}

func TestCountAsksItsPoll(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		poll := actortest.Spawn(k, newPoll)
		poll.Tell(Vote{"lunch", "soup"})
		if n, err := (Count{"lunch", "soup"}).Ask(k.Context(), poll); n != 1 || err != nil {
			k.Errorf("got %d votes and error %v, want 1", n, err)
		}
	})
}

func TestPollCloses(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		polls := actortest.Spawn(k, newPolls)
		polls.Tell(Vote{"lunch", "soup"})
		k.Advance(59 * time.Minute)
		if n := actortest.Ask[int](k, polls.With(Count{"lunch", "soup"})); n != 1 {
			k.Errorf("%d votes before the hour, want 1", n)
		}
		k.Advance(time.Minute) // closed: the next vote opens a new poll
		if n := actortest.Ask[int](k, polls.With(Count{"lunch", "soup"})); n != 0 {
			k.Errorf("%d votes after the hour, want 0", n)
		}
	})
}

// slowPolls takes a minute for each message.
type slowPolls struct{ actor.Behavior[Command] }

func (b slowPolls) Receive(c *actor.Context[Command], m Command) error {
	time.Sleep(time.Minute)
	return b.Behavior.Receive(c, m)
}

func TestPollsLoseNothingWithABacklog(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		polls := actortest.Spawn(k, func() actor.Behavior[Command] { return slowPolls{newPolls()} })
		for range 400 {
			polls.Tell(Vote{"lunch", "soup"})
			k.Advance(30 * time.Second)
		}
		k.Advance(24 * time.Hour)
		if lost := k.DeadLetters(); len(lost) > 0 {
			k.Errorf("%d votes were lost", len(lost))
		}
	})
}

func TestPoolOfPolls(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		pool, err := actor.Pool(k.System(), "pool", 3, newPoll, actor.ConsistentHash(Command.poll))
		if err != nil {
			k.Fatal(err)
		}
		for _, name := range []string{"lunch", "dinner", "lunch"} {
			pool.Tell(Vote{name, "soup"})
		}
		if n := actortest.Ask[int](k, pool.With(Count{"lunch", "soup"})); n != 2 {
			k.Errorf("%d votes, want 2", n)
		}
	})
}

func TestPoolOfWorkersTakesTurns(t *testing.T) {
	newWorker := actor.Func(func(c *actor.Context[string], _ string) error {
		c.Reply(c.Self().String())
		return nil
	})
	actortest.Run(t, func(k *actortest.Kit) {
		workers, err := actor.Pool(k.System(), "workers", 3, newWorker, actor.RoundRobin)
		if err != nil {
			k.Fatal(err)
		}
		used := map[string]bool{}
		for range 3 {
			used[actortest.Ask[string](k, workers.With("job"))] = true
		}
		if len(used) != 3 {
			k.Errorf("three jobs went to %v, want three workers", used)
		}
	})
}
