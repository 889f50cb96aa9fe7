package identity

import "slices"

// Round is the coordinator's side of the agreement in one view. H identifies a host, and R is the
// service's identity record.
type Round[H comparable, R any] struct {
	identityOf func(R) Identity
	answers    map[H]R
}

// NewRound starts a round. identityOf must return the zero Identity for the zero record.
func NewRound[H comparable, R any](identityOf func(R) Identity) *Round[H, R] {
	return &Round[H, R]{identityOf, map[H]R{}}
}

// Record notes which record a host holds, the coordinator included. The answer must have been given
// in this round's view: after an older answer, another coordinator may have reached the host.
func (r *Round[H, R]) Record(host H, held R) { r.answers[host] = held }

// Action is what the coordinator has to do.
type Action uint8

const (
	// Wait means that there are too few hosts to draw an identity.
	Wait Action = iota
	// Ask asks the hosts in Step.To which identity they hold.
	Ask
	// Draw creates an identity and offers it to the hosts in Step.To.
	Draw
	// Offer sends Step.Record, which may be committed, to the hosts in Step.To.
	Offer
	// Commit stores Step.Record on the coordinator, marked as committed.
	Commit
	// Done means that all hosts hold the committed Step.Record.
	Done
)

// Step is an action with its arguments.
type Step[H comparable, R any] struct {
	Action Action
	Record R
	To     []H
}

// Next returns the next step for the hosts of the view. An identity is drawn only if there are at
// least expect hosts. Messages may be lost, so the coordinator calls Next periodically until Done.
func (r *Round[H, R]) Next(hosts []H, expect int) Step[H, R] {
	except := func(skip func(H) bool) []H { return slices.DeleteFunc(slices.Clone(hosts), skip) }
	record := r.best()
	best := r.identityOf(record)
	silent := except(func(h H) bool { _, ok := r.answers[h]; return ok })
	lacking := except(func(h H) bool {
		held := r.identityOf(r.answers[h])
		return held.ID == best.ID && held.Committed == best.Committed
	})
	switch {
	case !best.Committed && len(silent) > 0:
		return Step[H, R]{Action: Ask, To: silent}
	case best.ID == 0 && len(hosts) < expect:
		return Step[H, R]{Action: Wait}
	case best.ID == 0:
		return Step[H, R]{Action: Draw, To: hosts}
	case len(lacking) > 0:
		return Step[H, R]{Action: Offer, Record: record, To: lacking}
	case !best.Committed:
		return Step[H, R]{Action: Commit, Record: record}
	}
	return Step[H, R]{Action: Done, Record: record}
}

// best returns the record to continue with. Of conflicting identities it picks the one that most
// hosts hold, and then the lowest ID.
func (r *Round[H, R]) best() (record R) {
	holders := map[uint64]int{}
	for _, answer := range r.answers { // order: only counted
		if id := r.identityOf(answer); id.Committed {
			holders[id.ID]++
		}
	}
	var best Identity
	for _, answer := range r.answers { // order: the result is the same in any order
		id := r.identityOf(answer)
		lead := holders[id.ID] - holders[best.ID]
		if id.Supersedes(best) || id.ConflictsWith(best) && (lead > 0 || lead == 0 && id.ID < best.ID) {
			record, best = answer, id
		}
	}
	return record
}
