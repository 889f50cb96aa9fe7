package clusterd

import (
	"fmt"
	"maps"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/member"
)

// KeepsData declares that a service holds data on this node, on disk or in memory, that the cluster
// must not lose. id identifies the whole data set: it is chosen when the data is created, is the
// same on all nodes, and never changes. The node does not join a cluster that has a different id
// for the service. Two such clusters stay separate, regardless of their age, until [Node.Yield]
// abandons the data of one; see [SeparateClusterDetected].
//
// A service that finds existing data calls KeepsData during Install, before the node joins.
// Otherwise it calls KeepsData from any goroutine once it has data. service and id must be 1 to 64
// letters, digits, '-', '_' or '.'. The call has no effect once [ServiceHandle.DataGivenUp] is
// true.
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

// ClusterHasData reports whether this node has seen any member call [ServiceHandle.KeepsData] for
// the service. The result stays true after that member is removed, until this node restarts or
// rejoins. It is safe for concurrent use.
func (h ServiceHandle) ClusterHasData(service string) bool {
	stores := h.node.clusterData.Load()
	return stores != nil && stores.Has(service)
}

// dataConflict is an attempt of a process with other data to find its cluster through this node.
type dataConflict struct {
	text string
	at   time.Time
}

// registerDataHealth reports such attempts while they continue. The members of a cluster that has lost its
// quorum become such processes, so [Node.OtherCluster] no longer reports them.
func (n *Node) registerDataHealth() {
	health.Register(n.sys, func() []health.Finding {
		c := n.dataConflict.Load()
		if c == nil || time.Since(c.at) > reportTTL {
			return nil
		}
		return []health.Finding{{Condition: health.SeparateCluster, Text: c.text, Remedy: "keep the directories of both sides until you know which has the data that you need"}}
	})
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
		n.log.Warn("cannot announce this node's data sets", "error", err,
			"remedy", "if this repeats, restart the node")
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

// DataGivenUp reports whether an operator used [Node.Yield] to abandon the data declared by
// KeepsData and join the current cluster. A service must then neither use nor change that data. As
// exceptions, package ring keeps using its data unless a member has a different ring, and a durable
// host without data joins the current cluster's store. It is safe for concurrent use.
func (h ServiceHandle) DataGivenUp() bool { return h.node.dataGivenUp.Load() }

// info returns the member.Info that this node publishes.
func (n *Node) info() member.Info {
	cfg := n.configWith(n.description.Load())
	if n.stores != "" {
		with := map[string]string{core.StoresKey: string(n.stores)}
		maps.Copy(with, cfg.Meta)
		if size := metaSize(with); size <= optionalMetaLimit {
			cfg.Meta = with
		} else { // the service's own checks remain
			n.log.Warn("cannot announce this node's data sets because Meta is full", "bytes", size, "limit", optionalMetaLimit,
				"remedy", "make clusterd.Config.Meta smaller; until then, other nodes cannot check this node's data")
		}
	}
	for _, a := range n.attached {
		if announcer, ok := a.service.(core.Announcer); ok {
			for _, p := range announcer.OptionalMeta() {
				cfg.Meta = n.withOptionalPair(cfg.Meta, p)
			}
		}
	}
	return cfg.info(n.kinds)
}

// optionalMetaLimit is the size up to which a node adds pairs that it can do without. It is what
// [member.Info.Validate] allows any member.
const optionalMetaLimit = metaLimit - 3

// withOptionalPair adds a pair to a copy of meta if it fits. Members enforce the limit on each other, so no
// pair can be exempt from it.
func (n *Node) withOptionalPair(meta map[string]string, p member.Pair) map[string]string {
	with := map[string]string{p.Key: p.Value}
	maps.Copy(with, meta)
	if size := metaSize(with); size > optionalMetaLimit {
		n.log.Warn("cannot announce this node's database role or program because Meta is full", "key", p.Key, "bytes", size, "limit", optionalMetaLimit,
			"remedy", "make clusterd.Config.Meta smaller; until then, other nodes cannot check this node's kinds or version")
		return meta
	}
	return with
}
