package boltfile

import (
	"bytes"
	"errors"
	"hash/fnv"
	"io"
)

const pageSize = minPageSize

// nodeSize is the size at which a node is written. Nodes of several pages waste less on padding.
const nodeSize = 4 * pageSize

// Scan calls f for each pair in ascending key order, until f returns an error. Every call must
// yield the same pairs. Keys and values must stay valid after f returns.
type Scan func(f func(key, value []byte) error) error

// Size returns the size of the file that holds the pairs.
func Size(scan Scan) (int64, error) {
	b := treeWriter{w: io.Discard, nextPage: metaPages}
	err := b.writeTree(scan)
	return int64(b.nextPage) * pageSize, err
}

// Write writes the file, whose size [Size] has returned, and returns the number of bytes written.
//
// bbolt itself can only build a file on a disk, and a node must be able to send a backup when its
// disk is full. Write needs no disk, and holds one node per tree level in memory. The size must be
// known first, because the file's first pages record it.
func Write(w io.Writer, scan Scan, size int64) (int64, error) {
	b := treeWriter{w: w}
	for range metaPages {
		b.writeMeta(uint64(size / pageSize))
	}
	err := b.writeTree(scan)
	if err == nil && b.written != size {
		err = errors.New("the data changed while it was written")
	}
	return b.written, err
}

// treeWriter writes a B+tree bottom-up: each node follows its children.
type treeWriter struct {
	w        io.Writer
	err      error // the first error of w
	written  int64
	nextPage uint64
	levels   []*node // the unwritten node of each level; levels[0] is a leaf
	buf      []byte
}

type node struct {
	elements []element
	size     int
}

type element struct {
	key, value []byte
	flags      uint32 // only in leaves
	child      uint64 // only in branches
}

func (b *treeWriter) writeMeta(pages uint64) {
	p := b.header(metaPage, 0)
	for _, field := range []uint32{magic, version, pageSize, 0} {
		p = native.AppendUint32(p, field)
	}
	// The root page, its sequence, the free list, the number of pages and the transaction ID.
	for _, field := range []uint64{pages - 1, 0, noFreelist, pages, b.nextPage} {
		p = native.AppendUint64(p, field)
	}
	sum := fnv.New64a()
	sum.Write(p[headerSize:])
	p = native.AppendUint64(p, sum.Sum64())
	b.writePages(append(p, 1)) // snapshotMark
}

// writeTree writes the data bucket, and then the root bucket as the last page.
func (b *treeWriter) writeTree(scan Scan) error {
	b.levels = []*node{{}}
	err := scan(func(key, value []byte) error {
		b.add(0, element{key: key, value: value})
		return b.err
	})
	if err != nil {
		return err
	}
	top := 0
	for ; top < len(b.levels)-1; top++ {
		b.flush(top, len(b.levels[top].elements))
	}
	bucket := make([]byte, bucketSize)
	native.PutUint64(bucket, b.writeNode(top, b.levels[top].elements))
	b.writeNode(0, []element{{key: dataBucket, value: bucket, flags: bucketValue}})
	return b.err
}

// add appends an element to a level. bbolt requires two children in every branch, so a full branch
// leaves two elements for its successor.
func (b *treeWriter) add(level int, e element) {
	if level == len(b.levels) {
		b.levels = append(b.levels, new(node))
	}
	n := b.levels[level]
	n.elements, n.size = append(n.elements, e), n.size+e.size()
	if keep := min(level+1, 2); headerSize+n.size > nodeSize && len(n.elements) >= 2*keep {
		b.flush(level, len(n.elements)-keep)
	}
}

func (e element) size() int { return elementSize + len(e.key) + len(e.value) }

// flush writes the first count elements of a level as a node, and adds that node to its parent.
func (b *treeWriter) flush(level, count int) {
	n := b.levels[level]
	b.add(level+1, element{key: bytes.Clone(n.elements[0].key), child: b.writeNode(level, n.elements[:count])})
	for _, e := range n.elements[:count] {
		n.size -= e.size()
	}
	n.elements = n.elements[count:]
}

func (b *treeWriter) writeNode(level int, elements []element) (page uint64) {
	kind := uint16(branchPage)
	if level == 0 {
		kind = leafPage
	}
	p := b.header(kind, len(elements))
	keyAt := headerSize + len(elements)*elementSize
	for _, e := range elements {
		offset := uint32(keyAt - len(p))
		if kind == leafPage {
			for _, field := range [...]uint32{e.flags, offset, uint32(len(e.key)), uint32(len(e.value))} {
				p = native.AppendUint32(p, field)
			}
		} else {
			p = native.AppendUint32(native.AppendUint32(p, offset), uint32(len(e.key)))
			p = native.AppendUint64(p, e.child)
		}
		keyAt += len(e.key) + len(e.value)
	}
	for _, e := range elements {
		p = append(append(p, e.key...), e.value...)
	}
	page = b.nextPage
	b.writePages(p)
	return page
}

// header starts the next page. writePages fills in the number of overflow pages.
func (b *treeWriter) header(kind uint16, count int) []byte {
	p := native.AppendUint64(b.buf[:0], b.nextPage)
	p = native.AppendUint16(native.AppendUint16(p, kind), uint16(count))
	return native.AppendUint32(p, 0)
}

// writePages pads p to whole pages and writes it.
func (b *treeWriter) writePages(p []byte) {
	pages := (len(p) + pageSize - 1) / pageSize
	native.PutUint32(p[headerSize-4:], uint32(pages-1))
	b.buf = append(p, make([]byte, pages*pageSize-len(p))...)
	b.nextPage += uint64(pages)
	if b.err == nil {
		n, err := b.w.Write(b.buf)
		b.written, b.err = b.written+int64(n), err
	}
}
