package remote

import (
	"cmp"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/wire"
)

// A sender that cannot wait, such as Tell or an actor that replies, may outrun a healthy link for a while. Its
// messages beyond the peer's quota draw on one budget, which all peers share.

const (
	burstShare = 4 // the budget is this fraction of the memory limit
	// assumedMemory replaces the limit of a process that has none.
	assumedMemory = 4 << 30
)

// pushBurst appends a message that has found the quota of actors full.
func (p *peer) pushBurst(q *userQueue, e *wire.Outgoing) error {
	memory := p.r.sys.Memory()
	if p.r.cfg.fixedQueues || p.isTunnelled() || memory.Full() {
		return actor.ErrMailboxFull
	}
	_, limit := memory.Reading()
	return q.pushUpTo(e, ofBursts, p.quota.burstLimit(int64(cmp.Or(limit, assumedMemory)/burstShare)))
}

// burstLimit returns half of what the other peers have left of the budget. Any peer may stop reading at any
// time, and must not hold the memory that the others need then.
func (r *quota) burstLimit(budget int64) int64 {
	others := r.allBursts.Load() - r.used[ofBursts].Load()
	return (budget - others) / 2
}
