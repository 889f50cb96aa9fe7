package layout

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/sharding/offline"
	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
)

func init() { offline.Open = openShards }

func openShards(copies []store.Store) (offline.Shards, error) {
	for i, s := range copies {
		version, err := ProtocolOf(s)
		if err == nil && version > member.Protocol {
			err = fmt.Errorf("it has protocol version %d, which needs a newer release", version)
		}
		if err != nil {
			return offline.Shards{}, storeformat.CopyError(copies, i, err)
		}
	}
	id, err := identityOf(copies)
	if err != nil {
		return offline.Shards{}, err
	}
	count := int(id.GetShards())
	uncertain, err := UncertainShards(copies)
	return offline.Shards{Count: count, Uncertain: uncertain, Read: func(shard int) (*durablepb.Shard, error) {
		best, err := newestOf(copies, uint32(shard))
		if err != nil {
			return nil, err
		}
		state, err := best.state(slots.Count / count)
		if err != nil {
			return nil, storeformat.CopyError(copies, best.position, err)
		}
		return state, nil
	}}, err
}
