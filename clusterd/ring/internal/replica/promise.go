package replica

import (
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// This file is the replica's part of a conditional write: the Paxos acceptor.

// promise is a replica's promise to refuse conditional writes with a lower ballot.
type promise struct {
	ballot *ringpb.Stamp
	// before is the time of the highest earlier ballot. If that is above the entry, its write may be under
	// way or on other replicas: so what most replicas have is not sure to stay.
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
func (m *Machine) promiseBallot(r *keyRange, pos string, held *ringpb.Entry, b *ringpb.Stamp) bool {
	m.observe(b.Time)
	if !m.acceptsBallot(r, pos, held, b) {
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
