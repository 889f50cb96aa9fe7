package boltstore

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"os"
	"slices"

	bolt "go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"
)

// bbolt trusts its pages. With one flipped bit it may skip keys, recurse forever, or panic
// on a goroutine of its own, which ends the process. So the tree is verified before bbolt
// reads it. Its own Tx.Check cannot do that, for the same reasons.

// The layout of bbolt's pages, in the machine's byte order.
const (
	headerSize  = 16 // id 8, flags 2, count of elements 2, further pages 4
	elementSize = 16 // branch: offset 4, key size 4, child 8; leaf: flags 4, offset 4, key size 4, value size 4
	bucketSize  = 16 // root page 8, sequence 8; with root 0 the only leaf follows
	metaSize    = 56 // what the checksum of a meta page covers, after the header
	branchPage  = 1
	leafPage    = 2
	bucketValue = 1    // the flags of a leaf's element
	minPageSize = 4096 // of any machine
)

var native = binary.NativeEndian

// verifyFile returns an error that matches errDamaged unless bbolt can safely open the file.
func verifyFile(path string) error {
	info, err := os.Stat(path)
	if errors.Is(err, os.ErrNotExist) || err == nil && info.Size() == 0 {
		return nil // a new one
	}
	if err != nil {
		return err
	}
	var f file
	options := f.options(0)
	options.ReadOnly = true
	db, err := bolt.Open(path, 0o600, options)
	if errors.Is(err, berrors.ErrInvalid) || errors.Is(err, berrors.ErrChecksum) ||
		err != nil && f.handle != nil && !errors.Is(err, berrors.ErrTimeout) && info.Size() < 2*minPageSize {
		return fmt.Errorf("%w (%w)", errDamaged, err)
	}
	if err != nil {
		return err
	}
	err = catchDamage(func() error { return db.View(func(tx *bolt.Tx) error { return verifyTx(tx, f.handle) }) })
	return errors.Join(err, db.Close())
}

// verifyTx walks over all pages that tx reaches. It panics at damage, as bbolt does: see
// catchDamage.
func verifyTx(tx *bolt.Tx, file *os.File) error {
	info, err := file.Stat()
	if err != nil {
		return err
	}
	if info.Size() < tx.Size() {
		return fmt.Errorf("%w (it has %d bytes of %d)", errDamaged, info.Size(), tx.Size())
	}
	size := tx.DB().Info().PageSize
	t := treeVerifier{file: file, pageSize: size, seen: make([]bool, tx.Size()/int64(size))}
	t.walk(uint64(tx.Cursor().Bucket().Root()), nil, nil, bucketValue)
	if first, _ := tx.Cursor().First(); first != nil && tx.Bucket(dataBucket) == nil {
		return fmt.Errorf("%w (its data bucket is missing, or it belongs to another program)", errDamaged)
	}
	return nil
}

// treeVerifier walks over the pages of a file.
type treeVerifier struct {
	file     io.ReaderAt
	pageSize int
	seen     []bool   // by page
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

// snapshotMark is the byte behind the checksum of a meta page, which bbolt clears and never reads.
// A [Snapshot] sets it: written over the file that it is from, it has the inode of the original.
const snapshotMark = headerSize + metaSize + 8

// mayBeStale reports whether a file is a snapshot, or one of its two meta pages has a wrong
// checksum. bbolt then silently uses the other one, which may be that of the batch before the last.
func mayBeStale(file io.ReaderAt, pageSize int) (bool, error) {
	for page := range 2 {
		var b [snapshotMark + 1]byte
		if _, err := file.ReadAt(b[:], int64(page*pageSize)); err != nil {
			return false, err
		}
		meta, sum := b[headerSize:], fnv.New64a()
		sum.Write(meta[:metaSize])
		if b[snapshotMark] != 0 || sum.Sum64() != native.Uint64(meta[metaSize:]) {
			return true, nil
		}
	}
	return false, nil
}
