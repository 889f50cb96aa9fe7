package remote_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/remote/memnet"
)

type plainAnswer struct{ X any }

type codecAnswer struct{ X int }

type panicAnswer struct{}

// MarshalJSON panics.
func (panicAnswer) MarshalJSON() ([]byte, error) { panic("no JSON") }

type request = *wrapperspb.StringValue

// stage is where an answer is given that cannot travel.
type stage struct {
	net  *memnet.Network
	b    member
	sink actor.Ref[[]byte] // on the asker's node
}

// replier is an actor.Replier, or the context of a behavior.
type replier interface {
	Reply(any)
	Fail(error)
}

// fillQueue has no room left on the way back to the asker, for a moment.
func (s stage) fillQueue() {
	s.net.CutOneWay("b:1", "a:1")
	for _, size := range []int{4000, 100, 0} {
		for lost := s.b.DeadLetters().MailboxFull; s.b.DeadLetters().MailboxFull == lost; {
			s.sink.Tell(make([]byte, size))
		}
	}
	time.AfterFunc(50*time.Millisecond, func() { s.net.HealOneWay("b:1", "a:1") })
}

// Whoever asks is told why no answer comes, at once, however the asker waits for it and the
// behavior gives it. A program can tell that from a question that was not delivered.
func TestUnsendableReplyFailsAsk(t *testing.T) {
	answers := map[string]struct {
		give func(stage, replier)
		want func(error) bool
	}{
		"type that is lossy":       {func(_ stage, r replier) { r.Reply(plainAnswer{1}) }, notPortable},
		"too large":                {func(_ stage, r replier) { r.Reply(make([]byte, 5000)) }, notPortable},
		"text that is not UTF-8":   {func(_ stage, r replier) { r.Reply(wrapperspb.String("\xff")) }, notPortable},
		"encoding panics":          {func(_ stage, r replier) { r.Reply(panicAnswer{}) }, notPortable},
		"codec that asker lacks":   {func(_ stage, r replier) { r.Reply(codecAnswer{1}) }, notPortable},
		"small, behind a flood":    {func(s stage, r replier) { s.fillQueue(); r.Reply(wrapperspb.String("fine")) }, func(err error) bool { return err == nil }},
		"the way back is full":     {func(s stage, r replier) { s.fillQueue(); r.Reply(make([]byte, 4096)) }, lost(actor.ErrMailboxFull)},
		"failure, full way back":   {func(s stage, r replier) { s.fillQueue(); r.Fail(errors.New("bad record")) }, says("bad record")},
		"failure, not UTF-8":       {func(_ stage, r replier) { r.Fail(errors.New("bad record \xff\xfe")) }, says("bad record")},
		"failure's code not UTF-8": {func(_ stage, r replier) { r.Fail(&actor.Failure{Code: "c\xff", Text: "text"}) }, says("text")},
		"failure that is too long": {func(_ stage, r replier) { r.Fail(errors.New("long" + strings.Repeat("é", 5000))) }, says("long")},
	}
	for name, answer := range answers {
		t.Run(name, func(t *testing.T) {
			members(t, func(t *testing.T, n *memnet.Network, a, b member) {
				sink, err := actor.Spawn(a.System, "sink", actor.Func(func(*actor.Context[[]byte], []byte) error { return nil }))
				if err != nil {
					t.Fatal(err)
				}
				s := stage{n, b, onNode(t, b.System, sink)}
				there, err := actor.Spawn(b.System, "x", actor.Func(func(c *actor.Context[request], m request) error {
					if m.Value == "later" {
						r := c.Replier()
						time.AfterFunc(time.Millisecond, func() { answer.give(s, r) })
						return nil
					}
					answer.give(s, c)
					return nil
				}))
				if err != nil {
					t.Fatal(err)
				}
				for how, ask := range askers(t, a.System, onNode(t, a.System, there)) {
					for _, when := range []string{"now", "later"} {
						begun := time.Now()
						err := ask(wrapperspb.String(when))
						if !answer.want(err) || time.Since(begun) > time.Second {
							t.Errorf("%s, answered %s: %v after %v", how, when, err, time.Since(begun))
						}
					}
				}
			}, func(s *actor.Config, c *remote.Config) {
				c.MaxMessage, c.QueueBytes = 4096, 64<<10
				if s.Address == "b:1" {
					c.Codecs = []remote.Codec{remote.JSON(map[string]any{"codec": codecAnswer{}, "panic": panicAnswer{}})}
				}
			})
		})
	}
}

