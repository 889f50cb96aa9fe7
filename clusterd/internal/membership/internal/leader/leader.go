// Package leader says who leads. Nobody is elected: every node derives the leader from what it
// knows, by the same rule, so that those who know the same name the same. Two nodes that take
// themselves for the leader do no harm: a proposal needs a quorum.
package leader

import (
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// Monitors is how many monitor nodes a cluster has.
const Monitors = 3

// Candidates are the members of a view, as one node sees them.
type Candidates struct {
	View           *memberstate.View
	Reachable      func(member.Node) bool
	RemovalPending func(member.Node) bool // it is marked for removal, or an acknowledged view removes it
	Removed        func(member.Node) bool // the latter; called only if RemovalPending is true
}

// Leader returns the reachable voter with the lowest address; zero if no member is reachable. A
// voter whose removal is pending leads only if no other can, since it may not learn that it should.
// One that a view removes comes last, since it has no lease after acknowledging that view. Without
// a voter the lowest reachable member leads, so all nodes still agree.
func (c *Candidates) Leader() member.Node {
	best, bestRank := member.Node{}, 4
	for i := range c.View.Members {
		m := &c.View.Members[i]
		if r := c.rank(m); r < bestRank && c.Reachable(m.Node) {
			best, bestRank = m.Node, r
		}
		if bestRank == 0 {
			break // nobody after it is better
		}
	}
	return best
}

func (c *Candidates) rank(m *member.Entry) int {
	switch {
	case !m.Votes():
		return 3
	case !c.RemovalPending(m.Node):
		return 0
	case c.Removed(m.Node):
		return 2
	}
	return 1
}

// OfRoles returns, sorted by role, the leader of each role, chosen as the leader is.
func (c *Candidates) OfRoles() []engine.RoleLeader {
	var list []engine.RoleLeader
	leaderPending := map[string]bool{}
	for i := range c.View.Members {
		m := &c.View.Members[i]
		if len(m.Info.Roles) == 0 || !m.Status.Hosts() || !c.Reachable(m.Node) {
			continue
		}
		pending := c.RemovalPending(m.Node)
		for _, role := range m.Info.Roles {
			at := slices.IndexFunc(list, func(l engine.RoleLeader) bool { return l.Role == role })
			switch {
			case at < 0:
				list = append(list, engine.RoleLeader{Role: role, Leader: m.Address})
				leaderPending[role] = pending
			case leaderPending[role] && !pending:
				list[at].Leader, leaderPending[role] = m.Address, false
			}
		}
	}
	slices.SortFunc(list, func(a, b engine.RoleLeader) int { return strings.Compare(a.Role, b.Role) })
	return list
}

// Monitors returns the lowest reachable Up voters, since they are not leaving and may relay their
// lease. If there is none, it returns the lowest reachable Up non-voters.
func (c *Candidates) Monitors() []member.Node {
	var voters, others []member.Node
	for i := range c.View.Members {
		m := &c.View.Members[i]
		switch {
		case m.Status != member.Up || !c.Reachable(m.Node):
		case m.Votes():
			voters = append(voters, m.Node)
		case len(others) < Monitors:
			others = append(others, m.Node)
		}
		if len(voters) == Monitors {
			break
		}
	}
	if len(voters) == 0 {
		return others
	}
	return voters
}
