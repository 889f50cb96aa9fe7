package replica

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Request is what a program asks of the ring: to write, or to read what is in some places.
type Request struct {
	ID       uint64 // of one that runs
	Level    Level
	Deadline time.Time
	Write    *ringpb.Entry // without a time,
	Stamped  bool          // unless the program has given one
	List     *ringpb.List
	Expired  bool   // also return merged values that have expired
	Prepare  bool   // a conditional write follows the read
	Ballot   Ballot // of a conditional write
}

// Result is the answer to a [Request].
type Result struct {
	ID      uint64
	Err     error
	Short   Short           // of which copies, with ErrTooFew and ErrUnknownOutcome
	Entries []*ringpb.Entry // what was read
	Next    string          // the place from which on, or before which, there may be more; "" = that was all
	Deleted int64           // the stamp of the newest deletion that a value for merging has to follow
	Ballot  Ballot          // after Prepare: what a write needs,
	Alike   bool            // and whether what was read is sure to stay without one
}

// Short says how many copies a request has lacked.
type Short struct {
	Need int  // copies that had to answer
	Have int  // those that could be reached or, if Late, have answered
	Late bool // enough could be reached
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
	phase     uint64
	round     uint32
	sent      bool // something was
	repeats   int
	again     time.Time
	answers   map[string]*reply
	digests   map[string]*ringpb.Listed // answers without their entries, which are large
	fetching  bool                      // a copy is asked for these
	repairing bool                      // copies are given what they lack
	restamped bool
}

// size is how many bytes of values it writes.
func (op *operation) size() int {
	n := len(op.Write.GetValue())
	for _, v := range op.Write.GetMerged().GetVersions() {
		n += len(v.Value)
	}
	return n
}

// reply is what a copy has answered.
type reply struct {
	written *ringpb.Written
	listed  *ringpb.Listed           // with all entries
	rows    map[string]*ringpb.Entry // these by place, and what the copy was given since
	lacks   []row
	given   []row // on their way
}

// Do begins a request. The answer is among the results, perhaps at once.
func (m *Machine) Do(now time.Time, req Request) {
	m.now = now
	op := &operation{Request: req, round: uint32(m.node)} // a process before this one has given the same IDs
	if req.Write != nil {
		op.r, op.Write = m.rangeOf(placeOf(req.Write)), m.stamped(op, math.MinInt64)
	} else {
		op.r = m.rangeOf(string(req.List.From))
	}
	if req.Prepare {
		l := req.List
		op.List = &ringpb.List{Table: l.Table, From: l.From, To: l.To, Limit: l.Limit, Ballot: &ringpb.Stamp{Time: m.stamp(), Node: m.node}}
	}
	m.await(op)
	m.begin(op)
	m.deliverLocal()
}

// Expire ends a request before its deadline.
func (m *Machine) Expire(now time.Time, id uint64) {
	m.now = now
	if op := m.ops[id]; op != nil {
		m.expire(op)
	}
}

// stamped returns what is to be written with a new stamp, which is above another one. A
// stamp that the program gave stays.
func (m *Machine) stamped(op *operation, above int64) *ringpb.Entry {
	old := op.Write
	m.observe(old.Merged.GetAfter())
	now := m.stamp()
	e := &ringpb.Entry{
		Table: old.Table, Partition: old.Partition, Key: old.Key, Value: old.Value, Deleted: old.Deleted, Expires: old.Expires,
		Time: now, Node: m.node,
	}
	if op.Stamped {
		e.Time, e.Written = old.Time, now
	} else if above >= now {
		e.Time, e.Written = above+1, now // the program gave that one
	}
	if b := op.Ballot.Stamp; b != nil {
		e.Time, e.Node, e.Line = b.Time, b.Node, old.Line
	}
	if old.Merged != nil {
		e.Merged = &ringpb.Merged{After: old.Merged.After}
		for _, v := range old.Merged.Versions {
			e.Merged.Versions = append(e.Merged.Versions, &ringpb.Version{Id: m.cfg.Rand.Uint64(), Value: v.Value, Includes: v.Includes, Expires: v.Expires})
		}
	}
	return e
}

