package ring

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/cespare/xxhash/v2"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
	"github.com/pando-go/pando/clusterd/store"
)

// This file says where things stand in a store:
//
//	m format             1, 2, or "restoring" until Backup.Restore has ended
//	m name               the store's, drawn when it was empty
//	m identity           the ring's
//	s RANGE              state of a range
//	e POSITION              an entry; those of a range are together
//
// The last two and the identity end with a checksum of key and value.
//
// Format 2 added wide rows, drop markers and the write times of merged values, and includes all of
// format 1. A store of format 1 gets format 2 before its first write. A node that never joins a cluster
// therefore leaves its store as it was.
var (
	keyFormat   = []byte("mformat")
	keyName     = []byte(storeformat.Ring)
	keyIdentity = []byte("midentity")
)

const (
	tagState  = 's'
	tagEntry  = 'e'
	oldFormat = "1"
	format    = "2"
	restoring = "restoring"
)

func newStoreName() string { return fmt.Sprintf("%016x", rand.Uint64()) }

// openStore returns the name of a store, which an empty one is given now.
func openStore(s store.Store) (name string, err error) {
	if name, err = nameOf(s); err != nil {
		return "", err
	}
	if c, ok := s.(store.Copied); ok && c.Copied() {
		return "", ErrCopiedStore
	}
	if name != "" {
		return name, nil
	}
	if err := loadStore(s, func(replica.Record) error { return nil }); err != nil {
		return "", err // before the first write, which would ruin a store with other data
	}
	name = newStoreName()
	return name, s.Apply([]store.Op{store.Put(keyFormat, []byte(format)), store.Put(keyName, []byte(name))}, true)
}

// nameOf returns the name of a store, "" if no ring has used it, and whether this release can use it.
func nameOf(s store.Store) (name string, err error) {
	if err := recoverDamage(func() error { return storeformat.Ring.Check(s) }); err != nil {
		return "", err
	}
	has := format
	err = readStore(s, []byte("m"), []byte("n"), func(key, value []byte) error {
		switch string(key) {
		case string(keyName):
			name = string(value)
		case string(keyFormat):
			has = string(value)
		}
		return nil
	})
	switch {
	case err != nil || has == format || has == oldFormat:
		return name, err
	case has == restoring:
		return name, errors.New("ring: a restore into this store did not finish: delete the store and restore again")
	}
	return name, fmt.Errorf("ring: the store has format %.10q, which this release does not support", has)
}

// hasOldFormat reports whether a store has yet to get the current format.
func hasOldFormat(s store.Store) (has bool, err error) {
	err = readStore(s, keyFormat, slices.Concat(keyFormat, []byte{0}), func(_, value []byte) error {
		has = string(value) == oldFormat
		return nil
	})
	return has, err
}

// loadStore calls f with all else that is in a store.
func loadStore(s store.Store, f func(replica.Record) error) error {
	return readStore(s, nil, nil, func(key, value []byte) error {
		switch {
		case string(key) == string(keyFormat), string(key) == string(keyName):
			return nil
		case len(key) > 3 && key[0] == tagEntry:
			for _, rec := range entriesOf(key, value) {
				if err := f(rec); err != nil {
					return err
				}
			}
			return nil
		}
		rec, err := recordOf(key, value)
		if err != nil {
			return err
		}
		return f(rec)
	})
}

func readStore(s store.Store, from, to []byte, f func(key, value []byte) error) error {
	return recoverDamage(func() error { return s.Range(from, to, f) })
}

// recoverDamage turns a panic into an error: bbolt, which reads backup files, panics if corruption has
// broken its key order.
func recoverDamage(read func() error) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("ring: the store is %w: %v", storeformat.ErrDamaged, p)
		}
	}()
	return read()
}

// recordOf returns the identity or the state of a range. Others do not have it, so a damaged
// one is not replaced.
func recordOf(key, value []byte) (rec replica.Record, err error) {
	value, intact := unseal(key, value)
	switch {
	case string(key) == string(keyIdentity):
		rec.Identity = &ringpb.Identity{}
		err = proto.Unmarshal(value, rec.Identity)
	case len(key) == 3 && key[0] == tagState:
		rec.Range, rec.State = int(binary.BigEndian.Uint16(key[1:])), &ringpb.State{}
		err = proto.Unmarshal(value, rec.State)
	default:
		return rec, fmt.Errorf("ring: the store has a key %.20q that does not belong to the ring: give it a directory of its own", key)
	}
	if err != nil || !intact {
		err = fmt.Errorf("ring: record %.20q is %w", key, storeformat.ErrDamaged)
	}
	return rec, err
}

// entriesOf decodes an entry. For a corrupt one it returns empty records for the position where it was
// found and the position where it belongs, since the key may be the corrupt part.
func entriesOf(key, value []byte) []replica.Record {
	value, intact := unseal(key, value)
	e, pos := &ringpb.Entry{}, string(key[1:])
	err := proto.Unmarshal(value, e)
	if intact && err == nil {
		return []replica.Record{{Position: pos, Entry: e}}
	}
	found := []replica.Record{{Position: pos}}
	if home := replica.PositionOf(e); err == nil && home != pos {
		found = append(found, replica.Record{Position: home})
	}
	return found
}

func checksum(key, value []byte) uint64 {
	return xxhash.Sum64(key)*31 + xxhash.Sum64(value)
}

func unseal(key, sealed []byte) (value []byte, intact bool) {
	n := len(sealed) - 8
	if n < 0 {
		return nil, false
	}
	return sealed[:n], binary.BigEndian.Uint64(sealed[n:]) == checksum(key, sealed[:n])
}

// opsOf returns what to write for records.
func opsOf(records []replica.Record) (ops []store.Op, err error) {
	ops = make([]store.Op, 0, len(records))
	put := func(key []byte, m proto.Message) {
		b, e := proto.MarshalOptions{}.MarshalAppend(make([]byte, 0, proto.Size(m)+8), m)
		if e != nil {
			err = e
		}
		ops = append(ops, store.Put(key, binary.BigEndian.AppendUint64(b, checksum(key, b))))
	}
	for _, rec := range records {
		switch {
		case rec.Identity != nil:
			put(keyIdentity, rec.Identity)
		case rec.Position != "" && rec.Entry == nil:
			ops = append(ops, store.Delete(entryKey(rec.Position)))
		case rec.Position != "":
			put(entryKey(rec.Position), rec.Entry)
		default:
			put(binary.BigEndian.AppendUint16([]byte{tagState}, uint16(rec.Range)), rec.State)
		}
	}
	return ops, err
}

func entryKey(pos string) []byte { return append([]byte{tagEntry}, pos...) }
