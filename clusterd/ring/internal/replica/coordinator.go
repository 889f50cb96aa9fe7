package replica

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Request is a write of one entry, or a read between two positions.
type Request struct {
	ID          uint64 // above that of the request before
	Level       Level
	Deadline    time.Time
	Write       *ringpb.Entry // the machine stamps it, unless Stamped is set
	Replaces    *ringpb.Entry // what the writer has read of the key, if anything
	Stamped     bool          // Write.Time is the program's own timestamp
	Read        *ringpb.Read
	WithExpired bool   // also return merged values that have expired
	Prepare     bool   // a conditional write follows the read
	Ballot      Ballot // of a conditional write
}

// Result is the answer to a [Request].
type Result struct {
	ID        uint64
	Err       error
	Shortfall Shortfall       // set with ErrTooFew and ErrUnknownOutcome
	Entries   []*ringpb.Entry // what was read
	Next      string          // the bound for the next page; "" = no more
	DeletedAt int64           // the stamp of the newest deletion, which new siblings must follow
	Skipped   bool            // the read passed over deleted or expired entries
	Clock     int64           // the hybrid logical clock when the request ended
	Ballot    Ballot          // after Prepare: the ballot for the write
	Committed bool            // after Prepare: the entry is decided, and needs no rewrite
}

// Shortfall says how many copies a request has lacked.
type Shortfall struct {
	Need     int  // copies that had to answer
	Have     int  // those that could be reached or, if TimedOut, have answered
	TimedOut bool // enough could be reached
}

// A copy that does not answer is asked again after resendAfter, then after twice as long each time.
// Each wait also includes the time that a slow link needs for the writes under way, so that repeats
// do not fill it.
const (
	resendAfter  = 250 * time.Millisecond
	maxDoublings = 3
	slowLink     = time.Microsecond // a byte
	maxQueued    = 4 * time.Second
)

// operation is a request under way. It begins anew when its range gets other copies.
type operation struct {
	Request
	r         *keyRange
	epoch     uint64
	round     uint32
	sent      bool // the request was sent at least once
	resends   int
	resendAt  time.Time
	postponed []string // copies whose repeat is due once they are not backlogged
	replies   map[string]*reply
	digests   map[string]*ringpb.ReadReply // answers without their entries, which are large
	repairing bool                         // read repair is in progress
	restamped bool
}

// reply is what a copy has answered.
type reply struct {
	write           *ringpb.WriteReply
	read            *ringpb.ReadReply        // with all entries
	rows            map[string]*ringpb.Entry // the listed entries and acknowledged repairs, by position
	missing         []row
	repairsInflight []row
}

// Submit starts a request. Its result appears in a later [Ready], perhaps the next one.
func (m *Machine) Submit(now time.Time, req Request) {
	m.now = now
	op := &operation{Request: req, round: uint32(m.node)} // a process before this one has given the same IDs
	if req.Write != nil {
		op.r, op.Write = m.rangeOf(PositionOf(req.Write)), m.stamped(op, math.MinInt64)
	} else {
		op.r = m.rangeOf(string(req.Read.From))
	}
	if req.Prepare {
		l := req.Read
		op.Read = &ringpb.Read{Table: l.Table, From: l.From, To: l.To, Limit: l.Limit, Ballot: &ringpb.Stamp{Time: m.stamp(), Node: m.node}}
	}
	m.trackOp(op)
	m.startOp(op)
	m.deliverLocal()
}

// Expire ends a request before its deadline.
func (m *Machine) Expire(now time.Time, id uint64) {
	m.now = now
	if op := m.ops[id]; op != nil {
		m.expireOp(op)
	}
}

