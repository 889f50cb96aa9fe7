package backup

import (
	"cmp"
	"context"
	"io"
	"os"
)

// createFile creates a new file, fills it and syncs it.
func createFile(path string, fill func(io.Writer) error) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if err = fill(f); err == nil {
		err = f.Sync()
	}
	return cmp.Or(err, f.Close())
}

// readFile copies a file to w, and returns its size.
func readFile(ctx context.Context, w io.Writer, path string, progress func(done, all int64)) (done int64, err error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer f.Close()
	info, err := f.Stat()
	for err == nil {
		progress(done, info.Size())
		n, failure := io.CopyN(w, f, 8<<20)
		done, err = done+n, cmp.Or(ctx.Err(), failure)
	}
	if err == io.EOF {
		err = nil
	}
	return done, err
}
