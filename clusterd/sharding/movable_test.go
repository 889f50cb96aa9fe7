package sharding_test

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
)

// enroll adds a listener to a club.
type enroll struct {
	Name string
	To   actor.Ref[string]
}

var _ = remote.RegisterType[enroll]("test.enroll")

// club passes texts on to its listeners, fails at "fail" and "panic", and replies with its size.
type club struct {
	sharding.Movable[map[string]actor.Ref[string]]
}

func (b *club) Receive(c *actor.Context[any], m any) error {
	switch m := m.(type) {
	case enroll:
		delete(b.State, "founder")
		b.State[m.Name] = m.To
	case string:
		switch m {
		case "fail":
			return errors.New("failed")
		case "panic":
			panic(m)
		}
		for _, to := range b.State {
			to.Tell(m)
		}
	}
	c.Reply(len(b.State))
	return nil
}

var clubs = actor.NewKind("club", func(string) actor.Behavior[any] {
	b := new(club)
	b.State = map[string]actor.Ref[string]{"founder": {}}
	return b
})

func (s *scores) askClub(sys *actor.System, id string, m any) (int, error) {
	return actor.Ask[int](s.T.Context(), clubs.Ref(sys, id).With(m).Within(5*time.Second))
}

// countingListener spawns an anonymous actor that counts its messages.
func countingListener(t *testing.T, sys *actor.System) (actor.Ref[string], *atomic.Int32) {
	t.Helper()
	count := new(atomic.Int32)
	ref, err := actor.Spawn(sys, "", actor.Func(func(*actor.Context[string], string) error { count.Add(1); return nil }))
	if err != nil {
		t.Fatal(err)
	}
	return ref, count
}

func TestMovableStateAndItsRefsSurviveMoves(t *testing.T) {
	runScores(t, 2, func(s *scores) {
		_, dial := s.ClientNetwork("client:1")
		c, err := client.Connect(s.T.Context(), client.Config{Name: "test", Nodes: []string{s.Address(1)}, Transport: remote.Config{Dial: dial}})
		if err != nil {
			s.T.Fatal(err)
		}
		defer c.Close()
		const n = 40
		local := s.Node(1).System()
		onNode, heardOnNode := countingListener(s.T, local)
		onClient, heardOnClient := countingListener(s.T, c.System())
		for i := range n {
			_, err1 := s.askClub(local, fmt.Sprint(i), enroll{"node", onNode})
			_, err2 := s.askClub(c.System(), fmt.Sprint(i), enroll{"client", onClient})
			if err := errors.Join(err1, err2); err != nil {
				s.T.Fatal(err)
			}
		}
		s.Add()
		time.Sleep(3 * time.Second)
		if err := s.Node(2).Leave(s.T.Context()); err != nil {
			s.T.Fatal(err)
		}
		for i := range n {
			if size, err := s.askClub(local, fmt.Sprint(i), "hello"); size != 2 || err != nil {
				s.T.Errorf("club %d: got %d listeners and %v, want 2", i, size, err)
			}
		}
		time.Sleep(time.Second)
		if heardOnNode.Load() != n || heardOnClient.Load() != n {
			s.T.Errorf("the listeners heard %d and %d clubs, want %d", heardOnNode.Load(), heardOnClient.Load(), n)
		}
		if lines := s.takeWarnings("state"); len(lines) > 0 {
			s.T.Errorf("got warnings: %q", lines)
		}
	}, sharding.Host(clubs), client.Gateway())
}

func TestRefsInPublicationsAreUsable(t *testing.T) {
	for _, topic := range []pubsub.Topic[enroll]{pubsub.NewTopic[enroll]("plain"), pubsub.NewJSONTopic[enroll]("json")} {
		runScores(t, 2, func(s *scores) {
			greeter, _ := actor.Spawn(s.Node(2).System(), "", actor.Func(func(_ *actor.Context[enroll], m enroll) error { m.To.Tell("hello"); return nil }))
			err := topic.Subscribe(s.Node(2), greeter)
			messages, listenErr := topic.Listen(s.T.Context(), s.Node(2))
			to, heard := countingListener(s.T, s.Node(1).System())
			time.Sleep(time.Second)
			if err := errors.Join(err, listenErr, topic.Publish(s.Node(1), enroll{To: to})); err != nil {
				s.T.Fatal(err)
			}
			for m := range messages {
				m.To.Tell("hello")
				break
			}
			if time.Sleep(time.Second); heard.Load() != 2 {
				s.T.Errorf("%s: got %d greetings, want 2", topic.Name(), heard.Load())
			}
		}, pubsub.Host())
	}
}

