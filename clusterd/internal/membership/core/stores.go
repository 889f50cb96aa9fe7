package core

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/member"
)

// StoresKey is the metadata key under which a member publishes its store identities.
const StoresKey = "$stores"

// CauseOtherData is the cause of SelfRemoved when this node has left a cluster that
// keeps other data than its store.
const CauseOtherData = "the cluster keeps other data than the store here"

// Resuming is an attached service that may go on with its data after an operator has given that up.
type Resuming interface {
	// GivenUp is called on the node's goroutine each time that happens, before the first view of the
	// other cluster. From then on ServiceHandle.KeepsData has no effect, and keepsData takes its place
	// until the data is given up again.
	GivenUp(keepsData func(service, id string) error)
}

// stores holds the data identities of this node and its cluster. Members publish theirs in their
// metadata, so even members without data refuse a joiner with other data. Two nodes with different
// data may still both join before the cluster has any; the one that has been Up longest stays.
type stores struct {
	own      seedjoin.Stores // of this node
	cluster  seedjoin.Stores // of the cluster
	conflict bool            // members publish different identities
}

// StoresOf returns the store identities that a member has published.
func StoresOf(info *member.Info) seedjoin.Stores {
	i, ok := slices.BinarySearchFunc(info.Meta, StoresKey, func(p member.Pair, key string) int { return cmp.Compare(p.Key, key) })
	if !ok {
		return ""
	}
	return seedjoin.Stores(info.Meta[i].Value)
}

// ClusterStores returns the identities that members have published, removed members included.
func (c *Core) ClusterStores() seedjoin.Stores { return c.stores.cluster }

// handleSetStores publishes the data identities of this node's services.
func (c *Core) handleSetStores(now time.Time, in SetStores) error {
	if err := c.engine.Step(now, membership.Describe{Info: in.Info}); err != nil {
		return err
	}
	c.stores.own = in.Stores
	c.mergeStores(now, in.Stores)
	return nil
}

// mergeStores adds the identities that a member published to those of the cluster.
func (c *Core) mergeStores(now time.Time, published seedjoin.Stores) {
	if published == "" {
		return
	}
	c.stores.conflict = c.stores.conflict || c.stores.cluster.Differ(published) != ""
	c.setClusterStores(now, c.stores.cluster.With(published))
}

func (c *Core) setClusterStores(now time.Time, known seedjoin.Stores) {
	if known == c.stores.cluster {
		return
	}
	c.stores.cluster = known
	// A Holds is never refused.
	_ = c.stepJoin(now, seedjoin.SetStores{Stores: known})
}

// observeStores reads the members' data identities from an event of the engine.
func (c *Core) observeStores(now time.Time, e engine.Event) {
	switch e := e.(type) {
	case engine.MemberChanged:
		if e.Member.Status != member.Removed {
			c.mergeStores(now, StoresOf(&e.Member.Info))
		}
	case engine.InfoChanged:
		c.mergeStores(now, StoresOf(&e.Member.Info))
	case engine.ViewActive:
	default:
		return
	}
	if c.stores.conflict {
		c.resolveStoreConflict(now)
	}
}

// resolveStoreConflict picks the data of the member that has been Up longest as the cluster's. This
// node leaves if its own differs.
func (c *Core) resolveStoreConflict(now time.Time) {
	members := slices.Clone(c.Snapshot().Members)
	slices.SortStableFunc(members, func(a, b engine.Member) int { // those that are not Up yet last
		return cmp.Compare(a.UpNumber-1, b.UpNumber-1)
	})
	var known seedjoin.Stores
	c.stores.conflict = false
	for i := range members {
		published := StoresOf(&members[i].Info)
		if known.Differ(published) != "" {
			c.stores.conflict = true
			continue
		}
		known = known.With(published)
	}
	c.setClusterStores(now, known)
	if why := c.stores.own.Differ(known); why != "" && !c.ended {
		c.ended, c.cause = true, CauseOtherData
		c.rejoin = c.former
		c.rejoin.Contacts = []string{} // not nil, or RejoinState would list this cluster's members
		c.emitNote(now, Note{Alarm: true, Text: "this node is leaving a cluster of the same name whose data does not match its store, and keeps looking for its own cluster: " + why})
		c.command(now, membership.Abandon{})
	}
}
