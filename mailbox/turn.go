package mailbox

import pa "github.com/asynkron/protoactor-go/actor"

// run executes one turn. If messages remain, the mailbox is queued again behind the others, which keeps
// scheduling fair.
func (b *Box) run(w *worker) {
	var current any // the message to report if there is a panic
	more, returned := false, false
	b.beginTurn(w)
	defer func() {
		if !returned {
			defer b.requeue() // a supervisor may end the goroutine
			b.escalate(recover(), current)
		} else if more {
			b.requeue()
		}
	}()
	more = b.turn(max(1, b.wiring.scheduler.Throughput()), &current)
	returned = true
}

// requeue ends a turn after which messages may remain.
func (b *Box) requeue() {
	b.endTurn()
	b.wiring.scheduler.schedule(b, b.lastWorker, true)
}

// beginTurn records which worker runs the mailbox.
func (b *Box) beginTurn(w *worker) {
	if w != nil && w.id != 0 && w.id != b.lastWorker {
		b.lastWorker = w.id
	}
	if b.state&limited != 0 {
		b.wiring.limit.setRunner(w)
	}
}

// endTurn must be called while this runner still owns the mailbox.
func (b *Box) endTurn() {
	b.syncLocalLen()
	if b.state&limited != 0 {
		b.wiring.limit.clearRunner()
	}
}

// escalate passes a failure to the actor's supervisor. If that panics too, the panic cannot be reported
// anywhere, and the actor continues with its next message.
func (b *Box) escalate(reason, msg any) {
	defer func() { _ = recover() }()
	if reason == nil {
		reason = ErrGoexit
	}
	b.invoker.EscalateFailure(reason, msg)
}

// turn handles up to limit messages and reports whether there may be more.
func (b *Box) turn(limit int, current *any) (more bool) {
	for limit > 0 {
		if b.hasSystem.Load() {
			b.invokeSystem(current)
			limit--
			continue
		}
		var msg any
		if b.local != nil && !b.slowPath {
			msg = b.popLocal()
		} else {
			var found pollResult
			if msg, found = b.next(current); found == foundNothing {
				return false
			} else if found == foundSystem {
				continue
			}
		}
		limit--
		*current = msg
		b.invoker.InvokeUserMessage(msg)
	}
	return true
}

// pollResult is what the runner found.
type pollResult uint8

const (
	foundNothing pollResult = iota // nothing; the mailbox is not scheduled any more
	foundUser                      // a user message
	foundSystem                    // a system message, which must be handled first
)

// next finds the next user message when the runner cannot pop it from local.
func (b *Box) next(current *any) (any, pollResult) {
	if b.state&ordered != 0 {
		return b.nextOrdered(current)
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if found := b.poll(b.user.n > 0); found != foundUser {
		return nil, found
	}
	if b.state&limited != 0 {
		return b.takeOne(), foundUser
	}
	return b.takeAll(), foundUser
}

// poll returns what there is to do. If there is nothing, it ends the turn and marks the mailbox
// as not scheduled. It is called under mu.
func (b *Box) poll(hasUser bool) pollResult {
	switch {
	case b.system.tail != nil:
		return foundSystem
	case hasUser && b.state.is(0, suspended):
		return foundUser
	}
	b.endTurn()
	b.state &^= scheduled
	return foundNothing
}

// takeAll returns the oldest queued message, and moves the others to local. Only takeAll pops an unbounded
// queue, so its oldest message is always in user.first.
func (b *Box) takeAll() any {
	msg := b.user.first
	if b.user.n > 1 {
		b.localLen.Add(b.user.n - 1)
		b.local = b.user.rest.takeAll()
	}
	b.user = fifo{}
	return msg
}

// popLocal removes the oldest message from local.
func (b *Box) popLocal() any {
	k := b.local
	msg := k.pop()
	if k.r == k.w {
		b.recycle(k)
	}
	return msg
}

// recycle returns the first chunk of local, which is empty, to the pool.
func (b *Box) recycle(k *chunk) {
	b.syncLocalLen()
	b.local = k.next
	b.wiring.chunks.put(k)
}

// syncLocalLen updates localLen, which for speed is not done at each message.
func (b *Box) syncLocalLen() {
	if k := b.local; k != nil && k.counted != k.r {
		b.localLen.Add(int32(k.counted) - int32(k.r))
		k.counted = k.r
	}
}

func (b *Box) invokeSystem(current *any) {
	b.mu.Lock()
	msg := b.system.pop(b.wiring.chunks)
	if b.system.tail == nil {
		b.hasSystem.Store(false)
	}
	switch msg.(type) {
	case *pa.SuspendMailbox:
		b.state |= suspended
		b.slowPath = true
		b.mu.Unlock()
	case *pa.ResumeMailbox:
		b.state &^= suspended
		b.slowPath = b.state&ordered != 0
		b.mu.Unlock()
	default:
		b.mu.Unlock()
		*current = msg
		b.invoker.InvokeSystemMessage(msg)
	}
}
