package plainjson

import "reflect"

// budget limits the memory that the decoder allocates for pointers, slices and maps. Their size depends on the
// type, so a few bytes of input can demand any amount. The decoder allocates before it has validated the
// document, and if it gives up, encoding/json allocates everything again.
//
// Each method returns false if the budget is exhausted, which leaves the document to encoding/json. Strings and
// the remaining document need no budget, because they are copies of the input.
type budget struct {
	spent, limit int64 // bytes
}

// newBudget returns the budget for a document of n bytes. Ordinary documents need a fraction of it; a long list
// of one-digit integers needs most of it.
func newBudget(n int) budget { return budget{limit: 8<<10 + 32*int64(n)} }

func (b *budget) spend(bytes int64) bool {
	b.spent += bytes
	return b.spent <= b.limit
}

// allocate makes the pointer v point to a new value.
func (b *budget) allocate(v reflect.Value) bool {
	t := v.Type().Elem()
	if !b.spend(int64(t.Size())) {
		return false
	}
	v.Set(reflect.New(t))
	return true
}

// extend appends a zero element to the slice v.
func (b *budget) extend(v reflect.Value) bool {
	n := v.Len()
	if n == v.Cap() && !b.grow(v) {
		return false
	}
	v.SetLen(n + 1)
	return true
}

// grow enlarges a full slice by the same steps as encoding/json. Only the first slices of a document skip the
// smallest steps, which saves a typical message several allocations.
func (b *budget) grow(v reflect.Value) bool {
	const firstCapacity, firstBytes = 4, 1 << 10
	size, more := int64(v.Type().Elem().Size()), 1
	if v.Cap() == 0 && b.spent+firstCapacity*size <= firstBytes {
		more = firstCapacity
	}
	if b.spent+int64(max(2*v.Cap(), more))*size > b.limit {
		return false
	}
	v.Grow(more)
	return b.spend(int64(v.Cap()) * size)
}

// The runtime does not report the size of a map, so these constants estimate it.
const (
	mapHeaderBytes = 48
	mapFirstSlots  = 8   // allocated with the first entry
	mapGrowth      = 5   // slots for each further entry, including those of the tables that it has outgrown
	mapMaxInline   = 128 // a larger element is allocated separately, in bytes
)

// makeMap sets v to an empty map.
func (b *budget) makeMap(v reflect.Value) bool {
	v.Set(reflect.MakeMap(v.Type()))
	return b.spend(mapHeaderBytes)
}

// reserveFirstEntries pays for the first slots of a map, and for its [entrySpace].
func (b *budget) reserveFirstEntries(s *schema) bool {
	return b.spend((mapFirstSlots+1)*s.slotBytes + s.separateBytes)
}

// reserveEntry pays for another entry of a map that has n.
func (b *budget) reserveEntry(s *schema, n int) bool {
	if n < mapFirstSlots {
		return b.spend(s.separateBytes)
	}
	return b.spend(mapGrowth*s.slotBytes + s.separateBytes)
}

// entryBytes returns the size of a slot in a map of type t, and that of an element outside it.
func entryBytes(t reflect.Type) (slot, separate int64) {
	const word = 8 // a pointer, or the padding and the control byte of a slot
	key, elem := int64(t.Key().Size()), int64(t.Elem().Size())
	if elem > mapMaxInline {
		return key + 2*word, elem
	}
	return key + elem + word, 0
}
