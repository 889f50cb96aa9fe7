package remote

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

// reloadEvery bounds how often files are looked at again.
const reloadEvery = time.Second

// maxFile is the limit of a file with certificates or secrets, in bytes.
const maxFile = 1 << 20

// reloader keeps what some files say, and follows them. It has no goroutine and
// no watch of its own: callers that need the value ask for it, and if the last look was
// a while ago the files are read again. They are small and handshakes are rare,
// so reading them whole is cheaper than being clever about time stamps, which
// some file systems and mounted volumes get wrong.
type reloader[T any] struct {
	what  string
	paths []string
	log   *slog.Logger
	parse func(content [][]byte) (T, error)

	mu      sync.Mutex
	value   T
	content [][]byte // that value was made of, or that was found unusable since
	looked  time.Time
	failing string // the error that was logged last; "" = the files are good
}

// newReloader reads the files for the first time, when they must be good.
func newReloader[T any](what string, paths []string, log *slog.Logger, parse func([][]byte) (T, error)) (*reloader[T], error) {
	r := &reloader[T]{what: what, paths: paths, log: log, parse: parse, looked: time.Now()}
	_, err := r.load()
	return r, err
}

// get returns the newest good value. What is wrong since is logged once. Any goroutine.
func (r *reloader[T]) get() T {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Now()
	if now.Sub(r.looked) < reloadEvery {
		return r.value
	}
	r.looked = now
	if changed, err := r.load(); changed {
		r.failing = ""
		r.log.Info("files reloaded", "what", r.what)
	} else if err != nil && r.failing != err.Error() {
		r.failing = err.Error()
		r.log.Error("files cannot be used, the former stay in force", "what", r.what, "reason", err)
	}
	return r.value
}

// load reads the files, and reports whether there is a new value.
func (r *reloader[T]) load() (changed bool, _ error) {
	content, err := r.read()
	if err != nil {
		r.content = nil // so that the next look takes what it finds
		return false, err
	}
	if slices.EqualFunc(content, r.content, bytes.Equal) {
		return false, nil
	}
	r.content = content
	value, err := r.parse(content)
	if err == nil {
		r.value = value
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
		b, err := io.ReadAll(io.LimitReader(f, maxFile+1)) // a device tells no size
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
