package gossip

import "time"

// rttEstimator estimates the round-trip time as TCP does (RFC 6298, section 2). With a fixed
// timeout a tree would reassign the shares of nodes that are merely busy, which makes all nodes
// busier. Once answers take three times as long as configured, the same news would circulate for
// ever.
type rttEstimator struct {
	minimum       time.Duration // as configured
	fixed         bool          // the timeout is always the minimum
	mean, dev     time.Duration // of the samples; 0 = none yet
	retransmitted int           // consecutive answers that came after a retransmission
	reclaimed     []sentShare   // shares reclaimed without an answer, oldest first: their samples matter most
}

// sentShare is what the estimator needs to know of a share.
type sentShare struct {
	ticket uint64
	sentAt time.Time
	leaf   bool // the share is empty, so it is answered on receipt
}

const (
	maxTimeoutFactor = 64 // the timeout is at most so many times the minimum
	maxReclaimed     = 64
	// retransmitThreshold is how many consecutive answers after a retransmission indicate delay
	// rather than loss. From then on they count as samples.
	retransmitThreshold = 6
)

// timeout is how long to wait for one answer.
func (p *rttEstimator) timeout() time.Duration {
	if p.fixed {
		return p.minimum
	}
	return min(max(p.minimum, p.mean+4*p.dev), maxTimeoutFactor*p.minimum)
}

// observe takes a sample from the first answer to a share. resent says that the share was
// retransmitted before the answer came.
func (p *rttEstimator) observe(now time.Time, h sentShare, report Report, resent bool) {
	if !h.leaf && report != Begun {
		return
	}
	p.retransmitted++
	if !resent {
		p.retransmitted = 0
	} else if p.retransmitted < retransmitThreshold {
		return
	}
	took := max(p.minimum, now.Sub(h.sentAt)) // a fast answer must not shorten later timeouts
	p.mean = max(p.minimum, p.mean)
	p.dev += ((p.mean - took).Abs() - p.dev) / 4
	p.mean += (took - p.mean) / 8
}

// addReclaimed remembers a share whose answer may still come.
func (p *rttEstimator) addReclaimed(h sentShare) {
	p.reclaimed = append(p.reclaimed, h)
	if len(p.reclaimed) > maxReclaimed {
		p.reclaimed = p.reclaimed[1:]
	}
}

// observeReclaimed takes a sample from the answer to a reclaimed share, if ticket names one.
func (p *rttEstimator) observeReclaimed(now time.Time, ticket uint64, report Report) {
	for i, h := range p.reclaimed {
		if h.ticket == ticket {
			p.reclaimed = append(p.reclaimed[:i], p.reclaimed[i+1:]...)
			p.observe(now, h, report, false)
			return
		}
	}
}
