package mailbox

import "sync"

// maxPooledHeap is the largest capacity of a heap whose memory is reused.
const maxPooledHeap = 1024

// heap is a priorityQueue that is ordered by the user's less function. Equal messages keep their order of
// arrival. Unlike container/heap, it stays unchanged if less panics.
type heap struct {
	less    func(a, b any) bool
	items   []item
	nextSeq uint64
	cache   *sync.Pool
	pooled  *[]item // the pointer with which items is returned to cache
}

type item struct {
	msg any
	seq uint64
}

func (o *heap) len() int { return len(o.items) }

func (o *heap) before(a, b item) (first bool) {
	if x, y := ranksLast(a.msg), ranksLast(b.msg); x || y {
		return y && (!x || a.seq < b.seq)
	}
	returned := false
	defer func() {
		if returned {
			return
		}
		if x, y := isExempt(a.msg), isExempt(b.msg); x || y { // as in levelQueues.level
			_ = recover()
			first = y && (!x || a.seq < b.seq)
		}
	}()
	x, y := rankingKey(a.msg), rankingKey(b.msg)
	first = o.less(x, y) || a.seq < b.seq && !o.less(y, x)
	returned = true
	return first
}

func (o *heap) push(msg any) {
	it := item{msg, o.nextSeq}
	at := len(o.items)
	if at == 0 || isExempt(o.items[(at-1)/2].msg) { // a comparison with an exempt message hides a panic
		o.before(it, it) // if less panics on this message, fail now instead of on every later push
	}
	for at > 0 && o.before(it, o.items[(at-1)/2]) {
		at = (at - 1) / 2
	}
	// The position is known, so less is not called again and nothing below can panic.
	o.nextSeq++
	o.allocate()
	o.items = append(o.items, it)
	for i := len(o.items) - 1; i > at; i = (i - 1) / 2 {
		o.items[i] = o.items[(i-1)/2]
	}
	o.items[at] = it
}

func (o *heap) pop() any {
	msg := o.items[0].msg
	last := len(o.items) - 1
	moved := o.items[last]
	var path [64]int // deeper than any heap
	depth := o.siftDownPath(&path, moved, last)
	at := 0
	for _, child := range path[:depth] {
		o.items[at] = o.items[child]
		at = child
	}
	o.items[at] = moved
	o.items[last] = item{}
	o.items = o.items[:last]
	if last == 0 {
		o.release()
	}
	return msg
}

// siftDownPath records in path the items that must each move up one level when moved sifts down from the
// root of a heap of n items. It does not modify the heap, because less may panic.
func (o *heap) siftDownPath(path *[64]int, moved item, n int) (depth int) {
	for child := 1; child < n; child = 2*child + 1 {
		if right := child + 1; right < n && o.before(o.items[right], o.items[child]) {
			child = right
		}
		if !o.before(o.items[child], moved) {
			break
		}
		path[depth] = child
		depth++
	}
	return depth
}

// allocate gets memory for a heap that has none.
func (o *heap) allocate() {
	if o.items != nil {
		return
	}
	if box, ok := o.cache.Get().(*[]item); ok {
		o.pooled = box
		o.items = (*box)[:0]
		return
	}
	o.pooled, o.items = new([]item), make([]item, 0, 16)
}

// release gives an empty heap's memory back.
func (o *heap) release() {
	if cap(o.items) <= maxPooledHeap {
		*o.pooled = o.items
		o.cache.Put(o.pooled)
	}
	o.pooled, o.items = nil, nil
}
