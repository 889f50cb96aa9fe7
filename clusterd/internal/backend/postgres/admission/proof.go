package admission

// Step is the position of a message in a proof. The values travel between nodes.
type Step uint8

// The steps.
const (
	Begin  Step = iota // a node's request to itself to make an offer
	Offer              // the sender has written the receipt
	Answer             // the sender has read the offered receipt, and has written another
	// A proof ends with one of the following results, which both nodes learn.
	Shared      // each node has read the receipt of the other
	Separate    // a receipt is missing; a failover can cause that too, so the proof may be repeated
	Unavailable // one of the nodes cannot use its database
)

// Proof is one message of the exchange with which two nodes find out whether they share a database. Neither
// keeps state during the exchange, so messages may be lost or repeated.
type Proof struct {
	Step    Step  `json:"step"`
	Receipt int64 `json:"receipt,omitempty"`
}

// Ended reports whether p is a result, which needs no reply.
func (p Proof) Ended() bool { return p.Step >= Shared }

// Reply returns the next message of a proof that has not ended. found says whether this node's database has
// the receipt of p, and written is a receipt that this node has just committed.
func (p Proof) Reply(found bool, written int64) Proof {
	switch {
	case p.Step == Begin:
		return Proof{Offer, written}
	case !found:
		return Proof{Step: Separate}
	case p.Step == Offer:
		return Proof{Answer, written}
	}
	return Proof{Step: Shared}
}
