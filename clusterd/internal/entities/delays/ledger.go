package delays

import (
	"sync"
	"sync/atomic"
	"time"
)

// maxDelays bounds a ledger. A full one keeps the work that was delayed first.
const maxDelays = 1 << 17

// Ledger holds the delayed work of a shard. The zero value is empty. It is safe for concurrent use.
type Ledger struct {
	// used spares a healthy shard the lock.
	used atomic.Bool

	mu     sync.Mutex
	delays map[Key]*Delay
}

// Fail records a failed attempt that has ended at now.
func (l *Ledger) Fail(key Key, f Failure, now time.Time) {
	l.update(key, now, func(d *Delay) { d.Fail(f, now) })
}

// Wait records what work waits for.
func (l *Ledger) Wait(key Key, w Wait, now time.Time) {
	l.update(key, now, func(d *Delay) { d.Wait(w, now) })
}

func (l *Ledger) update(key Key, now time.Time, change func(*Delay)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.delays == nil {
		l.delays = map[Key]*Delay{}
		l.used.Store(true)
	}
	d := l.delays[key]
	if d == nil && len(l.delays) == maxDelays {
		return
	}
	if d == nil || reached(d.expiry, now) {
		d = &Delay{Key: key}
		l.delays[key] = d
	}
	change(d)
}

// Empty reports whether nothing is recorded. It takes no lock.
func (l *Ledger) Empty() bool { return !l.used.Load() }

// Has reports whether work is recorded.
func (l *Ledger) Has(key Key) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.delays[key] != nil
}

// Forget removes work that has finished or advanced.
func (l *Ledger) Forget(key Key) {
	if l.Empty() {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.remove(key)
}

func (l *Ledger) remove(key Key) {
	delete(l.delays, key)
	if len(l.delays) == 0 {
		l.delays = nil // a map never shrinks
		l.used.Store(false)
	}
}

// Visit calls f for all delayed work, in no particular order. f must not use the ledger or keep the pointer.
func (l *Ledger) Visit(now time.Time, f func(*Delay)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for key, d := range l.delays { // order: up to the caller
		if reached(d.expiry, now) {
			l.remove(key)
		} else {
			f(d)
		}
	}
}
