package entity_test

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

func TestNewStoreStartsAtCommonProtocol(t *testing.T) {
	for _, oldest := range []uint32{member.Protocol, member.Protocol + 1} {
		var disks [4]store.Memory
		speaks := map[int]uint32{1: member.Protocol + 1, 2: oldest, 3: member.Protocol + 1}
		onCluster(t, 3, func(i int) clusterd.Config {
			cfg := nodeWith(entity.Host(embedded.New(durable.Config{Store: &disks[i], Shards: 2}), program()...))
			cfg.Harness.Protocol = speaks[i]
			return cfg
		}, func(c *cluster) {
			c.must(c.add("ada", 1))
			c.must(c.Node(2).Close())
			speaks[2] = member.Protocol + 1
			c.Restart(2)
			advance(5 * time.Second)
			equal(c, "finalized version", c.Node(1).Finalized(), oldest)
		})
	}
}
