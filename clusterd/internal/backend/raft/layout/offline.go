package layout

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
)

// Shards is the data of one stopped cluster.
type Shards struct {
	Count int
	// Uncertain is the number of shards that are in so few stores that writes may be missing.
	Uncertain int
	// Read returns the state that a restore would give a shard. The caller may modify it.
	Read func(shard int) (*durablepb.Shard, error)
}

// OpenShards verifies the stores of a cluster's nodes, and gives access to their shards.
func OpenShards(copies []store.Store) (Shards, error) {
	for i, s := range copies {
		version, err := ProtocolOf(s)
		if err == nil && version > member.Protocol {
			err = fmt.Errorf("it has protocol version %d, which needs a newer release", version)
		}
		if err != nil {
			return Shards{}, storeformat.CopyError(copies, i, err)
		}
	}
	id, err := identityOf(copies)
	if err != nil {
		return Shards{}, err
	}
	count := int(id.GetShards())
	uncertain, err := UncertainShards(copies)
	return Shards{Count: count, Uncertain: uncertain, Read: func(shard int) (*durablepb.Shard, error) {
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
