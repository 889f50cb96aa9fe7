package gossip

import (
	"cmp"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/seedjoin/member"
)

// MaxFacts is the default for the approximate bytes of facts in one message. The 8-byte hashes in a
// message may take half as much. A single fact is never split.
const MaxFacts = 64 << 10

// Facts is a part of a table, or news.
type Facts struct {
	Records []*memberstate.Record
	Rows    []*reach.Row
}

func (f *Facts) empty() bool { return len(f.Records)+len(f.Rows) == 0 }

// add adds news. Slices that others may hold are not written to.
func (f *Facts) add(news Facts) {
	f.Records = append(f.Records[:len(f.Records):len(f.Records)], news.Records...)
	f.Rows = append(f.Rows[:len(f.Rows):len(f.Rows)], news.Rows...)
}

// compact returns the news sorted by address, with only the last fact of each. For example, a
// joiner's own record replaces that of its acceptance.
func (f *Facts) compact() Facts {
	return Facts{
		Records: lastOfEach(f.Records, func(r *memberstate.Record) string { return r.Address }),
		Rows:    lastOfEach(f.Rows, func(r *reach.Row) string { return r.Observer.Address }),
	}
}

// lastOfEach returns the last fact of each address, which includes the earlier ones.
func lastOfEach[F any](facts []F, address func(F) string) []F {
	sorted := slices.Clone(facts)
	slices.SortStableFunc(sorted, func(a, b F) int { return member.CompareAddress(address(a), address(b)) })
	last := sorted[:0]
	for i, f := range sorted {
		if i+1 == len(sorted) || address(sorted[i+1]) != address(f) {
			last = append(last, f)
		}
	}
	return last
}

// Inquiry asks a peer for the facts in some buckets that this node lacks.
type Inquiry struct {
	Buckets []uint32
	Have    []uint64 // hashes of all facts in them
}

// Since returns the facts that changed after change number seq, oldest first and split by size. It
// covers recent changes only.
func (t *Table) Since(seq uint64) []Facts {
	c := collector{limit: t.limit()}
	for _, change := range t.log.since(seq) {
		if change.isRow {
			c.row(t.Row(change.address))
		} else {
			c.record(t.Record(change.address))
		}
	}
	return c.parts
}

func (t *Table) limit() int { return cmp.Or(t.Limit, MaxFacts) }

// All returns all facts, divided by size.
func (t *Table) All() []Facts { return t.collect(func(uint64) bool { return true }) }

// Compare answers an inquiry. It returns the facts in the buckets whose hashes are not in have, and
// the hashes in have that the table lacks.
func (t *Table) Compare(buckets []uint32, have []uint64) (lacking []Facts, unknown []uint64) {
	var parts [Buckets]bool
	for _, b := range buckets {
		parts[b%Buckets] = true
	}
	matched := make(map[uint64]bool, len(have))
	for _, hash := range have {
		matched[hash] = false
	}
	lacking = t.collect(func(hash uint64) bool {
		if _, held := matched[hash]; held {
			matched[hash] = true
			return false
		}
		return parts[bucket(hash)]
	})
	for _, hash := range have {
		if !matched[hash] {
			unknown = append(unknown, hash)
		}
	}
	return lacking, unknown
}

// Pick returns the facts with the given hashes.
func (t *Table) Pick(hashes []uint64) []Facts {
	wanted := set(hashes)
	return t.collect(func(hash uint64) bool { return wanted[hash] })
}

// Inquire returns what to ask a peer whose buckets have these digests, divided so that each inquiry
// fits into a message and is self-contained.
func (t *Table) Inquire(digests []uint64) []Inquiry {
	var have [Buckets][]uint64
	differs := func(i uint32) bool { return int(i) < len(digests) && t.buckets[i] != digests[i] }
	t.eachHash(func(hash uint64) {
		if i := bucket(hash); differs(i) {
			have[i] = append(have[i], hash)
		}
	})
	var asks []Inquiry
	for i := range uint32(Buckets) {
		if !differs(i) {
			continue
		}
		if len(asks) == 0 || len(asks[len(asks)-1].Have)+len(have[i]) > t.limit()/16 {
			asks = append(asks, Inquiry{})
		}
		ask := &asks[len(asks)-1]
		ask.Buckets, ask.Have = append(ask.Buckets, i), append(ask.Have, have[i]...)
	}
	return asks
}

func (t *Table) eachHash(visit func(hash uint64)) {
	for _, r := range t.records {
		visit(r.Hash())
	}
	for _, r := range t.rows {
		visit(r.Hash())
	}
}

func (t *Table) collect(wanted func(hash uint64) bool) []Facts {
	c := collector{limit: t.limit()}
	for _, r := range t.records {
		if wanted(r.Hash()) {
			c.record(r.Record)
		}
	}
	for _, r := range t.rows {
		if wanted(r.Hash()) {
			c.row(r.Row)
		}
	}
	return c.parts
}

// collector divides facts into parts of a size for one message.
type collector struct {
	parts []Facts
	limit int // of a part, in bytes; 0 = none
	size  int // of the last part, about
}

func (c *collector) facts(f Facts) {
	for _, r := range f.Records {
		c.record(r)
	}
	for _, r := range f.Rows {
		c.row(r)
	}
}

func (c *collector) record(r *memberstate.Record) {
	if r != nil {
		part := c.part(r.Size())
		part.Records = append(part.Records, r)
	}
}

func (c *collector) row(r *reach.Row) {
	if r != nil {
		part := c.part(r.Size())
		part.Rows = append(part.Rows, r)
	}
}

// part returns the part that has room for size bytes.
func (c *collector) part(size int) *Facts {
	if len(c.parts) == 0 || c.limit > 0 && c.size+size > c.limit {
		c.parts, c.size = append(c.parts, Facts{}), 0
	}
	c.size += size
	return &c.parts[len(c.parts)-1]
}

func set[K comparable](keys []K) map[K]bool {
	s := make(map[K]bool, len(keys))
	for _, k := range keys {
		s[k] = true
	}
	return s
}
