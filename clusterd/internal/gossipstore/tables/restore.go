package tables

import (
	"bytes"
	"context"
	"errors"

	"github.com/pando-go/pando/clusterd/store"
)

// CheckCopy returns an error unless a node could start with all tables from a copy.
func CheckCopy(s store.Store) error {
	checkpoint, _, err := load(s)
	if err == nil && checkpoint == nil {
		return errors.New("its node had not got all replicated data yet: take that of another one")
	}
	return err
}

// Restore fills an empty store with all keys of a copy. Check replicated data with [CheckCopy] first.
func Restore(ctx context.Context, into, from store.Store) error {
	const batchBytes = 4 << 20
	var ops []store.Op
	size := 0
	err := from.Range(nil, nil, func(key, value []byte) (err error) {
		ops, size = append(ops, store.Put(bytes.Clone(key), bytes.Clone(value))), size+len(key)+len(value)
		if len(ops) == batchOps || size >= batchBytes {
			ops, size, err = nil, 0, into.Apply(ops, true)
		}
		return errors.Join(err, context.Cause(ctx))
	})
	if err != nil {
		return err
	}
	return into.Apply(ops, true)
}
