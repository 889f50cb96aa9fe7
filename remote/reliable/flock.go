package reliable

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/gofrs/flock"
)

// lockQueue keeps other producers from a [FileQueue] until unlock. It locks a separate file,
// since compaction replaces the queue's. Open cannot take the lock: a [Queue] has no Close.
func lockQueue(queue Queue) (unlock func(), _ error) {
	q, ok := queue.(*FileQueue)
	if !ok || q.Path == "" {
		return func() {}, nil
	}
	lock := flock.New(q.Path+".lock", flock.SetFlag(os.O_CREATE|os.O_RDWR))
	locked, err := lock.TryLock()
	if failure, ok := errors.AsType[*fs.PathError](err); ok && failure.Op == "open" {
		return nil, err
	}
	// Any other error means that the file system offers no lock. The epoch still fences writers.
	if err == nil && !locked {
		return nil, fmt.Errorf("%s is in use by another producer, in this process or another", q.Path)
	}
	return func() { _ = lock.Unlock() }, nil // it does nothing unless the lock is held
}
