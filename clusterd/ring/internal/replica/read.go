package replica

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// This file is what a coordinator does with the replies to a read: digests, merging, read repair.

// handleReadReply handles a replica's reply to a read.
func (co *coordinator) handleReadReply(p *ringpb.Packet, l *ringpb.ReadReply) error {
	co.observe(l.Clock)
	defer co.continueRead(p, l.Digest == 0)
	op := co.pendingOp(p)
	if op == nil || op.Read == nil || op.replies[p.From] != nil {
		return nil
	}
	if l.Dropped {
		co.finishOp(op, Result{Err: ErrDropped})
		return nil
	}
	if !op.r.allValid(l.Entries) {
		return ErrMalformed
	}
	if l.Digest == 0 {
		op.addReply(p.From, l)
	} else {
		op.digests[p.From] = l
	}
	op.matchDigests()
	if op.Prepare {
		co.tallyPromises(op)
	} else {
		co.resolveRead(op)
	}
	return nil
}

// continueRead starts the transfers that a reply makes necessary, or makes room for.
func (co *coordinator) continueRead(p *ringpb.Packet, endsTransfer bool) {
	if endsTransfer {
		co.endTransfer(p)
	}
	if op := co.ops[p.Id]; op != nil {
		co.sendTransfers(op)
	}
}

func (op *operation) addReply(from string, l *ringpb.ReadReply) {
	a := &reply{read: l, rows: map[string]*ringpb.Entry{}}
	for _, e := range l.Entries {
		a.rows[PositionOf(e)] = e
	}
	op.replies[from] = a
	delete(op.digests, from)
}

// matchDigests completes each digest reply with the entries of a full reply that matches it.
func (op *operation) matchDigests() {
	for c, l := range op.digests { // order: each by itself
		if same := op.replyWithDigest(l.Digest); same != nil {
			op.addReply(c, &ringpb.ReadReply{Entries: same.Entries, Next: same.Next, LowWatermark: l.LowWatermark, InProgress: l.InProgress})
		}
	}
}

// sendTransfers asks one replica for the entries behind its digest, and later the replicas whose digests
// differ. It also sends the read repairs.
func (co *coordinator) sendTransfers(op *operation) {
	for _, c := range op.r.copies() {
		switch a, l := op.replies[c], op.digests[c]; {
		case a != nil:
			co.sendRepair(op, c, a)
		case l == nil || co.awaitsFetch(op, c):
		case co.beginTransfer(op, c, int(l.Size)):
			delete(op.digests, c)
			q := proto.CloneOf(op.Read)
			q.NoDigest = true
			co.sendPacket(op.packetTo(c), &ringpb.Packet_Read{Read: q})
		}
	}
}

func (co *coordinator) sendRepair(op *operation, store string, a *reply) {
	if len(a.repairsInflight) == 0 {
		a.repairsInflight = a.missing
	}
	if len(a.repairsInflight) == 0 {
		return
	}
	if repair := repairOf(a.repairsInflight); co.beginTransfer(op, store, proto.Size(repair)) {
		co.sendPacket(op.packetTo(store), &ringpb.Packet_ReadRepair{ReadRepair: repair})
	}
}

func repairOf(rows []row) *ringpb.ReadRepair {
	out := &ringpb.ReadRepair{}
	for _, at := range rows {
		out.Entries = append(out.Entries, at.entry)
		out.Sum += mix(hashOf(at.pos), sumOf(at.entry))
	}
	return out
}

// replyWithDigest returns a full reply that has the digest, or nil.
func (op *operation) replyWithDigest(sum uint64) *ringpb.ReadReply {
	for _, a := range op.replies { // order: those with the sum are the same
		if digestOf(a.read) == sum {
			return a.read
		}
	}
	return nil
}

// handleReadRepairAck records that a replica has applied a read repair.
func (co *coordinator) handleReadRepairAck(p *ringpb.Packet, d *ringpb.ReadRepairAck) {
	defer co.continueRead(p, true)
	op := co.pendingOp(p)
	if op == nil || op.replies[p.From] == nil {
		return
	}
	a := op.replies[p.From]
	if len(a.repairsInflight) == 0 || repairOf(a.repairsInflight).Sum != d.Sum {
		return
	}
	for _, at := range a.repairsInflight {
		a.rows[at.pos] = at.entry
	}
	a.repairsInflight, a.missing = nil, nil
	co.resolveRead(op)
}

