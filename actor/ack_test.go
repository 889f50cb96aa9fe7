package actor_test

import (
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/pando-go/pando/actor"
)

// TestAckCompletesAskOnceHandled: a caller that requests an acknowledgement learns when the message was handled, from this
// node and from another one, also if it was stashed or passed on; an answer comes first.
func TestAckCompletesAskOnceHandled(t *testing.T) {
	onNodes(t, func(t *testing.T, here, there *actor.System) {
		stashing := true
		var sink actor.Ref[*word]
		ref := spawn(t, here, "", func(c *actor.Context[*word], m *word) error {
			switch m.Value {
			case "answer":
				c.Reply(m)
			case "bad":
				return errBoom
			case "stash":
				if stashing {
					return c.Stash()
				}
			case "open":
				stashing = false
				c.Unstash()
			case "pass":
				c.Forward(sink)
			}
			return nil
		})
		sink = spawn(t, there, "sink", func(*actor.Context[*word], *word) error { return nil })
		sink = abroad(t, here, sink)
		for _, from := range []actor.Ref[*word]{ref, abroad(t, there, ref)} {
			for _, text := range []string{"nothing", "pass", "answer"} {
				got, err := actor.Ask[any](soon(t), from.With(&word{Value: text}).Ack())
				if _, ack := got.(*emptypb.Empty); err != nil || ack != (text != "answer") {
					t.Errorf("%s: got %v, %v", text, got, err)
				}
			}
			if _, err := actor.Ask[any](soon(t), from.With(&word{Value: "bad"}).Ack()); err == nil || err.Error() != errBoom.Error() {
				t.Errorf("a message that fails: %v, want %v", err, errBoom)
			}
			if _, err := actor.Ask[any](soon(t), from.With(&word{Value: "nothing"}).Within(time.Second)); err == nil {
				t.Error("an ask without Ack has ended without an answer")
			}
			stashing = true
			_, err := actor.Ask[any](soon(t), from.With(&word{Value: "stash"}).Ack().Within(time.Second))
			wantErr(t, err, actor.ErrTimeout)
			time.AfterFunc(time.Second, func() { ref.Tell(&word{Value: "open"}) })
			if _, err := actor.Ask[any](soon(t), from.With(&word{Value: "stash"}).Ack()); err != nil {
				t.Errorf("a message that came out of the stash: %v", err)
			}
		}
		if n := here.DeadLetters().NoAsker + there.DeadLetters().NoAsker; n != 0 {
			t.Errorf("%d dead letters, want none for late acknowledgements", n)
		}
	})
}

func TestAckOfTheMessageThatUnstashes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		open := false
		ref := spawn(t, newSystem(t, actor.Config{}), "", func(c *actor.Context[string], m string) error {
			if open = open || m == "open"; !open {
				return c.Stash()
			}
			c.Unstash()
			return nil
		})
		ref.Tell("early")
		if _, err := actor.Ask[*emptypb.Empty](soon(t), ref.With("open").Ack()); err != nil {
			t.Error(err)
		}
	})
}

// Whoever passes a message on does not acknowledge it: that is for the actor that handles it.
func TestForwardingActorDoesNotAck(t *testing.T) {
	group := func(r actor.Routing[any]) func(*testing.T, actor.Ref[any]) actor.Ref[any] {
		return func(t *testing.T, to actor.Ref[any]) actor.Ref[any] {
			ref, err := actor.Group(to.System(), "", []actor.Ref[any]{to}, r)
			if err != nil {
				t.Fatal(err)
			}
			return ref
		}
	}
	for name, before := range map[string]func(*testing.T, actor.Ref[any]) actor.Ref[any]{
		"RoundRobin":    group(actor.RoundRobin),
		"Broadcast":     group(actor.Broadcast),
		"ScatterGather": group(actor.ScatterGather[any](time.Minute)),
		"protoactor's Forward": func(t *testing.T, to actor.Ref[any]) actor.Ref[any] {
			return spawn(t, to.System(), "", func(c *actor.Context[any], _ any) error { c.Proto().Forward(to.PID()); return nil })
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ref, begun := before(t, spawn(t, newSystem(t, actor.Config{}), "", doer)), time.Now()
				slow := do(func(*actor.Context[any]) { time.Sleep(time.Second) })
				_, err := actor.Ask[*emptypb.Empty](soon(t), ref.With(slow).Ack())
				if took := time.Since(begun); err != nil || took != time.Second {
					t.Errorf("got %v after %v, want the acknowledgement after 1s", err, took)
				}
			})
		})
	}
}
