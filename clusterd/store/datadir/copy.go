package datadir

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote/wholefile"
)

// digest is a hash of all keys and values of a store.
type digest [sha256.Size]byte

func digestOf(ctx context.Context, s store.Store) (digest, error) {
	return scan(s, func(_, _ []byte) error { return ctx.Err() })
}

// scan calls f for all pairs of a store, and returns their digest.
func scan(s store.Store, f func(key, value []byte) error) (digest, error) {
	h := sha256.New()
	var sizes []byte
	err := s.Range(nil, nil, func(key, value []byte) error {
		sizes = binary.AppendUvarint(binary.AppendUvarint(sizes[:0], uint64(len(key))), uint64(len(value)))
		h.Write(sizes)
		h.Write(key)
		h.Write(value)
		return f(key, value)
	})
	return digest(h.Sum(nil)), err
}

// verify reads the store in dir and compares it with the digest of the original.
func verify(ctx context.Context, dir string, want digest) error {
	s, err := openCopy(dir)
	if err != nil {
		return err
	}
	defer s.Close()
	return compare(ctx, s, dir, want)
}

// compare is like verify, for a store that is open.
func compare(ctx context.Context, s store.Store, dir string, want digest) error {
	got, err := digestOf(ctx, s)
	if err == nil && got != want {
		err = fmt.Errorf("the data in %s differs from the original", dir)
	}
	return err
}

// copyPairs durably copies all keys and values, and returns their digest.
func copyPairs(ctx context.Context, from, to store.Store) (digest, error) {
	const batchSize, pairOverhead = 1 << 20, 72
	var ops []store.Op
	size := 0
	sum, err := scan(from, func(key, value []byte) error {
		pair := slices.Concat(key, value)
		ops = append(ops, store.Put(pair[:len(key)], pair[len(key):]))
		size += len(pair) + pairOverhead
		if size < batchSize {
			return nil
		}
		batch := ops
		ops, size = make([]store.Op, 0, len(batch)), 0
		return cmp.Or(ctx.Err(), to.Apply(batch, false))
	})
	if err != nil {
		return digest{}, err
	}
	return sum, to.Apply(ops, true)
}

// copyTree durably copies the content of a directory into an existing one.
func copyTree(ctx context.Context, from, to string) error {
	entries, err := os.ReadDir(from)
	for i := 0; i < len(entries) && err == nil; i++ {
		e := entries[i]
		source, target := filepath.Join(from, e.Name()), filepath.Join(to, e.Name())
		switch {
		case e.Name() == "lost+found":
		case e.Type().IsRegular():
			err = copyFile(ctx, source, target)
		case e.IsDir():
			if err = os.Mkdir(target, 0o700); err == nil {
				err = copyTree(ctx, source, target)
			}
		default:
			err = fmt.Errorf("cannot copy %s: not a regular file or directory", source)
		}
	}
	return errors.Join(err, wholefile.SyncDir(to))
}

func copyFile(ctx context.Context, from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	info, err := in.Stat()
	if err != nil {
		return err
	}
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, info.Mode().Perm())
	if err != nil {
		return err
	}
	for err == nil {
		if err = ctx.Err(); err == nil {
			_, err = io.CopyN(out, in, 16<<20)
		}
	}
	if err == io.EOF {
		err = out.Sync()
	}
	return errors.Join(err, out.Close())
}

// runSteps runs steps in order, until one fails or ctx is canceled.
func runSteps(ctx context.Context, steps ...func() error) error {
	for _, step := range steps {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}
