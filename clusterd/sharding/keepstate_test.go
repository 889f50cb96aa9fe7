package sharding_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// score adds up its messages, and replies to zero with the sum.
type score struct{ sum int64 }

func (s *score) Receive(c *actor.Context[*number], m *number) error {
	if s.sum += m.Value; m.Value == 0 {
		c.Reply(wrapperspb.Int64(s.sum))
	}
	return nil
}

type movingScore struct{ score }

func (s *movingScore) Snapshot() (proto.Message, error) { return wrapperspb.Int64(s.sum), nil }
func (s *movingScore) Restore(m proto.Message) error    { s.sum = m.(*number).Value; return nil }

// becomingScore is a Mover that becomes another one at its first message.
type becomingScore struct{ movingScore }

func (s *becomingScore) Receive(c *actor.Context[*number], m *number) error {
	c.Become(&s.movingScore)
	return s.score.Receive(c, m)
}

var (
	plainScores    = actor.NewKind("plain", func(string) actor.Behavior[*number] { return new(score) })
	movingScores   = actor.NewKind("moving", func(string) actor.Behavior[*number] { return new(movingScore) })
	becomingScores = actor.NewKind("becoming", func(string) actor.Behavior[*number] { return new(becomingScore) })
)

// scores is a cluster that records its warnings.
type scores struct {
	*clustertest.Kit
	mu    sync.Mutex
	lines []string
}

func runScores(t *testing.T, nodes int, f func(*scores), services ...clusterd.Service) {
	s := new(scores)
	log := slog.New(slog.NewTextHandler(eachLine(func(line string) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.lines = append(s.lines, line)
	}), &slog.HandlerOptions{Level: slog.LevelWarn}))
	clustertest.Run(t, nodes, func(int) clusterd.Config { return clusterd.Config{Logger: log, Services: services} }, func(k *clustertest.Kit) {
		s.Kit = k
		time.Sleep(3 * time.Second)
		f(s)
	})
}

// takeWarnings returns the warnings since the last call that contain text.
func (s *scores) takeWarnings(text string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	lines := s.lines
	s.lines = nil
	return slices.DeleteFunc(lines, func(line string) bool { return !strings.Contains(line, text) })
}

func (s *scores) idsOn(node int, kind actor.Kind[*number], n int) (ids []string) {
	for i := 0; len(ids) < n; i++ {
		if id := fmt.Sprint(i); sharding.Home(s.Node(node), kind.Name, id) == s.Address(node) {
			ids = append(ids, id)
		}
	}
	return ids
}

