package datadir

import (
	"log/slog"
	"time"

	"github.com/pando-go/pando/clusterd/store"
)

const progressInterval = 3 * time.Second

// progressStore logs how far a read of the whole store has come.
type progressStore struct {
	store.Store
	log  *slog.Logger
	size int64 // an estimate of the bytes in all keys and values
}

// Range implements store.Store.
func (s progressStore) Range(from, to []byte, f func(key, value []byte) error) error {
	const checkEvery = 256 << 10 // bytes between two readings of the clock
	var done, checked int64
	logged := time.Now()
	return s.Store.Range(from, to, func(key, value []byte) error {
		if done += int64(len(key) + len(value)); done-checked >= checkEvery {
			if checked = done; time.Since(logged) >= progressInterval {
				logged = time.Now()
				s.log.Info("store conversion in progress", "percent", 100*done/max(s.size, done))
			}
		}
		return f(key, value)
	})
}
