package admin

import (
	"slices"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// absentSeeds returns the seeds that are not members. It is not a problem, because scaling in looks the same
// as losing a node.
//
// A member may be listed under another name than it advertises. So a seed counts only if a member had its
// address, or if another seed of the same form, a name or an IP address, is a member.
func absentSeeds(seeds []string, c adminapi.Cluster) (absent inspect.AbsentSeeds) {
	if len(c.Members) == 0 || c.ShuttingDown {
		return absent
	}
	isMember := func(address string) bool {
		_, ok := c.Member(address)
		return ok
	}
	for _, seed := range seeds {
		wasMember := slices.ContainsFunc(c.Removed, func(r adminapi.Removal) bool { return r.Address == seed })
		formMatches := slices.ContainsFunc(seeds, func(other string) bool { return hasIP(other) == hasIP(seed) && isMember(other) })
		if !isMember(seed) && (wasMember || formMatches) {
			absent.Seeds = append(absent.Seeds, seed)
		}
	}
	return absent
}
