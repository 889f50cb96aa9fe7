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

// door stashes until it is opened; then it answers.
type door struct {
	d    *diary
	open bool
}

func (b *door) Receive(c *actor.Context[string], m string) error {
	switch {
	case m == "open":
		b.open = true
		c.Unstash()
	case m == "fail":
		return errBoom
	case m == "close":
		b.open = false
	case !b.open:
		return c.Stash()
	default:
		b.d.add(m)
		c.Reply("answer to " + m)
	}
	return nil
}

func TestStashKeepsOrderAndAsker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		ref := spawnB(t, sys, "", func() actor.Behavior[string] { return &door{d: d} })
		answers := make(chan string)
		for i := range 3 {
			go func() {
				got, err := actor.Ask[string](t.Context(), ref.With(fmt.Sprint(i)))
				if err != nil {
					got = err.Error()
				}
				answers <- got
			}()
			synctest.Wait()
		}
		ref.Tell("open")
		ref.Tell("3")
		got := map[string]bool{<-answers: true, <-answers: true, <-answers: true}
		if !got["answer to 0"] || !got["answer to 1"] || !got["answer to 2"] {
			t.Errorf("answers = %v", got)
		}
		synctest.Wait()
		d.want(t, "0", "1", "2", "3")
	})
}

func TestRestartUnstashes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		n := 0
		ref := spawnB(t, sys, "", func() actor.Behavior[string] {
			n++
			return &door{d: d, open: n > 1}
		})
		for _, m := range []string{"1", "2", "3", "fail", "4"} {
			ref.Tell(m)
		}
		time.Sleep(time.Second)
		d.want(t, "1", "2", "3", "4")
	})
}

func TestFailureWhileUnstashing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{})
		var got []any
		ref := spawnB(t, sys, "", func() actor.Behavior[any] {
			return actor.Func(func(c *actor.Context[any], m any) error {
				got = append(got, m)
				switch len(got) {
				case 1, 2, 3:
					return c.Stash()
				case 4:
					c.Unstash()
				case 6: // the second of the stashed ones
					return errBoom
				}
				return nil
			})()
		})
		for i := range 5 {
			ref.Tell(i)
		}
		time.Sleep(time.Second)
		synctest.Wait()
		if s := fmt.Sprint(got); s != "[0 1 2 3 0 1 2 4]" {
			t.Errorf("received %v, want 0 1 2 3, then 0 1 and, after the restart, 2 4", s)
		}
	})
}

func TestStashLimitAndStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{})
		full := 0
		ref := spawn(t, sys, "", func(c *actor.Context[int], _ int) error {
			if errors.Is(c.Stash(), actor.ErrStashFull) {
				full++
			}
			return nil
		})
		for i := range 1001 {
			ref.Tell(i)
		}
		wantErr(t, actor.Stop(t.Context(), ref), actor.ErrUnfinished)
		if full != 1 {
			t.Errorf("ErrStashFull %d times, want once", full)
		}
		if got := sys.DeadLetters(); got != (actor.DeadLetterCounts{Stopped: 1000}) {
			t.Errorf("dead letters = %+v, want 1000 stopped", got)
		}
	})
}

func TestBecome(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{})
		second := actor.Func(func(c *actor.Context[string], m string) error {
			if m == "fail" {
				return errBoom
			}
			c.Reply("second")
			return nil
		})()
		ref := spawn(t, sys, "", func(c *actor.Context[string], m string) error {
			if m == "become" {
				c.Become(second)
			}
			c.Reply("first")
			return nil
		})
		for _, step := range []struct{ say, want string }{
			{"hi", "first"}, {"become", "first"}, {"hi", "second"}, {"fail", "boom"}, {"hi", "first"},
		} {
			if got := ask2(t, ref, step.say); got != step.want {
				t.Errorf("%s: %q, want %q", step.say, got, step.want)
			}
		}
	})
}

