package ownership

import (
	"strconv"

	"github.com/cespare/xxhash/v2"

	"github.com/pando-go/pando/seedjoin/member"
)

// place assigns shards by rendezvous hashing, and gives no host more than its equal share, rounded up.
// It needs no coordinator, so all releases that can share a cluster must compute the same result.
func place(shards int, hosts []member.Node) []member.Node {
	planned := make([]member.Node, shards)
	if len(hosts) == 0 {
		return planned
	}
	load, limit := make([]int, len(hosts)), (shards+len(hosts)-1)/len(hosts)
	for shard := range planned {
		best, bestScore := 0, uint64(0)
		for i, h := range hosts {
			if score := xxhash.Sum64String(strconv.Itoa(shard) + " " + h.Address); load[i] < limit && score >= bestScore {
				best, bestScore = i, score
			}
		}
		planned[shard] = hosts[best]
		load[best]++
	}
	return planned
}
