package clusterbackup

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"time"
)

// A stream consists of the magic line, a value frame with the [Plan], and the parts that the plan lists.
// A part consists of a value frame with its [Header], data frames and an end frame. Status and error
// frames can appear anywhere. A frame has a checksum, a length, a kind and a payload.
const (
	magic           = "pando cluster backup 1\n"
	frameHeaderSize = 9
	maxPayload      = 16 << 20
)

type frameKind byte

const (
	valueFrame  frameKind = 'v' // JSON, to which fields are only ever added
	dataFrame   frameKind = 'd'
	endFrame    frameKind = 'e'
	statusFrame frameKind = 's' // shows that the sender is alive; the text may be empty
	errorFrame  frameKind = 'x' // a streamError in JSON
)

// Plan describes the contents of a stream.
type Plan struct {
	Cluster string        // the cluster's ID
	Time    time.Time     // when the shards were frozen; the stores are copied afterwards
	Pause   time.Duration // the longest time for which a node held back writes
	Shares  []Part        // the frozen shards of each primary, which come first, in the format of ReadPair
	Stores  []Part        // the snapshots of the registered stores
	Absent  []Absence

	Ring, Replicated bool   // the cluster has such data
	External         string // the database server that stores the cluster's entities, if any
}

// Part identifies a part of a stream.
type Part struct{ Node, Store string }

// Absence describes a member that takes no part in a backup.
type Absence struct {
	Node, Reason string
	NoAgent      bool // the member has responded, and has no registered stores
}

// Engine is the name of the storage engine in headers and manifests. The previous release reads it
// to choose the engine of a restore, and refuses a manifest without it.
const Engine = "pebble"

// Header precedes the data of a part.
type Header struct {
	Size    int64  // approximate for frozen shards
	Engine  string // [Engine], or empty if the data may have a program's own format
	Durable bool   // the store belongs to durable entities and has no data, because the shares replace it
	Failure string // the reason why there is no snapshot and no data
}

var (
	// ErrUnavailable means that a backup could not begin in the cluster's current state.
	ErrUnavailable = errors.New("backup: the cluster is not ready")

	errTruncated = errors.New("the connection ended before the backup was complete")
	errMalformed = errors.New("the backup was damaged in transit")
)

// streamError is the error of another process.
type streamError struct {
	Text        string
	Unavailable bool
}

func (e streamError) Error() string { return e.Text }

// Is matches ErrUnavailable if the original error did.
func (e streamError) Is(target error) bool { return target == ErrUnavailable && e.Unavailable }

// frame is an encoded frame.
type frame []byte

func newFrame(kind frameKind, payload []byte) frame {
	f := make(frame, 4, frameHeaderSize+len(payload))
	f = append(append(binary.BigEndian.AppendUint32(f, uint32(len(payload))), byte(kind)), payload...)
	binary.BigEndian.PutUint32(f, crc32.ChecksumIEEE(f[4:]))
	return f
}

func encodeValue[T any](v T) frame { return newFrame(valueFrame, marshal(v)) }

func encodeError(err error) frame {
	return newFrame(errorFrame, marshal(streamError{err.Error(), errors.Is(err, ErrUnavailable)}))
}

func marshal[T any](v T) []byte {
	b, err := json.Marshal(v)
	if err != nil {
		panic("clusterbackup: " + err.Error()) // all types are this package's own
	}
	return b
}

func (f frame) kind() frameKind { return frameKind(f[frameHeaderSize-1]) }
func (f frame) payload() []byte { return f[frameHeaderSize:] }

// check returns an error if the frame is damaged or carries an error.
func (f frame) check() error {
	var e streamError
	switch {
	case len(f) < frameHeaderSize || binary.BigEndian.Uint32(f) != crc32.ChecksumIEEE(f[4:]):
		return errMalformed
	case f.kind() != errorFrame:
		return nil
	case json.Unmarshal(f.payload(), &e) != nil:
		return errMalformed
	}
	return e
}

// decodeValue decodes a checked frame, or passes on the error of reading it.
func decodeValue[T any](f frame, err error) (v T, _ error) {
	if err == nil && (f.kind() != valueFrame || json.Unmarshal(f.payload(), &v) != nil) {
		err = errMalformed
	}
	return v, err
}

// writePair writes a key and a value, each preceded by its length.
func writePair(w io.Writer, key, value []byte) error {
	head := append(binary.BigEndian.AppendUint32(nil, uint32(len(key))), key...)
	if _, err := w.Write(binary.BigEndian.AppendUint32(head, uint32(len(value)))); err != nil {
		return err
	}
	_, err := w.Write(value)
	return err
}

// ReadPair reads the next key and value of a share. It returns io.EOF after the last.
func ReadPair(r io.Reader) (key, value []byte, err error) {
	if key, err = readField(r); err != nil {
		return nil, nil, err
	}
	value, err = readField(r)
	return key, value, noEOF(err)
}

func readField(r io.Reader) ([]byte, error) {
	var size uint32
	if err := binary.Read(r, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	if size > maxPayload {
		return nil, fmt.Errorf("%w: a record has %d bytes", errMalformed, size)
	}
	field := make([]byte, size)
	_, err := io.ReadFull(r, field)
	return field, noEOF(err)
}

func noEOF(err error) error {
	if err == io.EOF || err == io.ErrUnexpectedEOF {
		return errTruncated
	}
	return err
}
