package durable

import (
	"errors"
	"maps"
	"slices"
)

// Two nodes whose stores have one id are the same member of a group: one store is a copy
// of the other's. Whoever has been in the cluster for longer keeps its part.

// ErrStoreInUse is logged, and reported in [Status], while this node's store is a copy of one that
// another member uses. This node then takes no part. The error also appears for a moment when a
// node comes back at another address, until its former member is removed.
var ErrStoreInUse = errors.New("durable: the store is a copy of one that another member uses")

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
		sh.svc.log.Warn("another member uses the store of which the one here is a copy: this one takes no part while that one is there", "member", e.node.Address)
		sh.setStatus(func(s *Status) { s.Fault = ErrStoreInUse })
		if sh.machine != nil {
			sh.stopShards()
			sh.shardsStopped = true
		}
	case was && !duplicate && !sh.shardsStopped:
		sh.setStatus(func(s *Status) { s.Fault = nil })
	}
}
