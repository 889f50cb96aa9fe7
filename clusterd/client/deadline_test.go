package client_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// noDeadline is a stopwatch's reply to an ask without a known deadline.
const noDeadline = -time.Hour

// stopwatch replies with the time that its asker has left.
var stopwatch = actor.NewKind("stopwatch", func(id string) actor.Behavior[text] {
	return actor.Func(func(c *actor.Context[text], m text) error {
		switch verb, next, _ := strings.Cut(m.Value, " "); {
		case verb == "sleep":
			time.Sleep(3 * time.Second)
		case verb == "forward" && next != id:
			c.Forward(actor.EntityRef[text](c.System(), "stopwatch", next))
		case verb == "ask":
			replier, to := c.Replier(), actor.EntityRef[text](c.System(), "stopwatch", next)
			actor.AskThen(c, to.With(wrapperspb.String("")), 2*time.Second, func(left *durationpb.Duration, _ error) text {
				replier.Reply(left)
				return c.None()
			})
		case c.Proto().MessageHeader().Length() > 0:
			return fmt.Errorf("unexpected headers %v", c.Proto().MessageHeader().ToMap())
		default:
			left, ok := actor.TimeLeft(c.Proto().Sender())
			if !ok {
				left = noDeadline
			}
			c.Reply(durationpb.New(left))
		}
		return nil
	})()
})

func TestDeadlineReachesTheEntity(t *testing.T) {
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(stopwatch), client.Gateway()}}
	}, func(k *clustertest.Kit) {
		time.Sleep(10 * time.Second)
		c := connect(k, "", 1)
		defer c.Close()
		idOn := func(node int) string {
			for i := 0; ; i++ {
				if id := fmt.Sprint(i); sharding.Home(k.Node(node), stopwatch.Name, id) == k.Address(node) {
					return id
				}
			}
		}
		check := func(name string, ctxTimeout time.Duration, e actor.Envelope, want time.Duration) {
			k.T.Helper()
			ctx := k.T.Context()
			if ctxTimeout > 0 {
				var cancel context.CancelFunc
				ctx, cancel = context.WithTimeout(ctx, ctxTimeout)
				defer cancel()
			}
			reply, err := actor.Ask[*durationpb.Duration](ctx, e)
			if got := reply.AsDuration(); err != nil || got < want || got > want+10*time.Millisecond {
				k.T.Errorf("%s: time left = %v, %v; want %v", name, got, err, want)
			}
		}
		const s = time.Second
		for from, sys := range map[string]*actor.System{"same node": k.Node(3).System(), "other node": k.Node(2).System(), "client": c.System()} {
			to := stopwatch.Ref(sys, idOn(3))
			say := func(m string) actor.Envelope { return to.With(wrapperspb.String(m)) }
			check(from+", no timeout", 0, say(""), noDeadline)
			check(from+", context", 5*s, say(""), 5*s)
			check(from+", Within", 0, say("").Within(5*s), 5*s)
			check(from+", earlier context", 4*s, say("").Within(5*s), 4*s)
			check(from+", earlier Within", 6*s, say("").Within(5*s), 5*s)
			check(from+", a month", 720*time.Hour, say(""), noDeadline)
			check(from+", Ack", 5*s, say("").Ack(), noDeadline)
			check(from+", large", 5*s, say(strings.Repeat("x", 200<<10)), 5*s)
			check(from+", AskThen", 5*s, say("ask "+idOn(2)), 2*s)
			for node := 1; node <= 3; node++ {
				to.Tell(wrapperspb.String("sleep"))
				check(fmt.Sprint(from, ", queued and forwarded to node ", node), 5*s, say("forward "+idOn(node)), 2*s)
			}
		}

		to := stopwatch.Ref(c.System(), idOn(3))
		to.Tell(wrapperspb.String("sleep"))
		left := make(chan error)
		time.AfterFunc(s, func() { left <- k.Node(3).Leave(k.T.Context()) })
		check("moved while queued", 5*s, to.With(wrapperspb.String("")), 2*s)
		must(k, <-left)
	})
}
