package gossipstore

import (
	"cmp"
	"encoding/binary"

	"github.com/cespare/xxhash/v2"

	"github.com/pando-go/pando/clusterd/internal/primitives/pqueue"
)

// Stamp orders all changes of a cluster by hybrid logical clock, then by writer. Each write has its own.
type Stamp struct {
	Time int64  // nanoseconds since 1970, by the cluster's clock
	Node uint64 // the UID of the member that made the change
}

// Compare orders stamps; the newer one wins.
func (s Stamp) Compare(o Stamp) int {
	return cmp.Or(cmp.Compare(s.Time, o.Time), cmp.Compare(s.Node, o.Node))
}

// Entry is a row of a table, or its tombstone. It is immutable once published, since tables, messages
// and events share it.
type Entry struct {
	Table   string
	Key     string
	Value   string
	Stamp   Stamp
	Deleted bool // a tombstone: Value is empty
	Owned   bool // it lives as long as the member that wrote it
	Merged  bool // values are combined by Config.Merge; Value begins with the generation

	pqueue.Place  // position in hashTree.tombstones
	keyHash       uint64
	afterDeletion int64 // for a merged value: the time of the newest deletion known to precede it
	admittedAt    int64 // when it was merged in from a store of another origin; 0 = never
	// replay is the merged write that a joining node repeats once it has the tables. It excludes the
	// node's former state, which may have been deleted. nil = the same as this entry.
	replay *Entry
}

// Before orders tombstones for purging, oldest first.
func (e *Entry) Before(o *Entry) bool { return e.changedAt() < o.changedAt() }

// PurgedBy reports whether the entry is no newer than purged. If tables have purged their tombstones up to
// that time and lack such an entry, it was deleted.
func (e *Entry) PurgedBy(purged int64) bool { return e.enteredAt() <= purged }

// enteredAt and changedAt return when an entry entered these tables, and when it last changed in them.
// Purging goes by these times, and conflicts by the stamp.
func (e *Entry) enteredAt() int64 { return max(e.createdAt().Time, e.admittedAt) }
func (e *Entry) changedAt() int64 { return max(e.Stamp.Time, e.admittedAt) }

// overhead is the approximate size of an entry, in memory or in a message, without its key and value.
const overhead = 112

// Size is about how many bytes the entry takes.
func (e *Entry) Size() int { return len(e.Key) + len(e.Value) + overhead }

// keyHashOf returns a key's position in the hash tree. The keys of one table share a prefix.
func keyHashOf(table, key string) uint64 {
	return tablePrefix(table).Path | xxhash.Sum64String(key)>>(tableDigits*digitBits)
}

// tableDigits is how many leading digits of a key hash come from the table's name. It is large enough for
// programs that have a table per user.
const tableDigits = 4

func tablePrefix(table string) Prefix {
	const rest = 64 - tableDigits*digitBits
	return Prefix{xxhash.Sum64String(table) >> rest << rest, tableDigits}
}

// sum is a hash of the entry's content.
func (e *Entry) sum() uint64 {
	var b [35]byte
	binary.LittleEndian.PutUint64(b[:], e.keyHash)
	binary.LittleEndian.PutUint64(b[8:], uint64(e.Stamp.Time))
	binary.LittleEndian.PutUint64(b[16:], e.Stamp.Node)
	if e.Deleted {
		b[24] = 1
	}
	if e.Owned {
		b[25] = 1
	}
	if e.Merged { // while merging is in progress, one stamp can have different values
		b[26] = 1
		binary.LittleEndian.PutUint64(b[27:], xxhash.Sum64String(e.Value)+uint64(e.afterDeletion))
	}
	return xxhash.Sum64(b[:])
}
