package gossipstore

import (
	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/clusterd/internal/primitives/pqueue"
)

// purgeDue purges the tombstones that are no longer needed. Every member has everything up to low.
func (m *Machine) purgeDue(now, low int64) {
	grace := int64(m.cfg.GCGrace)
	if m.cfg.off.keep {
		m.purge(min(now, low))
		return
	}
	if now-m.bootstrappedAt < grace { // until then others may bring former state
		return
	}
	latest := min(now-grace, low)
	m.purgeOwned(latest)
	if low-m.bootstrappedAt < grace/2 { // this node may not know what they have brought
		return
	}
	expired := min(latest, now-int64(m.cfg.Retention))
	if expired >= m.bootstrappedAt { // an earlier time would say nothing about these tables
		m.purge(expired)
	}
	limit := min(latest, max(expired, m.halfway(m.marks.purgedByAll.advance(now, low, m.purgedUpTo), low)))
	if m.cfg.off.halfway {
		limit = latest
	}
	if m.crowded {
		m.purge(limit)
	}
	for q := &m.tree.tombstones; q.Len() > 0 && m.purgedUpTo < limit; {
		oldest := q.First().changedAt()
		if oldest > expired && m.tree.tombstoneBytes <= m.cfg.RetainedBytes {
			break
		}
		m.purge(min(limit, max(oldest, m.purgedUpTo+1)))
	}
}

// halfway returns the middle between a purge time and now, but no time before the bootstrap. It separates the
// tombstones that members may purge early from those that a removed member may rely on.
func (m *Machine) halfway(purged, now int64) int64 {
	purged = max(purged, now-int64(m.cfg.Retention))
	return max(purged+(now-purged)/2, m.bootstrappedAt)
}

// mayKeepUnowned reports whether a former member that was away for too long to keep all of its state may keep
// the rows that have no owner. No member can have purged a tombstone that it lacks, even unknown to this node.
func (m *Machine) mayKeepUnowned(f *spreadpb.FormerState) bool {
	left, known := m.removedAt[f.Uid]
	if !known || f.LowWatermark > left { // a later watermark is that of another cluster
		return false
	}
	return !m.join.behind && f.LowWatermark >= m.halfway(m.purgedUpTo, m.clock.read(m.now)) && m.marks.stable >= f.Purged
}

// SetGarbage reports the size of the rows that can be compacted once they are stable. Beyond
// Config.RetainedBytes, tombstones stay only for GCGrace, until half of that size is left.
func (m *Machine) SetGarbage(bytes int) {
	m.crowded = bytes > m.cfg.RetainedBytes || m.crowded && bytes > m.cfg.RetainedBytes/2
}

// purge forgets all tombstones up to a time.
func (m *Machine) purge(upTo int64) {
	m.purgeOwned(upTo)
	m.purgeQueue(&m.tree.tombstones, &m.purgedUpTo, upTo)
}

// purgeOwned forgets the tombstones of owned rows up to a time.
func (m *Machine) purgeOwned(upTo int64) {
	m.purgeQueue(&m.tree.ownedTombstones, &m.ownedPurgedUpTo, upTo)
}

func (m *Machine) purgeQueue(q *pqueue.Queue[*Entry], purged *int64, upTo int64) {
	if upTo <= *purged {
		return
	}
	*purged = upTo
	for q.Len() > 0 && q.First().changedAt() <= upTo {
		m.tree.replace(q.First(), nil)
	}
}

// isPurged reports whether an entry is no newer than the purged tombstones of its sort.
func (m *Machine) isPurged(e *Entry) bool {
	return e.PurgedBy(m.purgedUpTo) || e.Owned && e.PurgedBy(m.ownedPurgedUpTo)
}

// purgeEcho finds out how far all members have purged. They follow each other's messages, so a member that has
// everything up to some time also knows what this node had purged by then.
type purgeEcho struct {
	confirmed int64 // all members have purged up to this time
	next      int64 // this node had purged up to this time at since
	since     int64
}

// advance returns the time up to which all members have purged.
func (p *purgeEcho) advance(now, low, purged int64) int64 {
	if low > p.since {
		*p = purgeEcho{confirmed: p.next, next: purged, since: now}
	}
	return p.confirmed
}
