package replica

import (
	"bytes"
	"encoding/binary"
	"strings"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
	"github.com/pando-go/pando/clusterd/ring/internal/token"
)

// A position is the string by which entries are sorted and stored:
//
//	TOKEN[0:2] TABLE 0 TOKEN[2:8] 0 KEY
//	TOKEN[0:2] TABLE 0 TOKEN[2:8] 1 PARTITION 0 0 KEY   zero bytes of PARTITION are 0 1
//	TOKEN[0:2] TABLE 0 TOKEN[2:8] 1 PARTITION 0         the header of a partition
//	TOKEN[0:2] TABLE 0                                  a drop marker, at the start of its range
//
// So each range and leaf is contiguous. A table can be read in token order, and a partition in key
// order.

const (
	wholeKey = 0 // the key itself has a token
	inPart   = 1 // its partition has
)

// Position returns the position of a key. An empty partition means that the key is in none.
func Position(table string, partition, key []byte) string {
	if len(partition) == 0 {
		return string(append(append(tokenStart(table, token.Of(key)), wholeKey), key...))
	}
	return string(append(partitionStart(table, partition), key...))
}

// PartitionBounds returns the positions of a partition's keys [from, to). An empty to is its end.
func PartitionBounds(table, partition, from, to string) (first, end string) {
	b := partitionStart(table, []byte(partition))
	if to != "" {
		return string(b) + from, string(b) + to
	}
	return string(b) + from, string(b[:len(b)-1]) + "\x01"
}

// TokenStart returns the first position of a token in a table.
func TokenStart(table string, t int64) string { return string(tokenStart(table, t)) }

func tokenStart(table string, t int64) []byte {
	var bits [8]byte
	binary.BigEndian.PutUint64(bits[:], token.Unsigned(t))
	b := make([]byte, 0, 64+len(table))
	b = append(append(append(b, bits[:2]...), table...), 0)
	return append(b, bits[2:]...)
}

func partitionStart(table string, partition []byte) []byte {
	b := append(tokenStart(table, token.Of(partition)), inPart)
	b = append(b, bytes.ReplaceAll(partition, []byte{0}, []byte{0, 1})...)
	return append(b, 0, 0)
}

// PositionOf returns the position of an entry of any kind.
func PositionOf(e *ringpb.Entry) string {
	switch {
	case e.Kind == ringpb.Kind_HEADER:
		b := partitionStart(e.Table, e.Partition)
		return string(b[:len(b)-1])
	case e.Kind == ringpb.Kind_DROP && len(e.Key) == 2:
		return string(e.Key) + e.Table + "\x00"
	}
	return Position(e.Table, e.Partition, e.Key)
}

// headerPositionOf returns the position of the header for a key's position. ok is false if that is
// not inside a partition.
func headerPositionOf(pos string) (header string, ok bool) {
	const tokenRest = 6
	_, rest, _ := strings.Cut(pos[2:], "\x00")
	if len(rest) <= tokenRest || rest[tokenRest] != inPart {
		return "", false
	}
	_, key, ok := strings.Cut(rest[tokenRest+1:], "\x00\x00")
	return pos[:len(pos)-len(key)-1], ok
}

// RangeEnd returns the first position after the range that a position is in.
func RangeEnd(pos string) string {
	const width = prefixes / Ranges
	return prefixStart((prefixOf(pos)/width + 1) * width)
}

// prefixOf returns the first 16 bits of a position's token.
func prefixOf(pos string) int { return int(pos[0])<<8 | int(pos[1]) }

// TableFrom returns the first position of a table that is not before another position.
func TableFrom(pos, table string) string {
	first := pos[:2] + table + "\x00"
	if first >= pos || InTable(pos, table) {
		return max(first, pos)
	}
	next := prefixOf(pos) + 1
	if next == prefixes {
		return LastPosition
	}
	return prefixStart(next) + table + "\x00"
}

// prefixStart returns the first position of those whose tokens begin with 16 bits.
func prefixStart(prefix int) string {
	if prefix == prefixes {
		return LastPosition
	}
	return string([]byte{byte(prefix >> 8), byte(prefix)})
}

// LastPosition sorts after all positions, since table names are UTF-8.
const LastPosition = "\xff\xff\xff"

// positions is how many different first 16 bits there are.
const prefixes = 1 << 16

// InTable reports whether a position belongs to a table.
func InTable(pos, table string) bool {
	return len(pos) > 2 && strings.HasPrefix(pos[2:], table+"\x00")
}
