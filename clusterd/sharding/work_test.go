package sharding_test

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

type loopCounts struct{ started, running, overlaps atomic.Int32 }

// looper runs a loop that needs two seconds to end, itself or in a descendant.
type looper struct {
	counts *loopCounts
	depth  int
}

func (l looper) Started(c *actor.Context[command]) error {
	if l.depth > 0 {
		_, err := actor.Spawn(c, "", func() actor.Behavior[command] { return looper{l.counts, l.depth - 1} })
		return err
	}
	actor.Go(c, func(ctx context.Context) (int, error) {
		if l.counts.started.Add(1); l.counts.running.Add(1) > 1 {
			l.counts.overlaps.Add(1)
		}
		defer l.counts.running.Add(-1)
		<-ctx.Done()
		time.Sleep(2 * time.Second)
		return 0, nil
	}, func(int, error) command { return c.None() })
	return nil
}

func (looper) Receive(c *actor.Context[command], m command) error {
	if m.Value == "fail" {
		return errors.New("failed on purpose")
	}
	c.Stop()
	return nil
}

func TestBackgroundWorkEndsBeforeTheSuccessorStarts(t *testing.T) {
	for owner, depth := range map[string]int{"singleton": 0, "grandchild": 2} {
		for _, event := range []string{"leave", "stop", "fail"} {
			t.Run(owner+" "+event, func(t *testing.T) {
				counts := new(loopCounts)
				kind := actor.NewKind("looper", func(string) actor.Behavior[command] { return looper{counts, depth} })
				clustertest.Run(t, 3, func(int) clusterd.Config {
					return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{sharding.Singleton(kind)}}
				}, func(k *clustertest.Kit) {
					time.Sleep(10 * time.Second)
					before, home := counts.started.Load(), 1
					for !sharding.Locate(k.Node(home), kind.Name, sharding.SingletonID).Local {
						home++
					}
					if event != "leave" {
						sharding.Ref(k.Node(1), kind, sharding.SingletonID).Tell(wrapperspb.String(event))
					} else if err := k.Node(home).Close(); err != nil {
						k.T.Error(err)
					}
					time.Sleep(3 * time.Second)
					if started, overlaps := counts.started.Load()-before, counts.overlaps.Load(); started != 1 || overlaps != 0 {
						k.T.Errorf("got %d successors and %d overlaps, want 1 and 0", started, overlaps)
					}
				})
			})
		}
	}
}

func TestWaitForBackgroundWorkIsBounded(t *testing.T) {
	runWorkers(t, 2, func(w *workers) {
		id := w.idsOn(2, 1)[0]
		w.add(id, 0, 3)
		w.send(id, "sleep-in-Go", "1h")
		time.Sleep(time.Second)
		closed := w.beginClose(2)
		time.Sleep(6 * time.Second)
		w.wantIntact(id, 3)
		if got := w.logged("background work of an entity did not stop in time"); got != 1 {
			w.T.Errorf("got %d warnings, want 1", got)
		}
		<-closed
	})
}

// Waiting for the work must not cost the state if the node cannot stay that long.
func TestShortLeaveWithBackgroundWorkKeepsTheState(t *testing.T) {
	runWorkers(t, 3, func(w *workers) {
		id := w.idsOn(3, 1)[0]
		w.add(id, 0, 3)
		w.send(id, "sleep-in-Go", "1h")
		time.Sleep(time.Second)
		ctx, cancel := context.WithTimeout(w.T.Context(), 2*time.Second)
		defer cancel()
		if err := w.Node(3).Leave(ctx); !errors.Is(err, context.DeadlineExceeded) {
			w.T.Errorf("Leave() = %v, want %v", err, context.DeadlineExceeded)
		}
		time.Sleep(15 * time.Second)
		w.wantIntact(id, 3)
	})
}
