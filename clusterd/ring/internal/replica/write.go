package replica

import (
	"fmt"
	"math"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// This file is the coordinator's part of a write: stamping it and counting the replies.

// stamped returns what is to be written with a new stamp, which is above another one. A
// stamp that the program gave stays.
func (co *coordinator) stamped(op *operation, above int64) *ringpb.Entry {
	old := op.Write
	if old.Siblings != nil {
		above = max(above, old.Siblings.DeletedAt)
		for _, v := range old.Siblings.Versions { // a deletion above the entry must be above all its writes
			above = max(above, newestWrite(v)-1)
		}
	}
	now := co.stamp()
	e := &ringpb.Entry{
		Table: old.Table, Partition: old.Partition, Key: old.Key, Value: old.Value, Deleted: old.Deleted, Expires: old.Expires,
		Time: now, Node: co.node, Kind: old.Kind, Rows: old.Rows, Tombstones: old.Tombstones,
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
				Id: co.cfg.Rand.Uint64(), Value: v.Value, Includes: v.Includes, Expires: v.Expires,
				Since: v.Since, Recent: v.Recent, KeepBefore: v.KeepBefore,
			})
		}
	}
	return e
}

// handleWriteReply handles a replica's reply to a write. If a replica had a newer stamp, the write would lose
// to an earlier one, so it is stamped again above all replies. Once is enough: anything newer after
// that is a concurrent write.
func (co *coordinator) handleWriteReply(p *ringpb.Packet, w *ringpb.WriteReply) {
	co.observe(w.Clock)
	op := co.pendingOp(p)
	if op == nil || op.Write == nil {
		return
	}
	op.replies[p.From] = &reply{write: w}
	switch {
	case w.Dropped:
		co.finishOp(op, Result{Err: ErrDropped})
		return
	case op.Write.Kind == ringpb.Kind_MUTATION:
		co.tallyMutation(op, w)
		return
	case op.Ballot.Stamp != nil:
		co.tallyAccepts(op)
		return
	}
	need, have := co.tally(op.Level, op.r, func(c string) bool { return op.replies[c] != nil })
	if have < need {
		return
	}
	_, taken := co.tally(op.Level, op.r, func(c string) bool { a := op.replies[c]; return a != nil && !a.write.Refused })
	late, above := op.superseded()
	switch {
	case late && op.Write.Siblings != nil:
		res := Result{Err: ErrConflict}
		for _, a := range op.replies { // order: the newest is the same in any
			res.DeletedAt = max(res.DeletedAt, a.write.DeletedAt)
		}
		co.finishOp(op, res)
	case late && (!op.restamped || taken < need) && !co.cfg.off.restamp:
		co.restamp(op, above)
	case taken >= need:
		co.finishOp(op, Result{})
	}
}

// restamp sends a write again with a new stamp.
func (co *coordinator) restamp(op *operation, above int64) {
	op.Write = co.stamped(op, above)
	op.replies, op.restamped = map[string]*reply{}, true
	op.round++
	co.sendOp(op)
}

// superseded reports whether replicas have refused a write or had something newer, and the newest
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

// tallyMutation finishes a mutation once enough replicas have applied it, or too many have refused it.
func (co *coordinator) tallyMutation(op *operation, last *ringpb.WriteReply) {
	if last.Refused { // the stamp is older than a purge; the reply has advanced the clock
		co.restamp(op, 0)
		return
	}
	need, applied := co.tally(op.Level, op.r, func(c string) bool { a := op.replies[c]; return a != nil && a.write.TooLarge == "" })
	if applied >= need {
		co.finishOp(op, Result{})
		return
	}
	// If enough replicas may accept the mutation in parts, the caller need not wait for the others.
	// Range deletions are rarely safe to split, so their caller waits for a definite refusal.
	_, willing := co.tally(op.Level, op.r, func(c string) bool {
		a := op.replies[c]
		return a != nil && (a.write.TooLarge == "" || a.write.Splittable)
	})
	split := willing >= need
	wait := !split || len(op.Write.Tombstones) > 0
	reason, refusals := "", 0
	for _, c := range op.r.copies() {
		switch a := op.replies[c]; {
		case a == nil && co.isReachable(c) && wait:
			return
		case a != nil && a.write.TooLarge != "":
			reason, refusals = a.write.TooLarge, refusals+1
		}
	}
	switch {
	case refusals == len(op.r.copies()):
		co.finishOp(op, Result{Err: sizeError(reason, split)})
	case refusals > 0:
		co.finishOp(op, Result{Err: fmt.Errorf("%w: %w", ErrUnknownOutcome, sizeError(reason, split))})
	}
}

// addsData reports whether a request writes a value that may be larger than the one that it replaces.
func (op *operation) addsData() bool {
	return op.Write != nil && !op.Write.Deleted && grows(op.Replaces, op.Write)
}
