// Package pqueue provides priority queues whose elements can be updated and removed.
package pqueue

import (
	"container/heap"
	"slices"
)

// Place is an element's position in its queue. Elements embed it.
type Place struct{ at int32 } // from 1; 0 = not queued. int32 keeps elements small

// Queued reports whether the element is in a queue.
func (p *Place) Queued() bool { return p.at > 0 }

func (p *Place) place() *Place { return p }

// Element is a pointer to a struct that embeds [Place]. It is in at most one queue.
type Element[T any] interface {
	Before(other T) bool
	place() *Place
}

// Queue is a min-heap, ordered by the elements' Before. The zero Queue is empty.
type Queue[T Element[T]] struct{ items items[T] }

// Len is the number of elements.
func (q *Queue[T]) Len() int { return len(q.items) }

// First returns the least element. The queue must not be empty.
func (q *Queue[T]) First() T { return q.items[0] }

// All returns the elements in any order.
func (q *Queue[T]) All() []T { return slices.Clone(q.items) }

// Set inserts an element, or repositions it after its priority has changed.
func (q *Queue[T]) Set(x T) {
	if at := x.place().at; at > 0 {
		heap.Fix(&q.items, int(at-1))
		return
	}
	heap.Push(&q.items, x)
}

// Remove takes an element out, if it is in the queue.
func (q *Queue[T]) Remove(x T) {
	if at := x.place().at; at > 0 {
		heap.Remove(&q.items, int(at-1))
	}
}

// items implement [heap.Interface].
type items[T Element[T]] []T

func (h items[T]) Len() int           { return len(h) }
func (h items[T]) Less(i, j int) bool { return h[i].Before(h[j]) }
func (h items[T]) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].place().at, h[j].place().at = int32(i+1), int32(j+1)
}

func (h *items[T]) Push(x any) {
	*h = append(*h, x.(T))
	x.(T).place().at = int32(len(*h))
}

func (h *items[T]) Pop() any {
	last := len(*h) - 1
	x := (*h)[last]
	clear((*h)[last:])
	*h = (*h)[:last]
	x.place().at = 0
	return x
}
