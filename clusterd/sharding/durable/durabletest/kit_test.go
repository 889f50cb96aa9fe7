package durabletest_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// auction takes bids for a minute after the last one, then has the ledger book the price.
type auction struct{ highest wrapperspb.Int64Value }

func (a *auction) State() proto.Message { return &a.highest }

func (a *auction) Receive(c *durable.Context, bid *wrapperspb.Int64Value) error {
	if bid.Value == 0 {
		return c.Send(Ledger.Ref(c.System(), "all"), wrapperspb.Int64(a.highest.Value))
	}
	a.highest.Value = max(a.highest.Value, bid.Value)
	c.Reply(wrapperspb.Int64(a.highest.Value))
	return c.After(time.Minute, "hammer", wrapperspb.Int64(0))
}

type ledger struct{ sum wrapperspb.Int64Value }

func (l *ledger) State() proto.Message { return &l.sum }

func (l *ledger) Receive(_ *durable.Context, price *wrapperspb.Int64Value) error {
	l.sum.Value += price.Value
	return nil
}

var (
	Auction = durable.NewKind("auction", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &auction{} })
	Ledger  = durable.NewKind("ledger", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &ledger{} })
)

func TestKit(t *testing.T) {
	durabletest.Run(t, func(k *durabletest.Kit) {
		lot := Auction.Ref(k.System(), "lot")
		for _, b := range []struct{ bid, highest int64 }{{5, 5}, {9, 9}, {7, 9}} {
			k.Advance(30 * time.Second)
			if got := actortest.Ask[*wrapperspb.Int64Value](k.Kit, lot.With(wrapperspb.Int64(b.bid))); got.Value != b.highest {
				k.Errorf("after a bid of %d the highest is %d, want %d", b.bid, got.Value, b.highest)
			}
		}
		if due := k.Timers(Auction, "lot")["hammer"]; !due.Equal(time.Now().Add(time.Minute)) {
			k.Errorf("the timer is due at %v, want in a minute", due)
		}
		k.Restart()
		k.Advance(59 * time.Second)
		if sent := k.Sent(); len(sent) != 0 {
			k.Errorf("sent %v too early", sent)
		}
		k.Advance(time.Second)
		if sent := k.Sent(); len(sent) != 1 || sent[0].Kind != "ledger" || sent[0].Message.(*wrapperspb.Int64Value).Value != 9 {
			k.Errorf("sent %v, want 9 to the ledger", sent)
		}
		k.Restart()
		var sum wrapperspb.Int64Value
		if !k.State(Ledger, "all", &sum) || sum.Value != 9 || len(k.Timers(Auction, "lot")) != 0 {
			k.Errorf("the ledger has %d, want 9; timers left: %v", sum.Value, k.Timers(Auction, "lot"))
		}
	}, Auction, Ledger)
}

// TestAskAfterTheTime: what was asked when the context was over has not been done.
func TestAskAfterTheTime(t *testing.T) {
	durabletest.Run(t, func(k *durabletest.Kit) {
		ctx, cancel := context.WithCancel(k.Context())
		cancel()
		bid := Auction.Ref(k.System(), "lot").With(wrapperspb.Int64(1))
		_, err := durable.Ask[any](ctx, bid)
		_, later := durable.AskFuture[any](ctx, bid).Result()
		for _, err := range []error{err, later} {
			if !errors.Is(err, durable.ErrNotDone) || !errors.Is(err, context.Canceled) {
				k.Errorf("got %v, want ErrNotDone, since the context was cancelled", err)
			}
		}
		if k.Settle(); k.State(Auction, "lot", new(wrapperspb.Int64Value)) {
			k.Error("there was a bid")
		}
	}, Auction)
}

// TestWhatIsRefusedIsHeardOf: a message of a wrong type was certainly not handled, and one
// that was told and failed does not vanish.
func TestWhatIsRefusedIsHeardOf(t *testing.T) {
	grumpy := durable.NewKind("grumpy", func(string) durable.Behavior[*wrapperspb.Int64Value] { return grump{} })
	durabletest.Run(t, func(k *durabletest.Kit) {
		wrong := actor.EntityRef[*wrapperspb.StringValue](k.System(), "grumpy", "a")
		_, err := durable.Ask[any](k.Context(), wrong.With(wrapperspb.String("text")))
		if !errors.Is(err, durable.ErrNotDone) || !errors.Is(err, actor.ErrMessageType) {
			k.Errorf("got %v, want ErrNotDone and ErrMessageType", err)
		}
		grumpy.Ref(k.System(), "a").Tell(wrapperspb.Int64(1))
		k.Advance(time.Second)
		lost := k.DeadLetters()
		if len(lost) != 2 || !errors.Is(lost[0].Reason, actor.ErrMessageType) || lost[1].Reason != errGrumpy {
			k.Errorf("dead letters %v, want one of a wrong type and one for %v", lost, errGrumpy)
		}
	}, grumpy)
}

