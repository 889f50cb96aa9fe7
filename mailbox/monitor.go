package mailbox

import (
	"slices"
	"time"
)

// armMonitor makes sure that the monitor runs soon.
func (p *Pool) armMonitor() {
	if p.armed.Load() {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.armMonitorLocked()
}

// armMonitorLocked sets the monitor's timer. When it fires, a worker that is still in its present
// turn counts as blocked.
func (p *Pool) armMonitorLocked() {
	if p.closed || p.armed.Swap(true) {
		return
	}
	p.eachWorker(func(w *worker) { w.turnsWhenArmed = w.turns })
	p.armedAt = time.Now()
	if p.timer == nil {
		p.timer = time.AfterFunc(blockedAfter, p.monitor)
	} else {
		p.timer.Reset(blockedAfter)
	}
}

func (p *Pool) disarmMonitor() {
	if p.timer != nil {
		p.timer.Stop()
	}
	p.armed.Store(false)
}

// monitor finds blocked workers and wakes others in their place. It runs on its timer's
// goroutine, and repeats only while runs are queued.
func (p *Pool) monitor() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return
	}
	p.armed.Store(false)
	if !p.hasQueued() {
		p.trimIdle()
		return
	}
	if p.overloaded() || p.markBlocked() {
		p.extraSpares = 0
	} else {
		p.extraSpares = min(max(1, 2*p.extraSpares), maxSpares)
	}
	p.updateCanWake()
	if p.hasStealable() {
		p.wakeWorkerLocked(nil)
	}
	if p.hasQueued() {
		p.armMonitorLocked()
	}
}

// trimIdle resets extraSpares and frees oversized run queues. It is called when nothing is queued.
func (p *Pool) trimIdle() {
	p.extraSpares = 0
	p.updateCanWake()
	p.eachWorker(func(w *worker) { w.queue.trim() })
}

// hasQueued reports whether any run is queued, including in runNext.
func (p *Pool) hasQueued() bool {
	return slices.ContainsFunc(p.workers, (*worker).hasQueued)
}

// markBlocked marks the busy workers that have not finished a turn since the monitor was armed.
// It reports whether any worker has finished one.
func (p *Pool) markBlocked() (progress bool) {
	p.eachWorker(func(w *worker) {
		switch {
		case w.turns != w.turnsWhenArmed:
			progress = true
		case w.busy && !w.blocked:
			w.blocked = true
			p.blocked++
			w.releaseQueue()
		}
	})
	return progress
}

// eachWorker visits the workers that have a goroutine.
func (p *Pool) eachWorker(visit func(*worker)) {
	one := func(w *worker) {
		w.mu.Lock()
		defer w.mu.Unlock()
		visit(w)
	}
	for _, w := range p.workers {
		if w.alive {
			one(w)
		}
	}
	for w := range p.spares {
		one(w)
	}
}
