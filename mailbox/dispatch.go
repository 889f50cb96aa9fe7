package mailbox

import pa "github.com/asynkron/protoactor-go/actor"

// runner is what a dispatcher runs: a mailbox, or a function.
type runner interface {
	// run executes one turn. w is the calling worker, or nil outside a Pool.
	run(w *worker)
}

// runFunc adapts a function passed to Schedule to the runner interface, without allocating.
type runFunc func()

func (f runFunc) run(*worker) { f() }

// scheduler is the interface through which a mailbox uses its dispatcher.
type scheduler interface {
	// schedule arranges for r to run once. lastWorker is the id of the worker that ran it last, 0 for none.
	// requeued means that it has had its turn and must wait behind the others.
	schedule(r runner, lastWorker uint16, requeued bool)
	Throughput() int
}

// wiring holds a mailbox's dispatcher and optional parts. Unbounded FIFO mailboxes on a Pool or an Inline
// share their dispatcher's wiring. Every other mailbox has its own.
type wiring struct {
	scheduler scheduler
	chunks    *chunkPool
	priority  priorityQueue // nil for FIFO order
	limit     *limit        // nil if unbounded
}

// foreignDispatcher adapts a dispatcher from another package, which can only schedule functions.
type foreignDispatcher struct {
	pa.Dispatcher
	fn func() // runs the mailbox; created once, so that scheduling does not allocate
}

func (f *foreignDispatcher) schedule(runner, uint16, bool) { f.Schedule(f.fn) }

// isShareable reports whether w holds no state of a single mailbox.
func (w *wiring) isShareable() bool { return w == nil || w.priority == nil && w.limit == nil }

// wire connects the mailbox to a dispatcher.
func (b *Box) wire(d pa.Dispatcher) {
	shared, w := sharedWiring(d), b.wiring
	if w.isShareable() && shared != nil {
		b.wiring = shared
		return
	}
	if w.isShareable() {
		w = &wiring{chunks: w.chunksOrNew()}
		b.wiring = w
	}
	if w.limit != nil {
		b.state |= limited
	}
	if w.priority != nil {
		b.state |= ordered
		b.slowPath = true
	}
	if shared != nil {
		w.scheduler, w.chunks = shared.scheduler, shared.chunks
	} else {
		w.scheduler = &foreignDispatcher{d, func() { b.run(nil) }}
	}
}

func (w *wiring) chunksOrNew() *chunkPool {
	if w == nil {
		return new(chunkPool)
	}
	return w.chunks
}

func sharedWiring(d pa.Dispatcher) *wiring {
	switch d := d.(type) {
	case *Pool:
		return d.wiring
	case *Inline:
		return d.shared()
	}
	return nil
}