type lossyClub struct {
	sharding.Movable[struct{ votes int }]
}

func (b *lossyClub) Receive(c *actor.Context[any], _ any) error { c.Reply(b.State.votes); return nil }

type valueClub struct{ sharding.Movable[int] }

func (valueClub) Receive(c *actor.Context[any], _ any) error { c.Reply(0); return nil }

func TestHostRefusesMovableThatLosesState(t *testing.T) {
	for want, behavior := range map[string]actor.Behavior[any]{"votes: the field is unexported": new(lossyClub), "must return a pointer": valueClub{}} {
		runScores(t, 1, func(s *scores) {
			if _, err := s.askClub(s.Node(1).System(), "a", "hello"); !errors.Is(err, sharding.ErrNotStarted) || !strings.Contains(err.Error(), want) {
				s.T.Errorf("got %v, want %q", err, want)
			}
		}, sharding.Host(actor.NewKind(clubs.Name, func(string) actor.Behavior[any] { return behavior })))
	}
}

func TestWithSupervisor(t *testing.T) {
	for name, tt := range map[string]struct {
		decision actor.Decision
		size     int
	}{
		"resume":   {actor.Resume(), 2},
		"restart":  {actor.Restart(time.Second), 1},
		"stop":     {actor.StopIt(), 1},
		"escalate": {actor.Escalate(), 1},
		"for all":  {actor.Restart(0).ForAll(), 1},
	} {
		t.Run(name, func(t *testing.T) {
			supervisor := actor.SupervisorFunc(func(actor.Fault) actor.Decision { return tt.decision })
			runScores(t, 2, func(s *scores) {
				sys := s.Node(1).System()
				ids := s.idsOn(2, actor.Kind[*number]{Name: clubs.Name}, 3)
				for i, id := range ids {
					for _, m := range []any{enroll{Name: "a"}, enroll{Name: "b"}, []string{"fail", "panic", "fine"}[i]} {
						if _, err := s.askClub(sys, id, m); (err != nil) != (m == "fail" || m == "panic") {
							s.T.Fatalf("%v: got %v", m, err)
						}
					}
				}
				if err := s.Node(2).Leave(s.T.Context()); err != nil {
					s.T.Fatal(err)
				}
				for i, want := range []int{tt.size, tt.size, 2} {
					if size, err := s.askClub(sys, ids[i], "hello"); size != want || err != nil {
						s.T.Errorf("club %d: got %d listeners and %v, want %d", i, size, err, want)
					}
				}
			}, sharding.Host(clubs, sharding.WithSupervisor(supervisor)))
		})
	}
}

func TestRestoreOfOlderStateKeepsWhatTheConstructorSetUp(t *testing.T) {
	type state struct {
		Limit   int `json:",omitempty"`
		Members map[string]int
		Stats   struct{ Said map[string]int }
		Scratch []byte `json:"-"`
	}
	older := sharding.Movable[struct{ Members map[string]int }]{}
	older.State.Members = map[string]int{"ann": 1}
	newer := sharding.Movable[state]{State: state{Limit: 10, Members: map[string]int{"founder": 1}, Scratch: []byte("x")}}
	newer.State.Stats.Said = map[string]int{"founder": 1}
	snapshot, err := older.Snapshot()
	if err = errors.Join(err, newer.Restore(snapshot)); err != nil {
		t.Fatal(err)
	}
	newer.State.Stats.Said["ann"]++
	if got, want := fmt.Sprint(newer.State), "{0 map[ann:1] {map[ann:1]} [120]}"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
