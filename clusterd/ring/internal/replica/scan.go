package replica

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A range may be larger than memory, and other reads wait for the disk. So a scan reads one page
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
	p.next, p.scanned = r.leafStart(0), keyRange{rangeInfo: r.rangeInfo}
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
	if room := m.cfg.page; len(m.scans) > 0 {
		m.startSeries(&m.tasks.scanning, func() bool {
			room = m.continueScan(room)
			return room > 0 && len(m.scans) > 0
		})
	}
}

// continueScan advances the first queued scan by about the given weight, and returns the unused weight.
func (m *Machine) continueScan(room int) int {
	r := m.scans[0]
	p := r.scan
	if p == nil {
		m.scans = m.scans[1:]
		return room
	}
	page, next, left := r.readPage(query{from: p.next, to: r.leafStart(leaves)}, room)
	if m.mustLoad() {
		return room
	}
	for _, at := range page {
		switch e := at.entry; {
		case p.counts():
			p.scanned.count(at.pos, writtenUpTo(e, p.upTo), 1)
		case p.purpose == scanClear, writeTime(e) <= p.upTo && purgeTime(e) != 0 && purgeTime(e) <= max(p.now, 1):
			m.set(r, at.pos, e, nil)
		default:
			p.scanned.notePurgeDue(e)
		}
	}
	p.next = next
	if next == LastPosition {
		m.scans = m.scans[1:]
		m.finishScan(r, p)
	}
	return left
}

// readPage reads entries of about the given weight. It also returns where to resume, which is
// LastPosition at the end of the query, and the unused weight.
func (r *keyRange) readPage(q query, room int) (page []row, next string, left int) {
	q.expect = ofWeight(room)
	for pos, e := range r.rows.find(q) {
		if room <= 0 {
			return page, pos, room
		}
		page, room = append(page, row{pos, e}), room-weight(e)
	}
	return page, LastPosition, room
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
