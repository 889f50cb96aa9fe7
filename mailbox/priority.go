package mailbox

// priorityQueue holds the user messages of a priority mailbox. Only the runner uses it: senders append to
// the usual FIFO, and the runner ranks new arrivals before it takes a message. No lock is therefore held
// while the user's ranking function runs.
type priorityQueue interface {
	// push adds a message. If it panics, the message was not added.
	push(msg any)
	// pop removes the most urgent message; the caller has checked len.
	pop() any
	len() int
}

// nextOrdered implements next for a priority mailbox.
func (b *Box) nextOrdered(current *any) (any, pollResult) {
	o := b.wiring.priority
	if b.state.is(0, suspended) {
		b.rankLocal(o, current) // messages left over after a panic during ranking
	}
	first, fresh, found := b.takeArrivals(o)
	switch {
	case found != foundUser:
		return nil, found
	case fresh && b.local == nil && o.len() == 0:
		return first, foundUser // the common case: a single message needs no ranking
	case fresh:
		*current = first
		o.push(first)
		b.rankLocal(o, current)
	}
	*current = nil // a panic in pop is not attributed to any message
	msg := o.pop()
	n := int32(o.len())
	b.localLen.Store(n)
	if fresh && n >= backlogStep { // senders see only the messages that are not ranked yet
		b.reportBacklog()
	}
	return msg, foundUser
}

// takeArrivals returns the first new message and moves the others to local.
func (b *Box) takeArrivals(o priorityQueue) (first any, fresh bool, found pollResult) {
	b.mu.Lock()
	defer b.mu.Unlock()
	fresh = b.user.n > 0
	found = b.poll(fresh || o.len() > 0)
	if found == foundUser && fresh {
		first = b.takeAll()
	}
	return first, fresh, found
}

// rankLocal moves the messages in local to the priority queue. If ranking one panics, the actor
// fails at that message, which is dropped.
func (b *Box) rankLocal(o priorityQueue, current *any) {
	for b.local != nil {
		msg := b.popLocal()
		*current = msg
		o.push(msg)
	}
}

// popIgnoringPanic pops a message for Close, which must finish even if less panics. After a panic, the
// remaining messages come in arbitrary order.
func popIgnoringPanic(o priorityQueue) (msg any) {
	defer func() {
		if recover() != nil {
			o.(*heap).less = func(_, _ any) bool { return false }
			msg = o.pop()
		}
	}()
	return o.pop()
}

// tryPush pushes a message for Close. It recovers from a panic, which can no longer fail the actor.
func tryPush(o priorityQueue, msg any) (added bool) {
	defer func() { _ = recover() }()
	o.push(msg)
	return true
}
