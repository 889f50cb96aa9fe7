// Ring stores sensor readings in Cassandra-style tables. Each key has three replicas, any node
// accepts any request, and each call chooses its consistency level.
package main

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/examples/internal/demo"
	"github.com/pando-go/pando/examples/ring/internal/sensorpb"
)

var (
	readings      = ring.NewTable[*sensorpb.Reading]("readings")           // partitioned by sensor, keyed by time
	registrations = ring.NewTable[*sensorpb.Registration]("registrations") // keyed by sensor
)

// register assigns an unowned sensor to user, and returns its owner. Change is an atomic
// read-modify-write, so only one of several concurrent callers can win.
func register(ctx context.Context, node *clusterd.Node, sensor, user string) (owner string, err error) {
	// The function may run several times. Only its last result counts.
	claim := func(current *sensorpb.Registration, exists bool) (*sensorpb.Registration, ring.Action) {
		if exists {
			owner = current.Owner
			return current, ring.Keep
		}
		owner = user
		return &sensorpb.Registration{Owner: user}, ring.Set
	}
	if err := registrations.At(node).Change(ctx, sensor, claim); err != nil {
		return "", err
	}
	return owner, nil
}

func main() { demo.Main(config, run) }

func config() clusterd.Config {
	// The tables are in memory. To keep them on disk, set Store to the result of datadir.Open.
	return clusterd.Config{Services: []clusterd.Service{ring.Host(ring.Config{InMemory: true, Replicas: 3})}}
}

func run(ctx context.Context, nodes []*clusterd.Node, out io.Writer) error {
	const sensor = "greenhouse"
	for i, user := range []string{"ada", "bob"} {
		owner, err := register(ctx, nodes[i], sensor, user)
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "%s tries to register the sensor: its owner is %s\n", user, owner)
	}

	// Write one reading through each node. The rows of a partition are stored together in key order.
	for i, celsius := range []float64{18.5, 21, 23.5} {
		key, reading := fmt.Sprintf("%02d:00", 9+i), &sensorpb.Reading{Celsius: celsius}
		err := readings.At(nodes[i]).Put(ctx, key, reading, ring.Part(sensor), ring.TTL(24*time.Hour), ring.Quorum)
		if err != nil {
			return err
		}
	}

	fmt.Fprintln(out, "stopping one node")
	if err := nodes[0].Leave(ctx); err != nil {
		return err
	}

	// A quorum read sees every earlier quorum write. ring.One is faster, but may return stale data.
	table := readings.At(nodes[1])
	reading, found, err := table.Get(ctx, "09:00", ring.Part(sensor), ring.Quorum)
	if err != nil {
		return err
	}
	if found {
		fmt.Fprintf(out, "reading at 09:00: %.1f °C\n", reading.Celsius)
	}

	fmt.Fprintln(out, "latest two readings:")
	for row, err := range table.Rows(ctx, ring.Range{Partition: sensor, Reverse: true, Limit: 2}) {
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "  %s: %.1f °C\n", row.Key, row.Value.Celsius)
	}
	return nil
}
