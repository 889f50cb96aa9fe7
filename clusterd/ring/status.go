package ring

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/ring/internal/replica"
)

// Status describes a node's part in the ring. It may be up to a second old.
type Status struct {
	// ID identifies the ring. It is empty until the ring is formed.
	ID string `json:"id"`
	// Waiting says why the ring is not formed yet, or that Node.Yield gave up this node's ring.
	Waiting string `json:"waiting_for,omitempty"`
	// Ranges is how many of the 512 ranges of the ring this node has a replica of.
	Ranges int `json:"ranges"`
	// Filling is how many of these ranges are still being transferred from other nodes.
	Filling int `json:"filling"`
	// Leaving is how many ranges this node is still handing off to other nodes.
	Leaving int `json:"leaving"`
	// Missing counts replicas, on any node, that are being filled or have yet to be assigned. Exactly one
	// node reports each, so the sum covers the whole ring.
	Missing int `json:"missing,omitempty"`
	// NodesMissing is how many nodes the ring is short of Config.Replicas. Quorum may then need all
	// nodes. Every node reports the same number.
	NodesMissing int `json:"nodes_missing,omitempty"`
	// NoQuorum is how many ranges lack a majority of their replicas, so that Quorum fails for their keys.
	// Every node reports the same number.
	NoQuorum int `json:"no_quorum,omitempty"`
	// Entries is how many keys this node stores, including tombstones.
	Entries int `json:"entries"`
	// DiskFull reports that only the disk's reserve is left. See [ErrDiskFull].
	DiskFull bool `json:"disk_full,omitempty"`
	// StoreFault explains why the disk currently cannot be written or read. It is empty otherwise.
	StoreFault string `json:"fault,omitempty"`
}

// StatusOf returns a node's status, or [ErrNotInstalled]. It may be called from any goroutine.
func StatusOf(n *clusterd.Node) (Status, error) {
	s, ok := n.ServiceHandle().Attachment(serviceName).(*service)
	if !ok {
		return Status{}, ErrNotInstalled
	}
	st := *s.status.Load()
	st.StoreFault = s.disk.fault()
	return st, nil
}

// Waiting implements clusterd.Starting.
func (s *service) Waiting() string {
	st := s.status.Load()
	if st.ID == "" && st.Waiting == "" {
		return "this node has not yet agreed with the others on a ring"
	}
	return st.Waiting
}

const (
	publishEvery = 100 * time.Millisecond
	// warnFirst is how long there may be too few nodes before that is logged.
	warnFirst = 2 * time.Second
)

// publishStatus lets others know the status, and logs for what the ring waits.
func (s *service) publishStatus() {
	now := s.Now()
	if now.Sub(s.publishedAt) < publishEvery {
		return
	}
	s.publishedAt = now
	m, st := s.machine.Status(), &Status{}
	if s.givenUp {
		m, st.Waiting = replica.Status{}, "this node's ring was given up in favor of the cluster's: restart the node; if it has a store, use a new one and keep the old one, because this cluster has none of its data"
	} else if id := s.machine.StoredID(); id != 0 {
		st.ID = strconv.FormatUint(id, 16)
		st.NodesMissing, st.NoQuorum = max(s.cfg.Replicas-m.Stores, 0), m.NoQuorum
	} else if s.view.Number > 0 {
		var reasons []string
		if m.Stores < s.cfg.Expect {
			reasons = append(reasons, fmt.Sprintf("only %d of the %d nodes required for a new ring are present: start the others", m.Stores, s.cfg.Expect))
		}
		if why := s.whyNotCreate(); why != "" {
			reasons = append(reasons, why)
		}
		st.Waiting = strings.Join(reasons, "; ")
	}
	st.Ranges, st.Filling, st.Leaving, st.Entries, st.Missing = m.Copies, m.Filling, m.Leaving, m.Entries, m.Missing
	st.DiskFull = m.DiskFull
	s.publishDrain(m)
	before := s.status.Swap(st)
	if st.DiskFull && !before.DiskFull {
		s.Log.Error("ring disk is full; rejecting writes that need space")
	}
	switch {
	case st.Waiting == "":
	case before.Waiting == "":
		s.nextWarnAt = now.Add(warnFirst)
	case !now.Before(s.nextWarnAt):
		s.Log.Warn("ring is not ready", "why", st.Waiting)
		s.nextWarnAt = now.Add(time.Minute)
	}
}
