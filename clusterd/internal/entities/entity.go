package entities

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// entity is a run's copy of one entity, in either API. It includes the changes that are proposed but not
// committed, so an executor must keep it until the commit log reports it as settled.
type entity struct {
	key  shardstate.Key
	kind *Kind
	rec  *shardstate.Record // nil if nothing is stored
	pos  commitlog.Position
	// taken holds, by sending shard, the number of the last send that a proposed change has taken.
	taken map[uint32]uint64
	// tookAt is when the entity last took a send.
	tookAt time.Time
}

// apply applies a proposed change.
func (e *entity) apply(ch *durablepb.Change) {
	e.rec = e.rec.ApplyInPlace(ch)
	if t := ch.Taken; t != nil {
		if e.taken == nil {
			e.taken = map[uint32]uint64{}
		}
		e.taken[t.Shard], e.tookAt = t.Number, time.Now()
	}
}

func (e *entity) emptyChange() *durablepb.Change {
	return &durablepb.Change{Kind: e.key.Kind, Id: e.key.ID}
}
