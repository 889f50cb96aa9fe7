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
	if !m.serves(r) || !m.takeSpace(r, e) {
		return nil // the coordinator asks again
	}
	pos := positionOf(e)
	held := r.rows.get(pos)
	if w.Conditional && !m.acceptsBallot(r, pos, held, &ringpb.Stamp{Time: e.Time, Node: e.Node}) {
		m.sendReply(p, r, &ringpb.Packet_WriteReply{WriteReply: &ringpb.WriteReply{Refused: true, Clock: m.clock}})
		return nil
	}
	takes := writeTime(e) > r.state.ClosedUpTo || m.cfg.off.closed
	covers := e.Deleted && held.GetSiblings() != nil && held.Time > e.Time
	before := held
	if takes = takes && !r.tooManySiblings(held, e); takes {
		held = m.merge(r, e)
	}
	out := &ringpb.WriteReply{Refused: !takes, Clock: m.clock}
	if held == nil {
		out.Refused, out.Time, out.Node = true, r.state.ClosedUpTo, math.MaxUint64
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

// handleReadRepair merges the newer entries that a coordinator has read from other copies.
func (m *Machine) handleReadRepair(r *keyRange, p *ringpb.Packet, d *ringpb.ReadRepair) error {
	if !m.serves(r) {
		return nil
	}
	for _, e := range d.Entries {
		if !m.valid(r, e) {
			return ErrMalformed
		}
		if !m.takeSpace(r, e) {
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
	// digestThreshold is the size in bytes above which a copy answers a read with a digest.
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
	if q.Ballot != nil && !m.promiseBallot(r, from, q.Ballot) {
		m.sendReply(p, r, &ringpb.Packet_ReadReply{ReadReply: &ringpb.ReadReply{Refused: true, Clock: m.clock}})
		return nil
	}
	out := &listing{q: q, ReadReply: &ringpb.ReadReply{LowWatermark: r.state.LowWatermark, Clock: m.clock}}
	out.InProgress = q.Ballot != nil && r.ballots[from].before > r.rows.get(from).GetTime()
	if to = min(to, r.leafStart(leaves)); q.Reverse {
		r.listBack(out, from, to)
	} else {
		r.list(out, from, to)
	}
	if out.size > m.cfg.digestThreshold && !q.NoDigest && p.From != m.cfg.Self {
		out.Digest, out.Size, out.Entries, out.Next = digestOf(out.ReadReply), uint32(out.size), nil, nil
	}
	m.sendReply(p, r, &ringpb.Packet_ReadReply{ReadReply: out.ReadReply})
	return nil
}

// digestOf is a hash of what a copy has listed.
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
		for pos, e := range r.rows.between(at, to, false) {
			if e.Table != l.q.Table {
				next = tableFrom(pos, l.q.Table)
				break
			}
			if l.full() {
				l.Next = []byte(pos)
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
	for pos, e := range r.rows.between(from, to, true) {
		if e.Table != l.q.Table {
			return
		}
		if l.full() {
			l.Next = []byte(last)
			return
		}
		l.add(e)
		last = pos
	}
}
