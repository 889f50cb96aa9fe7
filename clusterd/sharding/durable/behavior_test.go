package durable_test

import (
	"errors"
	"fmt"
	"io/fs"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

type echoBehavior struct{ state *wrapperspb.Int64Value }

func (echoBehavior) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	c.Reply(m)
	return nil
}

type (
	concreteState  struct{ echoBehavior }
	pointerState   struct{ echoBehavior }
	concreteApply  struct{ eventCounter }
	onlyApply      struct{ echoBehavior }
	startedNoError struct{ counter }
	stateAsHelper  struct{ eventCounter }
)

func (s *concreteState) State() *wrapperspb.Int64Value    { return s.state }
func (s *pointerState) State() proto.Message              { return s.state }
func (*concreteApply) Apply(*wrapperspb.Int64Value) error { return nil }
func (*onlyApply) Apply(proto.Message) error              { return nil }
func (*startedNoError) Started(*durable.Context)          {}
func (*stateAsHelper) State() string                      { return "open" }

func TestNearlyRightBehaviorIsReported(t *testing.T) {
	for name, c := range map[string]struct {
		behavior durable.Behavior[*wrapperspb.Int64Value]
		want     string // in the log; empty for no warning
	}{
		"concrete State":   {&concreteState{}, "method State is func() *wrapperspb.Int64Value"},
		"pointer receiver": {pointerState{}, "pointer receiver"},
		"nil State":        {&pointerState{}, "State returns nil"},
		"concrete Apply":   {&concreteApply{}, "method Apply is"},
		"missing methods":  {&onlyApply{}, "method Restore is missing"},
		"Started":          {&startedNoError{}, "method Started is"},
		"neither":          {&echoBehavior{}, "neither Stateful nor Sourced"},
		"Stateful":         {&counter{}, ""},
		"Sourced":          {&stateAsHelper{}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			kind := durable.NewKind("account", func(string) durable.Behavior[*wrapperspb.Int64Value] { return c.behavior })
			runLogged(t, 1, func(k *clustertest.Kit, log *warningLog) {
				for _, id := range []string{"a", "b"} {
					durable.Ref(k.Node(1), kind, id).Tell(wrapperspb.Int64(0))
				}
				if name == "Started" {
					ask := durable.Ref(k.Node(1), kind, "a").With(wrapperspb.Int64(0)).Within(time.Minute)
					if _, err := actor.Ask[any](k.T.Context(), ask); err == nil || !strings.Contains(err.Error(), c.want) {
						k.T.Errorf("got %v, want an error that names the method", err)
					}
				}
				if time.Sleep(time.Second); c.want != "" {
					log.wantOne(k.T, "behavior=", c.want)
				} else if lines := log.with("behavior="); len(lines) > 0 {
					k.T.Errorf("got the warnings %v, want none", lines)
				}
			}, oneShard(1, kind))
		})
	}
}

type plainBehavior struct{}

func (plainBehavior) Receive(*actor.Context[string], string) error { return nil }

type (
	wrongStarter struct{ plainBehavior }
	wrongStopper struct{ plainBehavior }
	wrongWatcher struct{ plainBehavior }
	wrongMover   struct{ plainBehavior }
)

func (wrongStarter) Started(*actor.Context[any]) error             { return nil }
func (wrongStopper) Stopped(*actor.Context[string])                {}
func (wrongWatcher) Terminated(*actor.Context[string], actor.Gone) {}
func (wrongMover) Snapshot() (*wrapperspb.Int64Value, error)       { return nil, nil }
func (wrongMover) Restore(proto.Message) error                     { return nil }

// The same check applies to ordinary actors and to entities that are not durable.
func TestNearlyRightPlainBehaviorIsReported(t *testing.T) {
	behaviors := map[string]actor.Behavior[string]{"Started": wrongStarter{}, "Stopped": wrongStopper{}, "Terminated": wrongWatcher{}, "Snapshot": wrongMover{}}
	kind := actor.NewKind("plain", func(method string) actor.Behavior[string] { return behaviors[method] })
	for _, asEntity := range []bool{false, true} {
		runLogged(t, 1, func(k *clustertest.Kit, log *warningLog) {
			for method, b := range behaviors {
				if asEntity || method == "Snapshot" {
					sharding.Ref(k.Node(1), kind, method).Tell("")
				} else if _, err := actor.Spawn(k.Node(1).System(), "", func() actor.Behavior[string] { return b }); err == nil {
					k.T.Errorf("the actor with a wrong %s was spawned", method)
				}
				time.Sleep(time.Second)
				log.wantOne(k.T, "behavior=", "method "+method+" is func")
			}
			if lines := log.with("behavior="); len(lines) != len(behaviors) {
				k.T.Errorf("got the warnings %v, want one for each behavior", lines)
			}
		}, sharding.Host(kind))
	}
}

