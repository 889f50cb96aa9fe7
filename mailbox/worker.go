package mailbox

import (
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxRunNextStreak is how many runs in a row may be taken from runNext before one from the
	// queue.
	maxRunNextStreak = 3
	// maxWakeBackoff bounds the wake-ups that are skipped in a row.
	maxWakeBackoff = 4096
	// A worker reads the clock every turnsPerSample turns. If they took more than longTurn on
	// average, a wake-up is worth its cost.
	turnsPerSample = 16
	longTurn       = 5 * time.Microsecond
)

// worker is one goroutine of a pool and its run queue.
//
// A run that is scheduled at a busy worker goes to runNext, as in Go's scheduler. Most likely
// that worker scheduled it, and has its data in cache. If no other run is queued, waking another
// worker seldom helps, since the owner takes the run first. So each wake-up that finds nothing
// doubles the number of wake-ups to skip, and one that finds work resets it. None is skipped
// while turns are long. The monitor covers a single long turn and an owner that blocks: then a
// run may wait for a millisecond though a worker is free.
type worker struct {
	pool        *Pool
	id          uint16 // starts at 1; 0 for a spare, which has no queued runs
	wake        chan struct{}
	wokenFor    *worker  // the worker whose queue caused the wake-up; set by the waker
	goid        uint64   // the id of its goroutine, or 0 until first needed
	victimTurns []uint64 // turns of each worker at the last attempt to steal from it

	mu          sync.Mutex
	runNext     runner // taken before queue
	queue       runQueue
	busy        bool      // in a turn, after which it checks its own queue first
	streak      int       // how often runNext was taken in a row
	turns       uint64    // counts calls of pop, from 1
	wakeBackoff int       // how many wake-ups to skip after the last useless one
	wakesToSkip int       // how many of those remain
	sampledAt   time.Time // when the worker last read the clock
	longTurns   bool      // the turns of the last sample were long
	blocked     bool      // counted in Pool.blocked; changed under Pool.mu too
	closed      bool      // takes no more runs, and has none

	lastLoad int32 // the value last stored in load

	load atomic.Int32 // twice the length of queue, plus 1 if busy

	// Guarded by Pool.mu.
	alive          bool // has a goroutine
	retired        bool // a spare that is not needed any more
	turnsWhenArmed uint64

	_ [40]byte // pads to whole cache lines, or locking mu would slow down the next worker
}

func newWorker(p *Pool, id uint16) *worker {
	return &worker{pool: p, id: id, wake: make(chan struct{}, 1), turns: 1}
}

// markAlive readies a worker for its goroutine.
func (w *worker) markAlive() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.alive, w.turnsWhenArmed = true, w.turns
}

// goroutine returns the id of the calling goroutine. If w is not nil, the caller must be w, which caches
// the id.
func (w *worker) goroutine() uint64 {
	if w == nil {
		return goroutineID()
	}
	if w.goid == 0 {
		w.goid = goroutineID()
	}
	return w.goid
}

// push queues a run, and reports whether a worker should be woken for it.
func (w *worker) push(r runner, requeued bool) (wake bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closed {
		return false
	}
	alone := w.runNext == nil && w.queue.n == 0
	if w.busy && !requeued {
		w.runNext, r = r, w.runNext
	}
	if r != nil {
		w.queue.push(r)
	}
	w.publishLoad()
	if w.busy && alone && w.wakesToSkip > 0 && !w.longTurns {
		w.wakesToSkip--
		return false
	}
	return true
}

// publishLoad updates load only if it has changed. An atomic store costs as much as a lock, and
// the load of a worker that handles one run after another stays the same.
func (w *worker) publishLoad() {
	load := 2 * int32(w.queue.n)
	if w.busy {
		load++
	}
	if load != w.lastLoad {
		w.lastLoad = load
		w.load.Store(load)
	}
}

// pop takes the worker's next run, nil if it has none. blocked means that the monitor has marked
// the worker as blocked.
func (w *worker) pop() (r runner, blocked bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.turns++
	if w.turns%turnsPerSample == 0 {
		w.sampleTurns(time.Now())
	}
	switch {
	case w.runNext != nil && (w.streak < maxRunNextStreak || w.queue.n == 0):
		r, w.runNext = w.runNext, nil
		w.streak++
	case w.queue.n > 0:
		r = w.queue.pop()
		w.streak = 0
	}
	w.busy = r != nil
	w.publishLoad()
	return r, w.blocked
}

// sampleTurns updates longTurns from the time since the last sample.
func (w *worker) sampleTurns(now time.Time) {
	w.longTurns = now.Sub(w.sampledAt) > turnsPerSample*longTurn
	w.sampledAt = now
}

// stealHalf moves half of w's queue into to, as far as there is room. It takes runNext only if w
// is still in the turn that the previous attempt stored in mark.
func (w *worker) stealHalf(to []runner, mark *uint64) (n int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for half := (w.queue.n + 1) / 2; n < min(half, len(to)); n++ {
		to[n] = w.queue.pop()
	}
	if n == 0 && w.runNext != nil && *mark == w.turns {
		to[0], w.runNext = w.runNext, nil
		n = 1
	}
	*mark = w.turns
	w.publishLoad()
	return n
}

// acceptStolen returns the first stolen run and queues the others.
func (w *worker) acceptStolen(got []runner) runner {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, r := range got[1:] {
		if !w.closed {
			w.queue.push(r)
		}
	}
	w.busy = true
	w.publishLoad()
	return got[0]
}

// recordWakeUp adjusts the back-off after a wake-up that w's queue caused. It reports whether a
// run is still in runNext, since no other worker is woken for that one.
func (w *worker) recordWakeUp(useful bool) (left bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if useful {
		w.wakeBackoff = 0
	} else {
		w.wakeBackoff = min(max(1, 2*w.wakeBackoff), maxWakeBackoff)
	}
	w.wakesToSkip = w.wakeBackoff
	return w.runNext != nil
}

// releaseQueue lets other workers steal all that is or will be queued at w.
func (w *worker) releaseQueue() {
	if w.runNext != nil {
		w.queue.push(w.runNext)
		w.runNext = nil
	}
	w.busy = false
	w.wakeBackoff, w.wakesToSkip = 0, 0
	w.publishLoad()
}

func (w *worker) hasQueued() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.runNext != nil || w.queue.n > 0
}

// oversized reports whether the queue should be trimmed.
func (w *worker) oversized() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.queue.oversized()
}

// close drops the queued runs and refuses new ones.
func (w *worker) close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.runNext, w.queue, w.closed = nil, runQueue{}, true
	w.publishLoad()
}
