package typed

import (
	"cmp"
	"strconv"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/slots"
)

// slotIDs holds, for each slot, the lowest number whose decimal text is in that slot.
var slotIDs = sync.OnceValue(func() []int32 {
	ids := make([]int32, slots.Count)
	for n, found := int32(1), 0; found < slots.Count; n++ {
		if slot := slots.Of(strconv.Itoa(int(n))); ids[slot] == 0 {
			ids[slot] = n
			found++
		}
	}
	return ids
})

// ShardEntity returns the id of a shard's entity of [ShardKind].
func ShardEntity(shard, shards int) string {
	return strconv.Itoa(int(slotIDs()[shard*slots.Count/shards]))
}

// IDsQuery is a query of [ShardKind], which takes an IDRange and returns an IDPage.
const IDsQuery = "ids"

// NewIDsQuery returns the method of [ShardKind] that lists the IDs of a kind.
func NewIDsQuery() *Method {
	return &Method{Name: IDsQuery, Role: Query, ReadsShard: true, Run: listIDs}
}

func listIDs(t *Turn) *durablepb.Outcome {
	want := new(durablepb.IDRange)
	if err := cmp.Or(proto.Unmarshal(t.In.Request, want), CheckIDRange(want)); err != nil {
		return BadCall(err)
	}
	want.Limit = min(max(want.Limit, 1), shardstate.MaxPageIDs)
	page, err := t.Shard.TypedIDs(t.Context, want)
	if err != nil {
		return Refused("list the IDs: %v", err)
	}
	return OK(shardstate.Marshal(page))
}

// CheckIDRange returns an error unless the texts of a range are well formed.
func CheckIDRange(r *durablepb.IDRange) error {
	return cmp.Or(CheckName(DeclaredName(r.Kind)), CheckText("prefix", cmp.Or(r.Prefix, "-")), CheckText("entity id", cmp.Or(r.After, "-")))
}
