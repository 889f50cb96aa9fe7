package shardstate

import (
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/slots"
)

// parkedIndex finds the parked sends of an entity without a scan of the outbox.
type parkedIndex struct {
	first, span int                                // the shard's slots
	sends       map[Key]map[uint64]*durablepb.Send // by entity and number
}

func (x *parkedIndex) add(s *durablepb.Send) {
	if x.sends == nil {
		x.sends = map[Key]map[uint64]*durablepb.Send{}
	}
	owner := x.ownerOf(s)
	if x.sends[owner] == nil {
		x.sends[owner] = map[uint64]*durablepb.Send{}
	}
	x.sends[owner][s.Number] = s
}

func (x *parkedIndex) remove(s *durablepb.Send) {
	owner := x.ownerOf(s)
	delete(x.sends[owner], s.Number)
	if len(x.sends[owner]) == 0 {
		delete(x.sends, owner)
	}
}

// ownerOf returns the zero Key for a damaged send.
func (x *parkedIndex) ownerOf(s *durablepb.Send) Key {
	var p durablepb.Parked
	if err := proto.Unmarshal(s.Data, &p); err != nil {
		return Key{}
	}
	if at := int(slots.Of(p.From.GetId())) - x.first; at < 0 || at >= x.span {
		return Key{p.To.GetKind(), p.To.GetId()}
	}
	return Key{p.From.GetKind(), p.From.GetId()}
}

// ParkedBy returns up to limit parked sends of an entity whose numbers are at most upTo, in no order.
//
// A parked send belongs to its sender. One that was stored in another shard than the sender's belongs to
// its receiver.
func (st *State) ParkedBy(entity Key, upTo uint64, limit int) (sends []*durablepb.Send) {
	st.mu.RLock()
	defer st.mu.RUnlock()
	for number, s := range st.out.parkedBy.sends[entity] { // order: up to the caller
		if len(sends) == limit {
			break
		}
		if number <= upTo {
			sends = append(sends, s)
		}
	}
	return sends
}
