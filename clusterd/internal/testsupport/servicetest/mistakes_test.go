package servicetest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
)

var errSoldOut = errors.New("sold out")

// careless is an entity that makes the mistake that a message names.
type careless struct{ sharding.Movable[struct{}] }

func (*careless) Receive(c *actor.Context[any], m any) error {
	switch m {
	case "return an error":
		return errSoldOut
	case "panic":
		faultyLine()
	}
	return nil
}

//go:noinline
func faultyLine() { panic("the bug") }

var carelessKind = actor.NewKind("careless", func(string) actor.Behavior[any] { return &careless{} })

// withCareless runs two nodes that resume after errSoldOut. The ref is that of node 1 to an entity on node 2.
func withCareless(t *testing.T, test func(k *clustertest.Kit, far actor.Ref[any], log *warnings)) {
	resume := actor.SupervisorFunc(func(f actor.Fault) actor.Decision {
		if errors.Is(f.Err, errSoldOut) {
			return actor.Resume()
		}
		return actor.Restart(time.Second)
	})
	var log warnings
	clustertest.Run(t, 2, log.nodes(sharding.Host(carelessKind, sharding.WithSupervisor(resume)), pubsub.Host()), func(k *clustertest.Kit) {
		time.Sleep(time.Second)
		test(k, sharding.Ref(k.Node(1), carelessKind, idsOn(k, 2, "careless", 1)[0]), &log)
	})
}

func TestPanicAfterTwoRejectionsIsLogged(t *testing.T) {
	withCareless(t, func(k *clustertest.Kit, far actor.Ref[any], log *warnings) {
		for _, m := range []string{"return an error", "return an error", "panic"} {
			far.Tell(m)
			time.Sleep(time.Second)
		}
		if lines := log.with("faultyLine"); len(lines) != 1 || !strings.Contains(lines[0], "kind=careless") {
			k.T.Errorf("got %q, want one line with the entity and the stack", log.with(""))
		}
	})
}

func TestFailuresOfManyEntitiesObeyTheLimitsOfTheLog(t *testing.T) {
	withCareless(t, func(k *clustertest.Kit, _ actor.Ref[any], log *warnings) {
		for i := range 200 {
			sharding.Ref(k.Node(1), carelessKind, fmt.Sprint(i)).Tell("return an error")
		}
		time.Sleep(time.Second)
		if got := len(log.with("actor failed")); got != 2*proclimit.Burst {
			k.T.Errorf("got %d lines, want %d from each node", got, proclimit.Burst)
		}
	})
}

func TestUnregisteredTellIsAWarning(t *testing.T) {
	type unregistered struct{}
	withCareless(t, func(k *clustertest.Kit, far actor.Ref[any], log *warnings) {
		for range 100 {
			far.Tell(unregistered{})
		}
		time.Sleep(time.Second)
		if lines := log.with(""); len(lines) != 1 || !strings.Contains(lines[0], "RegisterType[servicetest.unregistered]") {
			k.T.Errorf("got %q, want one warning with the line that registers the type", lines)
		}
	})
}

func TestUndecodablePublicationIsAWarning(t *testing.T) {
	withCareless(t, func(k *clustertest.Kit, _ actor.Ref[any], log *warnings) {
		subscriber, err := actor.Spawn(k.Node(2).System(), "", actor.Func(func(*actor.Context[int], int) error { return nil }))
		if err == nil {
			err = pubsub.NewJSONTopic[int]("prices").Subscribe(k.Node(2), subscriber)
		}
		time.Sleep(5 * time.Second)
		if err := errors.Join(err, pubsub.NewJSONTopic[string]("prices").Publish(k.Node(1), "free")); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(time.Second)
		if lines := log.with(""); len(lines) != 1 || !strings.Contains(lines[0], "cannot unmarshal string") {
			k.T.Errorf("got %q, want one warning with the decoder's error", lines)
		}
	})
}

func TestAskBeforeJoiningNamesTheCause(t *testing.T) {
	clustertest.Run(t, 1, new(warnings).nodes(sharding.Host(carelessKind)), func(k *clustertest.Kit) {
		k.Kill(1)
		node := k.Node(k.Begin()) // it waits for the first seed
		_, err := actor.Ask[int](k.T.Context(), sharding.Ref(node, carelessKind, "ada").With("hello").Within(time.Minute))
		if !errors.Is(err, sharding.ErrNobody) || !strings.Contains(err.Error(), "has not joined a cluster") {
			k.T.Errorf("got %v, want ErrNobody that names the cause", err)
		}
	})
}

// A client keeps trying until its context ends, so its log must name the cause too.
func TestClientWithoutDeriveTLSLearnsWhy(t *testing.T) {
	secrets := []string{"a join secret of a test, 32 byte"}
	clustertest.Run(t, 0, nil, func(k *clustertest.Kit) {
		secured := clusterd.Config{
			Name: "test", Listen: "node:1", FoundAlone: true, JoinSecrets: secrets, DeriveTLS: true,
			Logger: quiet, Services: []clusterd.Service{client.Gateway()},
		}
		listener, dial := k.ClientNetwork("node:1")
		secured.Harness.Listen, secured.Harness.Dial = func(string) (net.Listener, error) { return listener, nil }, dial
		node, err := clusterd.Start(k.T.Context(), secured)
		if err != nil {
			k.T.Fatal(err)
		}
		defer node.Close()

		var log warnings
		cfg := client.Config{Name: "test", Nodes: []string{"node:1"}}
		cfg.Transport.Secrets, cfg.Transport.Logger = secrets, slog.New(slog.NewTextHandler(&log, nil))
		_, cfg.Transport.Dial = k.ClientNetwork("client:1")
		ctx, cancel := context.WithTimeout(k.T.Context(), 2*time.Second)
		defer cancel()
		_, err = client.Connect(ctx, cfg)
		if lines := log.with("set DeriveTLS"); !strings.Contains(fmt.Sprint(err), "set DeriveTLS") || len(lines) != 1 {
			k.T.Errorf("got error %v and the log %q, want the remedy in both", err, log.with(""))
		}
	})
}
