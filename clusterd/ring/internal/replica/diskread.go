package replica

import (
	"iter"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Disk reads stored entries on behalf of [DiskRead.Execute]. A [Machine] never calls it.
type Disk interface {
	// Range calls f for the positions in [from, to), descending if back is set, until f returns false.
	// A corrupt entry is passed as nil.
	Range(from, to string, back bool, f func(pos string, e *ringpb.Entry) bool) error
}

// DiskRead is a request for stored entries. It shares no mutable state with its machine, so any
// goroutine may execute it, even during a write.
type DiskRead struct{ queries []query }

// DiskResult is the outcome of a [DiskRead], for [Machine.ReportRead].
type DiskResult struct {
	// Bytes is the approximate memory of the result.
	Bytes int

	pages   []page
	damaged []string // the positions of corrupt entries
}

// MaxReadBytes is the size of results at which the caller should report them instead of reading more.
const MaxReadBytes = 4 << 20

// page holds all stored entries that match its query, in the order of that query.
type page struct {
	query
	rows []row
}

// Execute performs the read. After an error it may be called again.
func (r DiskRead) Execute(d Disk) (res DiskResult, err error) {
	for _, q := range r.queries {
		if err = res.addPage(d, q); err != nil || res.Bytes >= MaxReadBytes {
			break // the task asks again if it needs more
		}
	}
	return res, err
}

// addPage reads up to the limit of a query, plus one entry, which tells the reader where to resume.
func (res *DiskResult) addPage(d Disk, q query) (err error) {
	intact := func(from, to string, back bool) iter.Seq2[string, *ringpb.Entry] {
		return func(yield func(string, *ringpb.Entry) bool) {
			err = d.Range(from, to, back, func(pos string, e *ringpb.Entry) bool {
				if e == nil {
					res.damaged = append(res.damaged, pos)
				}
				misplaced := pos < from || pos >= to // corruption can break the order of a store's keys
				return e == nil || misplaced || yield(pos, e)
			})
		}
	}
	p, bytes := page{query: q}, 0
	for pos, e := range q.selectFrom(intact) {
		isExtra := len(p.rows) >= q.expect.rows || bytes >= q.expect.bytes
		p.rows, bytes = append(p.rows, row{pos, e}), bytes+proto.Size(e)
		if !isExtra {
			continue
		}
		if q.back {
			p.from = pos
		} else {
			p.to = pos + "\x00"
		}
		break
	}
	res.pages, res.Bytes = append(res.pages, p), res.Bytes+bytes+rowBytes*len(p.rows)
	return err
}
