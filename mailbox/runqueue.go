package mailbox

// maxRetainedRing is the capacity that a trimmed runQueue keeps.
const maxRetainedRing = 1024

// runQueue is a ring of scheduled runs. It is not safe for concurrent use.
type runQueue struct {
	ring    []runner // len is a power of two
	head, n int
}

func (q *runQueue) push(r runner) {
	if q.n == len(q.ring) {
		q.grow()
	}
	q.ring[(q.head+q.n)&(len(q.ring)-1)] = r
	q.n++
}

func (q *runQueue) pop() runner {
	r := q.ring[q.head]
	q.ring[q.head] = nil
	q.head = (q.head + 1) & (len(q.ring) - 1)
	q.n--
	return r
}

// oversized reports whether the ring is larger than trim would keep.
func (q *runQueue) oversized() bool { return len(q.ring) > maxRetainedRing }

// trim frees an oversized ring if the queue is empty. pop does not do this, because one burst is often
// followed by another.
func (q *runQueue) trim() {
	if q.n == 0 && q.oversized() {
		*q = runQueue{}
	}
}

func (q *runQueue) grow() {
	ring := make([]runner, max(16, 2*len(q.ring)))
	n := copy(ring, q.ring[q.head:])
	copy(ring[n:], q.ring[:q.head])
	q.ring, q.head = ring, 0
}
