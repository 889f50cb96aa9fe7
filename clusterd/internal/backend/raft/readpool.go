package raft

import (
	"slices"
	"sync"
	"time"
)

// readWorkers is the number of concurrent reads in one pool.
const readWorkers = 8

// readPool runs reads of the store on a bounded number of goroutines, which it starts on demand. Its
// queue needs no bound of its own: each read belongs to a call or timer that the runtime has admitted.
// It is safe for concurrent use.
type readPool struct {
	running sync.WaitGroup

	mu            sync.Mutex
	queued        sync.Cond
	queue         []func()
	workers, idle int
	closed        bool
	started       [readWorkers]time.Time // of each worker's read; zero while it is idle
}

func newReadPool() *readPool {
	p := new(readPool)
	p.queued.L = &p.mu
	return p
}

// submit queues a read. It returns false if the pool is closed.
func (p *readPool) submit(read func()) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return false
	}
	p.queue = append(p.queue, read)
	if len(p.queue) > p.idle && p.workers < readWorkers {
		worker := p.workers
		p.workers++
		p.running.Go(func() { p.work(worker) })
	}
	p.queued.Signal()
	return true
}

func (p *readPool) work(worker int) {
	for read := p.next(worker); read != nil; read = p.next(worker) {
		read()
	}
}

// next waits for a read. It returns nil once the pool is closed and its queue is empty.
func (p *readPool) next(worker int) (read func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.started[worker] = time.Time{}
	for len(p.queue) == 0 {
		if p.closed {
			return nil
		}
		p.idle++
		p.queued.Wait()
		p.idle--
	}
	read, p.queue[0], p.queue = p.queue[0], nil, p.queue[1:]
	p.started[worker] = time.Now()
	return read
}

// busySince reports whether a read that began before a time is still running.
func (p *readPool) busySince(t time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.ContainsFunc(p.started[:], func(at time.Time) bool { return !at.IsZero() && at.Before(t) })
}

// close refuses new reads, and waits for the queued ones.
func (p *readPool) close() {
	p.mu.Lock()
	p.closed = true
	p.mu.Unlock()
	p.queued.Broadcast()
	p.running.Wait()
}