var errGrumpy = errors.New("not today")

type grump struct{}

func (grump) Receive(*durable.Context, *wrapperspb.Int64Value) error { return errGrumpy }

// payment is an entity that has another one, which is not durable, call a bank.
type payment struct{ receipt wrapperspb.StringValue }

func (p *payment) State() proto.Message { return &p.receipt }

func (p *payment) Receive(c *durable.Context, m *wrapperspb.StringValue) error {
	if m.Value == "pay" {
		return c.Send(Bank.Ref(c.System(), c.ID()), m)
	}
	p.receipt.Value = m.Value
	return nil
}

var (
	Payment = durable.NewKind("payment", func(string) durable.Behavior[*wrapperspb.StringValue] { return &payment{} })
	Bank    = actor.NewKind("bank", func(id string) actor.Behavior[*wrapperspb.StringValue] {
		return actor.Func(func(c *actor.Context[*wrapperspb.StringValue], _ *wrapperspb.StringValue) error {
			Payment.Ref(c.System(), id).Tell(wrapperspb.String("receipt of " + id))
			return nil
		})()
	})
)

// TestSendsToWhatIsNotDurable: the other kinds of a program run beside the durable ones.
func TestSendsToWhatIsNotDurable(t *testing.T) {
	durabletest.Run(t, func(k *durabletest.Kit) {
		k.Host(Bank)
		Payment.Ref(k.System(), "tea #1").Tell(wrapperspb.String("pay"))
		var receipt wrapperspb.StringValue
		if !k.State(Payment, "tea #1", &receipt) || receipt.Value != "receipt of tea #1" {
			k.Errorf("got %q, want a receipt", receipt.Value)
		}
	}, Payment)
}

// TestWithoutANode: a behavior that also publishes, or reads what is replicated, is tested
// without a cluster: there it finds neither.
func TestWithoutANode(t *testing.T) {
	durabletest.Run(t, func(k *durabletest.Kit) {
		none := clusterd.NodeOf(k.System())
		_, known := replicated.NewMap[int]("limits").At(none).Get("tea")
		if err := pubsub.NewTopic[*wrapperspb.StringValue]("news").Publish(none, wrapperspb.String("tea")); known || !errors.Is(err, pubsub.ErrNotInstalled) {
			k.Errorf("got %v and a limit %v, want ErrNotInstalled and none", err, known)
		}
		if _, err := durable.StatusOf(none); !errors.Is(err, durable.ErrNotInstalled) {
			k.Errorf("got %v, want ErrNotInstalled", err)
		}
	})
}

// standingOrder pays whenever it starts.
type standingOrder struct {
	payment
	starts *atomic.Int64
}

func (s *standingOrder) Started(c *durable.Context) error {
	s.starts.Add(1)
	return c.Send(Bank.Ref(c.System(), c.ID()), wrapperspb.String("pay"))
}

// TestAlwaysStartsBeforeTheTest: it does not race with Host, and starts once that has brought what it lacked.
func TestAlwaysStartsBeforeTheTest(t *testing.T) {
	for range 20 {
		var starts atomic.Int64
		kind := durable.NewKind("payment", func(string) durable.Behavior[*wrapperspb.StringValue] { return &standingOrder{starts: &starts} })
		kind.Always = []string{"rent"}
		durabletest.Run(t, func(k *durabletest.Kit) {
			if n := starts.Load(); n != 1 {
				k.Fatalf("got %d starts before the test, want 1", n)
			}
			k.Host(Bank)
			if !k.State(kind, "rent", new(wrapperspb.StringValue)) {
				k.Error("got no receipt")
			}
		}, kind)
	}
}

// answerer answers with what it was made with.
type answerer struct {
	ledger
	answer any
}

func (a *answerer) Receive(c *durable.Context, _ *wrapperspb.Int64Value) error {
	c.Reply(a.answer)
	return nil
}

// TestAnswersMustTravel: in a cluster the others would reach only askers on the entity's node.
func TestAnswersMustTravel(t *testing.T) {
	answers := map[string]any{
		"message": wrapperspb.Int64(1), "string": "one", "bytes": []byte{1},
		"no number": 1, "no struct": struct{}{}, "no broken message": wrapperspb.String("\xff"),
	}
	kind := durable.NewKind("answerer", func(id string) durable.Behavior[*wrapperspb.Int64Value] { return &answerer{answer: answers[id]} })
	durabletest.Run(t, func(k *durabletest.Kit) {
		for id := range answers {
			_, err := durable.Ask[any](context.Background(), kind.Ref(k.System(), id).With(wrapperspb.Int64(1)))
			if refused := errors.Is(err, durable.ErrUnknownOutcome); refused != strings.HasPrefix(id, "no ") {
				k.Errorf("%s: got %v", id, err)
			}
		}
	}, kind)
}
