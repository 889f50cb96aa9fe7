package rows

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
)

// Position is a place between two parts of a snapshot. The zero value is the beginning.
type Position struct {
	After       string // the key of the last row so far
	Rows, Bytes uint64 // so far
	Sum         uint32 // the checksum of those bytes
	Done        bool   // no part follows
	counts      rowCounts
}

// trailerSize is the size of what ends each part: Done, Rows and a checksum.
const trailerSize = 1 + 8 + checksumSize

var errBadPart = fmt.Errorf("%w: a part of the shard's rows is corrupted or out of order", storeformat.ErrDamaged)

func (p *Position) addRow(k key) {
	p.After, p.Rows = string(k), p.Rows+1
	p.counts.add(k.table(), 1)
}

func (p *Position) addBytes(rows []byte) {
	p.Bytes, p.Sum = p.Bytes+uint64(len(rows)), crc32.Update(p.Sum, castagnoli, rows)
}

func (p *Position) trailer(shard uint32) []byte {
	b := make([]byte, 1, trailerSize)
	if p.Done {
		b[0] = 1
	}
	b = binary.BigEndian.AppendUint64(b, p.Rows)
	return binary.BigEndian.AppendUint32(b, crc32.Update(p.Sum^shard, castagnoli, b))
}

// partReader verifies consecutive parts, and splits them into rows.
type partReader struct {
	shard uint32
	at    Position
}

// Position returns where the next part must begin.
func (r *partReader) Position() Position { return r.at }

// read calls f only for a part that is intact and follows the previous one.
func (r *partReader) read(part []byte, f rowFunc) error {
	if len(part) < trailerSize || r.at.Done {
		return errBadPart
	}
	rows, trailer := part[:len(part)-trailerSize], part[len(part)-trailerSize:]
	next := r.at
	next.addBytes(rows)
	next.Done = trailer[0] != 0
	err := splitRows(rows, func(k key, _ []byte) error {
		if k <= key(next.After) || k < metaTable || k >= endOfTables {
			return errBadPart
		}
		next.addRow(k)
		return nil
	})
	if err != nil || !bytes.Equal(trailer, next.trailer(r.shard)) {
		return errBadPart
	}
	if err = splitRows(rows, f); err == nil {
		r.at = next
	}
	return err
}

func splitRows(rows []byte, f rowFunc) error {
	for len(rows) > 0 {
		k, n := protowire.ConsumeString(rows)
		value, m := protowire.ConsumeBytes(rows[max(n, 0):])
		if n < 0 || m < 0 {
			return errBadPart
		}
		if err := f(key(k), value); err != nil {
			return err
		}
		rows = rows[n+m:]
	}
	return nil
}
