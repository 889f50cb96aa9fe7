package mailbox

// priorityQueue keeps user messages that are not handled in order of arrival. It is the
// runner's own: senders queue as in a plain mailbox, and the runner sorts what has
// come before it takes the next. So no lock is held while the user's code ranks.
type priorityQueue interface {
	// push adds a message. If it panics, the message was not added.
	push(msg any)
	// pop removes the most urgent message; the caller has checked len.
	pop() any
	len() int
}

// nextOrdered is next for a mailbox with an order.
func (b *Box) nextOrdered(current *any) (any, pollResult) {
	o := b.wiring.priority
	if b.state.is(0, suspended) {
		b.rankLocal(o, current) // what a panic while sorting left over
	}
	first, fresh, found := b.takeArrivals(o)
	switch {
	case found != foundUser:
		return nil, found
	case fresh && b.local == nil && o.len() == 0:
		return first, foundUser // alone, as most messages are
	case fresh:
		*current = first
		o.push(first)
		b.rankLocal(o, current)
	}
	*current = nil // nobody is to blame if less panics here
	msg := o.pop()
	b.localLen.Store(int32(o.len()))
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

// popIgnoringPanic is pop for Close, which a less that panics must not interrupt. After a panic
// the rest is handed out in any order.
func popIgnoringPanic(o priorityQueue) (msg any) {
	defer func() {
		if recover() != nil {
			o.(*heap).less = func(_, _ any) bool { return false }
			msg = o.pop()
		}
	}()
	return o.pop()
}

// tryPush is push for Close, when a panic can no longer fail the actor.
func tryPush(o priorityQueue, msg any) (added bool) {
	defer func() { _ = recover() }()
	o.push(msg)
	return true
}
