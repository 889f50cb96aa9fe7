package reliable

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"

	"github.com/pando-go/pando/clusterd/wholefile"
)

// FileQueue is a [Queue] in a file, of one producer. What is in it outlives the process and
// a power cut: each message and each confirmation is on the disk before the call returns.
//
//	payments, err := reliable.NewProducer[*shoppb.Payment](sys, "shop", ledger, reliable.Config{
//		Queue: &reliable.FileQueue{Path: "payments"},
//	})
//
// Do not put an older copy of the file back under the same producer id. A consumer that lives
// on would take new messages for the ones that had their numbers, and confirm them unhandled.
type FileQueue struct {
	Path string // the folder must be there; nothing else may use the file

	end     int64 // of what is written
	limit   int64 // beyond it the file is written anew, without what is confirmed
	inDoubt bool  // that has failed, so the file may be the old or the new one
}

// The file has records one after the other, the first of which is a queueState.
const (
	queueState     = iota + 1 // number: confirmed; body: stream and epoch
	queueMessage              // number and body of a message
	queueConfirmed            // number up to which all are confirmed
)

const (
	queueHead  = 4 + 1 + 8 + 4 // checksum of the rest, sort, number, length of the body
	queueSpare = 1 << 20       // bytes that may be of no use any more
)

func appendRecord(b []byte, sort byte, number uint64, body []byte) []byte {
	start := len(b)
	b = append(b, 0, 0, 0, 0, sort)
	b = binary.BigEndian.AppendUint64(b, number)
	b = binary.BigEndian.AppendUint32(b, uint32(len(body)))
	b = append(b, body...)
	binary.BigEndian.PutUint32(b[start:], crc32.ChecksumIEEE(b[start+4:]))
	return b
}

// cutRecord returns the length of the record that b begins with; 0 if there is none.
func cutRecord(b []byte) (sort byte, number uint64, body []byte, size int) {
	if len(b) < queueHead || int64(binary.BigEndian.Uint32(b[13:])) > int64(len(b)-queueHead) { // an int may have 32 bits
		return
	}
	size = queueHead + int(binary.BigEndian.Uint32(b[13:]))
	if binary.BigEndian.Uint32(b) != crc32.ChecksumIEEE(b[4:size]) {
		return 0, 0, nil, 0
	}
	return b[4], binary.BigEndian.Uint64(b[5:]), b[queueHead:size:size], size
}

// Open begins an incarnation. Its error is the disk's, or tells that the file is damaged.
func (q *FileQueue) Open() (State, error) {
	s, err := q.load()
	if err != nil {
		return State{}, err
	}
	if s.Stream == 0 {
		s.Stream = NewStream()
	}
	s.Epoch++
	return s, q.rewrite(s)
}

// Append keeps a message.
func (q *FileQueue) Append(seq uint64, message []byte) error {
	return q.add(appendRecord(nil, queueMessage, seq, message))
}

// Confirm forgets all messages up to seq.
func (q *FileQueue) Confirm(seq uint64) error {
	if err := q.add(appendRecord(nil, queueConfirmed, seq, nil)); err != nil || q.end < q.limit {
		return err
	}
	return q.compact()
}

// compact writes the file anew, without what is confirmed.
func (q *FileQueue) compact() error {
	s, err := q.load()
	if err != nil {
		return err
	}
	return q.rewrite(s)
}

// add writes a record behind the last one. What a former try has left there is of no use.
func (q *FileQueue) add(record []byte) error {
	if q.inDoubt {
		if err := q.compact(); err != nil {
			return err
		}
	}
	f, err := os.OpenFile(q.Path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(record, q.end)
	if err = errors.Join(err, f.Sync(), f.Close()); err == nil {
		q.end += int64(len(record))
	}
	return err
}

func (q *FileQueue) rewrite(s State) error {
	id := binary.BigEndian.AppendUint64(nil, s.Stream)
	data := appendRecord(nil, queueState, s.Confirmed, binary.BigEndian.AppendUint64(id, s.Epoch))
	for i, m := range s.Unconfirmed {
		data = appendRecord(data, queueMessage, s.Confirmed+uint64(i)+1, m)
	}
	err := wholefile.Write(q.Path, data, 0o600)
	if q.inDoubt = err != nil; q.inDoubt {
		return err
	}
	q.end = int64(len(data))
	q.limit = 2*q.end + queueSpare
	return nil
}

// load reads the file; no file is an empty queue.
func (q *FileQueue) load() (State, error) {
	data, err := os.ReadFile(q.Path)
	if errors.Is(err, fs.ErrNotExist) {
		return State{}, nil
	}
	if err != nil {
		return State{}, err
	}
	var all MemoryQueue
	for len(data) > 0 {
		sort, number, body, size := cutRecord(data)
		if size == 0 {
			break
		}
		switch {
		case sort == queueState && len(body) == 16:
			all.state = State{Stream: binary.BigEndian.Uint64(body), Epoch: binary.BigEndian.Uint64(body[8:]), Confirmed: number}
		case sort == queueMessage:
			err = all.Append(number, body)
		case sort == queueConfirmed:
			err = all.Confirm(number)
		default:
			err = fmt.Errorf("a record of sort %d", sort)
		}
		if err != nil {
			return State{}, fmt.Errorf("reliable: %s is damaged: %w", q.Path, err)
		}
		data = data[size:]
	}
	// A record that was not written to its end is the last one: nobody was told of it.
	most := all.state.Confirmed + uint64(len(all.state.Unconfirmed)+len(data))
	for i := range len(data) - queueHead + 1 {
		if binary.BigEndian.Uint64(data[i+5:]) > most {
			continue // no record has that number; checksums from everywhere would take minutes
		}
		if _, _, _, size := cutRecord(data[i:]); size > 0 {
			return State{}, fmt.Errorf("reliable: %s is damaged: a record before its end cannot be read", q.Path)
		}
	}
	if all.state.Stream == 0 {
		return State{}, fmt.Errorf("reliable: %s is damaged, or no queue", q.Path)
	}
	return all.state, nil
}
