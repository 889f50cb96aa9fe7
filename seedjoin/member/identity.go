package member

import (
	"bytes"
	"cmp"
	"encoding/hex"
)

// ClusterID identifies one formation of a cluster. It consists of the first member's Unix time in
// milliseconds (48 bits) followed by 80 random bits, so IDs sort by time. The zero ClusterID means
// no cluster.
type ClusterID [16]byte

// String returns 32 lower-case hexadecimal digits, "" for the zero ID.
func (c ClusterID) String() string {
	if c == (ClusterID{}) {
		return ""
	}
	return hex.EncodeToString(c[:])
}

// Compare orders clusters by the time at which they were formed.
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
