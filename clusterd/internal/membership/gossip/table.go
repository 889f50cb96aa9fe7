package gossip

import (
	"iter"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/reach"
)

// Buckets is the number of hash buckets that are compared when two digests differ. One difference
// costs 8·Buckets bytes and then 16·n/Buckets on average, which is least at √(2n). From 1,000 to
// 5,000 members 64 is within a factor of 1.3 of that. Up to 100,000 it stays far below the limit of
// a message.
const Buckets = 64

// Table holds a node's facts: a record for each address and a row for each observer. It updates its
// digests incrementally. The zero Table is empty and ready to use. Its facts are immutable, except
// for their cached hashes.
type Table struct {
	Limit int // about how many bytes of facts go into one message; 0 = MaxFacts

	records factSet[record]
	rows    factSet[row]
	digest  uint64
	buckets [Buckets]uint64
	log     changelog
}

// Record returns the record of an address, or nil.
func (t *Table) Record(address string) *memberstate.Record { return getFact(t.records, address).Record }

// Row returns the row of the observer at an address, or nil.
func (t *Table) Row(address string) *reach.Row { return getFact(t.rows, address).Row }

// Len returns how many records the table holds.
func (t *Table) Len() int { return len(t.records) }

// RecordAt returns the i-th record, in the order of the addresses.
func (t *Table) RecordAt(i int) *memberstate.Record { return t.records[i].Record }

// Records yields all records, sorted by address. The table must not be changed
// meanwhile.
func (t *Table) Records() iter.Seq[*memberstate.Record] {
	return func(yield func(*memberstate.Record) bool) {
		for _, r := range t.records {
			if !yield(r.Record) {
				return
			}
		}
	}
}

// Rows returns all rows, sorted by the observer's address.
func (t *Table) Rows() []*reach.Row {
	rows := make([]*reach.Row, len(t.rows))
	for i, r := range t.rows {
		rows[i] = r.Row
	}
	return rows
}

// Digest returns the digest of all facts: two tables with the same facts have
// the same digest.
func (t *Table) Digest() uint64 { return t.digest }

// BucketDigests returns the digests of the parts of the table.
func (t *Table) BucketDigests() []uint64 {
	digests := t.buckets
	return digests[:]
}

// Seq returns the number of the last change of the table.
func (t *Table) Seq() uint64 { return t.log.seq }

// MergeRecord merges a record into the table. It returns the previous record of that address, or
// nil, and the current one. They differ if the table changed.
func (t *Table) MergeRecord(r *memberstate.Record) (old, now *memberstate.Record) {
	former := uint64(0)
	old = t.Record(r.Address)
	if old != nil {
		r = memberstate.Merge(old, r)
		if r == old {
			return old, old
		}
		former = old.Hash()
	}
	t.updateDigests(former, r.Hash())
	putFact(&t.records, record{r})
	t.log.add(r.Address, false)
	return old, r
}

// MergeRow merges a row into the table. It returns the previous row of that observer, or nil, and
// the current one. They differ if the table changed.
func (t *Table) MergeRow(r *reach.Row) (old, now *reach.Row) {
	former := uint64(0)
	old = t.Row(r.Observer.Address)
	if old != nil {
		if reach.Merge(old, r) == old {
			return old, old
		}
		former = old.Hash()
	}
	t.updateDigests(former, r.Hash())
	putFact(&t.rows, row{r})
	t.log.add(r.Observer.Address, true)
	return old, r
}

// DropRecord forgets the record of an address.
func (t *Table) DropRecord(address string) { t.updateDigests(removeFact(&t.records, address), 0) }

// DropRow forgets the row of the observer at an address.
func (t *Table) DropRow(address string) { t.updateDigests(removeFact(&t.rows, address), 0) }

// updateDigests takes one hash out of the digests and another one in; 0 = none.
func (t *Table) updateDigests(former, now uint64) {
	t.digest ^= former ^ now
	if former != 0 {
		t.buckets[bucket(former)] ^= former
	}
	if now != 0 {
		t.buckets[bucket(now)] ^= now
	}
}

// bucket returns the bucket of a fact. It depends on the hash, not on the address, so it need not
// be stored. Two versions of one fact show as two buckets that differ.
func bucket(hash uint64) uint32 { return uint32(hash % Buckets) }
