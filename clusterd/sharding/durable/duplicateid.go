package durable

import (
	"errors"
	"maps"
	"slices"
)

// Two nodes whose stores have one id are the same member of a group: either one store is a copy of
// the other, or a node has returned at a new address. The older member keeps its part.

// ErrStoreInUse is reported in [Status] while another member has the same store id as this node,
// which then hosts no shards. Either the store is a copy of that member's, or this node has returned
// at a new address and its former member is not removed yet. In the second case the store is the
// original and must be kept. If the cluster has no quorum to remove the former member, call
// clusterd.Node.Recover.
var ErrStoreInUse = errors.New("durable: another member has the same store id")

// isSelf reports whether an id names this node's store among the others.
func (sh *shell) isSelf(id uint64) bool { return id == sh.self && !sh.duplicate }

// refuseDuplicates leaves one host for each id.
func (sh *shell) refuseDuplicates() {
	c := &sh.membership
	elder := map[uint64]host{}
	for _, h := range c.hosts {
		if e, ok := elder[h.id]; !ok || h.upNumber < e.upNumber {
			elder[h.id] = h
		}
	}
	maps.Copy(c.byID, elder)
	c.hosts = slices.DeleteFunc(c.hosts, func(h host) bool { return elder[h.id].node != h.node })
	e, ok := elder[sh.self]
	duplicate := ok && e.node.Address != sh.svc.address
	if sh.duplicate = duplicate; duplicate {
		c.hosts = slices.DeleteFunc(c.hosts, func(h host) bool { return h.id == sh.self })
	}
	switch was := errors.Is(sh.status.Fault, ErrStoreInUse); {
	case duplicate && sh.status.Fault == nil:
		sh.svc.log.Warn("another member has the same store id: this node hosts no shards until that member is removed; keep its directory", "member", e.node.Address)
		sh.setStatus(func(s *Status) { s.Fault = ErrStoreInUse })
		if sh.machine != nil {
			sh.stopShards()
			sh.shardsStopped = true
		}
	case was && !duplicate && !sh.shardsStopped:
		sh.setStatus(func(s *Status) { s.Fault = nil })
	}
}
