package rows

import (
	"encoding/binary"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// key is the key of a row within its shard: a table, followed by fields that keep their order.
type key string

// The tables. The package documentation lists their fields and values.
const (
	garbageTable   key = "\x00"
	metaTable      key = "\x01"
	sessionTable   key = "\x02"
	recordKeyTable key = "\x03"
	sendTable      key = "\x04"
	receivedTable  key = "\x05"
	recordTable    key = "\x06"

	entityTable  key = "\x40"
	dueTable     key = "\x41"
	keyTable     key = "\x42"
	feedTable    key = "\x43"
	boundsTable  key = "\x44"
	historyTable key = "\x45"
	itemTable    key = "\x46"

	endOfResident     = entityTable
	endOfTables   key = "\x7f"
)

// The parts of an entity, in recordTable and entityTable.
const (
	statePart     key = "\x00"
	directoryPart key = "\x01"
	timerPart     key = "\x02"
	eventPart     key = "\x03"
	stagedPart    key = "\x04"
)

const terminator, escapedZero = "\x00\x01", "\x00\xff"

func escape(s string) key { return key(strings.ReplaceAll(s, "\x00", escapedZero)) }

func (k key) text(s string) key { return k + escape(s) + terminator }

func (k key) entity(e shardstate.Key) key {
	return k + escape(e.Kind) + terminator + escape(e.ID) + terminator
}

// stateKey returns the key of a typed entity's state, and the prefix of all its rows in entityTable.
func stateKey(e shardstate.Key) (state, prefix key) {
	state = entityTable + escape(e.Kind) + terminator + escape(e.ID) + terminator + statePart
	return state, state[:len(state)-len(statePart)]
}

func (k key) number(n uint64) key {
	var b [8]byte
	binary.BigEndian.PutUint64(b[:], n)
	return k + key(b[:])
}

func (k key) time(t int64) key { return k.number(uint64(t) ^ 1<<63) }

// next returns the lowest key above k.
func (k key) next() key { return k + "\x00" }

// end returns the lowest key above all that begin with k.
func (k key) end() key {
	b := []byte(k)
	for b[len(b)-1] == 0xff { // no table has this byte
		b = b[:len(b)-1]
	}
	b[len(b)-1]++
	return key(b)
}

func (k key) table() key { return k[:min(len(k), 1)] }

// span selects the rows with from ≤ key < to.
type span struct {
	from, to key
	reverse  bool
}

// only returns the span of one key.
func only(k key) span { return span{from: k, to: k.next()} }

func (s span) empty() bool { return s.from >= s.to }

func (s span) overlaps(other span) bool { return max(s.from, other.from) < min(s.to, other.to) }

// hull returns the smallest span that covers both.
func (s span) hull(other span) span {
	switch {
	case s.empty():
		return other
	case other.empty():
		return s
	}
	return span{from: min(s.from, other.from), to: max(s.to, other.to)}
}

func prefixed(k key) span { return span{from: k, to: k.end()} }

// keyParser reads the fields of a key. After a missing field it returns zero values.
type keyParser struct {
	whole, rest key
	failed      bool
}

func (k key) parse() *keyParser { return &keyParser{whole: k, rest: k[len(k.table()):]} }

func (p *keyParser) take(n int) (field key) {
	if len(p.rest) < n {
		p.failed = true
		return key(make([]byte, n))
	}
	field, p.rest = p.rest[:n], p.rest[n:]
	return field
}

func (p *keyParser) text() string {
	s, rest, ok := strings.Cut(string(p.rest), terminator)
	p.rest, p.failed = key(rest), p.failed || !ok
	return strings.ReplaceAll(s, escapedZero, "\x00")
}

func (p *keyParser) entity() shardstate.Key { return shardstate.Key{Kind: p.text(), ID: p.text()} }
func (p *keyParser) part() key              { return p.take(1) }
func (p *keyParser) number() uint64         { return binary.BigEndian.Uint64([]byte(p.take(8))) }
func (p *keyParser) time() int64            { return int64(p.number() ^ 1<<63) }

func (p *keyParser) err() error {
	if p.failed {
		return damaged(p.whole, errMalformed)
	}
	return nil
}