// begin asks the copies of the range as they are now.
func (m *Machine) begin(op *operation) {
	op.phase, op.answers, op.repairing, op.restamped = op.r.phase(), map[string]*reply{}, false, false
	op.digests = map[string]*ringpb.Listed{}
	op.round++
	if op.phase == 0 {
		op.again = m.now
		return // there is no ring yet
	}
	if b := op.Ballot; b.Stamp != nil && b.Phase != op.phase {
		m.end(op, Result{Err: ErrAgain})
		return
	}
	need, have := m.tally(op.Level, op.r, m.reaches)
	if have < need && (op.Write == nil || !op.sent) && !m.cfg.off.count {
		switch {
		case m.now.Before(m.learnedBy):
			op.again = m.now // there may be others by now
		case op.Write != nil && op.Level == Any && !m.diskOut():
			m.storeHint(op)
		default:
			m.end(op, Result{Err: ErrTooFew, Short: Short{need, have, false}})
		}
		return
	}
	m.ask(op)
}

func (m *Machine) reaches(store string) bool {
	return m.members[store].Reachable || store == m.cfg.Self
}

// ask sends the request to those copies that have not answered yet, and gives others what
// they lack.
func (m *Machine) ask(op *operation) {
	op.sent, op.fetching = true, false
	op.again = m.now.Add(resendAfter<<min(op.repeats, maxDoublings) + min(time.Duration(m.writing)*slowLink, maxQueued))
	for _, c := range op.r.copies() {
		p := &ringpb.Packet{To: c, Range: uint32(op.r.id), Phase: op.phase, Id: op.ID, Round: op.round}
		switch a := op.answers[c]; {
		case a != nil:
			if len(a.given) == 0 {
				a.given = a.lacks
			}
			if len(a.given) > 0 {
				m.post(p, &ringpb.Packet_Mend{Mend: repairOf(a.given)})
			}
		case op.Write != nil:
			m.post(p, &ringpb.Packet_Write{Write: &ringpb.Write{Entry: op.Write, Conditional: op.Ballot.Stamp != nil}})
		default:
			m.post(p, &ringpb.Packet_List{List: op.List})
		}
	}
}

func repairOf(rows []row) *ringpb.Mend {
	out := &ringpb.Mend{}
	for _, at := range rows {
		out.Entries = append(out.Entries, at.entry)
		out.Sum += mix(hashOf(at.place), sumOf(at.entry))
	}
	return out
}

// resend looks after the requests that wait.
func (m *Machine) resend() {
	var due []*operation
	for _, op := range m.ops { // order: sorted below
		if !m.now.Before(op.again) || op.phase != op.r.phase() || !m.now.Before(op.Deadline) {
			due = append(due, op)
		}
	}
	slices.SortFunc(due, func(a, b *operation) int { return cmp.Compare(a.ID, b.ID) })
	for _, op := range due {
		switch {
		case !m.now.Before(op.Deadline):
			m.expire(op)
		case op.phase != op.r.phase() || !op.sent:
			m.begin(op)
		case op.preempted():
			m.end(op, Result{Err: ErrAgain})
		default:
			op.repeats++
			m.ask(op)
		}
	}
}

func (m *Machine) expire(op *operation) {
	need, have := m.tally(op.Level, op.r, func(c string) bool { return op.answers[c] != nil })
	switch {
	case op.Write != nil && op.Level == Any && op.phase > 0 && !m.diskOut():
		m.storeHint(op)
	case op.Write != nil && op.sent:
		m.end(op, Result{Err: ErrUnknownOutcome, Short: Short{need, have, true}})
	default:
		m.end(op, Result{Err: ErrTooFew, Short: Short{need, have, op.sent}})
	}
}

// storeHint ends a write at Any that reaches no copy. The coordinator has it like what a store keeps of
// a range that it has lost: until all copies have taken it over.
func (m *Machine) storeHint(op *operation) {
	op.sent = true
	if !m.cfg.off.hint {
		m.merge(op.r, op.Write)
	}
	if op.r.handed, op.r.taken = 0, nil; op.r.reads(toClear) {
		op.r.pass = nil
	}
	m.end(op, Result{})
}

