package store

import (
	"bytes"
	"strconv"

	"math/big"
)

// maxString bounds what APPEND and SETRANGE can make of a string, in bytes.
const maxString = 512 << 20

func (c *call) get() {
	it, ok := c.lookupKind(c.args[1], String)
	if ok {
		c.value(it)
	}
}

// value writes a string or a null.
func (c *call) value(it *item) {
	if it == nil {
		c.w.Null()
		return
	}
	c.w.Bulk(it.str)
}

// setOptions are what may follow SET key value, and GETEX key.
type setOptions struct {
	nx, xx, keep, get, persist bool
	unit, time                 []byte // nil = no expiry given; the last one counts
}

// setOptions parses the arguments from i on, for SET or else for GETEX. The expiry value is checked
// later, so that syntax errors come first.
func (c *call) setOptions(i int, forSet bool) (o setOptions, ok bool) {
	for ; i < len(c.args); i++ {
		word, more := c.args[i], i+1 < len(c.args)
		switch {
		case forSet && is(word, "NX") && !o.xx:
			o.nx = true
		case forSet && is(word, "XX") && !o.nx:
			o.xx = true
		case forSet && is(word, "GET"):
			o.get = true
		case forSet && is(word, "KEEPTTL") && o.unit == nil:
			o.keep = true
		case !forSet && is(word, "PERSIST") && o.unit == nil:
			o.persist = true
		case more && !o.keep && !o.persist && isTime(word) && (o.unit == nil || bytes.EqualFold(o.unit, word)):
			o.unit, o.time = word, c.args[i+1]
			i++
		default:
			c.fail(errSyntax)
			return o, false
		}
	}
	return o, true
}

func isTime(word []byte) bool {
	return is(word, "EX") || is(word, "PX") || is(word, "EXAT") || is(word, "PXAT")
}

// deadline turns EX, PX, EXAT or PXAT and a number into milliseconds since 1970; no
// unit is 0.
func (c *call) deadline(unit, word []byte) (int64, bool) {
	if unit == nil {
		return 0, true
	}
	n, ok := c.int(word)
	if !ok {
		return 0, false
	}
	scale, base := int64(1000), int64(0)
	if is(unit, "PX") || is(unit, "PXAT") {
		scale = 1
	}
	if is(unit, "PX") || is(unit, "EX") {
		base = c.s.now
	}
	at, ok := scaled(n, scale, base)
	if !ok || n <= 0 {
		c.badExpire()
		return 0, false
	}
	return at, true
}

func (c *call) badExpire() { c.fail("ERR invalid expire time in '" + c.cmd.Name + "' command") }

// scaled returns n*scale+base, or false on overflow.
func scaled(n, scale, base int64) (int64, bool) {
	at := n * scale
	if at/scale != n || addOverflows(at, base) {
		return 0, false
	}
	return at + base, true
}

func (c *call) set() {
	o, ok := c.setOptions(3, true)
	if !ok {
		return
	}
	deadline, ok := c.deadline(o.unit, o.time)
	if !ok {
		return
	}
	it := c.s.lookup(c.args[1])
	if o.get && it != nil && it.kind != String {
		c.fail(errWrongType)
		return
	}
	var old []byte
	if it != nil {
		old = it.str
	}
	there := it != nil
	if o.nx && there || o.xx && !there {
		c.bulkOrNull(old, o.get && there)
		return
	}
	c.store(c.args[1], c.args[2], deadline, o.keep)
	if o.get {
		c.bulkOrNull(old, there)
		return
	}
	c.w.OK()
}

// store makes the value of key a string, whatever it was.
func (c *call) store(key, value []byte, deadline int64, keep bool) {
	it := c.s.lookup(key)
	if it == nil {
		it = &item{key: string(key)}
		c.s.keys.add(it.key, it)
	}
	it.kind, it.str, it.hash, it.list, it.set = String, bytes.Clone(value), nil, nil, nil
	if keep {
		deadline = it.deadline
	}
	if deadline != it.deadline {
		c.s.setDeadline(it, deadline)
		return
	}
	c.s.touch(it)
}

func (c *call) setex()  { c.setFor("EX") }
func (c *call) psetex() { c.setFor("PX") }

func (c *call) setFor(unit string) {
	at, ok := c.deadline([]byte(unit), c.args[2])
	if !ok {
		return
	}
	c.store(c.args[1], c.args[3], at, false)
	c.w.OK()
}

func (c *call) setnx() {
	free := c.s.lookup(c.args[1]) == nil
	if free {
		c.store(c.args[1], c.args[2], 0, false)
	}
	c.w.Bool(free)
}

func (c *call) getset() {
	it, ok := c.lookupKind(c.args[1], String)
	if !ok {
		return
	}
	c.value(it)
	c.store(c.args[1], c.args[2], 0, false)
}

func (c *call) getdel() {
	it, ok := c.lookupKind(c.args[1], String)
	if !ok {
		return
	}
	c.value(it)
	if it != nil {
		c.s.drop(it)
	}
}

func (c *call) getex() {
	o, ok := c.setOptions(2, false)
	if !ok {
		return
	}
	it, ok := c.lookupKind(c.args[1], String)
	if !ok {
		return
	}
	if it == nil {
		c.w.Null()
		return
	}
	deadline, ok := c.deadline(o.unit, o.time)
	if !ok {
		return
	}
	c.value(it)
	if deadline != 0 || o.persist && it.deadline != 0 {
		c.s.setDeadline(it, deadline)
	}
}

