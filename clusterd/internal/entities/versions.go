package entities

import (
	"slices"

	"github.com/pando-go/pando/clusterd"
)

// VersionsDiffer reports whether members run different versions of the program. See [Backend.Upgrading].
func VersionsDiffer(members []clusterd.Member) bool {
	return slices.ContainsFunc(members, func(m clusterd.Member) bool {
		return m.Info.Version != members[0].Info.Version || m.Info.Protocol != members[0].Info.Protocol
	})
}
