package valuetest

import (
	"errors"
	"fmt"
	"testing"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding"
)

// onEachRoute calls test with refs to entities on the caller's node, on another node, and behind a gateway.
func onEachRoute[M any](t *testing.T, kind actor.Kind[M], test func(c cluster, route string, to actor.Ref[M])) {
	runCluster(t, []clusterd.Service{sharding.Host(kind)}, func(c cluster) {
		test(c, "one node", kind.Ref(c.Node(1).System(), idOn(c.Kit, kind.Name, "", 1)))
		test(c, "two nodes", kind.Ref(c.Node(1).System(), idOn(c.Kit, kind.Name, "", 2)))
		test(c, "client", kind.Ref(c.client.System(), idOn(c.Kit, kind.Name, "", 2)))
	})
}

func TestFailureMatchesByCode(t *testing.T) {
	errClosed, errUncoded := &actor.Failure{Code: "closed", Text: "the poll is closed"}, &actor.Failure{Text: "sold out"}
	polls := kindOf("poll", func(c *actor.Context[string], how string) {
		switch how {
		case "Fail":
			c.Fail(errClosed)
		case "wrapped":
			c.Fail(fmt.Errorf("poll caf\xc3: %w", errClosed))
		case "Reply":
			c.Reply(errClosed)
		case "Replier":
			c.Replier().Reply(errClosed)
		case "no code":
			c.Reply(errors.New("sold out"))
		case "own ask":
			c.Fail(actor.ErrNoActor)
		}
	})
	onEachRoute(t, polls, func(c cluster, route string, to actor.Ref[string]) {
		for how, want := range map[string]error{"Fail": errClosed, "wrapped": errClosed, "Reply": errClosed, "Replier": errClosed, "no code": errUncoded, "own ask": nil} {
			_, err := ask[any](c.Kit, to, how)
			if _, ok := errors.AsType[*actor.Failure](err); !ok {
				c.T.Errorf("%s, %s: got %v, want a Failure", route, how, err)
			}
			for _, target := range []error{errClosed, errUncoded, actor.ErrNoActor, &actor.Failure{Code: "other", Text: errClosed.Text}} {
				if got := errors.Is(err, target); got != (target == want) {
					c.T.Errorf("%s, %s: errors.Is(%v, %#v) is %t", route, how, err, target, got)
				}
			}
		}
	})
}

func TestNilTravels(t *testing.T) {
	echoes := kindOf("echo", func(c *actor.Context[any], m any) {
		if m == "nil" {
			m = nil
		}
		c.Reply(m)
	})
	onEachRoute(t, echoes, func(c cluster, route string, to actor.Ref[any]) {
		if got, err := ask[any, any](c.Kit, to, "nil"); got != nil || err != nil {
			c.T.Errorf("%s: got %v, %v, want nil", route, got, err)
		}
		// No actor accepts nil as a message.
		if _, err := ask[any, any](c.Kit, to, nil); !errors.Is(err, actor.ErrMessageType) {
			c.T.Errorf("%s: got %v for a nil message, want ErrMessageType", route, err)
		}
	})
}
