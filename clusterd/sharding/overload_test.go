package sharding_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// burst asks an entity that handles 100 messages per second: 200 times per second for 5 s, and
// then as often as given for 20 s. It returns the percentage of the latter that were answered within a
// second, and the number of all refusals.
func (w *workers) burst(to actor.Ref[command], then int) (percent, refused uint64) {
	var during, after, refusals atomic.Uint64
	var wg sync.WaitGroup
	offer := func(perSecond, seconds int, answered *atomic.Uint64) {
		for range perSecond * seconds {
			wg.Go(func() {
				began := time.Now()
				switch _, err := actor.Ask[*number](w.T.Context(), to.With(wrapperspb.String("sleep 10ms")).Within(time.Second)); {
				case err == nil:
					answered.Add(1)
				case errors.Is(err, sharding.ErrFull) && errors.Is(err, actor.ErrMailboxFull):
					refusals.Add(1)
				case !errors.Is(err, actor.ErrTimeout):
					w.T.Errorf("Ask() = %v after %v, want a reply, a refusal or a timeout", err, time.Since(began))
				}
			})
			time.Sleep(time.Second / time.Duration(perSecond))
		}
	}
	offer(200, 5, &during)
	offer(then, 20, &after)
	wg.Wait()
	return 100 * after.Load() / uint64(then*20), refusals.Load()
}

func TestOverloadedEntityAnswersInTime(t *testing.T) {
	for _, c := range []struct {
		name, from string
		then       int
		want       uint64
		opts       []sharding.Option
	}{
		{"recovery", "same node", 80, 99, nil},
		{"steady", "same node", 125, 75, nil},
		{"steady", "other node", 125, 75, nil},
		{"steady", "client", 125, 75, nil},
		{"MaxQueue", "other node", 125, 75, []sharding.Option{sharding.MaxQueue(50)}},
	} {
		t.Run(c.name+" from "+c.from, func(t *testing.T) {
			runWorkers(t, 2, func(w *workers) {
				outside := connectClient(w.Kit, 1)
				defer outside.Close()
				sys := map[string]*actor.System{"same node": w.Node(2).System(), "other node": w.Node(1).System(), "client": outside.System()}[c.from]
				percent, refused := w.burst(w.kind.Ref(sys, w.idsOn(2, 1)[0]), c.then)
				if w.T.Logf("%d%% answered in time", percent); percent < c.want {
					w.T.Errorf("want at least %d%%", c.want)
				}
				if s := sharding.Stats(w.Node(2)); s.DroppedAsks > 0 != (c.opts == nil) || refused == 0 || s.Refused < refused {
					w.T.Errorf("got %+v and %d refusals", s, refused)
				}
				if got := w.logged("overloaded entities drop or refuse messages"); got != 1 {
					w.T.Errorf("got %d warnings, want 1", got)
				}
			}, c.opts...)
		})
	}
}

// One caller with too short a timeout must not cost the others a burst that fits.
func TestExpiredAskSparesABurstThatFits(t *testing.T) {
	runWorkers(t, 1, func(w *workers) {
		sleep := w.ref(1, "a").With(wrapperspb.String("sleep 10ms"))
		var wg sync.WaitGroup
		for i := range 91 {
			timeout := time.Second
			if i == 1 {
				timeout = time.Millisecond
			}
			f := actor.AskFuture[*number](w.T.Context(), sleep.Within(timeout))
			wg.Go(func() {
				if _, err := f.Result(); (err != nil) != (i == 1) {
					w.T.Errorf("ask %d: got %v", i, err)
				}
			})
		}
		wg.Wait()
	})
}

func TestOnlyExpiredAsksAreDropped(t *testing.T) {
	runWorkers(t, 2, func(w *workers) {
		id := w.idsOn(2, 1)[0]
		add := func(s string) actor.Envelope { return w.ref(1, id).With(wrapperspb.String("add " + s)) }
		w.send(id, "sleep", "3s")
		w.send(id, "add", "tell")
		for _, e := range []actor.Envelope{
			add("expired").Within(2 * time.Second), add("ack").Within(time.Second).Ack(), add("patient").Within(4 * time.Second), add("unlimited"),
		} {
			actor.AskFuture[*number](w.T.Context(), e)
		}
		time.Sleep(100 * time.Millisecond)
		if err := w.Node(2).Close(); err != nil { // the deadlines move with the messages
			w.T.Error(err)
		}
		w.mu.Lock()
		defer w.mu.Unlock()
		if got, want := w.added[id], []string{"tell", "ack", "patient", "unlimited"}; !slices.Equal(got, want) {
			w.T.Errorf("handled %q, want %q", got, want)
		}
	})
}

