package remote

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/remote/throttle"
)

// warnOverflow reports that a message for the given id was dropped, and names the lane that holds the
// most. It limits its own rate, because the logger's limit is too slow to consult for each message of a flood.
func (p *peer) warnOverflow(id string) {
	now, due := int64(time.Since(p.r.startedAt)), p.overflowWarningDue.Load()
	if now < due || !p.overflowWarningDue.CompareAndSwap(due, now+int64(throttle.Window)) {
		return
	}
	fullest := slices.MaxFunc(p.users, func(a, b *userQueue) int { return cmp.Compare(a.held().total(), b.held().total()) })
	p.r.log.Warn("send queue is full; dropping messages", "to", p.address, "lane", fullest.l.name(), "receiver", id, "limit", p.quota.limit)
}

// growthPeriod is how far a lane may fall behind before its growth is reported.
const growthPeriod = 5 * time.Second

// growthProbe notices a lane whose senders outrun its connection. The queue's lock guards it.
type growthProbe struct {
	since time.Time
	held  int // the bytes that were queued at that time
	acked int // the bytes that were acknowledged since then
}

// check reports whether the queue has grown during a period that did not suffice to send what it had held.
func (g *growthProbe) check(now time.Time, held int) (growing bool) {
	if now.Sub(g.since) < growthPeriod {
		return false
	}
	growing = g.acked < g.held && held > g.held
	*g = growthProbe{since: now, held: held}
	return growing
}