// resolveRead finishes a read once the level's number of replicas hold the result, and notes the read
// repairs until then. Otherwise a later read could return older data.
func (co *coordinator) resolveRead(op *operation) {
	need, have := co.tally(op.Level, op.r, func(c string) bool { return op.replies[c] != nil })
	if have < need {
		return
	}
	best, next := op.mergeReplies()
	headers := headersOf(best)
	for _, a := range op.replies { // order: each by itself
		a.missing = nil
		for _, at := range best {
			if !sameAfterSweep(headers[string(at.entry.Partition)], a.rows[at.pos], at.entry) {
				a.missing = append(a.missing, at)
			}
		}
	}
	_, alike := co.tally(op.Level, op.r, func(c string) bool { a := op.replies[c]; return a != nil && len(a.missing) == 0 })
	done := alike >= need || co.cfg.off.readRepair
	if !done && co.needsFullCopy(op) {
		best, done = co.agreedRows(op, best)
	}
	op.repairing = !done
	if done {
		co.finishOp(op, co.result(op, best, next))
	}
}

// mergeReplies returns the newest entry of each key in the requested order. It stops where the
// shortest reply stops.
func (op *operation) mergeReplies() (best []row, next string) {
	newest, watermark := map[string]*ringpb.Entry{}, int64(0)
	for _, a := range op.replies { // order: the highest is the same in any
		watermark = max(watermark, a.read.LowWatermark)
	}
	for _, a := range op.replies { // order: the newest is the same in any
		if n := string(a.read.Next); n != "" && (next == "" || (n < next) != op.Read.Reverse) {
			next = n
		}
		for pos, e := range a.rows { // order: each by itself
			newest[pos] = join(newest[pos], e, watermark)
		}
	}
	for pos, e := range newest { // order: sorted below
		listed := next == "" || (pos < next) != op.Read.Reverse || op.Read.Reverse && e.Kind == ringpb.Kind_HEADER
		if listed && !op.isPurged(pos, e) {
			best = append(best, row{pos, e})
		}
	}
	slices.SortFunc(best, func(a, b row) int {
		if op.Read.Reverse {
			a, b = b, a
		}
		return strings.Compare(a.pos, b.pos)
	})
	return best, next
}

// isPurged reports whether a replica lacks the entry although its low watermark covers it. The entry was
// then deleted, and the replica that returned it has not purged it yet.
func (op *operation) isPurged(pos string, e *ringpb.Entry) bool {
	for _, a := range op.replies { // order: one is enough
		if a.rows[pos] == nil && writeTime(e) <= a.read.LowWatermark {
			return true
		}
	}
	return false
}

// result omits deleted and expired entries. At the end of a range, Next points to the following one.
func (co *coordinator) result(op *operation, best []row, next string) Result {
	res := Result{Next: next}
	headers := headersOf(best)
	for _, at := range best {
		switch e := applyHeader(headers[string(at.entry.Partition)], at.entry); {
		case e.Kind != ringpb.Kind_VALUE && (e.Deleted || e.Expires != 0 && e.Expires <= co.wall()):
		case e.Deleted:
			res.DeletedAt = max(res.DeletedAt, e.Time)
		case e.Expires != 0 && e.Expires <= co.wall() && !(op.WithExpired && e.Siblings != nil):
			res.DeletedAt = max(res.DeletedAt, e.Expires)
		default:
			res.Entries = append(res.Entries, e)
		}
	}
	res.Skipped = len(res.Entries) < len(best)
	if end := op.r.leafStart(leaves); next == "" && !op.Read.Reverse && end < string(op.Read.To) && end != LastPosition {
		res.Next = end
	}
	return res
}

// agreedRows replaces each row with what enough replicas hold alike, which may be nothing. A read that
// had asked only those replicas would return the same, and needs no room for a repair.
func (co *coordinator) agreedRows(op *operation, newest []row) (agreed []row, ok bool) {
	for _, at := range newest {
		i := slices.IndexFunc(op.r.copies(), func(holder string) bool {
			need, have := co.tally(op.Level, op.r, func(c string) bool {
				a, b := op.replies[holder], op.replies[c]
				return a != nil && b != nil && sumOf(a.rows[at.pos]) == sumOf(b.rows[at.pos])
			})
			return have >= need
		})
		if i < 0 {
			return nil, false
		}
		if e := op.replies[op.r.copies()[i]].rows[at.pos]; e != nil {
			agreed = append(agreed, row{at.pos, e})
		}
	}
	return agreed, true
}
