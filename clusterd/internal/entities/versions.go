package entities

import (
	"slices"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// VersionsDiffer reports whether members have different versions, or those that may serve shards have
// different declarations. See [Backend.Upgrading].
func VersionsDiffer(members []clusterd.Member, mayServe func(clusterd.Member) bool) bool {
	digests := map[string]bool{}
	for _, m := range members {
		if mayServe(m) {
			digests[digestOf(m)] = true
		}
	}
	return len(digests) > 1 || slices.ContainsFunc(members, func(m clusterd.Member) bool {
		return m.Info.Version != members[0].Info.Version || m.Info.Protocol != members[0].Info.Protocol
	})
}

// digestOf returns "" for a host without typed kinds.
func digestOf(m clusterd.Member) string {
	for _, p := range m.Info.Meta {
		if p.Key == typed.DigestKey {
			return p.Value
		}
	}
	return ""
}
