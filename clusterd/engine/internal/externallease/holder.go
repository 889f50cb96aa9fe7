package externallease

import "time"

// Claim is what an engine wants done with the lease outside the cluster: see
// [downing.Leased]. The answer is Granted or Denied, at most one claim waits for one at a
// time, and one that was not answered within TTL needs none any more.
type Claim struct {
	Stamp   int64         // to be returned with the answer
	Owner   string        // this incarnation
	TTL     time.Duration // how long it is to be held
	Renew   bool          // extend what is held, and store Note with it; else acquire
	Release bool          // give it up; no answer is wanted
	Note    string        // with Renew: at most 256 bytes of text
}

// Holder is what a node knows of the lease, be it the holder or not.
type Holder struct {
	owner string
	ttl   time.Duration
	retry time.Duration // between two claims

	until   time.Time // when what it holds ends; zero = it holds nothing
	since   time.Time // since when it has held it without a break
	number  uint64    // of its grant
	note    Note      // stored with it
	pending Claim     // waits for an answer; Stamp 0 = none
	asked   time.Time // when that was sent
	open    bool      // the last claim has no answer: the store may yet grant it, however late
	next    time.Time // no new claim before
	lesser  time.Time // since when the node's side has no majority; zero = it has one
	barred  Note      // what this node had acknowledged when it gave the lease back for being behind
	claims  []Claim
}

// New returns a holder that holds nothing yet. The pause after a claim is shorter than the
// time between two renewals, or a decision would never have its turn to be noted.
func New(owner string, ttl, retry time.Duration) *Holder {
	return &Holder{owner: owner, ttl: ttl, retry: min(retry, ttl/4)}
}

// Holds reports whether the node holds the lease.
func (h *Holder) Holds(now time.Time) bool { return now.Before(h.until) }

// Until returns when what the node holds ends; zero = it holds nothing.
func (h *Holder) Until() time.Time { return h.until }

// Since returns since when the node has held the lease without a break.
func (h *Holder) Since() time.Time { return h.since }

// Waits reports whether a claim may yet be answered. One that is too old is forgotten.
func (h *Holder) Waits(now time.Time) bool {
	if h.pending.Stamp != 0 && now.Sub(h.asked) < h.ttl {
		return true
	}
	h.pending = Claim{}
	return false
}

// Patient reports whether the node's side may try for the lease: at once with a majority,
// else when the other side had time to take it, twice as long as it takes to see that its
// holder is gone. drift is by how much the rate of a clock may be wrong.
func (h *Holder) Patient(now time.Time, majority bool, drift float64) bool {
	if majority {
		h.lesser = time.Time{}
		return true
	}
	if h.lesser.IsZero() {
		h.lesser = now
	}
	return now.Sub(h.lesser) >= time.Duration(2*float64(h.ttl)*(1+drift)/(1-drift))
}

// Keep acquires the lease, or renews it when that is due. mine is what the node has
// acknowledged: who gave the lease back for being behind tries again when it has learnt more.
func (h *Holder) Keep(now time.Time, stamp int64, mine Note) {
	switch {
	case !h.Holds(now):
		if !now.Before(h.next) && (h.barred == Note{} || h.barred != mine) {
			h.ask(now, stamp, Claim{})
		}
	case now.Sub(h.asked) >= h.ttl/3:
		h.ask(now, stamp, Claim{Renew: true, Note: h.note.String()})
	}
}

func (h *Holder) ask(now time.Time, stamp int64, c Claim) {
	c.Stamp, c.Owner, c.TTL = stamp, h.owner, h.ttl
	h.pending, h.asked, h.next, h.open = c, now, now.Add(h.retry), true
	h.claims = append(h.claims, c)
}

// Release gives up what the node holds, or may yet be granted, and reports whether it held
// anything. It holds nothing from now on, whether or not the release arrives.
func (h *Holder) Release() (held bool) {
	if held = !h.until.IsZero(); held || h.open {
		h.claims = append(h.claims, Claim{Owner: h.owner, Release: true})
	}
	h.until, h.pending, h.open = time.Time{}, Claim{}, false
	return held
}

// Answer is what came of a claim that was granted.
type Answer uint8

// The answers.
const (
	TooLate Answer = iota // nobody waits for it any more
	Behind                // the lease was given back: a former holder may have decided what this node does not know
	Renewed               // the node holds the lease, as before
	Taken                 // the node holds the lease under a new grant: see LeastCounter
)

// Granted takes the lease, from the moment at which it was asked for. note is what the
// last holder stored, of an acquisition; mine is what this node has acknowledged.
// unchecked has nobody give the lease back.
func (h *Holder) Granted(now time.Time, stamp int64, number uint64, note string, mine Note, unchecked bool) Answer {
	asked := h.pending
	if asked.Stamp == 0 || stamp != asked.Stamp {
		return TooLate
	}
	h.pending, h.open = Claim{}, false
	if asked.Renew {
		note = asked.Note
	}
	if !h.Holds(now) {
		h.since = now
	}
	h.until = h.asked.Add(asked.TTL)
	n, known := ParseNote(note)
	if !known || n.Compare(mine) > 0 && !unchecked {
		h.barred = mine
		h.Release()
		return Behind
	}
	former := h.number
	h.number, h.note, h.barred = number, n, Note{}
	if former != number {
		return Taken
	}
	return Renewed
}

// Denied notes that somebody else holds the lease, or that nobody knows. It reports
// whether the node has lost it.
func (h *Holder) Denied(stamp int64, lost bool) bool {
	if h.pending.Stamp == 0 || stamp != h.pending.Stamp {
		return false
	}
	h.pending, h.open = Claim{}, false
	if lost {
		h.until = time.Time{}
	}
	return lost
}

// Confirm reports whether a decision is noted beside the lease, and has that done if not.
// due is when to ask again; zero = when a claim was answered.
func (h *Holder) Confirm(now time.Time, stamp int64, decision Note) (done bool, due time.Time) {
	switch {
	case h.note == decision:
		return true, time.Time{}
	case h.pending.Stamp != 0:
	case now.Before(h.next):
		return false, h.next
	default:
		h.ask(now, stamp, Claim{Renew: true, Note: decision.String()})
	}
	return false, time.Time{}
}

// grantBits is how many bits of a term's counter are a holder's own to draw.
const grantBits = 32

// LeastCounter returns what the counters of this node's terms must exceed: all that
// holders before it drew.
func (h *Holder) LeastCounter() uint64 { return h.number << grantBits }

// Claims hands over what is to be carried out, in order, and forgets it.
func (h *Holder) Claims() []Claim {
	claims := h.claims
	h.claims = nil
	return claims
}
