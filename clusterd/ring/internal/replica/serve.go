package replica

import (
	"cmp"
	"iter"
	"math"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// This file is what a replica does for coordinators.

// Limits on the unmerged values (siblings) of a key on one replica. The byte limit applies if there are
// several. The siblings of three diverged replicas must fit into one message.
const (
	maxVersions     = 64
	maxSiblingBytes = 1 << 20
)

// handleWrite takes an entry and answers with the newest stamp that is known of its key.
func (m *Machine) handleWrite(r *keyRange, p *ringpb.Packet, w *ringpb.Write) error {
	e := w.Entry
	isMutation := e.GetKind() == ringpb.Kind_MUTATION && validMutation(e) && r.inRange(e)
	switch {
	case !isMutation && !r.valid(e):
		return ErrMalformed
	case !m.serves(r):
		return nil // the coordinator asks again
	case r.isDropped(e):
		m.sendReply(p, r, &ringpb.Packet_WriteReply{WriteReply: &ringpb.WriteReply{Dropped: true, Clock: m.clock}})
		return nil
	case isMutation:
		m.handleMutation(r, p, e)
		return nil
	}
	pos := PositionOf(e)
	held := r.rows.get(pos)
	r.headerAt(pos) // for mergeAt
	if m.mustLoad() || !m.takeSpace(r, held, e) {
		return nil
	}
	if w.Conditional && !m.acceptsBallot(r, pos, held, &ringpb.Stamp{Time: e.Time, Node: e.Node}) {
		m.sendReply(p, r, &ringpb.Packet_WriteReply{WriteReply: &ringpb.WriteReply{Refused: true, Clock: m.clock}})
		return nil
	}
	takes := writeTime(e) > r.state.ClosedUpTo || m.cfg.off.closed
	covers := e.Deleted && held.GetSiblings() != nil && held.Time > e.Time
	before := held
	takes = takes && !r.tooManySiblings(held, e)
	if takes {
		held = m.mergeAt(r, pos, held, e)
	}
	out := &ringpb.WriteReply{Refused: !takes, Clock: m.clock}
	if held == nil {
		out.Refused, out.Time, out.Node = true, r.state.ClosedUpTo, math.MaxUint64
	} else if held.Kind == ringpb.Kind_ROW {
		out.Time, out.Node = e.Time, e.Node // it was merged by its timestamps
	} else {
		out.Time, out.Node, out.DeletedAt = held.Time, held.Node, held.GetSiblings().GetDeletedAt()
		if held.Deleted {
			out.DeletedAt = held.Time
		}
		out.Refused = out.Refused || e.Siblings != nil && compareEntries(held, e, r.state.LowWatermark) != 0
	}
	if covers { // a deletion has to be newer than all that it takes
		out.Time, out.Node = before.Time, before.Node
	}
	m.sendReply(p, r, &ringpb.Packet_WriteReply{WriteReply: out})
	return nil
}

// tooManySiblings reports whether a write would exceed the sibling limits. A writer that has read the
// siblings replaces them, and is accepted.
func (r *keyRange) tooManySiblings(held, e *ringpb.Entry) bool {
	if e.Siblings == nil {
		return false
	}
	size := proto.Size(held)
	if len(held.GetSiblings().GetVersions()) < maxVersions && size+proto.Size(e) <= maxSiblingBytes {
		return false
	}
	both := join(held, e, r.state.LowWatermark)
	n := len(both.GetSiblings().GetVersions())
	return n > maxVersions || n > 1 && proto.Size(both) > max(maxSiblingBytes, size)
}

// handleReadRepair merges the newer entries that a coordinator has read from other replicas.
func (m *Machine) handleReadRepair(r *keyRange, p *ringpb.Packet, d *ringpb.ReadRepair) error {
	if !m.serves(r) {
		return nil
	}
	if !r.allValid(d.Entries) {
		return ErrMalformed
	}
	r.readForMerge(d.Entries...)
	if m.mustLoad() {
		return nil
	}
	for _, e := range d.Entries {
		if !m.takeSpace(r, r.rows.get(PositionOf(e)), e) {
			return nil
		}
		m.merge(r, e)
	}
	m.sendReply(p, r, &ringpb.Packet_ReadRepairAck{ReadRepairAck: &ringpb.ReadRepairAck{Sum: d.Sum}})
	return nil
}

const (
	// maxReplyBytes is about how many bytes of entries a message has, and one entry more.
	maxReplyBytes = 256 << 10
	// digestThreshold is the size in bytes above which a replica answers a read with a digest.
	digestThreshold = 16 << 10
)

// handleRead answers with what a table has in a part of the range.
func (m *Machine) handleRead(r *keyRange, p *ringpb.Packet, q *ringpb.Read) error {
	from, to := string(q.From), string(q.To)
	if len(from) < 2 || len(to) < 2 || m.rangeOf(from) != r || q.Limit == 0 {
		return ErrMalformed
	}
	if !m.serves(r) {
		return nil
	}
	if r.dropped[q.Table] {
		m.sendReply(p, r, &ringpb.Packet_ReadReply{ReadReply: &ringpb.ReadReply{Dropped: true, Clock: m.clock}})
		return nil
	}
	out := &listing{q: q, ReadReply: &ringpb.ReadReply{LowWatermark: r.state.LowWatermark}}
	out.fill(r.requested(q, from, min(to, r.leafStart(leaves))))
	var header, held *ringpb.Entry
	if q.Ballot == nil {
		header = r.headerAt(from)
	} else if !m.mustLoad() {
		held = r.rows.get(from)
	}
	if m.mustLoad() {
		return nil
	}
	if q.Ballot != nil && !m.promiseBallot(r, from, held, q.Ballot) {
		m.sendReply(p, r, &ringpb.Packet_ReadReply{ReadReply: &ringpb.ReadReply{Refused: true, Clock: m.clock}})
		return nil
	}
	out.Clock, out.InProgress = m.clock, q.Ballot != nil && r.ballots[from].before > held.GetTime()
	if header != nil {
		out.Entries, out.size = append(out.Entries, header), out.size+proto.Size(header)
	}
	if out.size > m.cfg.digestThreshold && !q.NoDigest && p.From != m.cfg.Self {
		out.Digest, out.Size, out.Entries, out.Next = digestOf(out.ReadReply), uint32(out.size), nil, nil
	}
	m.sendReply(p, r, &ringpb.Packet_ReadReply{ReadReply: out.ReadReply})
	return nil
}

// digestOf is a hash of what a replica has listed.
func digestOf(l *ringpb.ReadReply) uint64 {
	sum := hashOf(string(l.Next))
	for _, e := range l.Entries {
		sum = mix(sum, sumOf(e))
	}
	return sum | 1
}

// listing is the answer to a List in the making.
type listing struct {
	*ringpb.ReadReply
	q    *ringpb.Read
	size int
}

// fill adds entries until a limit is reached.
func (l *listing) fill(entries iter.Seq2[string, *ringpb.Entry]) {
	last := ""
	for pos, e := range entries {
		size := l.size + proto.Size(e)
		if len(l.Entries) >= int(l.q.Limit) || l.size >= maxReplyBytes || l.q.MaxBytes > 0 && size > int(l.q.MaxBytes) {
			l.Next = []byte(pos)
			if l.q.Reverse {
				l.Next = []byte(last)
			}
			return
		}
		l.Entries, l.size, last = append(l.Entries, e), size, pos
	}
}

// requested yields the entries that a read asks for, in its order.
func (r *keyRange) requested(q *ringpb.Read, from, to string) iter.Seq2[string, *ringpb.Entry] {
	return func(yield func(string, *ringpb.Entry) bool) {
		get := func(pos string) bool { // unlike find, this uses the cache
			e := r.rows.get(pos)
			return e == nil || yield(pos, e)
		}
		expect := amount{int(min(q.Limit, checkRows)), int(min(cmp.Or(q.MaxBytes, maxReplyBytes), maxReplyBytes))}
		switch {
		case to == from+"\x00":
			get(from)
		case len(q.Keys) > 0:
			header, _ := headerPositionOf(from)
			for _, key := range q.Keys {
				if pos := header + "\x00" + string(key); from <= pos && pos < to && !get(pos) {
					return
				}
			}
		case q.Reverse:
			for pos, e := range r.rows.find(query{from: from, to: to, back: true, expect: expect}) {
				if e.Table != q.Table || !yield(pos, e) {
					return
				}
			}
		default:
			r.rows.find(query{from: from, to: to, table: q.Table, expect: expect})(yield)
		}
	}
}