// overdrawn is an error whose nil pointer panics when it is read.
type overdrawn struct{ text string }

func (o *overdrawn) Error() string { return o.text }

// TestNilValuesDoNotStopAShard: a nil function or a nil pointer as an error is a fault of one message.
func TestNilValuesDoNotStopAShard(t *testing.T) {
	var none *overdrawn
	for name, fault := range map[string]func(c *durable.Context) error{
		"Then":     func(c *durable.Context) error { c.Then(nil); return nil },
		"Fail":     func(c *durable.Context) error { c.Fail(none); return nil },
		"returned": func(*durable.Context) error { return none },
	} {
		t.Run(name, func(t *testing.T) {
			kind := script{receive: func(c *durable.Context, sum *int64, m int64) error {
				*sum += m
				defer c.Reply(wrapperspb.Int64(*sum))
				if c.ID() == "faulty" {
					return fault(c)
				}
				return nil
			}}.kind("sum")
			durabletest.Run(t, func(k *durabletest.Kit) {
				for _, id := range []string{"faulty", "other"} {
					_, err := durable.Ask[any](k.Context(), kind.Ref(k.System(), id).With(wrapperspb.Int64(1)).Within(time.Minute))
					if fails := id == "faulty" && name != "Then"; fails != errors.As(err, new(*actor.Failure)) || !fails && err != nil {
						k.Errorf("%s: got %v, want a failure: %v", id, err, fails)
					}
				}
			}, kind)
		})
	}
}

// TestFailAfterAChangeIsNotRetryable: a caller that gets ErrNotDone retries, so a behavior that
// passes one to Fail and keeps its change must not have it say that.
func TestFailAfterAChangeIsNotRetryable(t *testing.T) {
	kind := script{receive: func(c *durable.Context, left *int64, pay int64) error {
		*left -= pay
		c.Fail(c.Send(Counter.Ref(c.System(), ""), wrapperspb.Int64(pay)))
		return nil
	}}.kind("wallet")
	durabletest.Run(t, func(k *durabletest.Kit) {
		if _, err := askKit(k, kind, "w", 0); !errors.Is(err, durable.ErrBadID) {
			k.Errorf("without a change: got %v, want ErrBadID", err)
		}
		if _, err := askKit(k, kind, "w", 5); errors.Is(err, durable.ErrNotDone) || !errors.As(err, new(*actor.Failure)) {
			k.Errorf("after a change: got %v, want the behavior's own failure", err)
		}
	}, kind, Counter)
}

// hooked adds what it receives, and calls a hook in each of its methods. What is above 100 it
// adds by two timers that are due together, what is above 1000 by two messages to itself.
type hooked struct {
	hook func(method string)
	sum  wrapperspb.Int64Value
	add  func(c *durable.Context, m proto.Message) error
}

func (h *hooked) Started(*durable.Context) error { h.hook("Started"); return nil }

func (h *hooked) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	switch {
	case c.Context().Err() != nil:
		return c.Context().Err()
	case m.Value > 1000:
		self, part := durable.Kind[any]{Name: c.Kind()}.Ref(c.System(), c.ID()), wrapperspb.Int64(m.Value-1000)
		return errors.Join(c.Send(self, part), c.Send(self, part))
	case m.Value > 100:
		part := wrapperspb.Int64(m.Value - 100)
		return errors.Join(c.After(time.Second, "a", part), c.After(time.Second, "b", part))
	}
	err := h.add(c, m)
	h.hook("Receive")
	c.Then(func() { h.hook("Then") })
	c.Reply(&h.sum)
	return err
}

type hookedState struct{ *hooked }

func (h hookedState) State() proto.Message { h.hook("State"); return &h.sum }

type hookedEvents struct{ *hooked }

func (h hookedEvents) Apply(ev proto.Message) error {
	h.sum.Value += ev.(*wrapperspb.Int64Value).Value
	h.hook("Apply")
	return nil
}

func (h hookedEvents) Snapshot() (proto.Message, error) { h.hook("Snapshot"); return &h.sum, nil }

func (h hookedEvents) Restore(m proto.Message) error {
	proto.Merge(&h.sum, m)
	h.hook("Restore")
	return nil
}

