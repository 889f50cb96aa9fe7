package admin

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/seedjoin/member"
)

const (
	maxRemovals   = 32
	maxRemovalAge = 7 * 24 * time.Hour
	unknownCause  = "unknown"
)

// removalLog keeps the latest removal of each address in memory.
type removalLog struct {
	mu      sync.Mutex
	entries []adminapi.Removal // newest first
}

// follow records removals until the node stops.
func (l *removalLog) follow(n *clusterd.Node) {
	var previous []clusterd.Member
	for e := range n.Events(context.Background()) {
		switch e := e.(type) {
		case clusterd.MemberChanged:
			if e.Member.Status == member.Removed {
				l.add(removalOf(e.Member, e.Cause))
			}
		case clusterd.ViewActive: // a node misses events while it rejoins
			present := map[member.Node]bool{}
			for _, m := range e.Members {
				present[m.Node] = true
			}
			for _, m := range previous {
				if !present[m.Node] {
					l.add(removalOf(m, ""))
				}
			}
			previous = e.Members
		}
	}
}

func removalOf(m clusterd.Member, cause string) adminapi.Removal {
	return adminapi.Removal{Address: m.Address, UID: memberOf(m).UID, Time: time.Now().UTC(), Cause: cmp.Or(cause, unknownCause)}
}

func (l *removalLog) add(r adminapi.Removal) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch i := slices.IndexFunc(l.entries, func(old adminapi.Removal) bool { return old.Address == r.Address }); {
	case i < 0:
		l.entries = append(l.entries, r)
	case supersedes(r, l.entries[i]):
		l.entries[i] = r
	}
	slices.SortStableFunc(l.entries, func(a, b adminapi.Removal) int { return b.Time.Compare(a.Time) })
	l.entries = l.entries[:min(len(l.entries), maxRemovals)]
}

func supersedes(r adminapi.Removal, old adminapi.Removal) bool {
	if r.UID == old.UID {
		return old.Cause == unknownCause && r.Cause != unknownCause
	}
	return r.Time.After(old.Time)
}

// list merges another member's records into the log, and returns the recent removals.
func (l *removalLog) list(c adminapi.Cluster, others []adminapi.Removal) (all []adminapi.Removal) {
	for _, r := range others {
		l.add(r)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range l.entries {
		if m, isMember := c.Member(r.Address); m.UID != r.UID && time.Since(r.Time) < maxRemovalAge {
			r.Rejoined = isMember
			all = append(all, r)
		}
	}
	return all
}

// earlierRemovals asks the oldest member that has replied, since it has seen the most.
func (h *Handler) earlierRemovals(ctx context.Context, o adminapi.Overview) []adminapi.Removal {
	var oldest adminapi.Member
	for _, n := range o.Nodes {
		if m, _ := o.Cluster.Member(n.Address); n.Kinds != nil && m.AgeRank > 0 && (oldest.AgeRank == 0 || m.AgeRank < oldest.AgeRank) {
			oldest = m
		}
	}
	var reply adminapi.Cluster
	if oldest.Address == "" || oldest.Address == o.Cluster.Node || h.get(ctx, oldest.Address, "/cluster", &reply) != nil {
		return nil
	}
	return reply.Removed
}

// describeRemoval explains a removal in a sentence.
func describeRemoval(r adminapi.Removal) string {
	because := map[string]string{
		member.CauseLeft.String():        " because it left gracefully",
		member.CauseOverdue.String():     " because it did not finish leaving in time",
		member.CauseUnreachable.String(): " because it was unreachable",
		member.CauseDown.String():        " because an operator downed it",
		member.CauseReplaced.String():    " because a new process started at its address",
	}
	return "it was removed at " + r.Time.Format(time.RFC3339) + because[r.Cause]
}
