package admin

import (
	"cmp"
	"slices"

	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// This file chooses the remedies for faulty stores. Only replacementRemedy may suggest an empty
// directory or a new disk, because it checks that the cluster can do without the node's data.

// replacementRemedy returns the last resort for a node whose store cannot be repaired.
func (o Overview) replacementRemedy(address string) string {
	if o.replicatedWithout(address) {
		return "other nodes hold a majority of all replicas, so you can start this node with an empty directory; keep the old one until status reports no missing replicas"
	}
	return "keep its directory, since too few healthy replicas are known on other nodes; repair or start those first, or restore all directories or a backup into a new cluster"
}

// unusedStoreRemedy returns the remedy for a node that takes no part in durable shards.
func (o Overview) unusedStoreRemedy(r *Report) string {
	const restart = "restart it with its own directory"
	if r.Store.Fault == durable.ErrForeignStore.Error() {
		return "this directory holds another cluster's data, which has no replica here, so never delete it without a backup; " +
			restart + "; if that does not help: " + o.replacementRemedy(r.Address)
	}
	switch other, found := o.Cluster.memberWithSameStore(r.Address); {
	case !found:
		return restart + "; if that does not help: " + o.replacementRemedy(r.Address)
	case other.Reachable:
		return other.Address + " runs with the same store; " + o.replacementRemedy(r.Address)
	default:
		return "keep its directory and leave it running: it takes over once " + other.Address + ", the unreachable member with the same store, is removed; " + removalRemedy
	}
}

// removalRemedy explains how unreachable members are removed.
const removalRemedy = "a cluster with a quorum removes unreachable members automatically; without one, make sure that their processes have exited, then run pandoctl recover on a member that is up"

// memberWithSameStore returns another member that advertises the same durable store id as the
// member at address. It prefers an unreachable one.
func (c Cluster) memberWithSameStore(address string) (other Member, found bool) {
	const storeIDKey = "durable"
	i := slices.IndexFunc(c.Members, func(m Member) bool { return m.Address == address && m.Meta[storeIDKey] != "" })
	if i < 0 {
		return Member{}, false
	}
	for _, m := range c.Members {
		if m.Address != address && m.Meta[storeIDKey] == c.Members[i].Meta[storeIDKey] && (!found || !m.Reachable) {
			other, found = m, true
		}
	}
	return other, found
}

// replicatedWithout reports whether the cluster is known to keep all its data if a node loses its
// disk. It covers all services, since their stores usually share that disk. No node with a faulty
// store counts as a replica, so an operator may follow the remedies for several nodes at once.
func (o Overview) replicatedWithout(address string) bool {
	var own Report
	intact := map[string]Report{}
	for _, n := range o.Nodes {
		switch {
		case n.Address == address:
			own = n
		case !n.Healthy: // includes nodes that did not report
			return false
		case n.storesIntact():
			intact[n.Address] = n
		}
	}
	return len(intact) > 0 &&
		(own.Store == nil || shardsHaveMajorityOn(o.Shards.Shards, intact)) &&
		(own.Ring == nil || ringHasMajorityOn(o.Nodes, intact))
}

// storesIntact reports whether all of a node's stores work and are up to date.
func (r *Report) storesIntact() bool {
	ring, store := cmp.Or(r.Ring, &Ring{}), cmp.Or(r.Store, &Store{})
	return store.Fault == "" && len(store.FailedShards) == 0 && store.Recovering == 0 && ring.StoreFault == "" && r.ReplicatedFault == ""
}

// shardsHaveMajorityOn reports whether every shard has a primary, and a majority of its replicas on
// the intact nodes.
func shardsHaveMajorityOn(shards []Shard, intact map[string]Report) bool {
	for _, s := range shards {
		holders, count := append([]string{s.Primary}, s.Replicas...), 0
		for _, address := range holders {
			count += boolInt(intact[address].Store != nil)
		}
		if s.Primary == "" || 2*count <= len(holders)+s.Missing {
			return false
		}
	}
	return len(shards) > 0
}

// ringRanges is the number of ranges in every ring.
const ringRanges = 512

// ringHasMajorityOn reports whether every range of the ring has a majority of its replicas on the
// intact nodes. Reports do not list ranges, so it assumes that all other nodes share one.
func ringHasMajorityOn(nodes []Report, intact map[string]Report) bool {
	replicas, faulty := 0, 0
	for _, n := range nodes {
		if n.Ring == nil {
			continue
		}
		if n.Ring.Missing+n.Ring.Filling+n.Ring.Leaving+n.Ring.NoQuorum > 0 {
			return false
		}
		replicas += n.Ring.Ranges
		faulty += boolInt(intact[n.Address].Ring == nil)
	}
	return replicas/ringRanges > 2*faulty
}
