package clusterd

import (
	"fmt"
	"maps"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/core"
	"github.com/pando-go/pando/seedjoin"
)

// KeepsData declares that a service keeps data here, on disk or in memory, that the cluster must
// not lose. id identifies the whole data set: it is chosen at creation, is equal on all its nodes,
// and never changes. The node joins no cluster with another id for that service. Two such clusters
// stay separate, whichever is older: see [SeparateClusterDetected]. Only Node.Yield gives up the
// data of one.
//
// A service calls it during Install if it finds data, so that the node knows before it joins.
// Otherwise it calls it from any goroutine once it has data. service and id are 1 to 64 letters,
// digits, '-', '_' or '.'. Once [ServiceHandle.DataGivenUp] is true it has no effect.
func (h ServiceHandle) KeepsData(service, id string) error { return h.node.keepsData(0, service, id) }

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

// ClusterHasData reports whether this node has seen a member declare data of a service with
// [ServiceHandle.KeepsData]. That stays true after the member is removed, but not once this node restarts or
// rejoins. Any goroutine.
func (h ServiceHandle) ClusterHasData(service string) bool {
	stores := h.node.clusterData.Load()
	return stores != nil && stores.Has(service)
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

// DataGivenUp reports whether an operator gave up the data declared by KeepsData, to join this
// node's current cluster: see Node.Yield. A service then neither uses nor changes that data.
// Package ring keeps using its data unless a member has another ring. A durable host that had none
// adopts this cluster's store. Any goroutine.
func (h ServiceHandle) DataGivenUp() bool { return h.node.dataGivenUp.Load() }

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
