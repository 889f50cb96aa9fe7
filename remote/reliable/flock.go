//go:build darwin || dragonfly || freebsd || linux || netbsd || openbsd

package reliable

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"syscall"
)

// lockQueue keeps other producers from a [FileQueue] until unlock. It locks a separate file,
// since compaction replaces the queue's. Open cannot take the lock: a [Queue] has no Close.
func lockQueue(queue Queue) (unlock func(), _ error) {
	q, ok := queue.(*FileQueue)
	if !ok || q.Path == "" {
		return func() {}, nil
	}
	f, err := os.OpenFile(q.Path+".lock", os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	// Any other error means that the file system offers no lock. The epoch still fences writers.
	if errors.Is(syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK) {
		f.Close()
		return nil, fmt.Errorf("%s is in use by another producer, in this process or another", q.Path)
	}
	return sync.OnceFunc(func() {
		syscall.Flock(int(f.Fd()), syscall.LOCK_UN) // a child process shares f between fork and exec
		f.Close()
	}), nil
}
