package main

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/examples/bench/peerbench/internal/benchpb"
)

// clusterWorkload names the loads on a cluster. They share one measurement, because a cluster takes
// seconds to start.
const clusterWorkload = "cluster"

// clusterNodes is the number of nodes, which all run in the measuring process.
const clusterNodes = 3

// cluster is a runtime's cluster, formed and ready. Calls and publications start on its first node. It
// runs until the process ends.
type cluster interface {
	// entity returns a handle of an entity. It may activate the entity.
	entity(ctx context.Context, id string) (entity, error)
	// subscribe spawns an actor on a node that calls got for each publication to a topic.
	subscribe(ctx context.Context, node int, topic string, got func(*benchpb.Load)) error
	// publish publishes the messages in order, as one batch if the runtime can.
	publish(ctx context.Context, topic string, list []*benchpb.Load) error
}

// entity is an actor that the cluster places, also known as a grain. It passes each message to
// observer.receive, and echoes it if that returns true.
type entity interface {
	ask(ctx context.Context, m *benchpb.Load) (digest, error)
	tell(ctx context.Context, m *benchpb.Load) error
}

// clusterPeer is an entry of the list of runtimes with entities and topics.
type clusterPeer struct {
	peer
	form func(context.Context, *observer) (cluster, error)
}

// clusterPeers are the runtimes in the order of the tables; Pando is the first.
func clusterPeers() []clusterPeer {
	forms := map[string]func(context.Context, *observer) (cluster, error){
		ours: formPando, "protoactor": formProtoactor, "goakt": formGoakt,
	}
	var list []clusterPeer
	for _, p := range peers() {
		if form, ok := forms[p.name]; ok {
			list = append(list, clusterPeer{p, form})
		}
	}
	return list
}

// parseCluster reads -peers for the loads on a cluster.
func (o *options) parseCluster(among string) error {
	if among == names(peers(), peer.id) { // the flag's default
		among = names(clusterPeers(), clusterPeer.id)
	}
	list, err := pick("-peers", ours+","+among, clusterPeers(), clusterPeer.id)
	for _, p := range list {
		o.peers = append(o.peers, p.peer)
	}
	o.workloads = []workload{{name: clusterWorkload, unit: "k asks/s", higher: true}}
	o.into.begin, o.into.end = clusterPageBegin, clusterPageEnd
	return err
}

// oneWay is set in the sequence number of a tell to an entity.
const oneWay = 1 << 63

// observer counts what happens to the entities of all nodes.
type observer struct {
	activations [clusterNodes]atomic.Int64
	tells       *arrivals
}

// receive counts m if it is a tell, and reports whether it needs a reply instead.
func (o *observer) receive(m *benchpb.Load) (reply bool) {
	if m.Seq&oneWay == 0 {
		return true
	}
	o.tells.add(1, m.Seq&^oneWay+uint64(len(m.Text)))
	return false
}

// checkPlacement checks that n entities were activated, and that each node has a fair part of them.
func (o *observer) checkPlacement(n int) error {
	var counts []int
	total, least := 0, n
	for i := range o.activations {
		count := int(o.activations[i].Load())
		counts, total, least = append(counts, count), total+count, min(least, count)
	}
	if total != n || least < n/10 {
		return fmt.Errorf("the nodes activated %v entities, want about a third of %d each", counts, n)
	}
	return nil
}

// arrivals counts the one-way messages of successive batches, which have the same size and sum.
type arrivals struct {
	batch    uint64 // messages
	count    atomic.Uint64
	sum      atomic.Uint64 // of sequence numbers and lengths
	complete chan struct{}
	awaited  uint64 // batches; belongs to the caller of await
}

func newArrivals(batch int) *arrivals {
	return &arrivals{batch: uint64(batch), complete: make(chan struct{}, 1)}
}

func (a *arrivals) add(count, sum uint64) {
	a.sum.Add(sum)
	if a.count.Add(count)%a.batch == 0 {
		a.complete <- struct{}{}
	}
}

// await waits for the next batch, and checks that each batch so far had the given sum.
func (a *arrivals) await(p plan, sum uint64) error {
	if err := p.await(a.complete); err != nil {
		return err
	}
	a.awaited++
	if count, got := a.count.Load(), a.sum.Load(); count != a.awaited*a.batch || got != a.awaited*sum {
		return fmt.Errorf("%d messages with the sum %d arrived, not %d with %d", count, got, a.awaited*a.batch, a.awaited*sum)
	}
	return nil
}

// eventually calls done until it returns true or an error, or until ctx ends.
func eventually(ctx context.Context, what string, done func() (bool, error)) error {
	for {
		if ok, err := done(); ok || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("waiting for %s: %w", what, ctx.Err())
		case <-time.After(20 * time.Millisecond):
		}
	}
}
