package reliable

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"sync"

	"github.com/pando-go/pando/remote/wholefile"
)

// FileQueue is a file-backed [Queue] for one producer. It survives a crash or power failure: each
// message and confirmation is on disk before the call returns.
//
//	payments, err := reliable.NewProducer[*shoppb.Payment](sys, "shop", ledger, reliable.Config{
//		Queue: &reliable.FileQueue{Path: "payments"},
//	})
//
// Before you restore an older copy of the file, or truncate it, restart the consumer. A running
// consumer mistakes new messages with reused numbers for duplicates. The producer then logs an
// error and keeps them until the consumer restarts. They are lost if the producer restarts first,
// and one is lost unnoticed if the queue was empty and just one message behind.
//
// A producer locks Path + ".lock" until it stops or its process dies; [NewProducer] and [NewPool]
// fail meanwhile. No lock is taken on a platform or file system without locks, or if you wrap the
// queue or call Open yourself. A second Open then makes the first opener's calls fail, and may lose
// its concurrent writes. An actor that starts a producer must close it in Stopped, or it cannot
// restart.
type FileQueue struct {
	// Path is the name of the queue's file, which must not be used for anything else. Its directory
	// must exist. A missing file is treated as an empty queue.
	Path string

	mu           sync.Mutex // two producers may have been given one Config by mistake
	id           []byte     // stream and epoch, as Open has written them
	last         uint64     // number of the last message
	end          int64      // the offset after the last record
	compactAt    int64      // the size at which the file is compacted
	needsRewrite bool       // a write has failed, so the file must be rewritten before the next
}

// The file has records one after the other, the first of which is a queueState.
const (
	queueState     = iota + 1 // number: confirmed; body: stream and epoch
	queueMessage              // number and body of a message
	queueConfirmed            // number up to which all are confirmed
)

const (
	queueHead  = 4 + 1 + 8 + 4 // checksum of the rest, kind, number, length of the body
	queueSpare = 1 << 20       // bytes of obsolete records that are tolerated
	sector     = 512           // bytes that a disk writes whole or not at all
)

func appendRecord(b []byte, kind byte, number uint64, body []byte) []byte {
	start := len(b)
	b = append(b, 0, 0, 0, 0, kind)
	b = binary.BigEndian.AppendUint64(b, number)
	b = binary.BigEndian.AppendUint32(b, uint32(len(body)))
	b = append(b, body...)
	binary.BigEndian.PutUint32(b[start:], crc32.ChecksumIEEE(b[start+4:]))
	return b
}

// cutRecord parses the first record of b. size is 0 if it is incomplete or damaged.
func cutRecord(b []byte) (kind byte, number uint64, body []byte, size int) {
	if len(b) < queueHead || int64(binary.BigEndian.Uint32(b[13:])) > int64(len(b)-queueHead) { // an int may have 32 bits
		return
	}
	size = queueHead + int(binary.BigEndian.Uint32(b[13:]))
	if binary.BigEndian.Uint32(b) != crc32.ChecksumIEEE(b[4:size]) {
		return 0, 0, nil, 0
	}
	return b[4], binary.BigEndian.Uint64(b[5:]), b[queueHead:size:size], size
}

// Open starts a new epoch and returns the stored state. It needs enough disk space for a copy of
// the unconfirmed messages. If the file is corrupt, the error includes the offset of the
// corruption; truncating the file at that offset discards the remaining records.
//
// A final record that is incomplete or contains a zeroed sector is dropped, because a crash can
// leave such a record. Other corruption can look the same; see [State.Dropped].
func (q *FileQueue) Open() (State, error) {
	if q.Path == "" {
		return State{}, errors.New("reliable: FileQueue.Path is empty")
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	all, err := q.load()
	if err != nil {
		return State{}, err
	}
	s := all.state
	s.Epoch++
	q.id, q.last = s.id(), s.last()
	return s, q.rewrite(s)
}

// Append stores a message. It fails on I/O errors, or if another producer uses the file.
func (q *FileQueue) Append(seq uint64, message []byte) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if seq != q.last+1 {
		return fmt.Errorf("reliable: %s: appended message %d, want %d; check that two producers do not share the queue", q.Path, seq, q.last+1)
	}
	if q.needsRewrite {
		if err := q.compact(0); err != nil {
			return err
		}
	}
	if err := q.writeRecord(appendRecord(nil, queueMessage, seq, message)); err != nil {
		return err
	}
	q.last = seq
	return nil
}

// Confirm discards all messages up to and including seq.
func (q *FileQueue) Confirm(seq uint64) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if seq == q.last {
		q.compactAt = queueSpare // nothing is left to copy
	}
	if !q.needsRewrite && q.writeRecord(appendRecord(nil, queueConfirmed, seq, nil)) == nil && q.end < q.compactAt {
		return nil
	}
	return q.compact(seq) // also after a failure: only this frees room on a full disk
}

