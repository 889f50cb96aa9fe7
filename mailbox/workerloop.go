package mailbox

import (
	"runtime"
	"slices"
)

const (
	// stealRounds is how often a worker searches all queues before it parks.
	stealRounds = 4
	// maxSteal is the maximum number of runs stolen at a time.
	maxSteal = 64
)

// runWorker is a worker's goroutine.
func (p *Pool) runWorker(w *worker) {
	defer p.exitWorker(w) // also when an actor calls runtime.Goexit
	<-w.wake
	for r := p.findWork(w); r != nil; r = p.next(w) {
		r.run(w)
	}
}

// next returns the worker's next run, waiting for one if needed. It returns nil if the worker must exit.
func (p *Pool) next(w *worker) runner {
	r, blocked := w.pop()
	if blocked {
		p.handleUnblocked(w)
	}
	if w.id == 0 && p.hasSurplus() {
		return nil
	}
	if r == nil {
		p.searching.Add(1)
		r = p.findWork(w)
	}
	return r
}

// findWork searches all queues, and parks when they are empty. The worker is counted in searching
// on entry, but not on return.
func (p *Pool) findWork(w *worker) runner {
	for {
		r := p.search(w)
		if target := w.wokenFor; target != nil {
			w.wokenFor = nil
			if target.recordWakeUp(r != nil) {
				p.armMonitor()
			}
		}
		if r != nil {
			if p.searching.Add(-1) == 0 && p.hasStealable() {
				p.wakeWorker(w)
			}
			return r
		}
		if !p.park(w) {
			return nil
		}
	}
}

// search tries all queues a few times.
func (p *Pool) search(w *worker) runner {
	if w.victimTurns == nil {
		w.victimTurns = make([]uint64, len(p.workers))
	}
	clear(w.victimTurns)
	for round := range stealRounds {
		if round > 0 {
			runtime.Gosched()
		}
		if r := p.steal(w); r != nil {
			return r
		}
	}
	return nil
}

// steal tries each queue once, the worker's own first.
func (p *Pool) steal(w *worker) runner {
	var got [maxSteal]runner
	room := got[:]
	if w.id == 0 {
		room = got[:1]
	}
	first := max(1, int(w.id)) - 1
	for i := range p.workers {
		at := (first + i) % len(p.workers)
		v := p.workers[at]
		if v.load.Load() == 0 {
			continue
		}
		if v == w {
			if r, _ := w.pop(); r != nil {
				return r
			}
			continue
		}
		if n := v.stealHalf(room, &w.victimTurns[at]); n > 0 {
			return w.acceptStolen(got[:n])
		}
	}
	return nil
}

// hasStealable reports whether any run is queued outside runNext, and so can be stolen immediately.
func (p *Pool) hasStealable() bool {
	for _, w := range p.workers {
		if w.load.Load() > 1 {
			return true
		}
	}
	return false
}

// park waits for work, and returns false if the worker must exit. The worker is counted in searching on
// entry, and again when park returns true.
//
// No wake-up is lost: schedule queues a run before it looks for a worker, and a worker registers as parked
// before it looks for runs.
func (p *Pool) park(w *worker) bool {
	p.mu.Lock()
	p.searching.Add(-1)
	p.extraSpares = 0
	p.updateCanWake()
	if p.closed || w.id == 0 && p.alive-p.blocked > len(p.workers) {
		p.mu.Unlock()
		return false
	}
	if w.oversized() {
		p.armMonitorLocked() // the monitor will trim
	}
	p.parked = append(p.parked, w)
	p.updateCanWake()
	if p.hasStealable() || p.closing {
		p.unpark()
		ends := !p.hasStealable()
		if !ends {
			p.searching.Add(1)
		}
		p.mu.Unlock()
		return !ends
	}
	p.mu.Unlock()
	<-w.wake
	return !w.retired
}

// handleUnblocked is called by a worker that was marked as blocked and has finished its turn.
func (p *Pool) handleUnblocked(w *worker) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.clearBlocked(w)
	if p.alive-p.blocked > len(p.workers)+p.extraSpares {
		p.retireSpare()
	}
}

func (p *Pool) clearBlocked(w *worker) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.blocked {
		w.blocked = false
		p.blocked--
		p.updateCanWake()
	}
}

// retireSpare stops one parked spare, if there is any. Running spares check hasSurplus themselves.
func (p *Pool) retireSpare() {
	for i, w := range p.parked {
		if w.id == 0 {
			p.parked = slices.Delete(p.parked, i, i+1)
			p.updateCanWake()
			w.retired = true
			w.wake <- struct{}{}
			return
		}
	}
}

// hasSurplus reports whether more workers run than are allowed, so that a spare can exit.
func (p *Pool) hasSurplus() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.alive-p.blocked > len(p.workers)+p.extraSpares
}

// exitWorker removes a worker's goroutine.
func (p *Pool) exitWorker(w *worker) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.clearBlocked(w)
	w.mu.Lock()
	w.turns++
	w.releaseQueue()
	w.mu.Unlock()
	w.alive, w.goid = false, 0
	p.alive--
	delete(p.spares, w)
	p.updateCanWake()
	if p.hasStealable() {
		p.wakeWorkerLocked(w)
	}
	p.finishClose()
}