// stamped returns what is to be written with a new stamp, which is above another one. A
// stamp that the program gave stays.
func (m *Machine) stamped(op *operation, above int64) *ringpb.Entry {
	old := op.Write
	if old.Siblings != nil {
		above = max(above, old.Siblings.DeletedAt)
		for _, v := range old.Siblings.Versions { // a deletion above the entry must be above all its writes
			above = max(above, newestWrite(v)-1)
		}
	}
	now := m.stamp()
	e := &ringpb.Entry{
		Table: old.Table, Partition: old.Partition, Key: old.Key, Value: old.Value, Deleted: old.Deleted, Expires: old.Expires,
		Time: now, Node: m.node, Kind: old.Kind, Rows: old.Rows, Tombstones: old.Tombstones,
	}
	if op.Stamped {
		e.Time, e.WrittenAt = old.Time, now
	} else if above >= now {
		e.Time, e.WrittenAt = above+1, now // the program gave that one
	}
	if b := op.Ballot.Stamp; b != nil {
		e.Time, e.Node, e.History = b.Time, b.Node, old.History
	}
	if old.Siblings != nil {
		e.Siblings = &ringpb.Siblings{DeletedAt: old.Siblings.DeletedAt}
		for _, v := range old.Siblings.Versions {
			e.Siblings.Versions = append(e.Siblings.Versions, &ringpb.Version{
				Id: m.cfg.Rand.Uint64(), Value: v.Value, Includes: v.Includes, Expires: v.Expires,
				Since: v.Since, Recent: v.Recent, KeepBefore: v.KeepBefore,
			})
		}
	}
	return e
}

// startOp starts or restarts a request with the current copies of its range.
func (m *Machine) startOp(op *operation) {
	op.epoch, op.replies, op.repairing, op.restamped = op.r.epoch(), map[string]*reply{}, false, false
	op.digests = map[string]*ringpb.ReadReply{}
	op.round++
	if op.epoch == 0 {
		op.resendAt = m.now
		return // there is no ring yet
	}
	if b := op.Ballot; b.Stamp != nil && b.Epoch != op.epoch {
		m.finishOp(op, Result{Err: ErrConflict})
		return
	}
	need, have := m.tally(op.Level, op.r, m.isReachable)
	if have < need && (op.Write == nil || !op.sent) && !m.cfg.off.count {
		switch {
		case m.now.Before(m.copiesKnownAt):
			op.resendAt = m.now // the known set of copies may be stale
		case m.mayHint(op):
			m.storeHint(op)
		default:
			m.finishOp(op, Result{Err: ErrTooFew, Shortfall: Shortfall{need, have, false}})
		}
		return
	}
	if !op.sent && op.addsData() && m.needsFullCopy(op) {
		m.finishOp(op, Result{Err: ErrDiskFull})
		return
	}
	m.sendOp(op)
}

func (m *Machine) isReachable(store string) bool {
	return m.members[store].Reachable || store == m.cfg.Self
}

// sendOp sends the request to the copies that have not replied.
func (m *Machine) sendOp(op *operation) {
	op.sent, op.postponed = true, nil
	m.scheduleResend(op)
	for _, c := range op.r.copies() {
		m.sendTo(op, c)
	}
}

// sendPostponed repeats the request to the copies that have worked off their backlog.
func (m *Machine) sendPostponed(op *operation) {
	left := op.postponed[:0]
	for _, c := range op.postponed {
		if m.isBacklogged(c, op) {
			left = append(left, c)
		} else {
			m.sendTo(op, c)
		}
	}
	op.postponed = left
}

func (m *Machine) scheduleResend(op *operation) {
	op.resendAt = m.now.Add(op.backoff() + min(time.Duration(m.inflightBytes)*slowLink, maxQueued))
}

// sendTo sends the request to one copy, unless that has replied.
func (m *Machine) sendTo(op *operation, c string) {
	switch {
	case op.replies[c] != nil || op.digests[c] != nil || m.isTransferring(op, c):
	case op.Write != nil:
		m.sendPacket(op.packetTo(c), &ringpb.Packet_Write{Write: &ringpb.Write{Entry: op.Write, Conditional: op.Ballot.Stamp != nil}})
	case m.isFull(c) && op.resends == 0 && !op.Prepare && !m.needsFullCopy(op): // it may be far behind
	default:
		m.sendPacket(op.packetTo(c), &ringpb.Packet_Read{Read: op.Read})
	}
}

func (op *operation) backoff() time.Duration { return resendAfter << min(op.resends, maxDoublings) }

func (op *operation) packetTo(store string) *ringpb.Packet {
	return &ringpb.Packet{To: store, Range: uint32(op.r.id), Phase: op.epoch, Id: op.ID, Round: op.round}
}

