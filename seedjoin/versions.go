package seedjoin

import (
	"cmp"
	"fmt"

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
		return text + "; this node's release is too old, so start it with the cluster's release; " + upgradeAdvice
	case joiner.Max < cluster.Min:
		return text + "; its upgrade was finalized, so start this node with a newer release"
	}
	return text + "; this node's stored data requires the newer version, so upgrade all members first"
}

// outdatedText is why this node does not join through a member that announces no finalized version. Its cluster
// may have finalized less than member.MinProtocol, and would then finalize that version without an operator's request.
const outdatedText = "the cluster has members whose release is too old for this node; " + upgradeAdvice

const upgradeAdvice = "to upgrade a running cluster, roll it through each release in turn, or stop all nodes and start all of them with the new release"
