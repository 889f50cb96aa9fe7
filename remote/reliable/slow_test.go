package reliable_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/remote/memnet"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/reliable"
)

// TestSlownessCausesFewRepeats: letters that wait for a handler or a link are not lost.
func TestSlownessCausesFewRepeats(t *testing.T) {
	for name, c := range map[string]struct {
		messages, size int
		handler, link  time.Duration
	}{
		"slow handler":   {500, 4000, 50 * time.Millisecond, time.Millisecond},
		"large messages": {30, 900 << 10, 0, 100 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(t *testing.T, n *memnet.Network) {
				a, b := startNode(t, n, "a:1", 1), startNode(t, n, "b:1", 2)
				defer a.kill(t)
				defer b.kill(t)
				n.Slow("a:1", "b:1", c.link)
				slow := reliable.Func(func(*reliable.Context, text) error { time.Sleep(c.handler); return nil })
				ledger, err := actor.Spawn(b.System, "ledger", reliable.Consumer(slow, reliable.ConsumerConfig{}))
				if err != nil {
					t.Fatal(err)
				}
				p, err := reliable.NewProducer[text](a.System, "shop", ledger, reliable.Config{})
				for i := 0; i < c.messages && err == nil; i++ {
					err = p.Send(t.Context(), wrapperspb.String(strings.Repeat("x", c.size)))
				}
				if err := errors.Join(err, p.Flush(t.Context())); err != nil {
					t.Fatal(err)
				}
				times := float64(a.r.Stats().SentBytes) / float64(c.messages*c.size)
				if dropped := a.DeadLetters().MailboxFull; times > 1.2 || dropped > 0 {
					t.Errorf("the messages were sent %.1f times, and %d dropped", times, dropped)
				}
			})
		})
	}
}

func TestHeldMessageDoesNotStopAPool(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		p := newPool(k, reliable.Config{Buffer: 20})
		holdsTheFirst := func(c *reliable.Context, s string) error {
			if s == "1" {
				c.Hold()
			}
			return nil
		}
		for range 2 {
			worker := &book{onText: holdsTheFirst}
			if err := p.AddWorker(k.Context(), actortest.Spawn(k, worker.behavior(reliable.ConsumerConfig{Window: 4}))); err != nil {
				k.Fatal(err)
			}
		}
		for _, s := range numbers(1, 200) {
			if err := p.TrySend(wrapperspb.String(s)); err != nil {
				k.Fatalf("message %s: %v", s, err)
			}
			k.Settle()
		}
	})
}
