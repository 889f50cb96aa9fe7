package durable_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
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
				} else if _, err := actor.Spawn(k.Node(1).System(), "", func() actor.Behavior[string] { return b }); err != nil {
					k.T.Fatal(err)
				}
				time.Sleep(time.Second)
				log.wantOne(k.T, "method "+method+" is func")
			}
			if lines := log.with("behavior="); len(lines) != len(behaviors) {
				k.T.Errorf("got the warnings %v, want one for each behavior", lines)
			}
		}, sharding.Host(kind))
	}
}
