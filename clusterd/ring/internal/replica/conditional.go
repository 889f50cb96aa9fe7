package replica

import (
	"slices"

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

// tallyPromises finishes the prepare step once a quorum has promised, or refusals prevent that.
func (co *coordinator) tallyPromises(op *operation) {
	need, have := co.tally(op.Level, op.r, func(c string) bool { a := op.replies[c]; return a != nil && !a.read.Refused })
	_, refused := co.tally(op.Level, op.r, func(c string) bool { a := op.replies[c]; return a != nil && a.read.Refused })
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
		_, alike := co.tally(op.Level, op.r, func(c string) bool {
			a := op.replies[c]
			return a != nil && (!a.read.InProgress || co.cfg.off.late) && sumOf(a.rows[string(op.Read.From)]) == sumOf(newest)
		})
		res.Committed = alike >= need
		co.finishOp(op, res)
	case refused > len(op.r.copies())-need, refused > 0 && co.allReachableReplied(op):
		co.finishOp(op, Result{Err: ErrConflict})
	}
}

// tallyAccepts finishes a conditional write once a quorum has accepted it. A preempted write ends
// when all reachable replicas have replied. Later reads may still find it on the replicas that accepted.
func (co *coordinator) tallyAccepts(op *operation) {
	need, taken := co.tally(op.Level, op.r, func(c string) bool { a := op.replies[c]; return a != nil && !a.write.Refused })
	switch {
	case taken >= need:
		co.finishOp(op, Result{})
	case op.preempted() && co.allReachableReplied(op):
		co.finishOp(op, Result{Err: ErrConflict})
	}
}

func (co *coordinator) allReachableReplied(op *operation) bool {
	return !slices.ContainsFunc(op.r.copies(), func(c string) bool { return op.replies[c] == nil && co.isReachable(c) })
}

// preempted reports whether a replica has refused the ballot of a request. To begin again with a
// higher one is always safe, so such a request does not wait long for replicas that are silent.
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
