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

// Restore fills an empty store from a copy that has passed [CheckCopy].
func Restore(ctx context.Context, into, from store.Store) error {
	var ops []store.Op
	err := from.Range(nil, nil, func(key, value []byte) (err error) {
		if ops = append(ops, store.Put(bytes.Clone(key), bytes.Clone(value))); len(ops) == batchOps {
			ops, err = nil, into.Apply(ops, true)
		}
		return errors.Join(err, context.Cause(ctx))
	})
	if err != nil {
		return err
	}
	return into.Apply(ops, true)
}
