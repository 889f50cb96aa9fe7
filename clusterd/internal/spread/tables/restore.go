package tables

import (
	"bytes"
	"context"
	"errors"

	"github.com/pando-go/pando/clusterd/sharding/store"
)

// IsStore reports whether tables of any release were kept in a store.
func IsStore(s store.Store) (is bool) {
	_ = s.Range(formatKey, []byte("f\x00"), func(_, value []byte) error { // who goes on to read it gets the error
		is = bytes.HasPrefix(value, []byte("pando tables "))
		return nil
	})
	return is
}

// Restore fills an empty store from a copy, if a node could start with all tables from that.
func Restore(ctx context.Context, into, from store.Store) error {
	if memory, _, err := load(from); err != nil {
		return err
	} else if memory == nil {
		return errors.New("the copy is of a node that had not got all replicated data yet: take that of another one")
	}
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