// play adds one to each entity in each round, at 50 rounds per second.
func (s *scores) play(kind actor.Kind[*number], ids []string, rounds int) {
	for range rounds {
		for _, id := range ids {
			sharding.Ref(s.Node(1), kind, id).Tell(wrapperspb.Int64(1))
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// lost returns how many entities have another sum than want.
func (s *scores) lost(via int, kind actor.Kind[*number], ids []string, want int64) (n int) {
	s.T.Helper()
	for _, id := range ids {
		got, err := actor.Ask[*number](s.T.Context(), sharding.Ref(s.Node(via), kind, id).With(new(number)).Within(5*time.Second))
		if err != nil {
			s.T.Fatal(err)
		}
		if got.Value != want {
			n++
		}
	}
	return n
}

var byLoad = sharding.Settings{Rebalance: 10 * time.Second}

func TestLoadDiscardsNoState(t *testing.T) {
	for _, kind := range []actor.Kind[*number]{plainScores, becomingScores} {
		t.Run(kind.Name, func(t *testing.T) {
			runScores(t, 2, func(s *scores) {
				ids := s.idsOn(2, kind, 4)
				s.play(kind, ids, 2500)
				if n := s.lost(1, kind, ids, 2500); n > 0 {
					s.T.Errorf("%d entities have lost their state", n)
				}
			}, sharding.Host(kind), byLoad)
		})
	}
}

// Half of the busy entities share their slots with entities that cannot move. Those start long before
// the coordinator's plan, or too late for it to know.
func TestLoadMovesOnlyEntitiesThatKeepTheirState(t *testing.T) {
	for _, startRound := range []int{0, 1352} {
		t.Run(fmt.Sprint(startRound), func(t *testing.T) {
			runScores(t, 2, func(s *scores) {
				s.Slow(1, 2, 100*time.Millisecond)
				busy := s.idsOn(2, movingScores, 8)
				idle := append(s.idsOn(1, plainScores, 3000), busy[:4]...)
				s.play(movingScores, busy, startRound)
				s.play(plainScores, idle, 1)
				s.play(movingScores, busy, 3000-startRound)
				if n := s.lost(1, plainScores, idle, 1) + s.lost(1, movingScores, busy, 3000); n > 0 {
					s.T.Errorf("%d entities have lost their state", n)
				}
				moved := 0
				for _, id := range busy {
					home := sharding.Home(s.Node(1), "moving", id)
					if home != sharding.Home(s.Node(1), "plain", id) {
						s.T.Errorf("the entities %q are no longer colocated", id)
					}
					if home == s.Address(1) {
						moved++
					}
				}
				if moved < 3 {
					s.T.Errorf("%d of 8 busy entities have moved, want about half", moved)
				}
			}, sharding.Host(movingScores), sharding.Host(plainScores), byLoad)
		})
	}
}

// wantDiscarded expects one warning with the count, or none if that is zero.
func (s *scores) wantDiscarded(kind string, count int) {
	s.T.Helper()
	got, want := s.takeWarnings("entity states discarded"), fmt.Sprintf("kind=%s count=%d ", kind, count)
	if len(got) != min(count, 1) || count > 0 && !strings.Contains(got[0], want) {
		s.T.Errorf("got warnings %q, want %s", got, want)
	}
}

func TestDiscardedStatesAreLoggedOnce(t *testing.T) {
	for _, kind := range []actor.Kind[*number]{plainScores, becomingScores, movingScores} {
		t.Run(kind.Name, func(t *testing.T) {
			runScores(t, 1, func(s *scores) {
				ids := s.idsOn(1, kind, 100)
				s.play(kind, ids, 1)
				s.Add()
				time.Sleep(3 * time.Second)
				moved := s.lost(1, kind, ids, 1)
				s.wantDiscarded(kind.Name, moved)
				s.Node(2).Close()
				s.wantDiscarded(kind.Name, moved)
				s.play(kind, ids, 1)
				s.Node(1).Close()
				s.wantDiscarded(kind.Name, 100)
			}, sharding.Host(kind, sharding.PassivateAfter(time.Hour)))
		})
	}
}

func TestLeaveAfterBecomeKeepsStatesAndWarnsOnce(t *testing.T) {
	runScores(t, 2, func(s *scores) {
		ids := s.idsOn(2, becomingScores, 100)
		s.play(becomingScores, ids, 3)
		if err := s.Node(2).Close(); err != nil {
			s.T.Error(err)
		}
		if got := s.takeWarnings("discarded"); len(got) != 1 || !strings.Contains(got[0], `from Become discarded"`) || !strings.Contains(got[0], "kind=becoming count=100 ") {
			s.T.Errorf("got warnings %q, want one about 100 behaviors", got)
		}
		if n := s.lost(1, becomingScores, ids, 3); n > 0 {
			s.T.Errorf("%d entities have lost their state", n)
		}
	}, sharding.Host(becomingScores))
}

func TestStoppingEveryNode(t *testing.T) {
	for _, nodes := range []int{1, 2} {
		for how, discarded := range map[string]int{"Close": 10, "Shutdown": 0} {
			t.Run(fmt.Sprint(how, nodes), func(t *testing.T) {
				runScores(t, nodes, func(s *scores) {
					s.play(movingScores, s.idsOn(1, movingScores, 10), 1)
					if how == "Shutdown" {
						s.Node(1).Shutdown(s.T.Context())
					} else {
						s.Node(nodes).Close()
						s.Node(1).Close()
					}
					time.Sleep(10 * time.Second)
					s.wantDiscarded("moving", discarded)
				}, sharding.Host(movingScores))
			})
		}
	}
}

func TestLastHostWaitsForAJoiningHost(t *testing.T) {
	for name, tc := range map[string]struct{ latency, lead time.Duration }{
		"just started": {2 * time.Millisecond, 0},
		"joining":      {10 * time.Millisecond, 100 * time.Millisecond},
		"slow join":    {100 * time.Millisecond, 600 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			runScores(t, 1, func(s *scores) {
				ids := s.idsOn(1, movingScores, 100)
				s.play(movingScores, ids, 1)
				s.Slow(1, s.Begin(), tc.latency)
				time.Sleep(tc.lead)
				if err := s.Node(1).Close(); err != nil {
					s.T.Error(err)
				}
				s.wantDiscarded("moving", 0)
				if n := s.lost(2, movingScores, ids, 1); n > 0 {
					s.T.Errorf("%d entities have lost their state", n)
				}
			}, sharding.Host(movingScores))
		})
	}
}

func TestLastHostLeavesIfTheJoiningHostCrashes(t *testing.T) {
	runScores(t, 1, func(s *scores) {
		s.play(movingScores, []string{"ada"}, 1)
		s.Slow(1, s.Begin(), 10*time.Millisecond)
		for len(s.Node(1).View().Members) < 2 {
			time.Sleep(time.Millisecond)
		}
		s.Kill(2)
		if err := s.Node(1).Close(); err != nil {
			s.T.Error(err)
		}
		s.wantDiscarded("moving", 1)
	}, sharding.Host(movingScores))
}

func TestMoveFailsAsksThatWaitForBackgroundWork(t *testing.T) {
	kind := actor.NewKind("quote", func(string) actor.Behavior[*number] {
		return actor.Func(func(c *actor.Context[*number], m *number) error {
			caller := c.Replier()
			query := func(ctx context.Context) (int, error) { <-ctx.Done(); return 0, nil }
			actor.Go(c, query, func(int, error) *number { caller.Reply(m); return c.None() })
			return nil
		})()
	})
	runScores(t, 2, func(s *scores) {
		outside := connectClient(s.Kit, 1)
		defer outside.Close()
		var callers sync.WaitGroup
		defer callers.Wait()
		id := s.idsOn(2, kind, 1)[0]
		for _, sys := range []*actor.System{s.Node(1).System(), s.Node(2).System(), outside.System()} {
			callers.Go(func() {
				_, err := actor.Ask[*number](s.T.Context(), kind.Ref(sys, id).With(new(number)).Within(time.Minute))
				if !errors.Is(err, actor.ErrAnswerLost) || errors.Is(err, actor.ErrStopped) {
					s.T.Errorf("%s got %v, want only ErrAnswerLost", sys.Address(), err)
				}
			})
		}
		time.Sleep(time.Second)
		s.Node(2).Close()
	}, sharding.Host(kind), client.Gateway())
}

func TestMaxQueueDoesNotHideMessagesToSelf(t *testing.T) {
	kind := actor.NewKind("display", func(string) actor.Behavior[*number] {
		return actor.Func(func(c *actor.Context[*number], m *number) error {
			for range m.Value - 1 {
				c.Self().Tell(m)
			}
			time.Sleep(100 * time.Millisecond)
			return nil
		})()
	})
	runScores(t, 1, func(s *scores) {
		sharding.Ref(s.Node(1), kind, "growing").Tell(wrapperspb.Int64(20))
		s.play(kind, []string{"bounded"}, 1500)
		got := strings.Join(s.takeWarnings("keeps growing"), "")
		if n := strings.Count(got, "id=growing"); n == 0 || n != strings.Count(got, "\n") {
			s.T.Errorf("got warnings %q, want only those of the growing entity", got)
		}
	}, sharding.Host(kind, sharding.MaxQueue(50)))
}