// TestRestashedMessageKeepsItsPosition: a message that is stashed again keeps its place before those
// that came after it, also in a restart.
func TestRestashedMessageKeepsItsPosition(t *testing.T) {
	tests := map[string]struct {
		last func(c *actor.Context[any]) error
		want string
	}{
		"unstash": {func(c *actor.Context[any]) error { c.Unstash(); return nil }, "[0 1 2 3 0 1 0 2 4]"},
		"restart": {func(*actor.Context[any]) error { return errBoom }, "[0 1 2 3 0 1 0 2 4]"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sys := newSystem(t, actor.Config{})
				var got []any
				ref := spawn(t, sys, "", func(c *actor.Context[any], m any) error {
					got = append(got, m)
					switch len(got) {
					case 1, 2, 3, 5: // 0 is stashed twice
						return c.Stash()
					case 4:
						c.Unstash()
					case 6:
						return test.last(c)
					}
					return nil
				})
				for i := range 5 {
					ref.Tell(i)
				}
				time.Sleep(time.Second)
				synctest.Wait()
				if s := fmt.Sprint(got); s != test.want {
					t.Errorf("received %v, want %s", s, test.want)
				}
			})
		})
	}
}

// early stashes where there is no message.
type early struct{ d *diary }

func (b *early) Started(c *actor.Context[int]) error {
	if c.Stash() == nil {
		b.d.add("stashed nothing")
	}
	return nil
}

func (b *early) Receive(c *actor.Context[int], m int) error {
	b.d.add(fmt.Sprint(m))
	c.Unstash()
	return nil
}

// TestStashWithoutMessage must not make one up.
func TestStashWithoutMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		spawnB(t, sys, "", func() actor.Behavior[int] { return &early{d} }).Tell(7)
		synctest.Wait()
		d.want(t, "7")
	})
}

// lateStasher stashes when there is nothing to stash any more.
type lateStasher struct{ t *testing.T }

func (s *lateStasher) Receive(_ *actor.Context[any], m any) error {
	if m != "fail" {
		s.t.Errorf("received %T", m)
	}
	return errBoom
}

func (s *lateStasher) Stopped(c *actor.Context[any], _ error) {
	if c.Stash() == nil {
		s.t.Error("stashed in Stopped")
	}
}

// TestStashInStopped: a behavior that takes any message was given protoactor's
// Restarting after the restart.
func TestStashInStopped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ref := spawnB(t, newSystem(t, actor.Config{}), "", func() actor.Behavior[any] { return &lateStasher{t} })
		ref.Tell("fail")
		time.Sleep(time.Second)
	})
}

// autoAnswered is answered by whoever has handled it.
type autoAnswered struct{}

func (autoAnswered) GetAutoResponse(pa.Context) any { return "auto" }

// TestStashedMessageIsAnsweredByItself when an untyped actor takes it after a restart.
func TestStashedMessageIsAnsweredByItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, restarted := newSystem(t, actor.Config{}), false
		pid := sys.Proto().Root.Spawn(actor.CellFunc(func(c pa.Context) {
			switch c.Message().(type) {
			case autoAnswered:
				if !restarted {
					c.Stash()
				}
			case string:
				restarted = true
				panic("restart")
			}
		}))
		time.AfterFunc(time.Second, func() { sys.Proto().Root.Send(pid, "restart") })
		if got := ask[string](t, actor.RefOf[any](sys, pid), any(autoAnswered{})); got != "auto" {
			t.Errorf("answer = %q, want auto", got)
		}
	})
}

func TestUnstashOnTerminatedOfMissingActor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, stashed := &diary{}, false
		ref := spawnB(t, newSystem(t, actor.Config{}), "", func() actor.Behavior[any] {
			return &chronicler{d: d, onGone: func(c *actor.Context[any], _ actor.Gone) error { c.Unstash(); return nil }}
		})
		ref.Tell(do(func(c *actor.Context[any]) {
			if stashed = !stashed; stashed {
				wantErr(t, c.Stash(), nil)
				c.Watch(actor.Ref[any]{})
			} else {
				d.add("unstashed")
			}
		}))
		synctest.Wait()
		d.want(t, "started", "gone: actor: no such actor", "unstashed")
	})
}
