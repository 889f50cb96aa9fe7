package store

import (
	"math"
	"strconv"
	"strings"
)

// scanAll is the size up to which a hash or a set is scanned in one page.
const scanAll = 128

// firstCursor is added to entry numbers to make cursors. It must be the same on all nodes, because a
// scan can continue on any of them. A smaller cursor restarts the slot, so no key is missed. With the
// slot's 14 bits a cursor stays below 1<<53, which all clients can represent.
const firstCursor = 1 << 38

// scanOptions are what may follow a cursor.
type scanOptions struct {
	count   int64
	pattern []byte // nil = all
	kind    []byte // nil = all; for keys only
}

func (c *call) scanOptions(i int, keys bool) (o scanOptions, ok bool) {
	o.count = 10
	for ; i+1 < len(c.args); i += 2 {
		switch word, next := c.args[i], c.args[i+1]; {
		case is(word, "COUNT"):
			if o.count, ok = c.int(next); !ok {
				return o, false
			}
			if o.count < 1 {
				c.fail(errSyntax)
				return o, false
			}
		case is(word, "MATCH"):
			o.pattern = next
		case keys && is(word, "TYPE"):
			o.kind = next
		default:
			c.fail(errSyntax)
			return o, false
		}
	}
	if i < len(c.args) {
		c.fail(errSyntax)
		return o, false
	}
	return o, true
}

func (o scanOptions) match(key string) bool {
	return o.pattern == nil || Match(o.pattern, []byte(key))
}

// ParseCursor parses a cursor as strtoul does: it accepts a sign, and an empty cursor is 0.
func ParseCursor(word []byte) (n uint64, ok bool) {
	digits := strings.TrimPrefix(string(word), "-")
	if len(digits) == len(word) {
		digits = strings.TrimPrefix(digits, "+")
	}
	if digits == "" {
		return 0, len(word) == 0
	}
	n, err := strconv.ParseUint(digits, 10, 64)
	if word[0] == '-' {
		n = -n
	}
	return n, err == nil
}

// cursor returns the number of the entry at which a scan resumes.
func (c *call) cursor(word []byte) (from int64, ok bool) {
	n, ok := ParseCursor(word)
	switch {
	case !ok:
		c.fail(errCursor)
		return 0, false
	case n < firstCursor:
		return math.MaxInt64, true
	}
	return int64(min(n-firstCursor, math.MaxInt64)), true
}

func (c *call) page(next int64, found [][]byte) {
	if next > 0 {
		next += firstCursor
	}
	c.w.Array(2)
	c.w.Text(strconv.FormatInt(next, 10))
	c.w.Array(len(found))
	for _, b := range found {
		c.w.Bulk(b)
	}
}

func (c *call) hscan() {
	from, ok := c.cursor(c.args[2])
	if !ok {
		return
	}
	if hash, ok := c.fields(c.args[1]); ok {
		scanElements(c, hash, from, func(val []byte) [][]byte { return [][]byte{val} })
	}
}

func (c *call) sscan() {
	from, ok := c.cursor(c.args[2])
	if !ok {
		return
	}
	if set, ok := c.members(c.args[1]); ok {
		scanElements(c, set, from, func(struct{}) [][]byte { return nil })
	}
}

// scanElements writes one page of a hash or set; more returns what follows each element. For a
// missing key the options are not checked.
func scanElements[V any](c *call, d *dict[V], from int64, more func(V) [][]byte) {
	if d == nil {
		c.page(0, nil)
		return
	}
	o, ok := c.scanOptions(3, false)
	if !ok {
		return
	}
	if d.len() <= scanAll {
		from, o.count = math.MaxInt64, math.MaxInt64
	}
	var found [][]byte
	next := d.walk(from, o.count, func(key string, val V) {
		if o.match(key) {
			found = append(append(found, []byte(key)), more(val)...)
		}
	})
	c.page(next, found)
}

// slotScan is @scan CURSOR [COUNT n] [MATCH pattern] [TYPE kind] for the keys of
// the slot.
func (c *call) slotScan() {
	from, ok := c.cursor(c.args[1])
	if !ok {
		return
	}
	o, ok := c.scanOptions(2, true)
	if !ok {
		return
	}
	var found [][]byte
	next := c.s.keys.walk(from, o.count, func(key string, it *item) {
		expired := it.deadline != 0 && it.deadline <= c.s.now
		if !expired && o.match(key) && (o.kind == nil || strings.EqualFold(it.kind.String(), string(o.kind))) {
			found = append(found, []byte(key))
		}
	})
	c.page(next, found)
}
