package store

import (
	"bytes"
	"maps"
)

func (c *call) del() {
	n := int64(0)
	for _, key := range c.args[1:] {
		if it := c.s.lookup(key); it != nil {
			c.s.drop(it)
			n++
		}
	}
	c.w.Int(n)
}

func (c *call) exists() {
	n := int64(0)
	for _, key := range c.args[1:] {
		if c.s.lookup(key) != nil {
			n++
		}
	}
	c.w.Int(n)
}

func (c *call) kind() {
	if it := c.s.lookup(c.args[1]); it != nil {
		c.w.Status(it.kind.String())
		return
	}
	c.w.Status("none")
}

func (c *call) rename() {
	if it := c.s.lookup(c.args[1]); it != nil {
		c.moveTo(it, c.args[2])
		c.w.OK()
		return
	}
	c.fail(errNoKey)
}

func (c *call) renamenx() {
	it := c.s.lookup(c.args[1])
	switch {
	case it == nil:
		c.fail(errNoKey)
	case c.s.lookup(c.args[2]) != nil:
		c.w.Int(0)
	default:
		c.moveTo(it, c.args[2])
		c.w.Int(1)
	}
}

// moveTo gives an item another key.
func (c *call) moveTo(it *item, key []byte) {
	if it.key == string(key) {
		return
	}
	c.s.drop(it)
	moved := *it
	moved.key = string(key)
	c.putWithDeadline(&moved)
}

// putWithDeadline stores an item, replacing any at its key, and schedules its expiry.
func (c *call) putWithDeadline(it *item) {
	c.s.put(it)
	if it.deadline != 0 {
		c.s.expires.add(c.s, it)
	}
}

func (c *call) copy() {
	replace := false
	for i := 3; i < len(c.args); i++ {
		switch {
		case is(c.args[i], "REPLACE"):
			replace = true
		case is(c.args[i], "DB") && i+1 < len(c.args):
			i++
			switch n, fault := ParseInt32(c.args[i]); {
			case fault != "":
				c.fail(fault)
				return
			case n < 0:
				c.fail("ERR DB index is out of range")
				return
			case n > 0:
				c.fail("ERR Copying to another database is not allowed in cluster mode")
				return
			}
		default:
			c.fail(errSyntax)
			return
		}
	}
	from := c.s.lookup(c.args[1])
	switch {
	case bytes.Equal(c.args[1], c.args[2]):
		c.fail("ERR source and destination objects are the same")
	case from == nil || !replace && c.s.lookup(c.args[2]) != nil:
		c.w.Int(0)
	default:
		c.putWithDeadline(from.clone(string(c.args[2])))
		c.w.Int(1)
	}
}

// clone copies an item to another key.
func (it *item) clone(key string) *item {
	twin := &item{key: key, kind: it.kind, deadline: it.deadline}
	switch it.kind {
	case String:
		twin.str = bytes.Clone(it.str)
	case Hash:
		twin.hash = new(dict[[]byte])
		for name, val := range it.hash.all() {
			twin.hash.add(name, val)
		}
	case List:
		twin.list = new(deque)
		twin.list.replace(it.list.slice(0, it.list.len()))
	case Set:
		twin.set = new(dict[struct{}])
		for m := range it.set.all() {
			twin.set.add(m, struct{}{})
		}
	}
	return twin
}

func (c *call) expire()    { c.expireAt(1000, c.s.now) }
func (c *call) pexpire()   { c.expireAt(1, c.s.now) }
func (c *call) expireat()  { c.expireAt(1000, 0) }
func (c *call) pexpireat() { c.expireAt(1, 0) }

// expireAt sets the deadline to base plus the argument times scale, in milliseconds.
func (c *call) expireAt(scale, base int64) {
	o, ok := c.expireOptions()
	if !ok {
		return
	}
	n, ok := c.int(c.args[2])
	if !ok {
		return
	}
	at, ok := scaled(n, scale, base)
	if !ok {
		c.badExpire()
		return
	}
	it := c.s.lookup(c.args[1])
	if it == nil || !o.allow(it.deadline, at) {
		c.w.Int(0)
		return
	}
	if at <= c.s.now {
		c.s.drop(it)
	} else {
		c.s.setDeadline(it, at)
	}
	c.w.Int(1)
}

// expireOptions say when an expiry may be changed.
type expireOptions struct{ nx, xx, gt, lt bool }

func (c *call) expireOptions() (o expireOptions, ok bool) {
	for _, word := range c.args[3:] {
		switch {
		case is(word, "NX"):
			o.nx = true
		case is(word, "XX"):
			o.xx = true
		case is(word, "GT"):
			o.gt = true
		case is(word, "LT"):
			o.lt = true
		default:
			c.fail("ERR Unsupported option " + string(word))
			return o, false
		}
	}
	switch {
	case o.nx && (o.xx || o.gt || o.lt):
		c.fail("ERR NX and XX, GT or LT options at the same time are not compatible")
		return o, false
	case o.gt && o.lt:
		c.fail("ERR GT and LT options at the same time are not compatible")
		return o, false
	}
	return o, true
}

// allow reports whether deadline at may replace old, which is 0 for no expiry.
func (o expireOptions) allow(old, at int64) bool {
	switch {
	case o.nx && old != 0, o.xx && old == 0:
		return false
	case o.gt && (old == 0 || at <= old):
		return false
	case o.lt && old != 0 && at >= old:
		return false
	}
	return true
}

func (c *call) persist() {
	it := c.s.lookup(c.args[1])
	timed := it != nil && it.deadline != 0
	if timed {
		c.s.setDeadline(it, 0)
	}
	c.w.Bool(timed)
}

func (c *call) ttl()         { c.writeDeadline(func(at int64) int64 { return (at - c.s.now + 500) / 1000 }) }
func (c *call) pttl()        { c.writeDeadline(func(at int64) int64 { return at - c.s.now }) }
func (c *call) expiretime()  { c.writeDeadline(func(at int64) int64 { return (at + 500) / 1000 }) }
func (c *call) pexpiretime() { c.writeDeadline(func(at int64) int64 { return at }) }

// writeDeadline writes f of the key's deadline, -1 if it has none, or -2 if the key is missing.
func (c *call) writeDeadline(f func(at int64) int64) {
	switch it := c.s.lookup(c.args[1]); {
	case it == nil:
		c.w.Int(-2)
	case it.deadline == 0:
		c.w.Int(-1)
	default:
		c.w.Int(f(it.deadline))
	}
}

// Internal commands, which nodes send to a slot.

// slotGet is MGET for one key: a value that is not a string gives a null.
func (c *call) slotGet() {
	if it := c.s.lookup(c.args[1]); it != nil && it.kind == String {
		c.value(it)
		return
	}
	c.w.Null()
}

func (c *call) slotCount() { c.w.Int(int64(c.s.keys.len())) }

func (c *call) slotFlush() {
	n := c.s.keys.len()
	for _, it := range maps.Collect(c.s.keys.all()) {
		c.s.drop(it)
	}
	c.w.Int(int64(n))
}

func (c *call) slotRandom() {
	for c.s.keys.len() > 0 {
		key := c.s.keys.list[c.s.keys.any(c.s.random)].key
		if c.s.lookup([]byte(key)) != nil {
			c.w.Text(key)
			return
		}
	}
	c.w.Null()
}