// onNode is the ref by which the actors of a system reach an actor anywhere.
func onNode[M any](t *testing.T, sys *actor.System, who actor.Ref[M]) actor.Ref[M] {
	t.Helper()
	ref, err := actor.ParseRef[M](sys, who.String())
	if err != nil {
		t.Fatal(err)
	}
	return ref
}

// askers are the ways to ask an actor from one of this system.
func askers(t *testing.T, sys *actor.System, to actor.Ref[request]) map[string]func(request) error {
	t.Helper()
	group := func(r actor.Routing[request]) actor.Ref[request] {
		ref, err := actor.Group(sys, "", []actor.Ref[request]{to}, r)
		if err != nil {
			t.Fatal(err)
		}
		return ref
	}
	router, gatherer := group(actor.RoundRobin[request]), group(actor.ScatterGather[request](10*time.Second))
	adapter := actor.Adapt(to, func(s string) request { return wrapperspb.String(s) })
	then := askThen(sys)
	return map[string]func(request) error{
		"Ask":           func(m request) error { return askPlain(to.With(m)) },
		"AskThen":       func(m request) error { return then(to.With(m)) },
		"router":        func(m request) error { return askPlain(router.With(m)) },
		"ScatterGather": func(m request) error { return askPlain(gatherer.With(m)) },
		"adapter":       func(m request) error { return askPlain(adapter.With(m.Value)) },
	}
}

// lost matches an answer that was lost for a reason.
func lost(reason error) func(error) bool {
	return func(err error) bool { return errors.Is(err, actor.ErrAnswerLost) && errors.Is(err, reason) }
}

func notPortable(err error) bool { return lost(actor.ErrNotPortable)(err) }

func says(text string) func(error) bool {
	return func(err error) bool {
		var f *actor.Failure
		return errors.As(err, &f) && strings.HasPrefix(f.Text, text)
	}
}

func askPlain(e actor.Envelope) error {
	_, err := actor.Ask[any](context.Background(), e.Within(10*time.Second))
	return err
}

// askThen asks from an actor.
func askThen(sys *actor.System) func(actor.Envelope) error {
	return func(e actor.Envelope) error {
		done := make(chan error, 1)
		asker, err := actor.Spawn(sys, "", actor.Func(func(c *actor.Context[string], m string) error {
			if m == "go" {
				actor.AskThen(c, e, 10*time.Second, func(_ any, err error) string { done <- err; return "done" })
			}
			return nil
		}))
		if err != nil {
			return err
		}
		asker.Tell("go")
		return <-done
	}
}

// A message whose own code panics is a dead letter, on either side.
func TestCodecPanics(t *testing.T) {
	members(t, func(t *testing.T, _ *memnet.Network, a, b member) {
		there, err := actor.Spawn(b.System, "x", actor.Func(func(*actor.Context[any], any) error { return nil }))
		if err != nil {
			t.Fatal(err)
		}
		ref, err := actor.ParseRef[any](a.System, there.String())
		if err != nil {
			t.Fatal(err)
		}
		ref.Tell(panicAnswer{})
		if n := a.DeadLetters().NotPortable; n != 1 {
			t.Errorf("%d dead letters for what cannot be encoded, want 1", n)
		}
		if err := askPlain(ref.With(&unreadable{})); !errors.Is(err, actor.ErrNotPortable) || errors.Is(err, actor.ErrAnswerLost) {
			t.Errorf("ask with what cannot be decoded: %v, want %v", err, actor.ErrNotPortable)
		}
	}, func(_ *actor.Config, c *remote.Config) {
		c.Codecs = []remote.Codec{remote.JSON(map[string]any{"panic": panicAnswer{}, "unreadable": &unreadable{}})}
	})
}

type unreadable struct{}

// UnmarshalJSON panics.
func (*unreadable) UnmarshalJSON([]byte) error { panic("no JSON") }
