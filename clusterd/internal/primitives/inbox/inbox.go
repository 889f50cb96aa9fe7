// Package inbox is a goroutine's input queue, which never blocks a producer. Beyond a limit it
// drops the messages of other nodes, since their protocols retransmit. It always accepts other
// items.
package inbox

import "sync"

// maxBytes is how many bytes of other nodes' messages may wait for a service.
const maxBytes = 64 << 20

// Inbox is such a queue. Any goroutine may put; one takes.
type Inbox struct {
	mu      sync.Mutex
	items   []any
	spare   []any // an empty list, for the items after the next Take
	limit   int
	size    int // the sum of the sizes of the queued items
	dropped uint64
	closed  bool
	ready   chan struct{} // holds a token while there is something to do
}

// New returns an inbox for a service, whose messages count by their bytes.
func New() *Inbox { return Limited(maxBytes) }

// Limited returns an inbox with the given limit.
func Limited(limit int) *Inbox { return &Inbox{limit: limit, ready: make(chan struct{}, 1)} }

// Ready returns a channel that is signalled after Put or Poke.
func (b *Inbox) Ready() <-chan struct{} { return b.ready }

// Put queues an item, and reports whether it did. size counts towards the limit. An item of size 0
// is accepted unless the inbox is closed.
func (b *Inbox) Put(item any, size int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case b.closed:
		return false
	case size > 0 && b.size+size > b.limit:
		b.dropped++
		return false
	}
	b.items = append(b.items, item)
	b.size += size
	b.Poke()
	return true
}

// Poke wakes the consumer without queuing an item.
func (b *Inbox) Poke() {
	select {
	case b.ready <- struct{}{}:
	default:
	}
}

// Take removes and returns all queued items.
func (b *Inbox) Take() []any {
	b.mu.Lock()
	defer b.mu.Unlock()
	items := b.items
	b.items, b.spare, b.size = b.spare, nil, 0
	return items
}

// Recycle lets the inbox reuse a result of Take, unless that has held a burst. It is optional.
func (b *Inbox) Recycle(items []any) {
	const maxCapacity = 1024
	if cap(items) > maxCapacity {
		return
	}
	clear(items)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.spare = items[:0]
}

// Close refuses further items and returns the queued ones.
func (b *Inbox) Close() []any {
	b.mu.Lock()
	b.closed = true
	b.mu.Unlock()
	return b.Take()
}

// Dropped returns how many items were dropped at the limit.
func (b *Inbox) Dropped() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.dropped
}
