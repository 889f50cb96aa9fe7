package boltfile

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"slices"

	bolt "go.etcd.io/bbolt"
)

// bbolt trusts its pages. With one flipped bit it may skip keys, recurse forever, or panic
// on a goroutine of its own, which ends the process. So the tree is verified before bbolt
// reads it. Its own Tx.Check cannot do that, for the same reasons.

// verifyTx walks over all pages that tx reaches, and returns the size of all keys and values. It
// panics at damage, as bbolt does: see [Reader.view].
func verifyTx(tx *bolt.Tx, file *os.File) (int64, error) {
	info, err := file.Stat()
	if err != nil {
		return 0, err
	}
	if info.Size() < tx.Size() {
		return 0, fmt.Errorf("%w (it has %d bytes of %d)", errDamaged, info.Size(), tx.Size())
	}
	size := tx.DB().Info().PageSize
	t := treeVerifier{file: file, pageSize: size, seen: make([]bool, tx.Size()/int64(size))}
	t.walk(uint64(tx.Cursor().Bucket().Root()), nil, nil, bucketValue)
	if first, _ := tx.Cursor().First(); first != nil && tx.Bucket(dataBucket) == nil {
		return 0, fmt.Errorf("%w (its data bucket is missing, or it belongs to another program)", errDamaged)
	}
	return t.dataSize, nil
}

// treeVerifier walks over the pages of a file.
type treeVerifier struct {
	file     io.ReaderAt
	pageSize int
	seen     []bool   // by page
	dataSize int64    // the bytes in the keys and values so far
	freeBufs [][]byte // buffers that no level of the walk uses
}

// walk verifies the subtree at a page. Its keys are from ≤ key < to, and its leaves' elements have flags.
func (t *treeVerifier) walk(id uint64, from, to []byte, flags uint32) {
	var page []byte
	if n := len(t.freeBufs); n > 0 {
		page, t.freeBufs = t.freeBufs[n-1][:0], t.freeBufs[:n-1]
	}
	page = t.readPages(page, id, 1)
	must(native.Uint64(page) == id, id, "has another id")
	page = t.readPages(page, id+1, uint64(native.Uint32(page[12:])))
	t.verifyNode(id, slices.Clip(page), from, to, flags)
	t.freeBufs = append(t.freeBufs, page)
}

// readPages appends n pages to b. A page belongs to one node, so no loop is followed.
func (t *treeVerifier) readPages(b []byte, first, n uint64) []byte {
	pages := uint64(len(t.seen))
	must(2 <= first && first <= pages && n <= pages-first, first, "is out of bounds")
	for id := first; id < first+n; id++ {
		must(!t.seen[id], id, "is used twice")
		t.seen[id] = true
	}
	have, more := len(b), int(n)*t.pageSize
	b = slices.Grow(b, more)[:have+more]
	if _, err := t.file.ReadAt(b[have:], int64(first)*int64(t.pageSize)); err != nil {
		panic(err)
	}
	return b
}

// verifyNode verifies the elements of a page. Their keys and values follow them without a gap,
// which gives away a wrong count, offset or size.
func (t *treeVerifier) verifyNode(id uint64, page, from, to []byte, flags uint32) {
	kind, count := native.Uint16(page[8:]), int(native.Uint16(page[10:]))
	must(kind == leafPage || kind == branchPage && count > 0, id, "is neither leaf nor branch")
	next := headerSize + count*elementSize
	must(count > 0 || len(bytes.Trim(page[next:], "\x00")) == 0, id, "has lost its elements")
	for i := range count {
		at := headerSize + i*elementSize
		element := page[at : at+elementSize]
		key, value, start := pairOf(page, at, kind)
		order := bytes.Compare(key, from)
		must(start == next, id, "has a gap")
		must((order > 0 || order == 0 && i == 0) && (to == nil || bytes.Compare(key, to) < 0), id, "has keys out of order")
		from, next = key, next+len(key)+len(value)
		if kind == branchPage {
			end := to
			if i+1 < count {
				end, _, _ = pairOf(page, at+elementSize, kind)
			}
			t.walk(native.Uint64(element[8:]), key, end, flags)
			continue
		}
		must(native.Uint32(element) == flags, id, "mixes buckets and values")
		if flags == bucketValue {
			t.verifyBucket(id, value)
		} else {
			t.dataSize += int64(len(key) + len(value))
		}
	}
}

func (t *treeVerifier) verifyBucket(id uint64, value []byte) {
	if root := native.Uint64(value); root != 0 {
		t.walk(root, nil, nil, 0)
		return
	}
	t.verifyNode(id, value[bucketSize:], nil, nil, 0)
}

// pairOf returns the key and value of the element at an offset, and where they start.
func pairOf(page []byte, at int, kind uint16) (key, value []byte, start int) {
	fields, valueSize := page[at:], 0
	if kind == leafPage {
		fields, valueSize = page[at+4:], int(native.Uint32(page[at+12:]))
	}
	start = at + int(native.Uint32(fields))
	end := start + int(native.Uint32(fields[4:]))
	return page[start:end], page[end : end+valueSize : end+valueSize], start
}

func must(ok bool, page uint64, fault string) {
	if !ok {
		panic(fmt.Sprintf("page %d %s", page, fault))
	}
}
