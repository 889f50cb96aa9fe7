package ring

import (
	"fmt"
	"strconv"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/ring/internal/replica"
)

// Status describes a node's part in the ring. It is up to a second old.
type Status struct {
	// ID identifies the ring; "" until the ring is formed.
	ID string `json:"id"`
	// Waiting says why the ring is not formed yet, or that Node.Yield gave up this node's ring.
	Waiting string `json:"waiting_for,omitempty"`
	// Ranges is how many of the 512 ranges of the ring this node has a copy of.
	Ranges int `json:"ranges"`
	// Filling is how many of these are still being copied from others.
	Filling int `json:"filling"`
	// Leaving is how many ranges it still hands off to others.
	Leaving int `json:"leaving"`
	// Missing counts copies, on any node, that are being filled or have yet to be assigned. Exactly one
	// node reports each, so the sum covers the whole ring.
	Missing int `json:"missing,omitempty"`
	// NodesMissing is how many nodes the ring is short of Config.Replicas. Quorum may then need all
	// nodes. Every node reports the same number.
	NodesMissing int `json:"nodes_missing,omitempty"`
	// NoQuorum is how many ranges have lost most of their copies, so that Quorum fails for their
	// keys. Every node reports the same number.
	NoQuorum int `json:"no_quorum,omitempty"`
	// Entries is how many keys it has, those that were deleted recently included.
	Entries int `json:"entries"`
	// DiskFull says that only the disk's reserve is left: see [ErrDiskFull].
	DiskFull bool `json:"disk_full,omitempty"`
	// StoreFault is why the disk cannot be written or read at the moment, "" if it can.
	StoreFault string `json:"fault,omitempty"`
}

// StatusOf returns a node's status, or [ErrNotInstalled]. Any goroutine.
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
		return "this node has yet to agree with the others on a ring"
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
		m, st.Waiting = replica.Status{}, "the ring of this node was given up for that of the cluster: start the node again; if it has a store, keep that, since this cluster has none of its data, and use a new one"
	} else if id := s.machine.StoredID(); id != 0 {
		st.ID = strconv.FormatUint(id, 16)
		st.NodesMissing, st.NoQuorum = max(s.cfg.Replicas-m.Stores, 0), m.NoQuorum
	} else if s.view.Number > 0 && m.Stores < s.cfg.Expect {
		st.Waiting = fmt.Sprintf("there are %d of the %d nodes that form a new ring: start the others", m.Stores, s.cfg.Expect)
	}
	st.Ranges, st.Filling, st.Leaving, st.Entries, st.Missing = m.Copies, m.Filling, m.Leaving, m.Entries, m.Missing
	st.DiskFull = m.DiskFull
	before := s.status.Swap(st)
	if st.DiskFull && !before.DiskFull {
		s.Log.Error("the store's disk is full: what needs room is refused, reading and deleting go on")
	}
	switch {
	case st.Waiting == "":
	case before.Waiting == "":
		s.nextWarnAt = now.Add(warnFirst)
	case !now.Before(s.nextWarnAt):
		s.Log.Warn("the ring waits", "why", st.Waiting)
		s.nextWarnAt = now.Add(time.Minute)
	}
}
