package entities

import (
	"sort"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// This file is the receiving side of durable sends, for both executors. See package outbox.

// untakenSends returns the sends of a packet without the duplicates at its start.
func untakenSends(r *run, e *entity, d *durablepb.Delivery) []*durablepb.Send {
	last := lastTaken(r, e, d.Shard)
	if e.rec == nil && r.rt.cfg.without.memory {
		last = 0
	}
	return d.Sends[sort.Search(len(d.Sends), func(i int) bool { return d.Sends[i].Number > last }):]
}

// lastTaken returns the number of the last send from a shard that an entity has taken, committed or not.
func lastTaken(r *run, e *entity, from uint32) uint64 {
	return max(r.state.LastTaken(from, e.key), e.taken[from])
}

// takenMark returns the part of a change that marks a send of a packet as taken.
func takenMark(d *durablepb.Delivery, s *durablepb.Send) *durablepb.Taken {
	return &durablepb.Taken{Shard: d.Shard, Number: s.Number, Low: d.Low}
}

// confirmTaken confirms the sends of a packet that the entity has taken, once that is committed.
func confirmTaken(r *run, e *entity, m *call, d *durablepb.Delivery) {
	n := len(d.Sends) - len(untakenSends(r, e, d))
	if n == 0 {
		return
	}
	confirmed := &durablepb.Confirmed{Kind: e.key.Kind, Id: e.key.ID, Number: d.Sends[n-1].Number, Epoch: r.state.Epoch()}
	if r.rt.cfg.without.committed {
		r.rt.answer(m.from, confirmed)
		return
	}
	r.hold(e, Quorum, m, 0, []output{{to: m.from, answer: confirmed}})
}
