package storeformat

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"

	"google.golang.org/protobuf/proto"
)

// What a disk has changed by itself must not spread to other nodes. So each record, and
// each snapshot of a shard, begins with a checksum of its key and of itself. It is a
// protobuf field that no stored message has: the first release, which knows of none, reads
// past it, and what that release has written begins with another field.

// SumSize is the bytes of a checksum with its tag.
const SumSize = 5

const (
	sumTag  = 15<<3 | 5 // a fixed32
	sumless = 7 << 3    // the tags that a record without a checksum may begin with are below
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// ErrDamaged is matched by the error for a record that the disk has changed.
var ErrDamaged = errors.New("damaged")

// ErrChecksum is [ErrDamaged] where a checksum shows it.
var ErrChecksum = fmt.Errorf("%w: its checksum is wrong", ErrDamaged)

// Marshal encodes a message with the checksum.
func Marshal(key []byte, m proto.Message) []byte {
	b, err := proto.MarshalOptions{}.MarshalAppend(make([]byte, SumSize), m)
	if err != nil {
		panic("storeformat: " + err.Error()) // callers encode only what they have made
	}
	Seal(b, key)
	return b
}

// Seal fills in the checksum, for which b begins with room.
func Seal(b []byte, before ...[]byte) {
	b[0] = sumTag
	binary.LittleEndian.PutUint32(b[1:], sumOf(b[SumSize:], before))
}

// Unseal returns what follows the checksum, if that is right, or all of a record without one.
func Unseal(b []byte, before ...[]byte) ([]byte, error) {
	switch {
	case len(b) == 0 || b[0] < sumless:
		return b, nil
	case len(b) < SumSize || b[0] != sumTag || binary.LittleEndian.Uint32(b[1:]) != sumOf(b[SumSize:], before):
		return nil, ErrChecksum
	}
	return b[SumSize:], nil
}

func sumOf(b []byte, before [][]byte) (sum uint32) {
	for _, part := range before {
		sum = crc32.Update(sum, castagnoli, part)
	}
	return crc32.Update(sum, castagnoli, b)
}

// Unmarshal reads a record that [Marshal] has made.
func Unmarshal(key, value []byte, m proto.Message) error {
	b, err := Unseal(value, key)
	if err != nil {
		return err
	}
	return proto.Unmarshal(b, m)
}
