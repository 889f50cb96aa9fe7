package pubsub

import (
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/pando-go/pando/actor"
)

const (
	// maxBacklogBytes bounds the publications of one topic in one mailbox. Subscribers share a publication,
	// so several slow ones take little more memory than one.
	maxBacklogBytes = 128 << 20
	// minBacklog is the length of a mailbox from which publications are measured, which most never are.
	minBacklog = 8
	// batchBytes is the precision of a backlog.
	batchBytes = 256 << 10
	// minSampled is the number of subscribers from which a [sampler] saves more than it costs.
	minSampled = 16
)

var errSlowSubscriber = fmt.Errorf("%w: %d MiB of publications are waiting for the subscriber", actor.ErrMailboxFull, maxBacklogBytes>>20)

// backlog estimates the bytes that a subscription has in its actor's mailbox. If n messages wait there, it
// assumes that they are the last n publications. It is safe for concurrent use.
type backlog struct {
	mailboxLen func() int // nil if the mailbox is not visible

	mu      sync.Mutex
	batches []batch // oldest first
	total   batch
}

// batch is a run of consecutive publications.
type batch struct {
	count int
	bytes int64
}

// admit counts a publication, or returns false if the subscriber is too far behind. b may be nil.
func (b *backlog) admit(p *payload) bool {
	if p.unchecked || b == nil || b.mailboxLen == nil {
		return true
	}
	waiting := b.mailboxLen()
	if waiting >= minBacklog {
		p.measure()
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if p.earlier.count > 0 {
		b.record(p.earlier)
	}
	b.forgetHandled(waiting)
	if waiting < minBacklog {
		return true
	}
	if b.total.bytes >= maxBacklogBytes {
		p.refused = true
		return false
	}
	b.record(batch{1, p.size})
	return true
}

func (b *backlog) record(run batch) {
	if n := len(b.batches); n == 0 || b.batches[n-1].bytes >= batchBytes {
		b.batches = append(b.batches, batch{})
	}
	b.batches[len(b.batches)-1].add(run.count, run.bytes)
	b.total.add(run.count, run.bytes)
}

// forgetHandled drops the batches that are older than the last waiting publications.
func (b *backlog) forgetHandled(waiting int) {
	for len(b.batches) > 0 && b.total.count-b.batches[0].count >= waiting {
		b.total.add(-b.batches[0].count, -b.batches[0].bytes)
		b.batches = b.batches[1:]
	}
}

func (b *batch) add(count int, bytes int64) { b.count, b.bytes = b.count+count, b.bytes+bytes }

// sampler selects the broadcasts at which the backlogs of a topic's subscribers are checked: one per batch, and
// all of them while a subscriber is too far behind. A check takes about as long as the delivery itself. It is
// safe for concurrent use.
type sampler struct {
	refusing atomic.Bool // the last check has refused a publication

	mu        sync.Mutex
	unchecked batch
}

// begin either marks a publication as unchecked, or lets it account for the earlier ones that were.
func (s *sampler) begin(p *payload) {
	size := p.measure()
	s.mu.Lock()
	defer s.mu.Unlock()
	if p.unchecked = s.unchecked.bytes+size < batchBytes && !s.refusing.Load(); p.unchecked {
		s.unchecked.add(1, size)
	} else {
		p.earlier, s.unchecked = s.unchecked, batch{}
	}
}

// end is called once all subscribers have been offered the publication.
func (s *sampler) end(p *payload) {
	if !p.unchecked {
		s.refusing.Store(p.refused)
	}
}
