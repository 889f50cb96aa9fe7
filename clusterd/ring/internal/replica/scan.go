package replica

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A range may be larger than memory, and requests wait while a store reads. So a scan reads one page
// in each Tick. Scans are not stored. After a restart Load recounts everything, the next purge round
// finds the remaining tombstones, and a lost range is handed off again.

// pageRows is the weight of a page.
const pageRows = 4096

// weight is how many small entries take as long to read as this one.
func weight(e *ringpb.Entry) int { return 1 + proto.Size(e)>>10 }

// purpose is what a scan is for.
type purpose int

const (
	scanChecksum purpose = iota // sum the entries to answer a PreparePurge
	scanPurge                   // drop tombstones up to the low watermark
	scanRecount                 // rebuild the sums after damage
	scanClear                   // delete a range that was handed off
)

// scan is the reading of a range, from its first position to its last.
type scan struct {
	purpose purpose
	upTo    int64          // newer entries are left out
	now     int64          // scanPurge: what has expired by then goes too
	request *ringpb.Packet // scanChecksum
	next    string         // where to resume; LastPosition = finished
	scanned keyRange       // the sums of what is before it, changes since included; scanPurge: only purgeDue
}

// counts reports whether a scan sums entries instead of deleting them.
func (p *scan) counts() bool { return p.purpose == scanChecksum || p.purpose == scanRecount }

// beginScan queues a scan, replacing the range's current one. A queued range keeps its position.
// Otherwise a recount goes first, since its range is not served meanwhile.
func (m *Machine) beginScan(r *keyRange, p *scan) {
	p.next, p.scanned = r.leafStart(0), keyRange{id: r.id, rangeCount: r.rangeCount}
	r.scan = p
	switch {
	case slices.Contains(m.scans, r):
	case p.purpose == scanRecount:
		m.scans = slices.Insert(m.scans, 0, r)
	default:
		m.scans = append(m.scans, r)
	}
}

func (r *keyRange) isScanning(g purpose) bool { return r.scan != nil && r.scan.purpose == g }

// scanNextPage reads one page from the first queued range, and from further ones if there is room.
func (m *Machine) scanNextPage() {
	for room := m.cfg.page; room > 0 && len(m.scans) > 0; m.scans = m.scans[1:] {
		r := m.scans[0]
		p, next := r.scan, LastPosition
		if p == nil {
			continue
		}
		var page []row
		for pos, e := range r.rows.between(p.next, r.leafStart(leaves), false) {
			if room <= 0 {
				next = pos
				break
			}
			if room -= weight(e); writeTime(e) <= p.upTo {
				page = append(page, row{pos, e})
			} else if p.purpose == scanPurge {
				p.scanned.notePurgeDue(e)
			} else if part := writtenUpTo(e, p.upTo); part != nil {
				page = append(page, row{pos, part})
			}
		}
		if m.newlyDamaged(r) {
			return // repairDamage comes first
		}
		for _, at := range page {
			if p.counts() {
				p.scanned.count(at.pos, at.entry, 1)
			} else if e := at.entry; p.purpose == scanClear || purgeTime(e) != 0 && purgeTime(e) <= max(p.now, 1) {
				m.set(r, at.pos, e, nil)
			} else {
				p.scanned.notePurgeDue(e)
			}
		}
		if p.next = next; next != LastPosition {
			return
		}
		m.finishScan(r, p)
	}
}

// finishScan acts on the result of a completed scan.
func (m *Machine) finishScan(r *keyRange, p *scan) {
	switch p.purpose {
	case scanChecksum: // the scan stays: handlePurge needs its sum
		if !r.sweptUpTo(p.upTo) {
			return // the next round asks again
		}
		m.sendReply(p.request, r, &ringpb.Packet_PurgeVote{PurgeVote: &ringpb.PurgeVote{Time: p.upTo, Sum: p.scanned.sum, Now: m.wall()}})
	case scanPurge:
		r.purgeDue, r.scan = p.scanned.purgeDue, nil
	case scanRecount:
		r.summary, r.checks, r.scan = p.scanned.summary, nil, nil
	case scanClear:
		r.summary, r.checks, r.scan = summary{}, nil, nil
		r.handedOffEpoch = r.epoch()
		m.updateState(r, func(s *ringpb.State) { s.Damaged = false })
	}
}
