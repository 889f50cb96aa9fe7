package replica

import (
	"bytes"
	"encoding/binary"
	"strings"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
	"github.com/pando-go/pando/clusterd/ring/internal/token"
)

// A place is where an entry stands in the order of all entries, as a text:
//
//	TOKEN[0:2] TABLE 0 TOKEN[2:8] 0 KEY
//	TOKEN[0:2] TABLE 0 TOKEN[2:8] 1 PARTITION 0 0 KEY   zero bytes of PARTITION are 0 1
//
// So what is compared and moved together stands together, a table can be read in the order
// of its tokens, and a partition in the order of its keys.

const (
	wholeKey = 0 // the key itself has a token
	inPart   = 1 // its partition has
)

// Place returns where the entry of a key stands. An empty partition is none.
func Place(table string, partition, key []byte) string {
	if len(partition) == 0 {
		return string(append(append(tokenPlace(table, token.Of(key)), wholeKey), key...))
	}
	return string(append(partPlace(table, partition), key...))
}

// PartitionPlaces returns the first place of a partition's key from, and the first behind
// those before its key to. An empty to is no key: the partition's end is meant.
func PartitionPlaces(table, partition, from, to string) (first, end string) {
	b := partPlace(table, []byte(partition))
	if to != "" {
		return string(b) + from, string(b) + to
	}
	return string(b) + from, string(b[:len(b)-1]) + "\x01"
}

// TokenPlace returns the first place of a token in a table.
func TokenPlace(table string, t int64) string { return string(tokenPlace(table, t)) }

func tokenPlace(table string, t int64) []byte {
	var pos [8]byte
	binary.BigEndian.PutUint64(pos[:], token.Position(t))
	b := make([]byte, 0, 64+len(table))
	b = append(append(append(b, pos[:2]...), table...), 0)
	return append(b, pos[2:]...)
}

func partPlace(table string, partition []byte) []byte {
	b := append(tokenPlace(table, token.Of(partition)), inPart)
	b = append(b, bytes.ReplaceAll(partition, []byte{0}, []byte{0, 1})...)
	return append(b, 0, 0)
}

func placeOf(e *ringpb.Entry) string { return Place(e.Table, e.Partition, e.Key) }

// positionOf returns the first 16 bits of a place's token.
func positionOf(place string) int { return int(place[0])<<8 | int(place[1]) }

// tableFrom returns the first place of a table that is not before another place.
func tableFrom(place, table string) string {
	first := place[:2] + table + "\x00"
	if first >= place || InTable(place, table) {
		return max(first, place)
	}
	next := positionOf(place) + 1
	if next == positions {
		return LastPlace
	}
	return positionPlace(next) + table + "\x00"
}

// positionPlace returns the first place of those whose tokens begin with 16 bits.
func positionPlace(position int) string {
	if position == positions {
		return LastPlace
	}
	return string([]byte{byte(position >> 8), byte(position)})
}

// LastPlace is behind all others, since no table has a name with such bytes.
const LastPlace = "\xff\xff\xff"

// positions is how many different first 16 bits there are.
const positions = 1 << 16

// InTable reports whether a place is one of a table.
func InTable(place, table string) bool {
	return len(place) > 2 && strings.HasPrefix(place[2:], table+"\x00")
}
