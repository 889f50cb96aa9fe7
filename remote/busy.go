package remote

import "github.com/pando-go/pando/remote/internal/wire"

// A peer is busy while its batches hold several messages. Many exchanges are then under way, and
// the lanes let them share system calls. Otherwise there may be a single exchange, which is faster
// if the reader does not sleep: see package spin.

// singlesUntilNotBusy is the number of consecutive single-message batches after which a peer is no longer
// busy. It is more than one because a busy peer occasionally sends such a batch too.
const singlesUntilNotBusy = 8

// updateBusy updates peer.busy, given whether several messages have just arrived together.
func (c *inbound) updateBusy(busy bool) {
	if busy {
		c.singleBatches = 0
	} else {
		c.singleBatches++
		if c.singleBatches < singlesUntilNotBusy && c.p.busy.Load() {
			return
		}
	}
	if c.p.busy.Load() != busy { // a load costs less than a store
		c.p.busy.Store(busy)
	}
}

// isAskOrAnswer reports whether a batch is a single ask or a single answer. Only their latency matters,
// since no caller waits for a one-way message.
func isAskOrAnswer(b *wire.Batch) bool {
	return b.Len() == 1 && (!b.At(0).From.IsZero() || isAnswer(b.At(0).To))
}
