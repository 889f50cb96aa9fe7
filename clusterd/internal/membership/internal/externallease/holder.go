package externallease

import "time"

// Claim is a request to acquire, renew or release the external lease: see [downing.Leased]. The
// answer is Granted or Denied. At most one claim is pending at a time, and after TTL it needs no
// answer.
type Claim struct {
	Stamp   int64         // to be returned with the answer
	Owner   string        // this incarnation
	TTL     time.Duration // how long it is to be held
	Renew   bool          // extend what is held, and store Note with it; else acquire
	Release bool          // give it up; no answer is wanted
	Note    string        // with Renew: at most 256 bytes of text
}

// Holder is a node's state of the external lease, whether it holds it or not.
type Holder struct {
	owner string
	ttl   time.Duration
	retry time.Duration // between two claims

	expiresAt     time.Time // zero = the node does not hold the lease
	heldSince     time.Time // since when it has held it without a break
	grantNumber   uint64
	note          Note      // stored with it
	pending       Claim     // waits for an answer; Stamp 0 = none
	sentAt        time.Time // when that was sent
	unanswered    bool      // the last claim has no answer: the store may yet grant it, however late
	nextClaimAt   time.Time // no new claim before
	minoritySince time.Time // since when the node's side has no majority; zero = it has one
	behindNote    Note      // what this node had acknowledged when it gave the lease back for being behind
	claims        []Claim
}

// New returns a holder that holds nothing yet. The pause after a claim is shorter than the
// time between two renewals, or a decision would never have its turn to be noted.
func New(owner string, ttl, retry time.Duration) *Holder {
	return &Holder{owner: owner, ttl: ttl, retry: min(retry, ttl/4)}
}

// Holds reports whether the node holds the lease.
func (h *Holder) Holds(now time.Time) bool { return now.Before(h.expiresAt) }

// Until returns when the node's lease expires; zero = it holds none.
func (h *Holder) Until() time.Time { return h.expiresAt }

// HeldSince returns since when the node has held the lease without a break.
func (h *Holder) HeldSince() time.Time { return h.heldSince }

// ClaimPending reports whether a claim may yet be answered. One that is too old is forgotten.
func (h *Holder) ClaimPending(now time.Time) bool {
	if h.pending.Stamp != 0 && now.Sub(h.sentAt) < h.ttl {
		return true
	}
	h.pending = Claim{}
	return false
}

// MayAcquire reports whether the node's side may try for the lease. A majority may at once. A
// minority waits twice as long as a lease takes to expire, so that the majority can take it first.
// drift is the maximum error of a clock's rate.
func (h *Holder) MayAcquire(now time.Time, majority bool, drift float64) bool {
	if majority {
		h.minoritySince = time.Time{}
		return true
	}
	if h.minoritySince.IsZero() {
		h.minoritySince = now
	}
	return now.Sub(h.minoritySince) >= time.Duration(2*float64(h.ttl)*(1+drift)/(1-drift))
}

// AcquireOrRenew acquires the lease, or renews it when that is due. mine is what the node has
// acknowledged. A node that gave the lease back for being behind tries again when it has learnt
// more.
func (h *Holder) AcquireOrRenew(now time.Time, stamp int64, mine Note) {
	switch {
	case !h.Holds(now):
		if !now.Before(h.nextClaimAt) && (h.behindNote == Note{} || h.behindNote != mine) {
			h.sendClaim(now, stamp, Claim{})
		}
	case now.Sub(h.sentAt) >= h.ttl/3:
		h.sendClaim(now, stamp, Claim{Renew: true, Note: h.note.String()})
	}
}

func (h *Holder) sendClaim(now time.Time, stamp int64, c Claim) {
	c.Stamp, c.Owner, c.TTL = stamp, h.owner, h.ttl
	h.pending, h.sentAt, h.nextClaimAt, h.unanswered = c, now, now.Add(h.retry), true
	h.claims = append(h.claims, c)
}

// Release gives up what the node holds, or may yet be granted, and reports whether it held
// anything. It holds nothing from now on, whether or not the release arrives.
func (h *Holder) Release() (held bool) {
	held = !h.expiresAt.IsZero()
	if held || h.unanswered {
		h.claims = append(h.claims, Claim{Owner: h.owner, Release: true})
	}
	h.expiresAt, h.pending, h.unanswered = time.Time{}, Claim{}, false
	return held
}

// GrantResult is what came of a claim that was granted.
type GrantResult uint8

// The results.
const (
	TooLate  GrantResult = iota // nobody waits for it any more
	Behind                      // the lease was given back: a former holder may have decided what this node does not know
	Renewed                     // the node holds the lease, as before
	Acquired                    // the node holds the lease under a new grant: see MinCounter
)

// Granted takes the lease, from the moment at which it was asked for. note is what the last holder
// stored, of an acquisition; mine is what this node has acknowledged. unchecked skips the
// comparison of the two.
func (h *Holder) Granted(now time.Time, stamp int64, number uint64, note string, mine Note, unchecked bool) GrantResult {
	claim := h.pending
	if claim.Stamp == 0 || stamp != claim.Stamp {
		return TooLate
	}
	h.pending, h.unanswered = Claim{}, false
	if claim.Renew {
		note = claim.Note
	}
	if !h.Holds(now) {
		h.heldSince = now
	}
	h.expiresAt = h.sentAt.Add(claim.TTL)
	n, known := ParseNote(note)
	if !known || n.Compare(mine) > 0 && !unchecked {
		h.behindNote = mine
		h.Release()
		return Behind
	}
	former := h.grantNumber
	h.grantNumber, h.note, h.behindNote = number, n, Note{}
	if former != number {
		return Acquired
	}
	return Renewed
}

// Denied handles a claim that failed or whose outcome is unknown. It reports whether the node has
// lost the lease.
func (h *Holder) Denied(stamp int64, lost bool) bool {
	if h.pending.Stamp == 0 || stamp != h.pending.Stamp {
		return false
	}
	h.pending, h.unanswered = Claim{}, false
	if lost {
		h.expiresAt = time.Time{}
	}
	return lost
}

// Confirm reports whether a decision is stored with the lease, and requests that if not. due is
// when to ask again; zero = after the next answer to a claim.
func (h *Holder) Confirm(now time.Time, stamp int64, decision Note) (done bool, due time.Time) {
	switch {
	case h.note == decision:
		return true, time.Time{}
	case h.pending.Stamp != 0:
	case now.Before(h.nextClaimAt):
		return false, h.nextClaimAt
	default:
		h.sendClaim(now, stamp, Claim{Renew: true, Note: decision.String()})
	}
	return false, time.Time{}
}

// grantBits is how many low bits of a term's counter a holder may use. The bits above them are the
// number of its grant.
const grantBits = 32

// MinCounter returns the bound that this node's term counters must exceed. No earlier holder used a
// higher one.
func (h *Holder) MinCounter() uint64 { return h.grantNumber << grantBits }

// Claims returns the queued claims in order and clears the queue.
func (h *Holder) Claims() []Claim {
	claims := h.claims
	h.claims = nil
	return claims
}
