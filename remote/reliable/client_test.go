package reliable_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/remote/memnet"
	"github.com/pando-go/pando/remote/reliable"
)

// TestLetterOfAClientNeedsNoSender: an actor that passes letters on drops their sender.
func TestLetterOfAClientNeedsNoSender(t *testing.T) {
	bubble(t, func(t *testing.T, n *memnet.Network) {
		must := func(err error) {
			if t.Helper(); err != nil {
				t.Fatal(err)
			}
		}
		b := startNode(t, n, "b:1", 2)
		defer b.kill(t)
		sys, err := actor.NewSystem(actor.Config{Name: "test", Address: "shop~a:1", UID: 1})
		must(err)
		r, err := remote.Connect(sys, remote.Config{Dial: n.Dialer(sys.Address())})
		must(err)
		defer (&node{sys, r, n}).kill(t)

		accept := reliable.Func(func(*reliable.Context, text) error { return nil })
		worker, err := actor.Spawn(b.System, "worker", reliable.Consumer(accept, reliable.ConsumerConfig{}))
		must(err)
		front, err := actor.Spawn(b.System, "ledger", actor.Func(func(_ *actor.Context[any], m any) error {
			worker.Tell(m)
			return nil
		}))
		must(err)
		to, err := actor.ParseRef[any](sys, front.String())
		must(err)
		p, err := reliable.NewProducer[text](sys, "shop", to, reliable.Config{})
		must(err)
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		must(errors.Join(p.Send(ctx, wrapperspb.String("x")), p.Flush(ctx)))
	})
}
