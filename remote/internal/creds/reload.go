package creds

import (
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"
)

// reloadEvery is the minimum interval between two reads of the files.
const reloadEvery = time.Second

// maxFile is the limit of a file with certificates or secrets, in bytes.
const maxFile = 1 << 20

// reloader caches a value that is parsed from files. It has no goroutine: get reads the files again
// if the last check is reloadEvery ago. They are small and handshakes are rare, so it compares
// their contents. Some file systems and mounted volumes get time stamps wrong.
type reloader[T any] struct {
	what  string
	paths []string
	log   *slog.Logger
	parse func(content [][]byte) (T, error)

	mu        sync.Mutex
	value     T
	content   [][]byte // the contents of value, or nil after an error
	checkedAt time.Time
	lastErr   string // the error that was logged last; "" = the files are good
}

// newReloader reads the files for the first time, and fails if they are invalid.
func newReloader[T any](what string, paths []string, log *slog.Logger, parse func([][]byte) (T, error)) (*reloader[T], error) {
	r := &reloader[T]{what: what, paths: paths, log: log, parse: parse, checkedAt: time.Now()}
	_, err := r.load()
	return r, err
}

// get returns the latest valid value, and logs each new error once. It is safe for concurrent use.
func (r *reloader[T]) get() T {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Now()
	if now.Sub(r.checkedAt) < reloadEvery {
		return r.value
	}
	r.checkedAt = now
	if changed, err := r.load(); changed {
		r.lastErr = ""
		r.log.Info("files reloaded", "what", r.what)
	} else if err != nil && r.lastErr != err.Error() {
		r.lastErr = err.Error()
		r.log.Error("cannot reload files; keeping the previous versions", "what", r.what, "reason", err)
	}
	return r.value
}

// load reads the files, and reports whether there is a new value.
func (r *reloader[T]) load() (changed bool, _ error) {
	content, err := r.read()
	if err != nil {
		r.content = nil // the next successful read counts as a change
		return false, err
	}
	if slices.EqualFunc(content, r.content, bytes.Equal) {
		return false, nil
	}
	value, err := r.parse(content)
	if err == nil { // refused files are tried again, because a certificate may become valid
		r.value, r.content = value, content
	} else {
		r.content = nil
	}
	return err == nil, err
}

func (r *reloader[T]) read() ([][]byte, error) {
	var content [][]byte
	for _, path := range r.paths {
		f, err := os.Open(path)
		if err != nil {
			return nil, err
		}
		b, err := io.ReadAll(io.LimitReader(f, maxFile+1)) // Stat cannot be used, since a device reports no size
		f.Close()
		if err != nil {
			return nil, err
		}
		if len(b) > maxFile {
			return nil, fmt.Errorf("%s: longer than the limit of %d bytes", path, maxFile)
		}
		content = append(content, b)
	}
	return content, nil
}
