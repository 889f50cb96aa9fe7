package remote

import "github.com/pando-go/pando/remote/internal/wire"

// Each side looks at what the other one sends. While its batches hold several messages, many
// conversations are under way, and the lanes let them share system calls. Else there may be a
// single one, which is quick if the reader does not sleep: see package spin.

// calmAfter is how many batches of one message come in a row before a connection is
// no longer busy. A busy one has such a batch now and then too.
const calmAfter = 8

// noteMany tells the lanes whether more than one conversation is under way with the
// peer.
func (c *inbound) noteMany(yes bool) {
	if yes {
		c.lone = 0
	} else if c.lone++; c.lone < calmAfter && c.p.many.Load() {
		return
	}
	if c.p.many.Load() != yes { // a load costs less than a store
		c.p.many.Store(yes)
	}
}

// isConversation reports whether a batch is one question or one answer. For what is only told
// nobody waits.
func isConversation(b *wire.Batch) bool {
	return b.Len() == 1 && (!b.At(0).From.IsZero() || isAnswer(b.At(0).To))
}
