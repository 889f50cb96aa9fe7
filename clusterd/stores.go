package clusterd

import (
	"fmt"
	"maps"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/core"
	"github.com/pando-go/pando/seedjoin"
)

// KeepsData tells that a service keeps data on this node, be it on a disk or in
// memory, that the cluster must not lose. id is the identity of that data as a whole:
// drawn when it was formed, the same on all nodes that keep a part of it, and for
// ever. A node with data joins no cluster that keeps other data of the same service,
// and two such clusters go on beside each other, whoever is older: see IslandDetected.
// Only Node.Yield gives the data of one up.
//
// A service calls it during Install if it finds data there, so that the node knows
// before it joins; else, from any goroutine, as soon as there is some. Both are 1 to
// 64 letters, digits, '-', '_' or '.'. Once [Node.DataGivenUp] is true it has no effect.
func (n *Node) KeepsData(service, id string) error { return n.keepsData(0, service, id) }

// keepsData is KeepsData for a given value of dataGeneration.
func (n *Node) keepsData(generation int, service, id string) error {
	if !validName(service) || !validName(id) {
		return fmt.Errorf("clusterd: data %q of service %q: want 1 to 64 letters, digits, '-', '_' or '.' for each", id, service)
	}
	stores := seedjoin.Stores(service + "=" + id)
	if !n.started {
		n.stores = n.stores.With(stores)
		return nil
	}
	if !n.inbox.Put(dataReport{stores, generation}, 0) {
		return ErrStopped
	}
	return nil
}

// dataReport announces a service's data. It is stale if the data was given up since its generation.
type dataReport struct {
	stores     seedjoin.Stores
	generation int
}

// handleDataReport records new or resumed data and passes it to the core. Called by the loop.
func (n *Node) handleDataReport(k dataReport) {
	stores := n.stores.With(k.stores)
	if k.generation != n.dataGeneration || stores == n.stores {
		return
	}
	n.stores = stores
	if err := n.stepCore(core.SetStores{Stores: stores, Info: n.info()}); err != nil {
		n.log.Warn("the other members are not told which data is kept here", "error", err)
	}
}

// giveUpData forgets which data is kept here, and notifies the services that can resume with
// theirs. Called by the loop.
func (n *Node) giveUpData() {
	n.dataGivenUp.Store(true)
	n.stores = ""
	n.dataGeneration++
	generation := n.dataGeneration
	for _, a := range n.attached {
		if s, ok := a.service.(core.Resuming); ok {
			s.GivenUp(func(service, id string) error { return n.keepsData(generation, service, id) })
		}
	}
}

// DataGivenUp reports whether an operator has given up the data that services told of by
// KeepsData, in favour of that of the cluster that this node is in now: see Node.Yield. A
// service uses nothing of its data then, and leaves it as it is. Package ring goes on with its
// data unless a member has another ring, and a durable host that had none takes the store of
// this cluster. Any goroutine.
func (n *Node) DataGivenUp() bool { return n.dataGivenUp.Load() }

// info returns the member.Info that this node publishes.
func (n *Node) info() member.Info {
	cfg := n.configWith(n.description.Load())
	if n.stores != "" {
		with := map[string]string{core.StoresKey: string(n.stores)}
		maps.Copy(with, cfg.Meta)
		if size := metaSize(with); size < metaLimit { // one byte is kept for the protocol version
			cfg.Meta = with
		} else { // the service's own checks remain
			n.log.Warn("no room is left in Meta to tell which data is kept here", "bytes", size, "limit", metaLimit)
		}
	}
	return cfg.info(n.kinds)
}
