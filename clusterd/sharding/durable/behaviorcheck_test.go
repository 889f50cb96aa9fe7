package durable_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/clustertest"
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
