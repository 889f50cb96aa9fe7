package store

import (
	"bytes"
	"slices"
)

// deque is a ring buffer that grows and shrinks at both ends in amortized constant time.
type deque struct {
	ring [][]byte // its length is a power of two, or 0
	head int
	n    int
}

func (d *deque) len() int { return d.n }

// at returns element i, which must be there.
func (d *deque) at(i int) []byte { return d.ring[(d.head+i)&(len(d.ring)-1)] }

func (d *deque) set(i int, b []byte) { d.ring[(d.head+i)&(len(d.ring)-1)] = b }

func (d *deque) resize(size int) {
	ring := make([][]byte, size)
	for i := range d.n {
		ring[i] = d.at(i)
	}
	d.ring, d.head = ring, 0
}

func (d *deque) grow() {
	if d.n == len(d.ring) {
		d.resize(max(4, 2*d.n))
	}
}

func (d *deque) pushBack(b []byte) {
	d.grow()
	d.n++
	d.set(d.n-1, b)
}

func (d *deque) pushFront(b []byte) {
	d.grow()
	d.head = (d.head - 1) & (len(d.ring) - 1)
	d.n++
	d.set(0, b)
}

func (d *deque) push(front bool, b []byte) {
	if front {
		d.pushFront(b)
		return
	}
	d.pushBack(b)
}

// pop takes an element from an end. There must be one.
func (d *deque) pop(front bool) []byte {
	i := d.n - 1
	if front {
		i = 0
	}
	b := d.at(i)
	d.set(i, nil)
	if front {
		d.head = (d.head + 1) & (len(d.ring) - 1)
	}
	d.n--
	if len(d.ring) > 16 && d.n < len(d.ring)/4 {
		d.resize(len(d.ring) / 2)
	}
	return b
}

// trim keeps the elements from i to before j. It takes time only for those that it drops.
func (d *deque) trim(i, j int) {
	for d.n > j {
		d.pop(false)
	}
	for range i {
		d.pop(true)
	}
}

// remove drops up to limit elements that equal b, starting at an end. It stops at the last of them.
func (d *deque) remove(front bool, b []byte, limit int64) (removed int64) {
	i, step := 0, 1
	if !front {
		i, step = d.n-1, -1
	}
	first := i
	for ; i >= 0 && i < d.n && removed < limit; i += step {
		if bytes.Equal(d.at(i), b) {
			removed++
		}
	}
	for to := i; i != first; { // move the others inwards, over the gaps
		i -= step
		if !bytes.Equal(d.at(i), b) {
			to -= step
			d.set(to, d.at(i))
		}
	}
	for range removed {
		d.pop(front)
	}
	return removed
}

// slice copies the elements from i to before j.
func (d *deque) slice(i, j int) [][]byte {
	list := make([][]byte, 0, max(0, j-i))
	for ; i < j; i++ {
		list = append(list, d.at(i))
	}
	return list
}

// replace sets the elements to those of list, without retaining the slice.
func (d *deque) replace(list [][]byte) {
	*d = deque{}
	for _, b := range list {
		d.pushBack(b)
	}
}

// insert puts b before element i.
func (d *deque) insert(i int, b []byte) { d.replace(slices.Insert(d.slice(0, d.n), i, b)) }
