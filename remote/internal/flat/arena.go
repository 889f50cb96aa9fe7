package flat

import (
	"runtime"
	"sync"
	"sync/atomic"
)

// A node that receives a gigabyte a second would have the garbage collector run two
// hundred times a second for the texts alone. So they are put one after the other into
// arenas, which are used again: once nothing refers to any text in an arena, its
// finalizer runs, and hands it back. Nobody has to say when a text is done with.
//
// One text that is kept keeps its arena. So there are at most maxArenas of them, and
// while all are taken each text is allocated by itself. So are short ones, such as the
// names and ids that are kept.
const (
	minText   = 33
	arenaSize = 64 << 10 // bytes, with the head
	maxArenas = 256      // in the process: 16 MiB
	maxText   = arenaSize / 16
)

type arena struct {
	used int
	buf  [arenaSize - 8]byte
}

var arenas struct {
	// free are arenas with room left. What nobody takes out leaves after two
	// collections.
	free      sync.Pool
	count     atomic.Int64
	exhausted atomic.Bool // all are taken; until the next one comes back
}

// Copy returns a copy of v without spare capacity, nil if v is empty. It may be called from any
// goroutine.
func Copy(v []byte) []byte {
	if len(v) == 0 {
		return nil
	}
	for minText <= len(v) && len(v) <= maxText && !arenas.exhausted.Load() {
		a, _ := arenas.free.Get().(*arena)
		if a == nil {
			if a = newArena(); a == nil {
				break
			}
		}
		end := a.used + len(v)
		if end > len(a.buf) {
			continue // full: from now on its texts keep it
		}
		c := a.buf[a.used:end:end]
		copy(c, v)
		a.used = (end + 7) &^ 7
		arenas.free.Put(a)
		return c
	}
	c := make([]byte, len(v)) // with the copy one step, that clears nothing before
	copy(c, v)
	return c
}

// newArena returns an empty arena, or nil if there are as many as may be.
func newArena() *arena {
	if arenas.count.Add(1) > maxArenas {
		arenas.count.Add(-1)
		arenas.exhausted.Store(true)
		return nil
	}
	a := new(arena)
	runtime.SetFinalizer(a, recycle)
	return a
}

// recycle is called when nothing refers to a or to a text in it.
func recycle(a *arena) {
	if a.used == 0 { // it has been free all the time: nobody needs it
		arenas.count.Add(-1)
	} else {
		a.used = 0
		runtime.SetFinalizer(a, recycle)
		arenas.free.Put(a)
	}
	arenas.exhausted.Store(false)
}
