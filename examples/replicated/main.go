// Replicated shares rate limits, online users and a request count between nodes. The map, set and
// counter are CRDTs: every node reads and writes its own replica, and the replicas converge.
package main

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/examples/internal/demo"
)

// rateLimit is replicated as JSON, so its fields must be exported. Protobuf messages work too.
type rateLimit struct{ PerSecond, Burst int }

var (
	limits   = replicated.NewMap[rateLimit]("limits") // the last write to a key wins
	online   = replicated.NewSet("online")            // an addition wins over a concurrent removal
	requests = replicated.NewCounter("requests")      // concurrent additions all count
)

func main() { demo.Main(config, run) }

func config() clusterd.Config {
	// The data is in memory. Pass replicated.StoredIn to keep it across a restart of all nodes.
	return clusterd.Config{Services: []clusterd.Service{replicated.Host()}}
}

func run(ctx context.Context, nodes []*clusterd.Node, out io.Writer) error {
	if err := shareLimits(ctx, limits.At(nodes[0]), limits.At(nodes[1]), out); err != nil {
		return err
	}
	return trackUsers(ctx, nodes, out)
}

func shareLimits(ctx context.Context, writer, reader replicated.MapAt[rateLimit], out io.Writer) error {
	// Set returns immediately, and the change reaches the other nodes in the background.
	if err := writer.Set("acme", rateLimit{PerSecond: 10, Burst: 20}); err != nil {
		return err
	}
	// Changes yields the current entries and then each update. A server would keep this loop running.
	for change := range reader.Changes(ctx) {
		fmt.Fprintf(out, "another node sees the limit for %s: %+v\n", change.Key, change.Value)
		break
	}

	// A quorum read on any node sees an earlier quorum write.
	if err := writer.SetAt(ctx, replicated.Quorum, "acme", rateLimit{PerSecond: 50, Burst: 100}); err != nil {
		return err
	}
	limit, _, err := reader.GetAt(ctx, replicated.Quorum, "acme")
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "quorum read after the update: %+v\n", limit)
	return nil
}

func trackUsers(ctx context.Context, nodes []*clusterd.Node, out io.Writer) error {
	// Each node updates the set and the counter without coordinating with the others.
	for i, user := range []string{"ada", "bob", "cleo"} {
		if err := online.At(nodes[i]).Add(user); err != nil {
			return err
		}
		if err := requests.At(nodes[i]).Add(10); err != nil {
			return err
		}
	}

	// Local reads send no messages, but are only eventually consistent.
	for i, node := range nodes {
		users, count := online.At(node), requests.At(node)
		if err := demo.WaitFor(ctx, func() bool { return users.Len() == 3 && count.Value() == 30 }); err != nil {
			return err
		}
		fmt.Fprintf(out, "node %d: %v online, %d requests\n", i, slices.Sorted(users.All()), count.Value())
	}
	return nil
}
