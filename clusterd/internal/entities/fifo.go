package entities

// fifo is a queue.
type fifo[T any] []T

func (q *fifo[T]) push(v T) { *q = append(*q, v) }

// pop returns the zero value if the queue is empty.
func (q *fifo[T]) pop() (v T) {
	if len(*q) > 0 {
		v, (*q)[0] = (*q)[0], v
		*q = (*q)[1:]
	}
	if len(*q) == 0 {
		*q = nil // frees the array of a burst
	}
	return v
}
