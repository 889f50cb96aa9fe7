package replica

import (
	"math"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// This file is what a copy does for coordinators.

// Limits on the unmerged values (siblings) of a key on one copy. The byte limit applies if there are
// several. The siblings of three diverged copies must fit into one message.
const (
	maxVersions     = 64
	maxSiblingBytes = 1 << 20
)

// handleWrite takes an entry and answers with the newest stamp that is known of its key.
func (m *Machine) handleWrite(r *keyRange, p *ringpb.Packet, w *ringpb.Write) error {
	e := w.Entry
	if !m.valid(r, e) {
		return ErrMalformed
	}
	if !m.serves(r) {
		return nil // the coordinator asks again
	}
	place := placeOf(e)
	held := r.rows.get(place)
	if w.Conditional && !m.acceptsBallot(r, place, held, &ringpb.Stamp{Time: e.Time, Node: e.Node}) {
		m.sendReply(p, r, &ringpb.Packet_Written{Written: &ringpb.Written{Refused: true, Clock: m.clock}})
		return nil
	}
	takes := writeTime(e) > r.state.Closed || m.cfg.off.closed
	covers := e.Deleted && held.GetMerged() != nil && held.Time > e.Time
	before := held
	if takes = takes && !r.tooManySiblings(held, e); takes {
		held = m.merge(r, e)
	}
	out := &ringpb.Written{Refused: !takes, Clock: m.clock}
	if held == nil {
		out.Refused, out.Time, out.Node = true, r.state.Closed, math.MaxUint64
	} else {
		out.Time, out.Node, out.After = held.Time, held.Node, held.GetMerged().GetAfter()
		if held.Deleted {
			out.After = held.Time
		}
		out.Refused = out.Refused || e.Merged != nil && compareEntries(held, e, r.state.Floor) != 0
	}
	if covers { // a deletion has to be newer than all that it takes
		out.Time, out.Node = before.Time, before.Node
	}
	m.sendReply(p, r, &ringpb.Packet_Written{Written: out})
	return nil
}

// tooManySiblings reports whether a write would exceed the sibling limits. A writer that has read the
// siblings replaces them, and is accepted.
func (r *keyRange) tooManySiblings(held, e *ringpb.Entry) bool {
	if e.Merged == nil {
		return false
	}
	size := proto.Size(held)
	if len(held.GetMerged().GetVersions()) < maxVersions && size+proto.Size(e) <= maxSiblingBytes {
		return false
	}
	both := join(held, e, r.state.Floor)
	n := len(both.GetMerged().GetVersions())
	return n > maxVersions || n > 1 && proto.Size(both) > max(maxSiblingBytes, size)
}

// handleReadRepair merges the newer entries that a coordinator has read from other copies.
func (m *Machine) handleReadRepair(r *keyRange, p *ringpb.Packet, d *ringpb.Mend) error {
	if !m.serves(r) {
		return nil
	}
	for _, e := range d.Entries {
		if !m.valid(r, e) {
			return ErrMalformed
		}
		m.merge(r, e)
	}
	m.sendReply(p, r, &ringpb.Packet_Mended{Mended: &ringpb.Mended{Sum: d.Sum}})
	return nil
}

const (
	// maxReplyBytes is about how many bytes of entries a message has, and one entry more.
	maxReplyBytes = 256 << 10
	// digestThreshold is the size in bytes above which a copy answers a read with a digest.
	digestThreshold = 16 << 10
)

// handleList answers with what a table has in a part of the range.
func (m *Machine) handleList(r *keyRange, p *ringpb.Packet, q *ringpb.List) error {
	from, to := string(q.From), string(q.To)
	if len(from) < 2 || len(to) < 2 || m.rangeOf(from) != r || q.Limit == 0 {
		return ErrMalformed
	}
	if !m.serves(r) {
		return nil
	}
	if q.Ballot != nil && !m.promiseBallot(r, from, q.Ballot) {
		m.sendReply(p, r, &ringpb.Packet_Listed{Listed: &ringpb.Listed{Refused: true, Clock: m.clock}})
		return nil
	}
	out := &listing{q: q, Listed: &ringpb.Listed{Floor: r.state.Floor, Clock: m.clock}}
	out.Late = q.Ballot != nil && r.ballots[from].before > r.rows.get(from).GetTime()
	if to = min(to, r.leafPlace(leaves)); q.Reverse {
		r.listBack(out, from, to)
	} else {
		r.list(out, from, to)
	}
	if out.size > m.cfg.digestThreshold && !q.Whole && p.From != m.cfg.Self {
		out.Sum, out.Entries, out.Next = digestOf(out.Listed), nil, nil
	}
	m.sendReply(p, r, &ringpb.Packet_Listed{Listed: out.Listed})
	return nil
}

// digestOf is a hash of what a copy has listed.
func digestOf(l *ringpb.Listed) uint64 {
	sum := hashOf(string(l.Next))
	for _, e := range l.Entries {
		sum = mix(sum, sumOf(e))
	}
	return sum | 1
}

// listing is the answer to a List in the making.
type listing struct {
	*ringpb.Listed
	q    *ringpb.List
	size int
}

func (l *listing) full() bool { return len(l.Entries) >= int(l.q.Limit) || l.size >= maxReplyBytes }

func (l *listing) add(e *ringpb.Entry) {
	l.Entries = append(l.Entries, e)
	l.size += proto.Size(e)
}

// list goes forward. Entries of other tables are skipped together.
func (r *keyRange) list(l *listing, from, to string) {
	if to == from+"\x00" { // one key, which may be in memory
		if e := r.rows.get(from); e != nil {
			l.add(e)
		}
		return
	}
	for at := tableFrom(from, l.q.Table); at < to; {
		next := to
		for place, e := range r.rows.between(at, to, false) {
			if e.Table != l.q.Table {
				next = tableFrom(place, l.q.Table)
				break
			}
			if l.full() {
				l.Next = []byte(place)
				return
			}
			l.add(e)
		}
		at = next
	}
}

// listBack goes backward through a partition.
func (r *keyRange) listBack(l *listing, from, to string) {
	last := to
	for place, e := range r.rows.between(from, to, true) {
		if e.Table != l.q.Table {
			return
		}
		if l.full() {
			l.Next = []byte(last)
			return
		}
		l.add(e)
		last = place
	}
}