// compact rewrites the file without its confirmed messages, and without those up to seq.
func (q *FileQueue) compact(seq uint64) error {
	all, err := q.load()
	if err != nil {
		return err
	}
	s := &all.state
	if !bytes.Equal(s.id(), q.id) || s.last() < q.last || s.Confirmed > q.last {
		return q.errChanged()
	}
	s.Unconfirmed = s.Unconfirmed[:q.last-s.Confirmed] // drop the message of a failed Append
	if err := all.Confirm(seq); err != nil {
		return err
	}
	return q.rewrite(*s)
}

// writeRecord writes a record behind the last one.
func (q *FileQueue) writeRecord(record []byte) error {
	f, err := os.OpenFile(q.Path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer f.Close() // Sync has already reported any write error
	if err := q.checkUnchanged(f); err != nil {
		return err
	}
	_, err = f.WriteAt(record, q.end)
	if err = errors.Join(err, f.Sync()); err != nil {
		// Remove the partial record. Its remains after a later, shorter record would look like corruption.
		q.needsRewrite = errors.Join(f.Truncate(q.end), f.Sync()) != nil
		return err
	}
	q.end += int64(len(record))
	return nil
}

// checkUnchanged fences by the epoch, for the cases that lockQueue does not cover.
func (q *FileQueue) checkUnchanged(f *os.File) error {
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if info.Size() == q.end {
		id := make([]byte, len(q.id))
		if _, err := f.ReadAt(id, queueHead); err != nil || bytes.Equal(id, q.id) {
			return err
		}
	}
	return q.errChanged()
}

func (q *FileQueue) errChanged() error {
	return fmt.Errorf("reliable: %s was opened by another producer, or changed, while in use", q.Path)
}

// id is the body of a queueState.
func (s State) id() []byte {
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, s.Stream), s.Epoch)
}

func (q *FileQueue) rewrite(s State) error {
	data := appendRecord(nil, queueState, s.Confirmed, s.id())
	for i, m := range s.Unconfirmed {
		data = appendRecord(data, queueMessage, s.Confirmed+uint64(i)+1, m)
	}
	err := wholefile.Write(q.Path, data, 0o600)
	q.needsRewrite = err != nil
	if q.needsRewrite {
		return err
	}
	q.end = int64(len(data))
	q.compactAt = 2*q.end + queueSpare
	return nil
}

// load reads the file; no file is an empty queue.
func (q *FileQueue) load() (*memoryQueue, error) {
	data, err := os.ReadFile(q.Path)
	if errors.Is(err, fs.ErrNotExist) {
		return &memoryQueue{state: State{Stream: NewStream()}}, nil
	}
	if err != nil {
		return nil, err
	}
	all, at := new(memoryQueue), 0
	for {
		kind, number, body, size := cutRecord(data[at:])
		if size == 0 {
			break
		}
		switch {
		case kind == queueState && len(body) == 16:
			all.state = State{Stream: binary.BigEndian.Uint64(body), Epoch: binary.BigEndian.Uint64(body[8:]), Confirmed: number}
		case kind == queueMessage:
			err = all.Append(number, body)
		case kind == queueConfirmed:
			err = all.Confirm(number)
		default:
			err = fmt.Errorf("unexpected record type %d", kind)
		}
		if err != nil {
			return nil, fmt.Errorf("reliable: %s is damaged at byte %d: %w", q.Path, at, err)
		}
		at += size
	}
	if all.state.Stream == 0 {
		return nil, fmt.Errorf("reliable: %s is damaged or is not a queue file", q.Path)
	}
	// A torn write is the last one, and lacks its end or whole sectors. It was never acknowledged, so it
	// can be dropped.
	rest := data[at:]
	if hasFullLength(rest) && !hasZeroSector(rest, at) || hasRecord(rest, all.state.last()) {
		return nil, fmt.Errorf("reliable: %s is damaged at byte %d, after message %d", q.Path, at, all.state.last())
	}
	all.state.Dropped = len(rest)
	return all, nil
}

// hasFullLength reports whether the unreadable record that b begins with was written to its end.
// A confirmation does not count: without it messages are only repeated.
func hasFullLength(b []byte) bool {
	if len(b) <= queueHead {
		return false
	}
	body := b[queueHead:]
	if int64(binary.BigEndian.Uint32(b[13:])) <= int64(len(body)) {
		return true
	}
	// If only the length is damaged, the checksum fits the bytes that are there.
	return bytes.HasPrefix(appendRecord(nil, b[4], binary.BigEndian.Uint64(b[5:]), body), b[:4])
}

// hasZeroSector reports whether b, at this offset of the file, has only zeros in some sector. A sector that
// was not written because of a power failure reads as zeros. etcd's WAL uses the same rule.
func hasZeroSector(b []byte, at int) bool {
	for len(b) > 0 {
		n := min(len(b), sector-at%sector)
		if bytes.Count(b[:n], []byte{0}) == n {
			return true
		}
		b, at = b[n:], at+n
	}
	return false
}

// hasRecord reports whether a record can be read anywhere in b, which follows message last.
func hasRecord(b []byte, last uint64) bool {
	for i := range len(b) - queueHead + 1 {
		if binary.BigEndian.Uint64(b[i+5:]) > last+uint64(len(b)) {
			continue // an impossible number; computing a checksum at every offset would take minutes
		}
		if _, _, _, size := cutRecord(b[i:]); size > 0 {
			return true
		}
	}
	return false
}
