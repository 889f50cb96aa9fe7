package replica

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A conditional write is a Paxos round for one key, as in Rystsov's CASPaxos. A majority promises to
// refuse lower ballots and returns its values. The new value is derived from the newest of them and
// written with that ballot. Both steps happen in one epoch of the range. The ballot is the stamp of
// the entry, so ordinary repair applies.

// Ballot is the result of a Paxos prepare, which the conditional write passes back.
type Ballot struct {
	Stamp *ringpb.Stamp
	Epoch uint64
}

// promise is a copy's promise to refuse conditional writes with a lower ballot.
type promise struct {
	ballot *ringpb.Stamp
	// before is the time of the highest earlier ballot. If that is above the entry, its write may be under
	// way or on other copies: so what most copies have is not sure to stay.
	before int64
	round  int // Machine.rounds when it was given
}

// How many keys of a range have a ballot of their own: for a long time, and at most. To forget a
// ballot preempts its write, if that is still under way.
const (
	keptBallots = 512
	maxBallots  = 16384
)

// forgetBallots replaces the promises up to a round by one bound for all keys.
func (r *keyRange) forgetBallots(round int) {
	kept := map[string]promise{}
	for pos, p := range r.ballots { // order: the highest is the same in any
		if p.round > round {
			kept[pos] = p
		} else {
			r.promisedUpTo = max(r.promisedUpTo, p.ballot.Time)
		}
	}
	r.ballots = kept
}

// pruneBallots forgets promises that are over a second old, where there are many.
func (m *Machine) pruneBallots() {
	for _, r := range m.ranges {
		if len(r.ballots) > keptBallots {
			r.forgetBallots(m.rounds - 2)
		}
	}
}

// promiseAhead is how far the stored bound on promises runs ahead, so that few promises need a write.
const promiseAhead = time.Second

// promiseBallot promises to take no lower ballot for a key, unless it has promised more already.
func (m *Machine) promiseBallot(r *keyRange, pos string, b *ringpb.Stamp) bool {
	m.observe(b.Time)
	if !m.acceptsBallot(r, pos, r.rows.get(pos), b) {
		return false
	}
	if len(r.ballots) >= maxBallots {
		r.forgetBallots(m.rounds)
		if b.Time <= r.promisedUpTo {
			return false
		}
	}
	if r.ballots == nil {
		r.ballots = map[string]promise{}
	}
	if last := r.ballots[pos].ballot.GetTime(); last != b.Time {
		r.ballots[pos] = promise{b, max(last, r.promisedUpTo), m.rounds}
	}
	if b.Time > r.state.PromisedUpTo {
		m.updateState(r, func(s *ringpb.State) { s.PromisedUpTo = b.Time + int64(promiseAhead) })
	}
	return true
}

// acceptsBallot reports whether a ballot is high enough for a key. Of two ballots with the same time the
// second one is not: entries of one time are ordered by their values, not by who wrote them.
func (m *Machine) acceptsBallot(r *keyRange, pos string, held *ringpb.Entry, b *ringpb.Stamp) bool {
	reaches := func(time int64, node uint64) bool { return b.Time > time || b.Time == time && b.Node == node }
	last := r.ballots[pos].ballot
	promised := b.Time > r.promisedUpTo && reaches(last.GetTime(), last.GetNode())
	return reaches(held.GetTime(), held.GetNode()) && (promised || m.cfg.off.promise)
}

// tallyPromises finishes the prepare step once a quorum has promised, or refusals prevent that.
func (m *Machine) tallyPromises(op *operation) {
	need, have := m.tally(op.Level, op.r, func(c string) bool { a := op.replies[c]; return a != nil && !a.read.Refused })
	_, refused := m.tally(op.Level, op.r, func(c string) bool { a := op.replies[c]; return a != nil && a.read.Refused })
	switch {
	case have >= need:
		res := Result{Ballot: Ballot{op.Read.Ballot, op.epoch}}
		for c, a := range op.replies { // order: the newest is the same in any
			if a.read.Refused {
				delete(op.replies, c)
			}
		}
		var newest *ringpb.Entry
		if best, _ := op.mergeReplies(); len(best) > 0 {
			newest = best[0].entry
			res.Entries = []*ringpb.Entry{newest}
		}
		_, alike := m.tally(op.Level, op.r, func(c string) bool {
			a := op.replies[c]
			return a != nil && (!a.read.InProgress || m.cfg.off.late) && sumOf(a.rows[string(op.Read.From)]) == sumOf(newest)
		})
		res.Committed = alike >= need
		m.finishOp(op, res)
	case refused > len(op.r.copies())-need, refused > 0 && m.allReachableReplied(op):
		m.finishOp(op, Result{Err: ErrConflict})
	}
}

// tallyAccepts finishes a conditional write once a quorum has accepted it. A preempted write ends
// when all reachable copies have replied. Later reads may still find it on the copies that accepted.
func (m *Machine) tallyAccepts(op *operation) {
	need, taken := m.tally(op.Level, op.r, func(c string) bool { a := op.replies[c]; return a != nil && !a.write.Refused })
	switch {
	case taken >= need:
		m.finishOp(op, Result{})
	case op.preempted() && m.allReachableReplied(op):
		m.finishOp(op, Result{Err: ErrConflict})
	}
}

func (m *Machine) allReachableReplied(op *operation) bool {
	return !slices.ContainsFunc(op.r.copies(), func(c string) bool { return op.replies[c] == nil && m.isReachable(c) })
}

// preempted reports whether a copy has refused the ballot of a request. To begin again with a
// higher one is always safe, so such a request does not wait long for copies that are silent.
func (op *operation) preempted() bool {
	for _, a := range op.replies { // order: one is enough
		if a.read.GetRefused() || op.Ballot.Stamp != nil && a.write.Refused {
			return true
		}
	}
	return false
}

// maxHistory is how many coordinators an entry names, each with its last conditional write.
const maxHistory = 16

// NextHistory returns the history for a conditional write that replaces held, newest first.
func NextHistory(held *ringpb.Entry, b Ballot) []*ringpb.Stamp {
	history := []*ringpb.Stamp{b.Stamp}
	for _, s := range held.History {
		if s.Node != b.Stamp.Node && len(history) < maxHistory {
			history = append(history, s)
		}
	}
	return history
}

// HistoryContains reports whether e derives from one of a coordinator's conditional writes, given
// oldest first. known is false if a later write of that coordinator, or too many others, hide the answer.
func HistoryContains(e *ringpb.Entry, tried []Ballot) (yes, known bool) {
	if len(tried) == 0 {
		return false, true
	}
	first, history := tried[0].Stamp, e.GetHistory()
	for _, s := range history {
		if s.Time < first.Time {
			return false, true
		}
		if s.Node == first.Node {
			yes = slices.ContainsFunc(tried, func(b Ballot) bool { return b.Stamp.Time == s.Time })
			return yes, yes
		}
	}
	return false, len(history) < maxHistory
}
