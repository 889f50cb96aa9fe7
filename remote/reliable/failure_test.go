package reliable_test

import (
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/actortest"
	"github.com/pando-go/pando/mailbox"
	"github.com/pando-go/pando/remote/reliable"
)

var errInk = errors.New("no ink")

// TestRestartsRepeatNothingConfirmed: letters that were repeated for one incarnation of a
// consumer do not make the next one handle what was confirmed since.
func TestRestartsRepeatNothingConfirmed(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		r := rand.New(rand.NewPCG(1, 2))
		var done []string
		b := &book{onText: func(_ *reliable.Context, s string) error {
			if r.IntN(4) == 0 {
				return errInk
			}
			done = append(done, s)
			return nil
		}}
		p := newProducer(k, actortest.Spawn(k, b.behavior(reliable.ConsumerConfig{})), reliable.Config{})
		send(k, p, numbers(1, 100)...)
		k.Advance(time.Hour)
		if len(done) != 100 || p.Unconfirmed() != 0 {
			k.Errorf("got %d handled and %d unconfirmed after an hour, want 100 and 0", len(done), p.Unconfirmed())
		}
	})
}

// TestFailingConsumerKeepsItsMailboxShort: a handler that fails thousands of times is not sent a window
// more with each restart than it takes out.
func TestFailingConsumerKeepsItsMailboxShort(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		b := &book{onText: func(*reliable.Context, string) error { return errInk }}
		to := actortest.Spawn(k, b.behavior(reliable.ConsumerConfig{Window: 50}), actor.WithMailbox(mailbox.Bounded(100, mailbox.DropNewest)))
		send(k, newProducer(k, to, reliable.Config{}), numbers(1, 50)...)
		k.Advance(time.Minute)
		if n := len(k.Faults()); n < 2000 {
			k.Errorf("got %d failures, want thousands", n)
		}
		if n := len(k.DeadLetters()); n > 0 {
			k.Errorf("got %d letters beyond a mailbox of two windows, want 0", n)
		}
	})
}

// TestRestartWithAFullMailbox: what a consumer tells itself may be refused, and it goes on.
func TestRestartWithAFullMailbox(t *testing.T) {
	for name, policy := range map[string]mailbox.Policy{"newest": mailbox.DropNewest, "oldest": mailbox.DropOldest} {
		t.Run(name, func(t *testing.T) {
			actortest.Run(t, func(k *actortest.Kit) {
				begun := time.Now()
				b := &book{onText: func(*reliable.Context, string) error {
					if time.Since(begun) < time.Minute {
						return errInk
					}
					return nil
				}}
				to := actortest.Spawn(k, b.behavior(reliable.ConsumerConfig{}), actor.WithMailbox(mailbox.Bounded(2, policy)))
				p := newProducer(k, to, reliable.Config{})
				send(k, p, numbers(1, 20)...)
				k.Advance(time.Hour)
				send(k, p, "21")
				k.Settle()
				if n := p.Unconfirmed(); n != 0 {
					k.Errorf("got %d unconfirmed, want 0", n)
				}
			})
		})
	}
}

// TestResumedConsumerGetsTheMessageAgain: a supervisor need not restart for that.
func TestResumedConsumerGetsTheMessageAgain(t *testing.T) {
	for name, fail := range map[string]func() error{
		"error": func() error { return errInk },
		"panic": func() error { panic(errInk) },
	} {
		t.Run(name, func(t *testing.T) {
			actortest.Run(t, func(k *actortest.Kit) {
				b := new(book)
				b.onText = func(*reliable.Context, string) error {
					if len(b.got) == 2 {
						return fail()
					}
					return nil
				}
				resume := actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Resume() })
				p := newProducer(k, actortest.Spawn(k, b.behavior(reliable.ConsumerConfig{}), actor.WithSupervisor(resume)), reliable.Config{})
				send(k, p, numbers(1, 4)...)
				k.Advance(time.Minute)
				wantBook(k, b, "1", "2", "2", "3", "4")
				if n := p.Unconfirmed(); n != 0 {
					k.Errorf("got %d unconfirmed, want 0", n)
				}
			})
		})
	}
}