func (m *Machine) await(op *operation) {
	m.ops[op.ID] = op
	m.writing += op.size()
}

func (m *Machine) end(op *operation, res Result) {
	res.ID = op.ID
	delete(m.ops, op.ID)
	m.writing -= op.size()
	m.ending = append(m.ending, op)
	m.out.Results = append(m.out.Results, res)
}

// waiting returns the request that a message answers, nil if it is over.
func (m *Machine) waiting(p *ringpb.Packet) *operation {
	op := m.ops[p.Id]
	if op == nil || op.round != p.Round || op.phase != p.Phase && !m.cfg.off.phase || !slices.Contains(op.r.copies(), p.From) {
		return nil
	}
	return op
}

// written hears what a copy has after a write. If copies had something newer, the write
// would lose to what was there before: it is stamped again, above all that they had. Once
// is enough, since whatever is newer after that came meanwhile.
func (m *Machine) written(p *ringpb.Packet, w *ringpb.Written) {
	m.observe(w.Clock)
	op := m.waiting(p)
	if op == nil || op.Write == nil {
		return
	}
	op.answers[p.From] = &reply{written: w}
	if op.Ballot.Stamp != nil {
		m.decided(op)
		return
	}
	need, have := m.tally(op.Level, op.r, func(c string) bool { return op.answers[c] != nil })
	if have < need {
		return
	}
	_, taken := m.tally(op.Level, op.r, func(c string) bool { a := op.answers[c]; return a != nil && !a.written.Refused })
	late, above := op.late()
	switch {
	case late && op.Write.Merged != nil:
		res := Result{Err: ErrAgain}
		for _, a := range op.answers { // order: the newest is the same in any
			res.Deleted = max(res.Deleted, a.written.After)
		}
		m.end(op, res)
	case late && (!op.restamped || taken < need) && !m.cfg.off.restamp:
		op.Write = m.stamped(op, above)
		op.answers, op.restamped = map[string]*reply{}, true
		op.round++
		m.ask(op)
	case taken >= need:
		m.end(op, Result{})
	}
}

// late reports whether copies have refused a write or had something newer, and the newest
// stamp that they had.
func (op *operation) late() (late bool, above int64) {
	above = math.MinInt64
	for _, a := range op.answers { // order: the newest is the same in any
		w, e := a.written, op.Write
		newer := w.Time > e.Time || w.Time == e.Time && w.Node != e.Node
		late = late || w.Refused || newer && !op.Stamped && e.Merged == nil
		above = max(above, w.Time)
	}
	return late, above
}

// listed hears what a copy has.
func (m *Machine) listed(p *ringpb.Packet, l *ringpb.Listed) error {
	m.observe(l.Clock)
	op := m.waiting(p)
	if op == nil || op.List == nil || op.answers[p.From] != nil {
		return nil
	}
	for _, e := range l.Entries {
		if !m.valid(op.r, e) {
			return ErrMalformed
		}
	}
	if l.Sum == 0 {
		op.take(p.From, l)
	} else {
		op.digests[p.From] = l
	}
	m.matchDigests(op)
	if op.Prepare {
		m.prepared(op)
	} else {
		m.resolveRead(op)
	}
	return nil
}

func (op *operation) take(from string, l *ringpb.Listed) {
	a := &reply{listed: l, rows: map[string]*ringpb.Entry{}}
	for _, e := range l.Entries {
		a.rows[placeOf(e)] = e
	}
	op.answers[from] = a
}

// matchDigests gives answers that are only a sum the entries of a copy that has the same. One of
// them is asked for its entries first, then those that have others.
func (m *Machine) matchDigests(op *operation) {
	for _, c := range op.r.copies() {
		l := op.digests[c]
		if l == nil || op.fetching && len(op.answers) == 0 {
			continue
		}
		delete(op.digests, c)
		if same := op.listed(l.Sum); same != nil {
			op.take(c, &ringpb.Listed{Entries: same.Entries, Next: same.Next, Floor: l.Floor, Late: l.Late})
			continue
		}
		op.fetching = true
		q := proto.CloneOf(op.List)
		q.Whole = true
		m.post(&ringpb.Packet{To: c, Range: uint32(op.r.id), Phase: op.phase, Id: op.ID, Round: op.round}, &ringpb.Packet_List{List: q})
	}
}

