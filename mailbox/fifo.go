package mailbox

import "sync"

const (
	// chunkLen makes a chunk 512 bytes, a size class of the allocator.
	chunkLen = 29
	// longChunkLen makes a long chunk 4 KB, with the header that the allocator adds.
	longChunkLen = 253
	// longChunkThreshold is how many messages must wait for the next chunk to be a long one. A long queue
	// does not fit in a core's cache, and the CPU prefetches only within a chunk.
	longChunkThreshold = 4 * chunkLen
)

// chunk is one link of a chunkQueue: items[r:w] are queued.
type chunk struct {
	next    *chunk
	r, w    uint16
	counted uint16 // how much of r has been subtracted from Box.localLen
	items   []any  // points into the same allocation as the chunk
}

type shortChunk struct {
	chunk
	storage [chunkLen]any
}

type longChunk struct {
	chunk
	storage [longChunkLen]any
}

// pop takes the oldest item; the caller has checked that there is one.
func (k *chunk) pop() any {
	m := k.items[k.r]
	k.items[k.r] = nil
	k.r++
	return m
}

// chunkPool recycles empty chunks among the mailboxes of one dispatcher.
type chunkPool struct {
	short, long sync.Pool // of *chunk
}

func (c *chunkPool) get() *chunk {
	if k, ok := c.short.Get().(*chunk); ok {
		return k
	}
	k := new(shortChunk)
	k.items = k.storage[:]
	return &k.chunk
}

func (c *chunkPool) getLong() *chunk {
	if k, ok := c.long.Get().(*chunk); ok {
		return k
	}
	k := new(longChunk)
	k.items = k.storage[:]
	return &k.chunk
}

// put recycles a chunk. All its items must have been popped, which sets them to nil.
func (c *chunkPool) put(k *chunk) {
	k.next, k.r, k.w, k.counted = nil, 0, 0, 0
	if len(k.items) == chunkLen {
		c.short.Put(k)
	} else {
		c.long.Put(k)
	}
}

// chunkQueue is a circular list of chunks. tail.next is the head, so the queue costs one pointer,
// which is nil when it is empty. It is not safe for concurrent use.
type chunkQueue struct{ tail *chunk }

// push appends m. n is a hint of the queue's length, which selects the size of a new chunk.
func (q *chunkQueue) push(c *chunkPool, m any, n int32) {
	k := q.tail
	if k == nil || int(k.w) == len(k.items) {
		k = q.extend(c, n > longChunkThreshold)
	}
	k.items[k.w] = m
	k.w++
}

func (q *chunkQueue) extend(c *chunkPool, long bool) *chunk {
	var k *chunk
	if long {
		k = c.getLong()
	} else {
		k = c.get()
	}
	if q.tail == nil {
		k.next = k
	} else {
		k.next, q.tail.next = q.tail.next, k
	}
	q.tail = k
	return k
}

// pop takes the oldest item; the caller has checked that there is one.
func (q *chunkQueue) pop(c *chunkPool) any {
	head := q.tail.next
	m := head.pop()
	if head.r < head.w {
		return m
	}
	if head == q.tail {
		q.tail = nil
	} else {
		q.tail.next = head.next
	}
	c.put(head)
	return m
}

// takeAll empties the queue, and returns its chunks as a nil-terminated list, oldest first.
func (q *chunkQueue) takeAll() *chunk {
	if q.tail == nil {
		return nil
	}
	head := q.tail.next
	q.tail.next, q.tail = nil, nil
	return head
}

// fifo is an unbounded queue. It stores the first message inline, and further ones in chunks. An empty fifo
// holds no chunks, so an idle actor uses no extra memory, even after a burst. It is not safe for concurrent
// use.
type fifo struct {
	first    any // the oldest, if hasFirst
	rest     chunkQueue
	n        int32
	hasFirst bool
}

func (q *fifo) push(c *chunkPool, m any) {
	q.n++
	if q.n == 1 {
		q.first, q.hasFirst = m, true
		return
	}
	q.rest.push(c, m, q.n)
}

// pop takes the oldest message; the caller has checked n.
func (q *fifo) pop(c *chunkPool) any {
	q.n--
	if !q.hasFirst {
		return q.rest.pop(c)
	}
	m := q.first
	q.first, q.hasFirst = nil, false
	return m
}