// TestConfirmationAroundARestart: it counts before the restart, and does nothing after it.
func TestConfirmationAroundARestart(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		var held []reliable.Confirmation
		b := new(book)
		b.onText = func(c *reliable.Context, _ string) error {
			if len(b.got) == 3 {
				held[0].Confirm()
				return errInk
			}
			held = append(held, c.Hold())
			return nil
		}
		p := newProducer(k, actortest.Spawn(k, b.behavior(reliable.ConsumerConfig{})), reliable.Config{})
		send(k, p, numbers(1, 3)...)
		k.Advance(time.Minute)
		wantBook(k, b, "1", "2", "3", "2", "3")
		held[1].Confirm()
		k.Advance(time.Minute)
		if got, want := p.Unconfirmed(), 2; got != want {
			k.Errorf("got %d unconfirmed, want %d", got, want)
		}
	})
}

// batch holds all messages, and confirms them when it stops.
type batch struct{ held []reliable.Confirmation }

func (b *batch) Handle(c *reliable.Context, _ text) error {
	b.held = append(b.held, c.Hold())
	return nil
}

func (b *batch) Stopped(*actor.Context[any], error) {
	for _, h := range b.held {
		h.Confirm()
	}
}

func TestHandlerConfirmsAsItStops(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		to := actortest.Spawn(k, reliable.Consumer(func() reliable.Handler[text] { return new(batch) }, reliable.ConsumerConfig{}))
		p := newProducer(k, to, reliable.Config{})
		send(k, p, numbers(1, 3)...)
		k.Settle()
		k.Stop(to)
		k.Settle()
		if n := p.Unconfirmed(); n != 0 {
			k.Errorf("got %d unconfirmed, want 0", n)
		}
	})
}

// TestStoppedConsumerLosesNothingOfItsOwn: what it has told itself is no dead letter.
func TestStoppedConsumerLosesNothingOfItsOwn(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		b := &book{onText: func(c *reliable.Context, s string) error {
			if s == "last" {
				c.System().Proto().Root.Stop(c.Self().PID())
			}
			return nil
		}}
		p := newProducer(k, actortest.Spawn(k, b.behavior(reliable.ConsumerConfig{})), reliable.Config{})
		for _, s := range []string{"first", "last"} { // the first is acknowledged at once
			send(k, p, s)
			k.Advance(time.Second)
		}
		for _, l := range k.DeadLetters() {
			if _, ofProducer := l.Message.(proto.Message); !ofProducer {
				k.Errorf("got a dead letter of a %T", l.Message)
			}
		}
	})
}

// refusingQueue calls a function in place of Append.
type refusingQueue struct {
	reliable.Queue
	refuse func() error
}

func (q refusingQueue) Append(uint64, []byte) error { return q.refuse() }

// TestLostTrySendIsADeadLetter: its caller has no other way to get the message back.
func TestLostTrySendIsADeadLetter(t *testing.T) {
	actortest.Run(t, func(k *actortest.Kit) {
		errDisk := errors.New("disk full")
		to := actortest.Spawn(k, new(book).behavior(reliable.ConsumerConfig{}))
		p := newProducer(k, to, reliable.Config{Queue: refusingQueue{reliable.NewMemoryQueue(), func() error {
			time.Sleep(time.Second)
			return errDisk
		}}})
		want := map[string]error{"not stored": errDisk, "being stored": errDisk, "in the mailbox": actor.ErrStopped}
		for _, s := range []string{"not stored", "being stored", "in the mailbox"} {
			if err := p.TrySend(wrapperspb.String(s)); err != nil {
				k.Fatal(err)
			}
		}
		k.Advance(1500 * time.Millisecond)
		dead := k.DeadLetters()
		if len(dead) != 1 {
			k.Fatalf("got %d dead letters, want that of the message that was not stored", len(dead))
		}
		k.System().Proto().Root.Stop(dead[0].To) // the producer
		k.Advance(time.Minute)
		for _, l := range append(dead, k.DeadLetters()...) {
			if m, _ := l.Message.(text); errors.Is(l.Reason, want[m.GetValue()]) {
				delete(want, m.GetValue())
			}
		}
		if len(want) > 0 {
			k.Errorf("these are no dead letters: %v", want)
		}
	})
}