// traceOfFault tells what askers see when one call of an entity's code, the nth of a method,
// ends in a fault.
func traceOfFault(t *testing.T, sourced bool, method string, nth int, fault func()) (trace []string) {
	kind := durable.Kind[*wrapperspb.Int64Value]{Name: "hooked", SnapshotEvery: 2}
	kind.New = func(id string) durable.Behavior[*wrapperspb.Int64Value] {
		h := &hooked{hook: func(called string) {
			if id == "faulty" && called == method {
				if nth--; nth == 0 {
					fault()
				}
			}
		}}
		h.hook("New")
		if sourced {
			h.add = (*durable.Context).Persist
			return hookedEvents{h}
		}
		h.add = func(_ *durable.Context, m proto.Message) error {
			h.sum.Value += m.(*wrapperspb.Int64Value).Value
			return nil
		}
		return hookedState{h}
	}
	durabletest.Run(t, func(k *durabletest.Kit) {
		ask := func(id string, m int64) {
			began := time.Now()
			sum, err := durable.Ask[*wrapperspb.Int64Value](k.Context(), kind.Ref(k.System(), id).With(wrapperspb.Int64(m)).Within(time.Minute))
			trace = append(trace, fmt.Sprintf("%s+%d=%d failed=%t in %v", id, m, sum.GetValue(), err != nil, time.Since(began)))
		}
		for range 2 {
			for _, m := range []int64{1, 2, 104, 1016} {
				if m > 100 {
					kind.Ref(k.System(), "faulty").Tell(wrapperspb.Int64(m))
					k.Settle()
					continue
				}
				ask("faulty", m)
				ask("other", m)
			}
			k.Advance(time.Minute)
			ask("faulty", 64)
			k.Restart()
		}
	}, kind)
	if nth > 0 {
		return nil
	}
	return trace
}

// TestGoexitIsLikeAPanic: a test's FailNow ends the goroutine, in whatever code of an entity.
func TestGoexitIsLikeAPanic(t *testing.T) {
	for _, method := range []string{"New", "Started", "Receive", "Then", "State", "Apply", "Snapshot", "Restore"} {
		t.Run(method, func(t *testing.T) {
			sourced := slices.Contains([]string{"Apply", "Snapshot", "Restore"}, method)
			for nth := 1; ; nth++ {
				want := traceOfFault(t, sourced, method, nth, func() { panic("no") })
				if want == nil {
					if nth == 1 {
						t.Error("it is never called")
					}
					return
				}
				if got := traceOfFault(t, sourced, method, nth, runtime.Goexit); !slices.Equal(got, want) {
					t.Fatalf("in call %d: got\n%s\nwant\n%s", nth, strings.Join(got, "\n"), strings.Join(want, "\n"))
				}
			}
		})
	}
}

// careless returns a nil pointer as an error from the method that its id names.
type careless struct{ id string }

func (b *careless) errorOf(method string) error {
	if b.id == "{a}"+method {
		return (*fs.PathError)(nil)
	}
	return nil
}

func (b *careless) Apply(proto.Message) error   { return nil }
func (b *careless) Restore(proto.Message) error { return b.errorOf("Restore") }

func (b *careless) Snapshot() (proto.Message, error) {
	return wrapperspb.Int64(1), b.errorOf("Snapshot")
}

func (b *careless) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	c.Reply(m)
	if err := c.Context().Err(); err != nil {
		return err
	}
	return c.Persist(m)
}

// TestNilPointerAsAnError: it fails its entity, and not the home of the whole shard.
func TestNilPointerAsAnError(t *testing.T) {
	kind := durable.NewKind("careless", func(id string) durable.Behavior[*wrapperspb.Int64Value] { return &careless{id} })
	kind.SnapshotEvery = 1
	for _, method := range []string{"Snapshot", "Restore"} {
		durabletest.Run(t, func(k *durabletest.Kit) {
			kind.Ref(k.System(), "{a}Restore").Tell(wrapperspb.Int64(1))
			k.Restart()
			if _, err := askKit(k, kind, "{a}"+method, 1); (err != nil) != (method == "Restore") {
				k.Errorf("%s: got %v; a message needs Restore, but no snapshot", method, err)
			}
			if _, err := askKit(k, kind, "{a}other", 1); err != nil {
				k.Errorf("after %s another entity of the shard fails: %v", method, err)
			}
		}, kind)
	}
}

// TestTellToAnEntityThatCannotStart: a message that nobody waits for does not vanish.
func TestTellToAnEntityThatCannotStart(t *testing.T) {
	for name, kind := range map[string]durable.Kind[*wrapperspb.Int64Value]{
		"Started fails": script{started: func(*durable.Context, *int64) error { return errors.New("never") }}.kind("a"),
		"New panics":    durable.NewKind("a", func(string) durable.Behavior[*wrapperspb.Int64Value] { panic("never") }),
	} {
		t.Run(name, func(t *testing.T) {
			kind.Always = []string{"always"}
			durabletest.Run(t, func(k *durabletest.Kit) {
				m := wrapperspb.Int64(1)
				kind.Ref(k.System(), "x").Tell(m)
				if lost := k.DeadLetters(); len(lost) != 1 || lost[0].Message != m || !errors.Is(lost[0].Reason, durable.ErrNotDone) {
					k.Errorf("got dead letters %v, want the message with ErrNotDone", lost)
				}
			}, kind)
		})
	}
}
