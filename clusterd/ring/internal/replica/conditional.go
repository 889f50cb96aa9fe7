package replica

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A conditional write is a Paxos round for one key, as in Rystsov's CASPaxos. A majority promises to
// refuse lower ballots and returns its values. The new value is derived from the newest of them and
// written with that ballot. Both steps happen in one phase of the range. The ballot is the stamp of
// the entry, so ordinary repair applies.

// Ballot is what a conditional write got from the read before it.
type Ballot struct {
	Stamp *ringpb.Stamp
	Phase uint64
}

// promise is a copy's promise to refuse conditional writes with a lower ballot.
type promise struct {
	ballot *ringpb.Stamp
	// before is the time of the highest earlier ballot. If that is above the entry, its write may be under
	// way or on other copies: so what most copies have is not sure to stay.
	before int64
}

// maxBallots is how many keys of a range have a ballot of their own.
const maxBallots = 512

// promiseAhead is how far the stored bound on promises runs ahead, so that few promises need a write.
const promiseAhead = time.Second

// promiseBallot promises to take no lower ballot for a key, unless it has promised more already.
func (m *Machine) promiseBallot(r *keyRange, place string, b *ringpb.Stamp) bool {
	m.observe(b.Time)
	if !m.acceptsBallot(r, place, r.rows.get(place), b) {
		return false
	}
	if len(r.ballots) >= maxBallots {
		for _, old := range r.ballots { // order: the highest is the same in any
			r.promisedUpTo = max(r.promisedUpTo, old.ballot.Time)
		}
		r.ballots = nil
		if b.Time <= r.promisedUpTo {
			return false
		}
	}
	if r.ballots == nil {
		r.ballots = map[string]promise{}
	}
	if last := r.ballots[place].ballot.GetTime(); last != b.Time {
		r.ballots[place] = promise{b, max(last, r.promisedUpTo)}
	}
	if b.Time > r.state.Pledged {
		m.updateState(r, func(s *ringpb.State) { s.Pledged = b.Time + int64(promiseAhead) })
	}
	return true
}

// acceptsBallot reports whether a ballot is high enough for a key. Of two ballots with the same time the
// second one is not: entries of one time are ordered by their values, not by who wrote them.
func (m *Machine) acceptsBallot(r *keyRange, place string, held *ringpb.Entry, b *ringpb.Stamp) bool {
	reaches := func(time int64, node uint64) bool { return b.Time > time || b.Time == time && b.Node == node }
	last := r.ballots[place].ballot
	promised := b.Time > r.promisedUpTo && reaches(last.GetTime(), last.GetNode())
	return reaches(held.GetTime(), held.GetNode()) && (promised || m.cfg.off.pledge)
}

// tallyPromises finishes the prepare step once a quorum has promised, or refusals prevent that.
func (m *Machine) tallyPromises(op *operation) {
	need, have := m.tally(op.Level, op.r, func(c string) bool { a := op.replies[c]; return a != nil && !a.listed.Refused })
	_, refused := m.tally(op.Level, op.r, func(c string) bool { a := op.replies[c]; return a != nil && a.listed.Refused })
	switch {
	case have >= need:
		res := Result{Ballot: Ballot{op.List.Ballot, op.phase}}
		for c, a := range op.replies { // order: the newest is the same in any
			if a.listed.Refused {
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
			return a != nil && (!a.listed.Late || m.cfg.off.late) && sumOf(a.rows[string(op.List.From)]) == sumOf(newest)
		})
		res.Alike = alike >= need
		m.finishOp(op, res)
	case refused > len(op.r.copies())-need, refused > 0 && m.allReachableReplied(op):
		m.finishOp(op, Result{Err: ErrAgain})
	}
}

// tallyAccepts finishes a conditional write once a quorum has accepted it. A preempted write ends
// when all reachable copies have replied. Later reads may still find it on the copies that accepted.
func (m *Machine) tallyAccepts(op *operation) {
	need, taken := m.tally(op.Level, op.r, func(c string) bool { a := op.replies[c]; return a != nil && !a.written.Refused })
	switch {
	case taken >= need:
		m.finishOp(op, Result{})
	case op.preempted() && m.allReachableReplied(op):
		m.finishOp(op, Result{Err: ErrAgain})
	}
}

func (m *Machine) allReachableReplied(op *operation) bool {
	return !slices.ContainsFunc(op.r.copies(), func(c string) bool { return op.replies[c] == nil && m.isReachable(c) })
}

// preempted reports whether a copy has refused the ballot of a request. To begin again with a
// higher one is always safe, so such a request does not wait long for copies that are silent.
func (op *operation) preempted() bool {
	for _, a := range op.replies { // order: one is enough
		if a.listed.GetRefused() || op.Ballot.Stamp != nil && a.written.Refused {
			return true
		}
	}
	return false
}

// maxHistory is how many of the last conditional writes an entry names.
const maxHistory = 16

// After returns the line of a conditional write that follows an entry.
func After(held *ringpb.Entry, b Ballot) []*ringpb.Stamp {
	line := slices.Concat([]*ringpb.Stamp{b.Stamp}, held.Line)
	return line[:min(len(line), maxHistory)]
}

// Follows reports whether an entry follows from a conditional write; known is false if that
// is too long ago to tell.
func Follows(e *ringpb.Entry, b Ballot) (yes, known bool) {
	line := e.GetLine()
	yes = slices.ContainsFunc(line, func(s *ringpb.Stamp) bool { return s.Time == b.Stamp.Time && s.Node == b.Stamp.Node })
	return yes, yes || len(line) < maxHistory || line[maxHistory-1].Time < b.Stamp.Time
}
