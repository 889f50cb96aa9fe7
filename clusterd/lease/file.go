package lease

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"
	"unicode/utf8"

	"github.com/gofrs/flock"

	"github.com/pando-go/pando/remote/wholefile"
)

// File is a [Register] in a file, for tests and for nodes of one host. Processes exclude each other
// by locking Path+".lock", which the system unlocks if one dies. The lock is held only during an
// exchange, so a paused holder keeps the lease only for its TTL. Do not use network file systems,
// whose locks are unreliable. Systems without file locks get [errors.ErrUnsupported].
type File struct {
	Path string // path of the file; its directory must exist
}

// maxFile bounds what is read of a file that somebody else may have written.
const maxFile = 16 << 10

// lockRetryInterval is the delay between attempts to take the file lock.
const lockRetryInterval = 2 * time.Millisecond

// Load implements Register.
func (f *File) Load(ctx context.Context) (r Record, err error) {
	err = f.withLock(ctx, func() error {
		r, err = f.read()
		return err
	})
	return r, err
}

// Swap implements Register. It returns ErrBadRecord if the owner or note is not valid UTF-8,
// because JSON encoding would alter it.
func (f *File) Swap(ctx context.Context, old, next Record) error {
	if !utf8.ValidString(next.Owner) || !utf8.ValidString(next.Note) {
		return fmt.Errorf("%w: File requires the owner and note to be valid UTF-8", ErrBadRecord)
	}
	return f.withLock(ctx, func() error {
		now, err := f.read()
		if err != nil {
			return err
		}
		if now.Sequence != old.Sequence || now.Owner != old.Owner {
			return ErrConflict
		}
		return f.write(next)
	})
}

// withLock runs do while no other process does so for this file.
func (f *File) withLock(ctx context.Context, do func() error) error {
	lock := flock.New(f.Path+".lock", flock.SetFlag(os.O_CREATE|os.O_RDWR))
	defer lock.Close()
	for { // unlike TryLockContext, this tries once even if ctx has ended
		switch locked, err := lock.TryLock(); {
		case err != nil:
			return err
		case locked:
			return do()
		}
		select {
		case <-time.After(lockRetryInterval):
		case <-ctx.Done():
			return fmt.Errorf("lock %s: %w", lock.Path(), context.Cause(ctx))
		}
	}
}

func (f *File) read() (r Record, err error) {
	file, err := os.Open(f.Path)
	if errors.Is(err, os.ErrNotExist) {
		return Record{}, nil
	}
	if err != nil {
		return Record{}, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, maxFile))
	if err != nil {
		return Record{}, err
	}
	if err := json.Unmarshal(text, &r); err != nil {
		return Record{}, fmt.Errorf("%w: %s: %w", ErrBadRecord, f.Path, err)
	}
	return r, nil
}

// write replaces the file as a whole: whoever dies while it writes, process or
// machine, leaves the former record behind.
func (f *File) write(r Record) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return wholefile.Write(f.Path, text, 0o600)
}
