package mailbox

import pa "github.com/asynkron/protoactor-go/actor"

// runner is what a dispatcher runs: a mailbox, or a function.
type runner interface {
	// run works for one turn. w is the pool's worker that it is called on, or nil.
	run(w *worker)
}

// runFunc is a runner for dispatchers' public side. Converting one allocates nothing.
type runFunc func()

func (f runFunc) run(*worker) { f() }

// scheduler is a dispatcher as a mailbox sees it.
type scheduler interface {
	// schedule has r run once. lastWorker is the id of the worker that ran it last, 0 for none.
	// requeued means that it has had its turn and must wait behind the others.
	schedule(r runner, lastWorker uint16, requeued bool)
	Throughput() int
}

// wiring is what a mailbox needs beside its queues. Plain mailboxes on a Pool or
// an Inline share their dispatcher's; one with state of its own has its own.
type wiring struct {
	scheduler scheduler
	chunks    *chunkPool
	priority  priorityQueue // nil: order of arrival
	limit     *limit        // nil: none
}

// foreignDispatcher is a dispatcher of another package, which takes functions only.
type foreignDispatcher struct {
	pa.Dispatcher
	fn func() // the mailbox's run, bound once: scheduling allocates nothing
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