func TestMaxQueueIsExactAndSendWaits(t *testing.T) {
	runWorkers(t, 2, func(w *workers) {
		remote, local := w.idsOn(2, 1)[0], w.idsOn(1, 1)[0]
		w.send(remote, "sleep", "3s")
		w.send(local, "sleep", "3s")
		time.Sleep(time.Second)
		w.add(remote, 0, 25)
		w.add(local, 0, 25)
		time.Sleep(time.Second)
		w.wantIntact(remote, 10)
		w.wantIntact(local, 25)
		for node, want := range map[int]uint64{1: 0, 2: 15} {
			if refused, dead := sharding.Stats(w.Node(node)).Refused, w.Node(node).System().DeadLetters().MailboxFull; refused != want || dead != want {
				w.T.Errorf("node %d counts %d refusals and %d dead letters, want %d", node, refused, dead, want)
			}
		}
	}, sharding.MaxQueue(10))
}

// Acknowledged asks have filled the queue to twice its bound, so no ordinary message would fit.
func TestFullQueueSurvivesAMove(t *testing.T) {
	runWorkers(t, 2, func(w *workers) {
		id := w.idsOn(2, 1)[0]
		w.send(id, "sleep", "4s")
		time.Sleep(100 * time.Millisecond)
		w.add(id, 0, 10)
		var acks []*actor.Future[*number]
		for range 11 {
			acks = append(acks, actor.AskFuture[*number](w.T.Context(), w.ref(1, id).With(wrapperspb.String("")).Ack().Within(time.Minute)))
		}
		time.Sleep(100 * time.Millisecond)
		closed := w.beginClose(2)
		for range 10 {
			time.Sleep(300 * time.Millisecond)
			if _, err := actor.Ask[*number](w.T.Context(), w.ref(1, id).With(wrapperspb.String("")).Within(time.Second)); !errors.Is(err, sharding.ErrFull) {
				w.T.Errorf("during the move: Ask() = %v, want %v", err, sharding.ErrFull)
			}
		}
		if err := <-closed; err != nil {
			w.T.Error(err)
		}
		for i, f := range acks {
			if _, err := f.Result(); (err == nil) != (i < 10) {
				w.T.Errorf("acknowledged ask %d: %v; want the first 10 to succeed", i, err)
			}
		}
		w.wantIntact(id, 10)
	}, sharding.MaxQueue(10))
}

// relay is a durable entity that sends each message on.
type relay struct {
	sent number
	to   actor.Kind[*number]
}

func (r *relay) State() proto.Message { return &r.sent }

func (r *relay) Receive(c *durable.Context, m *number) error {
	r.sent.Value++
	return c.Send(r.to.Ref(c.System(), "busy"), m)
}

func TestDurableSendsSurviveOverload(t *testing.T) {
	const senders = 20
	var received atomic.Int64 // one bit per sender
	busy := actor.NewKind("busy", func(string) actor.Behavior[*number] {
		return actor.Func(func(_ *actor.Context[*number], m *number) error {
			received.Or(m.Value)
			time.Sleep(time.Second)
			return nil
		})()
	})
	relays := durable.NewKind("relay", func(string) durable.Behavior[*number] { return &relay{to: busy} })
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{
			sharding.Host(busy, sharding.MaxQueue(2)), durable.Host(durable.Config{Shards: 8}, relays),
		}}
	}, func(k *clustertest.Kit) {
		time.Sleep(10 * time.Second)
		ctx, cancel := context.WithCancel(k.T.Context())
		var wg sync.WaitGroup
		defer wg.Wait()
		defer cancel()
		to := sharding.Ref(k.Node(1), busy, "busy")
		wg.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
				to.Tell(new(number))
			}
		})
		time.Sleep(time.Second)
		for i, id := range sharding.Numbered(senders) {
			durable.Ref(k.Node(1), relays, id).Tell(wrapperspb.Int64(1 << i))
		}
		k.Eventually("all sends are handled", func() bool { return received.Load() == 1<<senders-1 })
	})
}
