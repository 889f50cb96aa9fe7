package store

import "container/heap"

// deadlines is a min-heap of expiry times. Entries whose key has a new deadline are skipped when
// popped, and removed when they outnumber the keys.
type deadlines []deadline

type deadline struct {
	at  int64
	key string
}

func (d deadlines) Len() int           { return len(d) }
func (d deadlines) Less(i, j int) bool { return d[i].at < d[j].at }
func (d deadlines) Swap(i, j int)      { d[i], d[j] = d[j], d[i] }

// Push is for package heap.
func (d *deadlines) Push(x any) { *d = append(*d, x.(deadline)) }

// Pop is for package heap.
func (d *deadlines) Pop() any {
	last := len(*d) - 1
	x := (*d)[last]
	(*d)[last] = deadline{}
	*d = (*d)[:last]
	return x
}

func (d *deadlines) add(s *Store, it *item) {
	if len(*d) > 2*s.keys.len()+64 {
		d.rebuild(s)
	}
	heap.Push(d, deadline{it.deadline, it.key})
}

func (d *deadlines) rebuild(s *Store) {
	*d = (*d)[:0]
	for key, it := range s.keys.all() {
		if it.deadline != 0 {
			*d = append(*d, deadline{it.deadline, key})
		}
	}
	heap.Init(d)
}

// Advance sets the store's time, in Unix milliseconds, and returns it. An earlier time is ignored.
func (s *Store) Advance(at int64) int64 {
	s.now = max(s.now, at)
	return s.now
}

// Expire removes up to limit expired keys. It returns the next deadline in Unix milliseconds, or 0
// if there is none.
func (s *Store) Expire(limit int) (next int64) {
	for len(s.expires) > 0 && (limit > 0 || s.expires[0].at > s.now) {
		first := s.expires[0]
		it, ok := s.keys.get([]byte(first.key))
		stale := !ok || it.deadline != first.at
		if !stale && first.at > s.now {
			return first.at
		}
		heap.Pop(&s.expires)
		if !stale {
			s.dropExpired([]byte(first.key))
			limit--
		}
	}
	if len(s.expires) == 0 {
		return 0
	}
	return s.expires[0].at
}
