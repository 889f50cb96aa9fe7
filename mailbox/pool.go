package mailbox

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// defaultThroughput equals protoactor's default.
	defaultThroughput = 300
	// blockedAfter is how long a worker may be busy with one turn, while others
	// wait, before it counts as blocked.
	blockedAfter = time.Millisecond
	// maxSpares bounds the goroutines that stand in for blocked workers.
	maxSpares = 10000
	// maxWorkers keeps worker ids within Box.lastWorker.
	maxWorkers = 1 << 15
)

// Pool is a dispatcher: a fixed set of workers, each with a run queue of its own. A mailbox is
// queued at the worker that ran it last; a worker whose queue is empty steals from the others.
// One pool serves a whole system. Its methods may be called from any goroutine.
//
// A worker that stays in one turn while others wait counts as blocked; a spare worker takes its
// place until it returns. As long as all workers block, the number of spares started doubles at
// each check, up to 10,000 at a time.
type Pool struct {
	wiring     *wiring // shared by unbounded FIFO mailboxes; allocated apart from often written fields
	throughput int
	workers    []*worker // fixed; without the spares

	// Scheduling reads these fields without the lock.
	searching atomic.Int32  // workers that look for runs, or were woken to do so
	canWake   atomic.Bool   // a worker is parked, or may be started
	armed     atomic.Bool   // the monitor's timer is set
	lastWoken atomic.Uint32 // index of the worker that gets the runs without a lastWorker

	mu          sync.Mutex
	spares      map[*worker]struct{}
	parked      []*worker // last in first out
	alive       int       // number of worker goroutines, including spares
	blocked     int       // number of workers that count as blocked
	extraSpares int       // additional spares allowed while no worker makes progress

	timer    *time.Timer // runs the monitor
	armedAt  time.Time   // when timer was set
	overload overload

	closing bool          // workers exit once all queues are empty
	closed  bool          // newly scheduled runs are dropped
	done    chan struct{} // closed when the last worker exits
}

// NewPool makes a pool of workers. Each handles up to throughput messages of a mailbox before the
// next mailbox gets its turn. Zero or less means the default: GOMAXPROCS workers, 300 messages.
// Workers start when there is work for them.
func NewPool(workers, throughput int) *Pool {
	if workers <= 0 {
		workers = runtime.GOMAXPROCS(0)
	}
	if throughput <= 0 {
		throughput = defaultThroughput
	}
	p := &Pool{throughput: throughput, done: make(chan struct{}), spares: map[*worker]struct{}{}}
	p.wiring = &wiring{scheduler: p, chunks: new(chunkPool)}
	for i := range min(workers, maxWorkers) {
		p.workers = append(p.workers, newWorker(p, uint16(i+1)))
	}
	p.canWake.Store(true)
	return p
}

// Throughput returns the number of messages a mailbox handles before others get a turn.
func (p *Pool) Throughput() int { return p.throughput }

// Schedule queues fn to be run once by a worker. It never blocks. After Close it drops fn, so later
// messages stay in their mailboxes.
func (p *Pool) Schedule(fn func()) { p.schedule(runFunc(fn), 0, false) }

// schedule queues r at the worker that ran it last, and wakes a worker if needed.
func (p *Pool) schedule(r runner, lastWorker uint16, requeued bool) {
	if lastWorker == 0 {
		lastWorker = uint16(p.lastWoken.Load()) + 1
	}
	w := p.workers[lastWorker-1]
	if w.push(r, requeued) {
		p.wakeWorker(w)
	} else {
		p.armMonitor()
	}
}

// wakeWorker makes sure that a run queued at target is picked up: by a searching worker, by a
// parked or new one, or through the monitor. One wake-up at a time is enough, since a worker that
// finds a run wakes the next if there are more.
func (p *Pool) wakeWorker(target *worker) {
	if p.searching.Load() > 0 {
		p.armMonitor() // the searching worker may leave a busy worker's runNext alone
		return
	}
	if !p.canWake.Load() && p.armed.Load() {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wakeWorkerLocked(target)
}

func (p *Pool) wakeWorkerLocked(target *worker) {
	if p.closed || !p.searching.CompareAndSwap(0, 1) {
		p.armMonitorLocked() // as in wakeWorker
		return
	}
	w := p.unpark()
	if w == nil {
		w = p.startWorker()
	}
	if w == nil {
		p.searching.Add(-1)
		p.armMonitorLocked()
		return
	}
	w.wokenFor = target
	if w.id != 0 {
		p.lastWoken.Store(uint32(w.id) - 1)
	}
	w.wake <- struct{}{}
}

// unpark takes the worker that parked last, nil if there is none.
func (p *Pool) unpark() *worker {
	last := len(p.parked) - 1
	if last < 0 {
		return nil
	}
	w := p.parked[last]
	p.parked = p.parked[:last]
	p.updateCanWake()
	return w
}

// startWorker starts the goroutine of a worker that has none, or else of a new spare. It returns
// nil if no more may start. The goroutine waits to be woken.
func (p *Pool) startWorker() *worker {
	if !p.mayStart() {
		return nil
	}
	w := p.unstartedWorker()
	if w == nil {
		w = newWorker(p, 0)
		p.spares[w] = struct{}{}
	}
	w.markAlive()
	p.alive++
	p.updateCanWake()
	go p.runWorker(w)
	return w
}

func (p *Pool) mayStart() bool {
	return p.alive-p.blocked < len(p.workers)+p.extraSpares && p.alive < len(p.workers)+maxSpares
}

func (p *Pool) updateCanWake() { p.canWake.Store(len(p.parked) > 0 || p.mayStart()) }

// unstartedWorker finds a worker without a goroutine.
func (p *Pool) unstartedWorker() *worker {
	for _, w := range p.workers {
		if !w.alive {
			return w
		}
	}
	return nil
}

// Close lets the workers finish all scheduled work, including work that it schedules, and waits for
// them to exit. It may be called more than once, but not from an actor.
func (p *Pool) Close() { _ = p.Shutdown(context.Background()) }

// Shutdown is like Close, but drops all queued work and returns ctx's error if ctx is done first.
// Workers blocked in an actor exit when it returns.
func (p *Pool) Shutdown(ctx context.Context) error {
	p.beginClose()
	select {
	case <-p.done:
		return nil
	default:
	}
	select {
	case <-p.done:
		return nil
	case <-ctx.Done():
		p.forceClose()
		return ctx.Err()
	}
}

func (p *Pool) beginClose() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closing {
		return
	}
	p.closing = true
	for w := p.unpark(); w != nil; w = p.unpark() {
		p.searching.Add(1)
		w.wake <- struct{}{}
	}
	p.finishClose()
}

// finishClose ends the pool when its last worker has gone.
func (p *Pool) finishClose() {
	if !p.closing || p.alive > 0 {
		return
	}
	p.forceCloseLocked()
	select {
	case <-p.done:
	default:
		close(p.done)
	}
}

func (p *Pool) forceClose() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.forceCloseLocked()
}

// forceCloseLocked drops all queued runs and refuses new ones.
func (p *Pool) forceCloseLocked() {
	p.closed = true
	p.disarmMonitor()
	for _, w := range p.workers {
		w.close()
	}
}
