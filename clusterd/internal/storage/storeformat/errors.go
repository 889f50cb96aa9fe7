package storeformat

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/pando-go/pando/clusterd/store"
)

// File is a copy of a store that errors name by its path.
type File struct {
	store.Store
	Path string // as the operator gave it
}

// CopyName returns the path of copies[i] if that is a [File], else its position from 1.
func CopyName(copies []store.Store, i int) string {
	if f, ok := copies[i].(File); ok {
		return f.Path
	}
	return strconv.Itoa(i + 1)
}

// CopyError wraps an error of reading copies[i] with its name, and [ErrDamaged] with advice too.
func CopyError(copies []store.Store, i int, err error) error {
	if errors.Is(err, ErrDamaged) {
		err = fmt.Errorf("%w: restore from the other copies", err)
	}
	return fmt.Errorf("copy %s: %w", CopyName(copies, i), err)
}

var errKeepDirectory = errors.New("keep this directory; start with an empty directory only if pandoctl status shows that the other nodes serve all data without this one, or else restore a backup")

// NodeError wraps an error of reading a node's own store with advice, if it matches [ErrDamaged] and
// does not have the advice yet.
func NodeError(err error) error {
	if errors.Is(err, ErrDamaged) && !errors.Is(err, errKeepDirectory) {
		return fmt.Errorf("%w: %w", err, errKeepDirectory)
	}
	return err
}
