package store

import (
	"bytes"
	"math"
	"math/big"
	"strconv"
)

func (c *call) hset() {
	if len(c.args)%2 != 0 {
		c.fail(c.cmd.WrongArity())
		return
	}
	it, ok := c.lookupOrCreate(c.args[1], Hash)
	if !ok {
		return
	}
	added := int64(0)
	for i := 2; i < len(c.args); i += 2 {
		if it.hash.put(c.args[i], bytes.Clone(c.args[i+1])) {
			added++
		}
	}
	c.s.touch(it)
	if c.cmd.Name == "hmset" {
		c.w.OK()
		return
	}
	c.w.Int(added)
}

func (c *call) hsetnx() {
	it, ok := c.lookupOrCreate(c.args[1], Hash)
	if !ok {
		return
	}
	free := it.hash.find(c.args[2]) < 0
	if free {
		it.hash.put(c.args[2], bytes.Clone(c.args[3]))
		c.s.touch(it)
	}
	c.w.Bool(free)
}

// field returns a field of the hash at a key; ok is false when an error was written.
func (c *call) field(key, name []byte) (val []byte, there, ok bool) {
	it, ok := c.lookupKind(key, Hash)
	if it == nil {
		return nil, false, ok
	}
	val, there = it.hash.get(name)
	return val, there, true
}

func (c *call) hget() {
	if val, there, ok := c.field(c.args[1], c.args[2]); ok {
		c.bulkOrNull(val, there)
	}
}

func (c *call) hexists() {
	if _, there, ok := c.field(c.args[1], c.args[2]); ok {
		c.w.Bool(there)
	}
}

func (c *call) hstrlen() {
	if val, _, ok := c.field(c.args[1], c.args[2]); ok {
		c.w.Int(int64(len(val)))
	}
}

// fields returns what the hash at a key holds, nil for no key.
func (c *call) fields(key []byte) (hash *dict[[]byte], ok bool) {
	it, ok := c.lookupKind(key, Hash)
	if it == nil {
		return nil, ok
	}
	return it.hash, true
}

func (c *call) hmget() {
	it, ok := c.lookupKind(c.args[1], Hash)
	if !ok {
		return
	}
	c.w.Array(len(c.args) - 2)
	for _, name := range c.args[2:] {
		var val []byte
		there := false
		if it != nil {
			val, there = it.hash.get(name)
		}
		c.bulkOrNull(val, there)
	}
}

func (c *call) hgetall() {
	hash, ok := c.fields(c.args[1])
	if !ok {
		return
	}
	c.w.Map(hash.len())
	for name, val := range hash.all() {
		c.w.Text(name)
		c.w.Bulk(val)
	}
}

func (c *call) hkeys() {
	hash, ok := c.fields(c.args[1])
	if !ok {
		return
	}
	c.w.Array(hash.len())
	for name := range hash.all() {
		c.w.Text(name)
	}
}

func (c *call) hvals() {
	hash, ok := c.fields(c.args[1])
	if !ok {
		return
	}
	c.w.Array(hash.len())
	for _, val := range hash.all() {
		c.w.Bulk(val)
	}
}

func (c *call) hlen() {
	if hash, ok := c.fields(c.args[1]); ok {
		c.w.Int(int64(hash.len()))
	}
}

func (c *call) hdel() {
	it, ok := c.lookupKind(c.args[1], Hash)
	if !ok {
		return
	}
	n := int64(0)
	for _, name := range c.args[2:] {
		if it != nil && it.hash.drop(name) {
			n++
		}
	}
	if n > 0 {
		c.s.touch(it)
		c.s.dropIfEmpty(it)
	}
	c.w.Int(n)
}

func (c *call) hincrby() {
	n, ok := c.int(c.args[3])
	if !ok {
		return
	}
	val, there, ok := c.field(c.args[1], c.args[2])
	if !ok {
		return
	}
	var old int64
	if there {
		if old, ok = ParseInt(val); !ok {
			c.fail("ERR hash value is not an integer")
			return
		}
	}
	if addOverflows(old, n) {
		c.fail(errOverflow)
		return
	}
	c.setField(strconv.AppendInt(nil, old+n, 10))
	c.w.Int(old + n)
}

func (c *call) hincrbyfloat() {
	more, ok := c.float(c.args[3])
	switch {
	case !ok:
		return
	case more.IsInf():
		c.fail("ERR value is NaN or Infinity")
		return
	}
	val, there, ok := c.field(c.args[1], c.args[2])
	if !ok {
		return
	}
	old := new(big.Float)
	if there {
		if old, ok = parseFloat(val); !ok {
			c.fail("ERR hash value is not a float")
			return
		}
	}
	if sum, ok := c.floatSum(old, more); ok {
		c.setField(sum)
		c.change = [][]byte{[]byte("hset"), c.args[1], c.args[2], sum}
		c.w.Bulk(sum)
	}
}

// setField sets the field that the command names.
func (c *call) setField(val []byte) {
	it, ok := c.lookupOrCreate(c.args[1], Hash)
	if !ok {
		return
	}
	it.hash.put(c.args[2], val)
	c.s.touch(it)
}

func (c *call) hrandfield() {
	if len(c.args) == 2 {
		c.anyField()
		return
	}
	n, ok := c.count(c.args[2])
	if !ok {
		return
	}
	values := len(c.args) == 4 && is(c.args[3], "WITHVALUES")
	switch {
	case len(c.args) > 3 && !values:
		c.fail(errSyntax)
		return
	case values && (n < -math.MaxInt64/2 || n > math.MaxInt64/2):
		c.fail(errRange)
		return
	}
	hash, ok := c.fields(c.args[1])
	if !ok {
		return
	}
	if chosen, ok := draw(c, hash, n); ok {
		c.randomFields(hash, chosen, values)
	}
}

func (c *call) anyField() {
	hash, ok := c.fields(c.args[1])
	switch {
	case !ok:
	case hash == nil:
		c.w.Null()
	default:
		c.w.Text(hash.list[hash.any(c.s.random)].key)
	}
}

// randomFields writes the chosen fields. With values, RESP3 gets them as pairs.
func (c *call) randomFields(hash *dict[[]byte], chosen []int, values bool) {
	switch {
	case values && !c.w.V3:
		c.w.Array(2 * len(chosen))
	default:
		c.w.Array(len(chosen))
	}
	for _, i := range chosen {
		if values && c.w.V3 {
			c.w.Array(2)
		}
		c.w.Text(hash.list[i].key)
		if values {
			c.w.Bulk(hash.list[i].val)
		}
	}
}

// count parses the count of HRANDFIELD and SRANDMEMBER.
func (c *call) count(word []byte) (int64, bool) {
	n, ok := c.int(word)
	if ok && n == math.MinInt64 {
		c.fail("ERR value is out of range, value must between -9223372036854775807 and 9223372036854775807")
		return 0, false
	}
	return n, ok
}

// maxChoice bounds what a command with a negative count may draw.
const maxChoice = 1 << 20

// draw picks random positions in d, which is nil for a missing key.
func draw[V any](c *call, d *dict[V], count int64) (places []int, ok bool) {
	if d != nil && count < -maxChoice {
		c.fail(errRange)
		return nil, false
	}
	return d.draw(c.s.random, int(min(count, int64(d.len())))), true
}
