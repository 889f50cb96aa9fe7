package actor_test

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
)

func captureCases() []conformanceCase {
	respond := func(c pa.Context) { c.Respond(fmt.Sprint(c.Message(), " ", c.MessageHeader().Get("key"))) }
	// play captures the first request, and calls resume during the second. Each must get its own reply.
	play := func(s *stage, resume func(c pa.Context, first *pa.CapturedContext)) {
		var first *pa.CapturedContext
		pid := s.spawn(func(c pa.Context) {
			switch m := c.Message(); {
			case m == "first" && first == nil:
				first = c.Capture()
			case m == "first":
				respond(c)
			case m == "second":
				resume(c, first)
				respond(c)
			}
		})
		for _, m := range []string{"first", "second"} {
			f := pa.NewFuture(s.sys.Proto(), time.Minute)
			s.root.Send(pid, &pa.MessageEnvelope{Message: m, Sender: f.PID(), Header: map[string]string{"key": m}})
			defer func() {
				got, err := f.Result()
				s.check(got == m+" "+m, "%s request: got %v, %v", m, got, err)
			}()
		}
	}
	return []conformanceCase{
		{name: "a captured message is received again", play: func(s *stage) {
			play(s, func(_ pa.Context, first *pa.CapturedContext) { first.Receive() })
		}},
		{name: "Apply restores message sender and headers", play: func(s *stage) {
			play(s, func(c pa.Context, first *pa.CapturedContext) {
				defer c.Capture().Apply()
				first.Apply()
				respond(c)
			})
		}},
	}
}

// deferrer captures messages until it is opened, by the message "open" or by a timer.
type deferrer struct {
	waiting []*pa.CapturedContext
	open    bool
}

func (d *deferrer) Receive(c *actor.Context[string], m string) error {
	switch {
	case m == "open by timer":
		c.After(time.Second, "open")
	case m == "open":
		replier := c.Replier()
		time.AfterFunc(time.Second, func() { replier.Reply("opened") })
		d.open = true
		for _, w := range d.waiting {
			w.Receive()
		}
	case !d.open && m == "capture by timer":
		c.After(time.Millisecond, "fail")
	case !d.open:
		d.waiting = append(d.waiting, c.Proto().Capture())
	case m == "fail":
		return errors.New("failed")
	default:
		c.Reply(m)
	}
	return nil
}

func TestCaptureInTypedActor(t *testing.T) {
	for _, c := range []struct {
		name     string
		messages []string // told before the captured ask
		byTimer  bool
		want     error
	}{
		{name: "replay keeps the Replier of the current message"},
		{name: "replay during a timer", byTimer: true},
		{name: "replay after a failure", messages: []string{"fail"}, want: actor.ErrStopped},
		{name: "replay of a timer's message", messages: []string{"capture by timer"}, want: actor.ErrStopped},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ref := spawn(t, newSystem(t, actor.Config{Small: true}), "", new(deferrer).Receive)
				for _, m := range c.messages {
					ref.Tell(m)
				}
				time.Sleep(time.Second)
				go func() {
					got, err := actor.Ask[string](t.Context(), ref.With("hello").Within(time.Minute))
					if !errors.Is(err, c.want) || err == nil && got != "hello" {
						t.Errorf("captured ask: got %q, %v; want error %v", got, err, c.want)
					}
				}()
				synctest.Wait()
				if c.byTimer {
					ref.Tell("open by timer")
				} else if got, err := actor.Ask[string](t.Context(), ref.With("open").Ack().Within(time.Minute)); got != "opened" {
					t.Errorf("current ask: got %q, %v; want the reply of its Replier", got, err)
				}
				time.Sleep(2 * time.Minute)
			})
		})
	}
}
