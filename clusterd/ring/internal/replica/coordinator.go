package replica

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// coordinator runs the requests of this node's callers: it sends them to the replicas, counts the
// replies and retries. It has no access to stored data, and treats the local replica like any other.
type coordinator struct {
	*clocks
	*topology
	cfg Config
	// ops holds the unfinished requests by ID.
	ops map[uint64]*operation
	// inflightBytes is the total size of the values that ops write.
	inflightBytes int
	// windows limits the large transfers of reads, per store.
	windows map[string]*window
	// lastReplies holds the latest reply of each store in the active view.
	lastReplies map[string]lastReply
	// out accumulates the output until takeOutput.
	out coordinatorOutput
}

// coordinatorOutput is what a coordinator asks its owner to do. Every request ends in exactly one result
// or hint.
type coordinatorOutput struct {
	packets []*ringpb.Packet
	results []Result
	hints   []*hint
}

func newCoordinator(cfg Config, c *clocks, t *topology) *coordinator {
	return &coordinator{
		clocks: c, topology: t, cfg: cfg,
		ops: map[uint64]*operation{}, windows: map[string]*window{}, lastReplies: map[string]lastReply{},
	}
}

// takeOutput returns and clears the pending output.
func (co *coordinator) takeOutput() (out coordinatorOutput) {
	out, co.out = co.out, out
	return out
}

// tick runs the timeouts that are due.
func (co *coordinator) tick() {
	co.tickWindows()
	co.tickOps()
}

// isIdle reports whether no request is unfinished.
func (co *coordinator) isIdle() bool { return len(co.ops) == 0 }

// viewChanged forgets what was known about the stores of the previous view.
func (co *coordinator) viewChanged() { clear(co.lastReplies) }

func (co *coordinator) sendPacket(p *ringpb.Packet, body ringpb.Body) {
	p.Body = body
	co.out.packets = append(co.out.packets, p)
}

// A replica that does not answer is asked again after resendAfter, then after twice as long each time.
// Each wait also includes the time that a slow link needs for the writes under way, so that repeats
// do not fill it.
const (
	resendAfter  = 250 * time.Millisecond
	maxDoublings = 3
	slowLink     = time.Microsecond // a byte
	maxQueued    = 4 * time.Second
)

// operation is a request under way. It begins anew when its range gets other replicas.
type operation struct {
	Request
	r         *rangeInfo
	epoch     uint64
	round     uint32
	sent      bool // the request was sent at least once
	resends   int
	resendAt  time.Time
	postponed []string // replicas whose repeat is due once they are not backlogged
	replies   map[string]*reply
	digests   map[string]*ringpb.ReadReply // answers without their entries, which are large
	repairing bool                         // read repair is in progress
	restamped bool
}

// reply is what a replica has answered.
type reply struct {
	write           *ringpb.WriteReply
	read            *ringpb.ReadReply        // with all entries
	rows            map[string]*ringpb.Entry // the listed entries and acknowledged repairs, by position
	missing         []row
	repairsInflight []row
}

// submit starts a request.
func (co *coordinator) submit(req Request) {
	op := &operation{Request: req, round: uint32(co.node)} // a process before this one has given the same IDs
	if req.Write != nil {
		op.r, op.Write = co.locate(PositionOf(req.Write)), co.stamped(op, math.MinInt64)
	} else {
		op.r = co.locate(string(req.Read.From))
	}
	if req.Prepare {
		l := req.Read
		op.Read = &ringpb.Read{Table: l.Table, From: l.From, To: l.To, Limit: l.Limit, Ballot: &ringpb.Stamp{Time: co.stamp(), Node: co.node}}
	}
	co.ops[op.ID] = op
	co.inflightBytes += ValueBytes(op.Write)
	co.startOp(op)
}

// expire ends a request before its deadline.
func (co *coordinator) expire(id uint64) {
	if op := co.ops[id]; op != nil {
		co.expireOp(op)
	}
}

// startOp starts or restarts a request with the current replicas of its range.
func (co *coordinator) startOp(op *operation) {
	op.epoch, op.replies, op.repairing, op.restamped = op.r.epoch(), map[string]*reply{}, false, false
	op.digests = map[string]*ringpb.ReadReply{}
	op.round++
	if op.epoch == 0 {
		op.resendAt = co.now
		return // there is no ring yet
	}
	if b := op.Ballot; b.Stamp != nil && b.Epoch != op.epoch {
		co.finishOp(op, Result{Err: ErrConflict})
		return
	}
	need, have := co.tally(op.Level, op.r, co.isReachable)
	if have < need && (op.Write == nil || !op.sent) && !co.cfg.off.count {
		if co.now.Before(co.copiesKnownAt) {
			op.resendAt = co.now // the known set of replicas may be stale
		} else {
			co.failOrHint(op, Result{Err: ErrTooFew, Shortfall: Shortfall{need, have, false}})
		}
		return
	}
	if !op.sent && op.addsData() && co.needsFullCopy(op) {
		co.finishOp(op, Result{Err: ErrDiskFull})
		return
	}
	co.sendOp(op)
}