func (c *call) append() {
	it, ok := c.lookupKind(c.args[1], String)
	if !ok {
		return
	}
	if it == nil {
		c.store(c.args[1], c.args[2], 0, false)
		c.w.Int(int64(len(c.args[2])))
		return
	}
	if len(it.str)+len(c.args[2]) > maxString {
		c.fail(errTooLong)
		return
	}
	it.str = append(it.str, c.args[2]...)
	c.s.touch(it)
	c.w.Int(int64(len(it.str)))
}

func (c *call) strlen() {
	if it, ok := c.lookupKind(c.args[1], String); !ok {
		return
	} else if it == nil {
		c.w.Int(0)
	} else {
		c.w.Int(int64(len(it.str)))
	}
}

func (c *call) getrange() {
	first, ok := c.int(c.args[2])
	if !ok {
		return
	}
	last, ok := c.int(c.args[3])
	if !ok {
		return
	}
	it, ok := c.lookupKind(c.args[1], String)
	if !ok {
		return
	}
	if it == nil || first < 0 && last < 0 && first > last {
		c.w.Bulk(nil)
		return
	}
	if last < 0 { // before the beginning means the first byte here
		last = max(last+int64(len(it.str)), 0)
	}
	i, j := clampRange(first, last, len(it.str))
	c.w.Bulk(it.str[i:j])
}

func (c *call) setrange() {
	offset, ok := c.int(c.args[2])
	if !ok {
		return
	}
	if offset < 0 {
		c.fail(errOffset)
		return
	}
	it, ok := c.lookupKind(c.args[1], String)
	if !ok {
		return
	}
	part, old := c.args[3], []byte(nil)
	if it != nil {
		old = it.str
	}
	switch end := offset + int64(len(part)); {
	case len(part) == 0:
		c.w.Int(int64(len(old)))
		return
	case end > maxString || end < offset:
		c.fail(errTooLong)
		return
	}
	if it == nil {
		it, _ = c.lookupOrCreate(c.args[1], String)
	}
	it.str = append(old, make([]byte, max(int(offset)+len(part)-len(old), 0))...)
	copy(it.str[offset:], part)
	c.s.touch(it)
	c.w.Int(int64(len(it.str)))
}

func (c *call) incr() { c.add(1) }
func (c *call) decr() { c.add(-1) }

func (c *call) incrby() {
	if n, ok := c.int(c.args[2]); ok {
		c.add(n)
	}
}

func (c *call) decrby() {
	n, ok := c.int(c.args[2])
	switch {
	case !ok:
	case n == -n && n != 0:
		c.fail("ERR decrement would overflow")
	default:
		c.add(-n)
	}
}

func (c *call) add(n int64) {
	it, ok := c.lookupKind(c.args[1], String)
	if !ok {
		return
	}
	var old int64
	if it != nil {
		if old, ok = c.int(it.str); !ok {
			return
		}
	}
	if addOverflows(old, n) {
		c.fail(errOverflow)
		return
	}
	c.store(c.args[1], strconv.AppendInt(nil, old+n, 10), 0, true)
	c.w.Int(old + n)
}

func (c *call) incrbyfloat() {
	it, ok := c.lookupKind(c.args[1], String)
	if !ok {
		return
	}
	old := new(big.Float)
	if it != nil {
		if old, ok = c.float(it.str); !ok {
			return
		}
	}
	more, ok := c.float(c.args[2])
	if !ok {
		return
	}
	if sum, ok := c.floatSum(old, more); ok {
		c.store(c.args[1], sum, 0, true)
		c.change = [][]byte{[]byte("set"), c.args[1], sum, []byte("keepttl")}
		c.w.Bulk(sum)
	}
}

// float parses a floating-point argument, or writes an error.
func (c *call) float(word []byte) (*big.Float, bool) {
	f, ok := parseFloat(word)
	if !ok && c.s.replaying && f != nil {
		return new(big.Float), true // an old log may contain an underflow, which counted as 0
	}
	if !ok {
		c.fail(errFloat)
	}
	return f, ok
}

func (c *call) floatSum(a, b *big.Float) (sum []byte, ok bool) {
	if a.IsInf() || b.IsInf() {
		c.fail(errNaN)
		return nil, false
	}
	f := new(big.Float).SetPrec(mantissa).Add(a, b)
	if f.MantExp(nil) > maxExponent {
		c.fail(errNaN)
		return nil, false
	}
	return formatFloat(f), true
}

func (c *call) mget() {
	c.w.Array(len(c.args) - 1)
	for _, key := range c.args[1:] {
		if it := c.s.lookup(key); it != nil && it.kind == String {
			c.w.Bulk(it.str)
		} else {
			c.w.Null()
		}
	}
}

func (c *call) mset() {
	if c.evenPairs() {
		c.setPairs()
		c.w.OK()
	}
}

func (c *call) msetnx() {
	if !c.evenPairs() {
		return
	}
	for i := 1; i < len(c.args); i += 2 {
		if c.s.lookup(c.args[i]) != nil {
			c.w.Int(0)
			return
		}
	}
	c.setPairs()
	c.w.Int(1)
}

func (c *call) evenPairs() bool {
	if len(c.args)%2 == 0 {
		c.fail(c.cmd.WrongArity())
		return false
	}
	return true
}

func (c *call) setPairs() {
	for i := 1; i < len(c.args); i += 2 {
		c.store(c.args[i], c.args[i+1], 0, false)
	}
}
