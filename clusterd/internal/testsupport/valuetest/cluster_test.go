package valuetest

import (
	"log/slog"
	"strconv"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
)

var quiet = slog.New(slog.DiscardHandler)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// cluster is two nodes, and a client of the first.
type cluster struct {
	*clustertest.Kit
	client *client.Client
}

func runCluster(t *testing.T, hosts []clusterd.Service, test func(cluster)) {
	t.Helper()
	clustertest.Run(t, 2, func(int) clusterd.Config {
		return clusterd.Config{Logger: quiet, Services: append([]clusterd.Service{pubsub.Host(), client.Gateway()}, hosts...)}
	}, func(k *clustertest.Kit) {
		ln, dial := k.ClientNetwork("outside:1")
		defer ln.Close()
		c := must(client.Connect(k.T.Context(), client.Config{Name: "test", Nodes: []string{k.Address(1)}, Transport: remote.Config{Dial: dial, Logger: quiet}}))
		defer c.Close()
		time.Sleep(2 * time.Second) // until both nodes have slots
		test(cluster{k, c})
	})
}

// idOn returns an ID with a prefix, whose entity runs on a node.
func idOn(k *clustertest.Kit, kind, prefix string, node int) string {
	for i := range 1000 {
		if id := prefix + "#" + strconv.Itoa(i); sharding.Home(k.Node(node), kind, id) == k.Address(node) {
			return id
		}
	}
	k.T.Fatalf("node %d has no slots", node)
	return ""
}

func ask[R, M any](k *clustertest.Kit, to actor.Ref[M], m M) (R, error) {
	return actor.Ask[R](k.T.Context(), to.With(m).Within(30*time.Second))
}

// kindOf returns a kind whose entities have no state.
func kindOf[M any](name string, receive func(c *actor.Context[M], m M)) actor.Kind[M] {
	return actor.NewKind(name, func(string) actor.Behavior[M] {
		return actor.Func(func(c *actor.Context[M], m M) error { receive(c, m); return nil })()
	})
}

// refusalOf calls send, and returns the reason of a dead letter that it has made at once, or nil.
func refusalOf(sys *actor.System, send func()) error {
	reasons := make(chan error, 1)
	events := sys.Proto().EventStream
	defer events.Unsubscribe(events.Subscribe(func(event any) {
		if l, ok := event.(*actor.DeadLetter); ok && len(reasons) == 0 {
			reasons <- l.Reason
		}
	}))
	if send(); len(reasons) == 0 {
		return nil
	}
	return <-reasons
}