// sendOp sends the request to the replicas that have not replied.
func (co *coordinator) sendOp(op *operation) {
	op.sent, op.postponed = true, nil
	co.scheduleResend(op)
	for _, c := range op.r.copies() {
		co.sendTo(op, c)
	}
}

// sendPostponed repeats the request to the replicas that have worked off their backlog.
func (co *coordinator) sendPostponed(op *operation) {
	left := op.postponed[:0]
	for _, c := range op.postponed {
		if co.isBacklogged(c, op) {
			left = append(left, c)
		} else {
			co.sendTo(op, c)
		}
	}
	op.postponed = left
}

func (co *coordinator) scheduleResend(op *operation) {
	op.resendAt = co.now.Add(op.backoff() + min(time.Duration(co.inflightBytes)*slowLink, maxQueued))
}

// sendTo sends the request to one replica, unless that has replied.
func (co *coordinator) sendTo(op *operation, c string) {
	switch {
	case op.replies[c] != nil || op.digests[c] != nil || co.isTransferring(op, c):
	case op.Write != nil:
		co.sendPacket(op.packetTo(c), &ringpb.Packet_Write{Write: &ringpb.Write{Entry: op.Write, Conditional: op.Ballot.Stamp != nil}})
	case co.isFull(c) && op.resends == 0 && !op.Prepare && !co.needsFullCopy(op): // it may be far behind
	default:
		co.sendPacket(op.packetTo(c), &ringpb.Packet_Read{Read: op.Read})
	}
}

func (op *operation) backoff() time.Duration { return resendAfter << min(op.resends, maxDoublings) }

func (op *operation) packetTo(store string) *ringpb.Packet {
	return &ringpb.Packet{To: store, Range: uint32(op.r.id), Phase: op.epoch, Id: op.ID, Round: op.round}
}

// tickOps expires, restarts or resends the requests that are due.
func (co *coordinator) tickOps() {
	var due []*operation
	for _, op := range co.ops { // order: sorted below
		if !co.now.Before(op.resendAt) || op.epoch != op.r.epoch() || !co.now.Before(op.Deadline) || len(op.postponed) > 0 {
			due = append(due, op)
		}
	}
	slices.SortFunc(due, func(a, b *operation) int { return cmp.Compare(a.ID, b.ID) })
	for _, op := range due {
		switch {
		case !co.now.Before(op.Deadline):
			co.expireOp(op)
		case op.epoch != op.r.epoch() || !op.sent:
			co.startOp(op)
		case co.now.Before(op.resendAt):
			co.sendPostponed(op)
		case op.preempted():
			co.finishOp(op, Result{Err: ErrConflict})
		default:
			op.resends++
			op.postponed = slices.Clone(op.r.copies())
			co.scheduleResend(op)
			co.sendPostponed(op)
			co.sendTransfers(op)
		}
	}
}

func (co *coordinator) expireOp(op *operation) {
	need, have := co.tally(op.Level, op.r, func(c string) bool { return op.replies[c] != nil })
	switch {
	case op.repairing && co.needsFullCopy(op):
		co.finishOp(op, Result{Err: ErrDiskFull})
	case op.Write != nil && op.sent:
		co.failOrHint(op, Result{Err: ErrUnknownOutcome, Shortfall: Shortfall{need, have, true}})
	default:
		co.failOrHint(op, Result{Err: ErrTooFew, Shortfall: Shortfall{need, have, op.sent}})
	}
}

// failOrHint ends a request that has reached too few replicas. A write at Any becomes a hint.
func (co *coordinator) failOrHint(op *operation, failure Result) {
	if op.Write == nil || op.Level != Any || op.epoch == 0 {
		co.finishOp(op, failure)
		return
	}
	co.out.hints = append(co.out.hints, &hint{entry: op.Write, result: co.removeOp(op, failure)})
}

func (co *coordinator) finishOp(op *operation, res Result) {
	co.out.results = append(co.out.results, co.removeOp(op, res))
}

// removeOp forgets a request and completes its result.
func (co *coordinator) removeOp(op *operation, res Result) Result {
	res.ID, res.Clock = op.ID, max(co.clock, co.now.UnixNano())
	delete(co.ops, op.ID)
	co.inflightBytes -= ValueBytes(op.Write)
	return res
}

// pendingOp notes a reply and returns its request, nil if that is over.
func (co *coordinator) pendingOp(p *ringpb.Packet) *operation {
	co.lastReplies[p.From] = lastReply{p.Id, co.now}
	op := co.ops[p.Id]
	if op == nil || op.round != p.Round || op.epoch != p.Phase && !co.cfg.off.epoch || !slices.Contains(op.r.copies(), p.From) {
		return nil
	}
	return op
}

// needsFullCopy reports whether a request cannot reach its level without a replica whose disk is full.
func (co *coordinator) needsFullCopy(op *operation) bool {
	if !slices.ContainsFunc(op.r.copies(), co.isFull) {
		return false
	}
	need, have := co.tally(op.Level, op.r, func(c string) bool { return co.isReachable(c) && !co.isFull(c) })
	return have < need
}
