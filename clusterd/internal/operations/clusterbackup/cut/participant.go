package cut

import (
	"fmt"
	"slices"
	"time"
)

// Participant decides when one host holds back its proposals. Its methods take the current positions
// of the shards that the host serves, sorted by shard.
type Participant struct {
	// Limit is the time after which a pause ends by itself.
	Limit time.Duration

	attempt  uint64    // the attempt that has paused the host, or 0
	deadline time.Time // when that pause ends
	draining bool      // the reply to Pause is outstanding
	ended    uint64    // the latest attempt that is over, whose Pause may still arrive
}

// Paused reports whether the host must hold back proposals.
func (p *Participant) Paused() bool { return p.attempt != 0 }

// Wake returns when Tick is due at the latest, or the zero time.
func (p *Participant) Wake() time.Time { return p.deadline }

// Step handles a request. If ready is false, a pause has begun and Tick returns the reply. After a
// Freeze that is not refused, the host must freeze the requested shards before it changes them.
func (p *Participant) Step(now time.Time, req Request, serving []Position) (reply Reply, ready bool) {
	reply = Reply{Attempt: req.Attempt, Round: req.Round}
	switch req.Round {
	case Survey:
		reply.Positions = serving
	case Pause:
		reply.Refusal = p.pause(now, req.Attempt)
		return reply, reply.Refusal != ""
	case Freeze:
		reply.Refusal = p.checkUnchanged(req, serving)
		p.end(req.Attempt)
	case Abort:
		p.end(req.Attempt)
	default:
		reply.Refusal = fmt.Sprintf("unknown request %.20q", req.Round)
	}
	return reply, true
}

// Tick returns the reply to Pause once it is ready, and ends a pause at its time limit. While the host
// is paused, it calls Tick whenever a position may have changed.
func (p *Participant) Tick(now time.Time, serving []Position) (reply Reply, ready bool) {
	reply, ready = Reply{Attempt: p.attempt, Round: Pause}, p.draining
	switch {
	case p.Paused() && !now.Before(p.deadline):
		reply.Refusal = fmt.Sprintf("pending writes did not commit within %v", p.Limit)
		p.end(p.attempt)
	case slices.ContainsFunc(serving, func(s Position) bool { return s.Applied < s.Accepted }):
		ready = false
	default:
		reply.Positions, p.draining = serving, false
	}
	return reply, ready
}

func (p *Participant) pause(now time.Time, attempt uint64) (refusal string) {
	switch {
	case p.Paused():
		return "another backup is starting"
	case attempt == 0 || attempt == p.ended:
		return "the attempt is over"
	}
	p.attempt, p.deadline, p.draining = attempt, now.Add(p.Limit), true
	return ""
}

func (p *Participant) checkUnchanged(req Request, serving []Position) (refusal string) {
	if !p.Paused() || p.attempt != req.Attempt {
		return fmt.Sprintf("the other nodes did not pause within %v", p.Limit)
	}
	for _, want := range req.Positions {
		i, found := slices.BinarySearchFunc(serving, want, func(a, b Position) int { return a.Shard - b.Shard })
		if !found || serving[i] != want {
			return fmt.Sprintf("the primary of shard %d changed", want.Shard)
		}
	}
	return ""
}

func (p *Participant) end(attempt uint64) {
	p.ended = attempt
	if p.attempt == attempt {
		p.attempt, p.deadline, p.draining = 0, time.Time{}, false
	}
}
