package boltfile

import (
	"encoding/binary"
	"math"
)

// The layout of version 2 of bbolt's format, which uses the machine's byte order.
const (
	magic       = 0xED0CDAED
	version     = 2
	minPageSize = 4096 // of any machine
	metaPages   = 2
	headerSize  = 16 // id 8, flags 2, count of elements 2, further pages 4
	elementSize = 16 // branch: offset 4, key size 4, child 8; leaf: flags 4, offset 4, key size 4, value size 4
	bucketSize  = 16 // root page 8, sequence 8; with root 0 the only leaf follows
	metaSize    = 56 // what the checksum of a meta page covers, after the header

	branchPage  = 1
	leafPage    = 2
	metaPage    = 4
	bucketValue = 1 // the flag of a leaf element whose value is a bucket
	noFreelist  = math.MaxUint64
)

var native = binary.NativeEndian

// MaxKeySize is the length of the longest key that the format allows.
const MaxKeySize = 32768

// formatVersion is the highest version of the buckets' layout. What a service stores has a version
// of its own.
const formatVersion = 1

// Only the data bucket is required.
var (
	dataBucket   = []byte("shards")
	formatBucket = []byte("format") // holds formatVersion under its own name
	fileIDBucket = []byte("place")  // holds the ID of the original file under fileIDKey
	fileIDKey    = []byte("file")
)

// snapshotMark is the offset of the byte behind the checksum of a meta page, which bbolt clears and
// never reads. It is set in a backup, which may have been written over the original file.
const snapshotMark = headerSize + metaSize + 8
