package raft

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/storage/storewriter"
	"github.com/pando-go/pando/clusterd/store"
)

// A store may be an old copy, and lack entries that this node has acknowledged since. Its replicas then
// recover from the other nodes. The store stays marked as a copy until all of them have recovered.

// recovery is the progress of a copied store's recovery. The loop owns it.
type recovery struct {
	copied     bool
	recovered  int       // replicas that have recovered
	fromCopies int       // those of them whose group had only copies to recover from
	logged     time.Time // when the progress was last logged
}

// reminderInterval is how often a state that needs an operator is logged again.
const reminderInterval = time.Minute

// handleRecovery counts a replica that has recovered.
func (dr *Driver) handleRecovery(r multiraft.Recovery) {
	dr.recovery.recovered++
	if r.Copies {
		dr.recovery.fromCopies++
	}
}

// checkRecovery checks whether the store is complete. It runs periodically.
func (dr *Driver) checkRecovery(now time.Time) {
	r := &dr.recovery
	if !r.copied || dr.machine == nil {
		return
	}
	left := dr.machine.Recovering()
	var hosts multiraft.Hosts
	if left > 0 {
		hosts.IDs = dr.membership.IDs()
	}
	dr.input(now, hosts)
	dr.setStatus(func(s *Status) { s.Recovering = left })
	switch {
	case left == 0:
		r.copied = false
		dr.disk.Put(storewriter.Job{Sync: true, Done: dr.adopt})
		dr.log.Info("copied store has recovered", "replicas", r.recovered)
		if r.fromCopies > 0 {
			dr.log.Warn("majority restored from backup; using the newest replica; later writes are lost", "shards", r.fromCopies)
		}
	case r.logged.IsZero():
		dr.log.Warn("local store is a copy, or has lost its last write to disk damage; its replicas are recovering from the other nodes", "replicas", left)
		r.logged = now
	case now.Sub(r.logged) >= reminderInterval:
		dr.log.Error("replicas in a copied store cannot recover; start the other nodes, or restore a backup", "replicas", left)
		r.logged = now
	}
}

// publishLag publishes which replicas are behind, and how many hosts are missing.
func (dr *Driver) publishLag() {
	if dr.machine == nil {
		return
	}
	lag, byStore, hosts := dr.machine.Lag(), dr.machine.Behind(), dr.membership.Hosts
	behind := map[string]int{}
	for _, h := range hosts {
		if n := byStore[h.ID]; n > 0 && !dr.diskStalled() { // a stalled node does not learn that it no longer leads
			behind[h.Node.Address] = n
		}
	}
	dr.setStatus(func(s *Status) {
		s.Lag, s.Behind, s.NodesMissing = lag, behind, max(dr.cfg.Replicas-len(hosts), 0)
		s.Transfers = dr.machine.Transfers()
	})
}

// adopt marks the store as no longer a copy. It runs on the disk's goroutine.
func (dr *Driver) adopt() {
	if c, ok := dr.cfg.Store.(store.Copied); ok {
		if err := c.Adopt(); err != nil {
			dr.log.Warn("cannot mark the copied store as recovered", "error", err)
		}
	}
}
