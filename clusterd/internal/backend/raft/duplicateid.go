package raft

import (
	"errors"
	"maps"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/planner"
)

// Raft cannot distinguish two nodes whose stores have the same id. Either one store is a copy of the other, or
// a node has returned at a new address. Only the older member remains a host.

// isSelf reports whether the cluster knows this node by a store id. That is false for a duplicate.
func (dr *Driver) isSelf(id uint64) bool { return id == dr.self && !dr.duplicate }

// refuseDuplicates leaves one host for each id.
func (dr *Driver) refuseDuplicates() {
	c := &dr.membership
	elder := map[uint64]planner.Host{}
	for _, h := range c.Hosts {
		if e, ok := elder[h.ID]; !ok || h.UpNumber < e.UpNumber {
			elder[h.ID] = h
		}
	}
	maps.Copy(c.ByID, elder)
	c.Hosts = slices.DeleteFunc(c.Hosts, func(h planner.Host) bool { return elder[h.ID].Node != h.Node })
	e, ok := elder[dr.self]
	duplicate := ok && e.Node.Address != dr.address
	dr.duplicate = duplicate
	if duplicate {
		c.Hosts = slices.DeleteFunc(c.Hosts, func(h planner.Host) bool { return h.ID == dr.self })
	}
	switch was := errors.Is(dr.status.Fault, ErrStoreInUse); {
	case duplicate && dr.status.Fault == nil:
		dr.log.Warn("another member has the same store id: this node hosts no shards until that member is removed; keep its directory", "member", e.Node.Address)
		dr.setStatus(func(s *Status) { s.Fault = ErrStoreInUse })
		if dr.machine != nil {
			dr.stopShards()
			dr.shardsStopped = true
		}
	case was && !duplicate && !dr.shardsStopped:
		dr.setStatus(func(s *Status) { s.Fault = nil })
	}
}
