package rows

import "github.com/tidwall/btree"

// source is a sorted set of rows. Its methods stop at the first error of f, and return it.
type source interface {
	// get calls f if the row exists.
	get(k key, f rowFunc) error
	scan(s span, f rowFunc) error
}

// rowFunc receives a row. It must not block, keep the value, or read from the source.
type rowFunc func(k key, value []byte) error

// noRows is the empty source.
type noRows struct{}

func (noRows) get(key, rowFunc) error   { return nil }
func (noRows) scan(span, rowFunc) error { return nil }

// stacked is a source in which the rows and deletions of a layer hide those below it.
type stacked struct {
	top   *rowTree // is never modified
	below source
}

func (s stacked) get(k key, f rowFunc) error {
	switch value, found := s.top.Get(k); {
	case !found:
		return s.below.get(k, f)
	case value != nil:
		return f(k, value)
	}
	return nil
}

func (s stacked) scan(keys span, f rowFunc) error {
	top := newTreeCursor(s.top, keys)
	err := s.below.scan(keys, func(k key, value []byte) error {
		for top.valid && !top.follows(k) {
			hides := top.Key() == k
			if err := top.emit(f); err != nil || hides {
				return err
			}
		}
		return f(k, value)
	})
	for err == nil && top.valid {
		err = top.emit(f)
	}
	return err
}

// treeCursor iterates over a span of a tree, in the span's direction.
type treeCursor struct {
	btree.MapIter[key, []byte]
	keys  span
	valid bool
}

func newTreeCursor(tree *rowTree, keys span) *treeCursor {
	c := &treeCursor{MapIter: tree.Iter(), keys: keys}
	switch {
	case !keys.reverse:
		c.moved(c.Seek(keys.from))
	case c.Seek(keys.to):
		c.moved(c.Prev())
	default:
		c.MapIter = tree.Iter() // a failed Seek leaves the iterator at its end
		c.moved(c.Last())
	}
	return c
}

func (c *treeCursor) moved(ok bool) { c.valid = ok && c.keys.from <= c.Key() && c.Key() < c.keys.to }

func (c *treeCursor) follows(k key) bool {
	if c.keys.reverse {
		return c.Key() < k
	}
	return c.Key() > k
}

// emit passes the current row to f unless it is a deletion, and advances.
func (c *treeCursor) emit(f rowFunc) error {
	k, value := c.Key(), c.Value()
	if c.keys.reverse {
		c.moved(c.Prev())
	} else {
		c.moved(c.Next())
	}
	if value == nil {
		return nil
	}
	return f(k, value)
}
