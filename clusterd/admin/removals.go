package admin

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/seedjoin/member"
)

// Removal records that a member was removed from the cluster.
type Removal struct {
	Address string    `json:"address"`
	UID     string    `json:"uid"`
	Time    time.Time `json:"time"`
	// Cause is left, overdue, unreachable, down or replaced. It is unknown if the removal was not observed.
	Cause    string `json:"cause"`
	Rejoined bool   `json:"rejoined,omitempty"` // a member runs at this address again
}

const (
	maxRemovals   = 32
	maxRemovalAge = 7 * 24 * time.Hour
	unknownCause  = "unknown"
)

// removalLog keeps the latest removal of each address in memory.
type removalLog struct {
	mu      sync.Mutex
	entries []Removal // newest first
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

func removalOf(m clusterd.Member, cause string) Removal {
	return Removal{Address: m.Address, UID: memberOf(m).UID, Time: time.Now().UTC(), Cause: cmp.Or(cause, unknownCause)}
}

func (l *removalLog) add(r Removal) {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch i := slices.IndexFunc(l.entries, func(old Removal) bool { return old.Address == r.Address }); {
	case i < 0:
		l.entries = append(l.entries, r)
	case r.supersedes(l.entries[i]):
		l.entries[i] = r
	}
	slices.SortStableFunc(l.entries, func(a, b Removal) int { return b.Time.Compare(a.Time) })
	l.entries = l.entries[:min(len(l.entries), maxRemovals)]
}

func (r Removal) supersedes(old Removal) bool {
	if r.UID == old.UID {
		return old.Cause == unknownCause && r.Cause != unknownCause
	}
	return r.Time.After(old.Time)
}

// list merges another member's records into the log, and returns the recent removals.
func (l *removalLog) list(c Cluster, others []Removal) (all []Removal) {
	for _, r := range others {
		l.add(r)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, r := range l.entries {
		if m, isMember := c.member(r.Address); m.UID != r.UID && time.Since(r.Time) < maxRemovalAge {
			r.Rejoined = isMember
			all = append(all, r)
		}
	}
	return all
}

// earlierRemovals asks the oldest member that has replied, since it has seen the most.
func (h *Handler) earlierRemovals(ctx context.Context, o Overview) []Removal {
	var oldest Member
	for _, n := range o.Nodes {
		if m, _ := o.Cluster.member(n.Address); n.Kinds != nil && m.AgeRank > 0 && (oldest.AgeRank == 0 || m.AgeRank < oldest.AgeRank) {
			oldest = m
		}
	}
	var reply Cluster
	if oldest.Address == "" || oldest.Address == o.Cluster.Node || h.get(ctx, oldest.Address, "/cluster", &reply) != nil {
		return nil
	}
	return reply.Removed
}

// describe explains a removal in a sentence.
func (r Removal) describe() string {
	because := map[string]string{
		member.CauseLeft.String():        " because it left gracefully",
		member.CauseOverdue.String():     " because it did not finish leaving in time",
		member.CauseUnreachable.String(): " because it was unreachable",
		member.CauseDown.String():        " because an operator downed it",
		member.CauseReplaced.String():    " because a new process started at its address",
	}
	return "it was removed at " + r.Time.Format(time.RFC3339) + because[r.Cause]
}
