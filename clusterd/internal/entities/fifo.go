package entities

import "slices"

// smallQueue is the capacity up to which an empty fifo keeps its array.
const smallQueue = 4

// fifo is a queue. A short one reuses its array, and the array of a burst is freed.
type fifo[T any] []T

func (q *fifo[T]) push(v T) { *q = append(*q, v) }

// pop returns the zero value if the queue is empty.
func (q *fifo[T]) pop() (v T) {
	switch {
	case len(*q) == 0:
	case cap(*q) <= smallQueue:
		v = (*q)[0]
		*q = slices.Delete(*q, 0, 1)
	default:
		v, (*q)[0] = (*q)[0], v
		*q = (*q)[1:]
		if len(*q) == 0 || cap(*q) <= smallQueue { // the rest would keep the whole array
			*q = append(fifo[T](nil), *q...)
		}
	}
	return v
}