// tickOps expires, restarts or resends the requests that are due.
func (m *Machine) tickOps() {
	var due []*operation
	for _, op := range m.ops { // order: sorted below
		if !m.now.Before(op.resendAt) || op.epoch != op.r.epoch() || !m.now.Before(op.Deadline) || len(op.postponed) > 0 {
			due = append(due, op)
		}
	}
	slices.SortFunc(due, func(a, b *operation) int { return cmp.Compare(a.ID, b.ID) })
	for _, op := range due {
		switch {
		case !m.now.Before(op.Deadline):
			m.expireOp(op)
		case op.epoch != op.r.epoch() || !op.sent:
			m.startOp(op)
		case m.now.Before(op.resendAt):
			m.sendPostponed(op)
		case op.preempted():
			m.finishOp(op, Result{Err: ErrConflict})
		default:
			op.resends++
			op.postponed = slices.Clone(op.r.copies())
			m.scheduleResend(op)
			m.sendPostponed(op)
			m.sendTransfers(op)
		}
	}
}

func (m *Machine) expireOp(op *operation) {
	need, have := m.tally(op.Level, op.r, func(c string) bool { return op.replies[c] != nil })
	switch {
	case m.mayHint(op):
		m.storeHint(op)
	case op.repairing && m.needsFullCopy(op):
		m.finishOp(op, Result{Err: ErrDiskFull})
	case op.Write != nil && op.sent:
		m.finishOp(op, Result{Err: ErrUnknownOutcome, Shortfall: Shortfall{need, have, true}})
	default:
		m.finishOp(op, Result{Err: ErrTooFew, Shortfall: Shortfall{need, have, op.sent}})
	}
}

func (m *Machine) trackOp(op *operation) {
	m.ops[op.ID] = op
	m.inflightBytes += ValueBytes(op.Write)
}

func (m *Machine) finishOp(op *operation, res Result) {
	res.ID, res.Clock = op.ID, max(m.clock, m.now.UnixNano())
	delete(m.ops, op.ID)
	m.inflightBytes -= ValueBytes(op.Write)
	m.finished = append(m.finished, op)
	m.out.Results = append(m.out.Results, res)
}

// pendingOp notes a reply and returns its request, nil if that is over.
func (m *Machine) pendingOp(p *ringpb.Packet) *operation {
	m.lastReplies[p.From] = lastReply{p.Id, m.now}
	op := m.ops[p.Id]
	if op == nil || op.round != p.Round || op.epoch != p.Phase && !m.cfg.off.epoch || !slices.Contains(op.r.copies(), p.From) {
		return nil
	}
	return op
}

// handleWriteReply handles a copy's reply to a write. If a copy had a newer stamp, the write would lose
// to an earlier one, so it is stamped again above all replies. Once is enough: anything newer after
// that is a concurrent write.
func (m *Machine) handleWriteReply(p *ringpb.Packet, w *ringpb.WriteReply) {
	m.observe(w.Clock)
	op := m.pendingOp(p)
	if op == nil || op.Write == nil {
		return
	}
	op.replies[p.From] = &reply{write: w}
	switch {
	case w.Dropped:
		m.finishOp(op, Result{Err: ErrDropped})
		return
	case op.Write.Kind == ringpb.Kind_MUTATION:
		m.tallyMutation(op, w)
		return
	case op.Ballot.Stamp != nil:
		m.tallyAccepts(op)
		return
	}
	need, have := m.tally(op.Level, op.r, func(c string) bool { return op.replies[c] != nil })
	if have < need {
		return
	}
	_, taken := m.tally(op.Level, op.r, func(c string) bool { a := op.replies[c]; return a != nil && !a.write.Refused })
	late, above := op.superseded()
	switch {
	case late && op.Write.Siblings != nil:
		res := Result{Err: ErrConflict}
		for _, a := range op.replies { // order: the newest is the same in any
			res.DeletedAt = max(res.DeletedAt, a.write.DeletedAt)
		}
		m.finishOp(op, res)
	case late && (!op.restamped || taken < need) && !m.cfg.off.restamp:
		m.restamp(op, above)
	case taken >= need:
		m.finishOp(op, Result{})
	}
}

// restamp sends a write again with a new stamp.
func (m *Machine) restamp(op *operation, above int64) {
	op.Write = m.stamped(op, above)
	op.replies, op.restamped = map[string]*reply{}, true
	op.round++
	m.sendOp(op)
}

// superseded reports whether copies have refused a write or had something newer, and the newest
// stamp that they had.
func (op *operation) superseded() (late bool, above int64) {
	above = math.MinInt64
	for _, a := range op.replies { // order: the newest is the same in any
		w, e := a.write, op.Write
		newer := w.Time > e.Time || w.Time == e.Time && w.Node != e.Node
		late = late || w.Refused || newer && !op.Stamped && e.Siblings == nil
		above = max(above, w.Time)
	}
	return late, above
}
