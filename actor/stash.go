package actor

import (
	"cmp"
	"errors"
	"slices"

	pa "github.com/asynkron/protoactor-go/actor"
)

// maxStash is how many messages an actor may stash.
const maxStash = 1000

// stash is what an actor has kept for later.
type stash struct {
	stashed    []delivery // in the order in which they were stashed
	replay     []delivery // unstashed, oldest first: handled before the mailbox
	lastSeq    uint64     // counts messages that are stashed for the first time
	currentSeq uint64     // of the current message; 0 if that is not from the stash
}

// add stashes the current message with its asker.
func (s *stash) add(c *core) error {
	if s.len() >= maxStash {
		return ErrStashFull
	}
	seq := s.currentSeq
	if seq == 0 {
		s.lastSeq++
		seq = s.lastSeq
	}
	s.stashed = append(s.stashed, delivery{c.msg, c.replyTo, seq})
	c.replyTo = replyTarget{}
	return nil
}

// unstash queues what was kept ahead of everything else, in the order in which it
// came: a message may have been taken from here and stashed again.
func (s *stash) unstash() {
	if s != nil && len(s.stashed) > 0 {
		s.replay = append(s.stashed, s.replay...)
		s.stashed = nil
		slices.SortStableFunc(s.replay, func(a, b delivery) int { return cmp.Compare(a.seq, b.seq) })
	}
}

// next takes the oldest message that was unstashed.
func (s *stash) next() (delivery, bool) {
	if s == nil {
		return delivery{}, false
	}
	s.currentSeq = 0
	if len(s.replay) == 0 {
		return delivery{}, false
	}
	t := s.replay[0]
	s.currentSeq, s.replay[0] = t.seq, delivery{}
	s.replay = s.replay[1:]
	if len(s.replay) == 0 {
		s.replay = nil
	}
	return t, true
}

// deadLetter makes dead letters of everything.
func (s *stash) deadLetter(c *core) {
	if s == nil {
		return
	}
	for _, t := range append(s.replay, s.stashed...) {
		from := t.replyTo.claim()
		c.sys.ServiceHandle().DeadLetter(c.self(), from.pid(), t.msg, ErrStopped)
	}
	s.stashed, s.replay = nil, nil
}

// TakeStash removes the stashed messages, and returns them in order, each with its sender. It is called on the
// actor's goroutine, between messages.
func (c *core) TakeStash() (messages []any) {
	c.stash.unstash()
	for d, ok := c.stash.next(); ok; d, ok = c.stash.next() {
		from := d.replyTo.claim()
		c.sys.forgetDeferred(from.asker)
		messages = append(messages, wrapEnvelope(d.msg, from.pid(), nil))
	}
	return messages
}

func (s *stash) len() int {
	if s == nil {
		return 0
	}
	return len(s.stashed) + len(s.replay)
}

// countUpTo counts the messages whose seq is at most last.
func (s *stash) countUpTo(last uint64) (n int) {
	if s == nil {
		return 0
	}
	for _, d := range slices.Concat(s.stashed, s.replay) {
		if d.seq <= last {
			n++
		}
	}
	return n
}

func (s *stash) hasMessages() bool { return s.len() > 0 }

// errNoMessage is returned when there is no current message that Receive could handle later.
var errNoMessage = errors.New("actor: no current message to stash")

// pushStash stashes the current message, whatever it is.
func (c *core) pushStash() error {
	if c.stash == nil {
		c.stash = &stash{}
	}
	return c.stash.add(c)
}

// stashCurrent refuses lifecycle messages and those that are not an M.
func (c *cell[M]) stashCurrent() error {
	_, ok := c.core.msg.(M)
	switch c.core.msg.(type) {
	case pa.SystemMessage, pa.AutoReceiveMessage: // of the lifecycle
		ok = false
	}
	if !ok {
		return errNoMessage
	}
	return c.core.pushStash()
}

// continueReplay is a system message that resumes unstashing, behind a stop request and ahead of
// the mailbox.
type continueReplay struct{}

// replayStash handles what was unstashed, as long as the behavior lasts.
func (c *cell[M]) replayStash() {
	if c.core.stash == nil {
		return
	}
	for c.core.canReceive() {
		if len(c.core.stash.replay) > 0 && c.core.tryPostpone(c.replayStash) {
			c.core.stash.currentSeq = 0
			return
		}
		t, ok := c.core.stash.next()
		if !ok {
			return
		}
		c.handle(t)
		if len(c.core.stash.stashed) == 0 { // stashing it again is no progress
			c.core.finishStart()
		}
		if len(c.core.stash.replay) > 0 && c.core.sys.closed.Load() { // Close's request may wait behind this loop
			c.core.stash.currentSeq = 0
			c.core.postSystem(continueReplay{})
			return
		}
	}
}

// tryPostpone reports whether the mailbox is paused, as that of an entity without a lease is. If
// so, the mailbox has queued f ahead of all its messages.
func (c *core) tryPostpone(f func()) bool {
	e := c.entity()
	return e != nil && e.Postpone(&signal{gen: c.gen, run: f})
}
