package seedjoin

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/pando-go/pando/seedjoin/member"
)

// Versions is an inclusive range of protocol versions.
type Versions struct{ Min, Max uint32 }

// meets reports whether the two ranges overlap.
func (v Versions) meets(o Versions) bool { return v.Min <= o.Max && o.Min <= v.Max }

// String returns the range as it is shown to an operator.
func (v Versions) String() string {
	if v.Min == v.Max {
		return fmt.Sprint(v.Min)
	}
	return fmt.Sprintf("%d to %d", v.Min, v.Max)
}

// clusterVersions returns the protocol versions in which a joiner can speak with all members.
func (m *Machine) clusterVersions() Versions {
	v := m.cfg.Versions
	return Versions{Min: max(v.Min, m.standing.Finalized), Max: min(v.Max, cmp.Or(m.standing.Protocol, v.Max))}
}

// versionMismatchText tells the operator of a joiner which side is too old.
func versionMismatchText(joiner, cluster Versions) string {
	text := fmt.Sprintf("protocol versions: this node speaks %s, the cluster %s", joiner, cluster)
	switch {
	case joiner.Max < member.MinProtocol:
		return text + "; this node's release is too old, so start it with the cluster's release; " +
			"to upgrade a running cluster, roll it to release 510fe830 and finalize it first, or stop all nodes and start all of them with the new release"
	case joiner.Max < cluster.Min:
		return text + "; its upgrade was finalized, so start this node with a newer release"
	}
	return text + "; this node's stored data requires the newer version, so upgrade all members first"
}

// A cluster of release 510fe830 may have finalized less than member.MinProtocol. It would admit this
// node and finalize that version, which no operator has asked for and none can undo. Its members do not
// announce what is finalized, so a joiner first sends them a Join that they always refuse, and that
// changes nothing. The code of the refusal is the reply.

// finalizationQuery returns that Join. Its inverted range meets only that of a cluster which supports
// MinProtocol and has not finalized it. Such a cluster then compares the settings, and replies
// WrongSettings. Any other replies WrongVersion.
func (m *Machine) finalizationQuery() Join {
	return Join{
		Name:     m.cfg.Name,
		Versions: Versions{Min: member.MinProtocol, Max: member.MinProtocol - 1},
		Settings: []Setting{{Key: "finalization-query", Value: "1", Rule: MustMatch}},
	}
}

// The reasons for which this node does not join a cluster of an earlier release.
const (
	unfinalizedText = "the cluster's upgrade is not finalized, so this node does not join it: " +
		"run `pandoctl finalize` (or Node.FinalizeUpgrade) on the old cluster, or stop all nodes and start all of them with this release"
	outdatedText = "the cluster has members whose release is too old for this node: " +
		"roll the cluster to release 510fe830 and run `pandoctl finalize` first, or stop all nodes and start all of them with this release"
)

// finalizationCheck is the state of the queries to one member.
type finalizationCheck struct {
	of      member.Node
	passed  bool // a reply has shown that a Join cannot finalize the cluster
	queries int  // sent and not answered yet
}

// checkOf returns the state of the queries to a contact, or nil if it needs none.
func (m *Machine) checkOf(n member.Node) *finalizationCheck {
	i := slices.IndexFunc(m.contacts, func(c *contact) bool { return c.node == n })
	if i < 0 || m.contacts[i].finalized >= member.MinProtocol {
		return nil
	}
	check := &m.contacts[i].check
	if check.of != n {
		*check = finalizationCheck{of: n}
	}
	return check
}

// interpretRefusal recognizes the replies to queries. It returns the refusal to act on, or false if
// there is none.
func (m *Machine) interpretRefusal(from member.Node, r Refusal) (Refusal, bool) {
	check := m.checkOf(from)
	switch {
	case check == nil || r.Code != WrongVersion && r.Code != WrongSettings:
		return r, true
	case check.queries == 0 && r.Code == WrongVersion:
		check.passed = false // once its oldest members are upgraded, the cluster is an unfinalized one
		return Refusal{Code: WrongVersion, Text: outdatedText}, true
	case check.queries == 0:
		return r, true
	}
	check.queries--
	switch {
	case check.passed: // the reply to a repeated query
	case r.Code == WrongSettings:
		return Refusal{Code: WrongVersion, Text: unfinalizedText}, true
	default:
		check.passed = true
		if from == m.join.to {
			m.join.tries, m.join.next = 0, m.now
		}
	}
	return Refusal{}, false
}
