package durable

import (
	"time"

	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
	"github.com/pando-go/pando/clusterd/store"
)

// A store may be a copy of what it was some time ago, and lack what this node has
// acknowledged since. The groups then recover from the other nodes; the store counts as
// a copy until they all have.

// recovery is how far that has come. It is owned by the shell's goroutine.
type recovery struct {
	copied     bool
	recovered  int       // replicas that take part again
	fromCopies int       // those of them whose group had only copies to recover from
	logged     time.Time // when the log was told last
}

// reminderInterval is how often a state that needs an operator is logged again.
const reminderInterval = time.Minute

// handleRecovery takes note of a replica that takes part again.
func (sh *shell) handleRecovery(r multiraft.Recovery) {
	sh.recovery.recovered++
	if r.Copies {
		sh.recovery.fromCopies++
	}
}

// checkRecovery checks whether the store is complete. It runs periodically.
func (sh *shell) checkRecovery(now time.Time) {
	r := &sh.recovery
	if !r.copied || sh.machine == nil {
		return
	}
	left := sh.machine.Recovering()
	var hosts multiraft.Hosts
	for _, h := range sh.membership.hosts {
		if h.recovers && left > 0 {
			hosts.IDs = append(hosts.IDs, h.id)
		}
	}
	sh.input(now, hosts)
	sh.setStatus(func(s *Status) { s.Recovering = left })
	switch {
	case left == 0:
		r.copied = false
		sh.disk.put(job{sync: true, done: sh.adopt})
		sh.svc.log.Info("the copied store is complete", "replicas", r.recovered)
		if r.fromCopies > 0 {
			sh.svc.log.Warn("most replicas came back as copies: what the newest of them has holds, and later changes are lost", "shards", r.fromCopies)
		}
	case r.logged.IsZero():
		sh.svc.log.Warn("the store here is a copy: its replicas take part once the other nodes have told what they may lack", "replicas", left)
		r.logged = now
	case now.Sub(r.logged) >= reminderInterval:
		sh.svc.log.Error("replicas in a copied store wait for nodes that know what they may lack: start these, or restore a backup", "replicas", left)
		r.logged = now
	}
}

// publishLag notes how far the copies of other nodes are behind.
func (sh *shell) publishLag() {
	if sh.machine != nil {
		lag := sh.machine.Lag()
		sh.setStatus(func(s *Status) { s.Lag = lag })
	}
}

// adopt runs on the disk's goroutine.
func (sh *shell) adopt() {
	if c, ok := sh.svc.cfg.Store.(store.Copied); ok {
		if err := c.Adopt(); err != nil {
			sh.svc.log.Warn("the store counts as a copy until the next start", "error", err)
		}
	}
}
