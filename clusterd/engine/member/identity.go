package member

import (
	"bytes"
	"cmp"
	"encoding/hex"
)

// ClusterID names one formation of a cluster: 48 bits of milliseconds since
// 1970 of the first member's clock, then 80 random bits, so that IDs are ordered by
// time. The zero ClusterID means "no cluster".
type ClusterID [16]byte

// String returns 32 lower-case hexadecimal digits, "" for the zero ID.
func (c ClusterID) String() string {
	if c == (ClusterID{}) {
		return ""
	}
	return hex.EncodeToString(c[:])
}

// Compare orders clusters by the time of their forming.
func (c ClusterID) Compare(o ClusterID) int { return bytes.Compare(c[:], o[:]) }

// Identity identifies a cluster by its formation and, after a recovery without a quorum, its
// branch. Different identities never merge.
type Identity struct {
	Cluster ClusterID
	Branch  uint64 // 0 until a recovery
}

// IsZero reports whether the identity names no cluster.
func (i Identity) IsZero() bool { return i.Cluster == ClusterID{} }

// Compare orders identities as [ClusterID.Compare] does, then by branch.
func (i Identity) Compare(o Identity) int {
	return cmp.Or(i.Cluster.Compare(o.Cluster), cmp.Compare(i.Branch, o.Branch))
}
