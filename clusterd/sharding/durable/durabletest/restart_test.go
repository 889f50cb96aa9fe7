package durabletest_test

import (
	"errors"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

type text = *wrapperspb.StringValue

// journal notes what behaviors have handled.
type journal struct {
	mu    sync.Mutex
	lines []string
}

func (j *journal) add(line string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.lines = append(j.lines, line)
}

func (j *journal) take() (lines []string) {
	j.mu.Lock()
	defer j.mu.Unlock()
	lines, j.lines = j.lines, nil
	slices.Sort(lines)
	return lines
}

// order is durable. It sends a job to the worker of its id, and notes all other messages.
type order struct {
	*journal
	state wrapperspb.StringValue
}

func (o *order) State() proto.Message { return &o.state }

func (o *order) Receive(c *durable.Context, m text) error {
	if m.Value == "job" {
		return c.Send(actor.EntityRef[text](c.System(), "worker", c.ID()), m)
	}
	o.add(m.Value)
	return nil
}

// worker is not durable. Its id says what it does with a job.
type worker struct {
	*journal
	id   string
	used bool
}

func (w *worker) Receive(c *actor.Context[text], m text) error {
	if w.used {
		w.add(w.id + " remembers")
	}
	w.used = true
	switch {
	case m.Value != "job":
		w.add(m.Value)
	case w.id == "timer":
		c.After(10*time.Second, wrapperspb.String("timer fired"))
	case w.id == "slow":
		w.add("slow job begun")
		time.Sleep(2 * time.Second)
		actor.EntityRef[text](c.System(), "order", w.id).Tell(wrapperspb.String("slow job done"))
		return errors.New("declined")
	}
	return nil
}

func (w *worker) Stopped(c *actor.Context[text], _ error) {
	if w.id == "flush" {
		time.Sleep(time.Second)
		actor.EntityRef[text](c.System(), "order", w.id).Tell(wrapperspb.String("flushed to an order"))
		actor.EntityRef[text](c.System(), "worker", w.id).Tell(wrapperspb.String("flushed to a worker"))
	}
}

// TestRestartIsACrash: entities that are not durable lose their memory and timers, and tell nobody
// anything. A send that one was handling comes again. A cluster whose host of them crashes agrees.
func TestRestartIsACrash(t *testing.T) {
	j := new(journal)
	orders := durable.NewKind("order", func(string) durable.Behavior[text] { return &order{journal: j} })
	workers := actor.NewKind("worker", func(id string) actor.Behavior[text] { return &worker{journal: j, id: id} })
	play := func(t testing.TB, sys *actor.System, crash func()) {
		for _, id := range []string{"memory", "timer", "slow", "flush"} {
			orders.Ref(sys, id).Tell(wrapperspb.String("job"))
		}
		time.Sleep(time.Second)
		j.take()
		crash()
		time.Sleep(30 * time.Second)
		workers.Ref(sys, "memory").Tell(wrapperspb.String("hello"))
		time.Sleep(time.Second)
		if got, want := j.take(), []string{"hello", "slow job begun", "slow job done"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	t.Run("kit", func(t *testing.T) {
		durabletest.Run(t, func(k *durabletest.Kit) {
			k.Host(workers)
			play(k, k.System(), k.Restart)
		}, orders)
	})
	t.Run("cluster", func(t *testing.T) {
		clustertest.Run(t, 3, func(i int) clusterd.Config {
			services := []clusterd.Service{durable.Host(durable.Config{Shards: 1, Standby: i == 3}, orders), sharding.Proxy()}
			if i == 3 {
				services = append(services, sharding.Host(workers))
			}
			return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: services}
		}, func(k *clustertest.Kit) {
			time.Sleep(10 * time.Second)
			play(k.T, k.Node(1).System(), func() { k.Restart(3) })
		})
	})
}