// listed returns the answer of a copy whose entries have a sum.
func (op *operation) listed(sum uint64) *ringpb.Listed {
	for _, a := range op.answers { // order: those with the sum are the same
		if digestOf(a.listed) == sum {
			return a.listed
		}
	}
	return nil
}

// readRepaired hears that a copy has taken what it lacked.
func (m *Machine) readRepaired(p *ringpb.Packet, d *ringpb.Mended) {
	op := m.waiting(p)
	if op == nil || op.answers[p.From] == nil {
		return
	}
	a := op.answers[p.From]
	if len(a.given) == 0 || repairOf(a.given).Sum != d.Sum {
		return
	}
	for _, at := range a.given {
		a.rows[at.place] = at.entry
	}
	a.given = nil
	m.resolveRead(op)
}

// resolveRead answers a read once as many copies have what it returns as have to answer: else the
// next one could see less.
func (m *Machine) resolveRead(op *operation) {
	need, have := m.tally(op.Level, op.r, func(c string) bool { return op.answers[c] != nil })
	if have < need {
		return
	}
	best, next := op.union()
	for _, a := range op.answers { // order: each by itself
		a.lacks = nil
		for _, at := range best {
			if sumOf(a.rows[at.place]) != sumOf(at.entry) {
				a.lacks = append(a.lacks, at)
			}
		}
	}
	_, alike := m.tally(op.Level, op.r, func(c string) bool { a := op.answers[c]; return a != nil && len(a.lacks) == 0 })
	if alike >= need || m.cfg.off.readRepair {
		m.end(op, m.result(op, best, next))
	} else if !op.repairing {
		op.repairing = true
		m.ask(op)
	}
}

// union returns the newest of what the copies have, as far as all of them have listed it,
// in the order that was asked for.
func (op *operation) union() (best []row, next string) {
	newest, floor := map[string]*ringpb.Entry{}, int64(0)
	for _, a := range op.answers { // order: the highest is the same in any
		floor = max(floor, a.listed.Floor)
	}
	for _, a := range op.answers { // order: the newest is the same in any
		if n := string(a.listed.Next); n != "" && (next == "" || (n < next) != op.List.Reverse) {
			next = n
		}
		for place, e := range a.rows { // order: each by itself
			newest[place] = join(newest[place], e, floor)
		}
	}
	for place, e := range newest { // order: sorted below
		listed := next == "" || (place < next) != op.List.Reverse
		if listed && !op.deleted(place, e) {
			best = append(best, row{place, e})
		}
	}
	slices.SortFunc(best, func(a, b row) int {
		if op.List.Reverse {
			a, b = b, a
		}
		return strings.Compare(a.place, b.place)
	})
	return best, next
}

// deleted reports whether a copy knows that an entry was deleted everywhere: another one
// has not heard yet that the tombstone went.
func (op *operation) deleted(place string, e *ringpb.Entry) bool {
	for _, a := range op.answers { // order: one is enough
		if a.rows[place] == nil && when(e) <= a.listed.Floor {
			return true
		}
	}
	return false
}

// result leaves out what was deleted or has expired. Behind the end of the range comes the
// next one.
func (m *Machine) result(op *operation, best []row, next string) Result {
	res := Result{Next: next}
	for _, at := range best {
		switch e := at.entry; {
		case e.Deleted:
			res.Deleted = max(res.Deleted, e.Time)
		case e.Expires != 0 && e.Expires <= m.wall() && !(op.Expired && e.Merged != nil):
			res.Deleted = max(res.Deleted, e.Expires)
		default:
			res.Entries = append(res.Entries, e)
		}
	}
	if end := op.r.leafPlace(leaves); next == "" && !op.List.Reverse && end < string(op.List.To) && end != LastPlace {
		res.Next = end
	}
	return res
}
