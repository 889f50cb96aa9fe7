package mailbox

import "sync"

// Inline is a dispatcher without goroutines, for tests. A post to an idle mailbox runs it, and all
// resulting work, before returning. If the dispatcher is already running, the mailbox is only
// queued, so the stack does not grow and no actor is re-entered. The zero value is ready for use.
type Inline struct {
	mu      sync.Mutex
	wiring  *wiring
	running bool
	queue   runQueue
}

// Schedule runs fn, or queues it for a Schedule call that is already running.
func (d *Inline) Schedule(fn func()) { d.schedule(runFunc(fn), 0, false) }

func (d *Inline) schedule(r runner, _ uint16, _ bool) {
	d.mu.Lock()
	d.queue.push(r)
	if d.running {
		d.mu.Unlock()
		return
	}
	d.running = true
	d.drain()
}

// drain is called with mu held and releases it. If a runner ends the goroutine, the deferred call
// runs the rest of the queue.
func (d *Inline) drain() {
	defer func() {
		if d.queue.n > 0 {
			d.drain()
			return
		}
		d.queue, d.running = runQueue{}, false
		d.mu.Unlock()
	}()
	for d.queue.n > 0 {
		d.runUnlocked(d.queue.pop())
	}
}

func (d *Inline) runUnlocked(r runner) {
	d.mu.Unlock()
	defer d.mu.Lock()
	r.run(nil)
}

// Throughput returns the number of messages a mailbox handles before others get a turn.
func (d *Inline) Throughput() int { return defaultThroughput }

func (d *Inline) shared() *wiring {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.wiring == nil {
		d.wiring = &wiring{scheduler: d, chunks: new(chunkPool)}
	}
	return d.wiring
}
