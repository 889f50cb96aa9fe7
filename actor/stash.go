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
	kept   []turn // in the order in which they were stashed
	replay []turn // unstashed, oldest first: handled before the mailbox
	count  uint64 // of messages that were stashed for the first time
	hand   uint64 // which of them is in hand, 0 if it is another message
}

// add keeps the message that the core has in hand, with its asker.
func (s *stash) add(c *core) error {
	if len(s.kept)+len(s.replay) >= maxStash {
		return ErrStashFull
	}
	age := s.hand
	if age == 0 {
		s.count++
		age = s.count
	}
	s.kept = append(s.kept, turn{c.msg, c.asked, age})
	c.asked = question{}
	return nil
}

// unstash queues what was kept ahead of everything else, in the order in which it
// came: a message may have been taken from here and stashed again.
func (s *stash) unstash() {
	if s != nil && len(s.kept) > 0 {
		s.replay = append(s.kept, s.replay...)
		s.kept = nil
		slices.SortStableFunc(s.replay, func(a, b turn) int { return cmp.Compare(a.age, b.age) })
	}
}

// next takes the oldest message that was unstashed.
func (s *stash) next() (turn, bool) {
	if s == nil {
		return turn{}, false
	}
	if s.hand = 0; len(s.replay) == 0 {
		return turn{}, false
	}
	t := s.replay[0]
	s.hand, s.replay[0] = t.age, turn{}
	if s.replay = s.replay[1:]; len(s.replay) == 0 {
		s.replay = nil
	}
	return t, true
}

// deadLetter makes dead letters of everything.
func (s *stash) deadLetter(c *core) {
	if s == nil {
		return
	}
	for _, t := range append(s.replay, s.kept...) {
		from := t.asked.claim()
		c.sys.DeadLetter(c.self(), from.pid(), t.msg, ErrStopped)
	}
	s.kept, s.replay = nil, nil
}

func (s *stash) holds() bool { return s != nil && len(s.kept)+len(s.replay) > 0 }

// errNoMessage: what is in hand is nothing that Receive could take later.
var errNoMessage = errors.New("actor: no message in hand that could be stashed")

// keep stashes the message in hand, whatever it is.
func (c *core) keep() error {
	if c.kept == nil {
		c.kept = &stash{}
	}
	return c.kept.add(c)
}

// hold stashes the message in hand.
func (c *cell[M]) hold() error {
	_, ok := c.msg.(M)
	switch c.msg.(type) {
	case pa.SystemMessage, pa.AutoReceiveMessage: // of the lifecycle
		ok = false
	}
	if !ok {
		return errNoMessage
	}
	return c.keep()
}

// replayStash handles what was unstashed, as long as the behavior lasts.
func (c *cell[M]) replayStash() {
	if c.kept == nil {
		return
	}
	for c.busy() {
		if len(c.kept.replay) > 0 && c.postponed(c.replayStash) {
			c.kept.hand = 0
			return
		}
		t, ok := c.kept.next()
		if !ok {
			return
		}
		c.handle(t)
	}
}

// postponed tells that the mailbox lets nothing begin for the present, as that of an entity
// without a lease. It has then taken f, to run before any of its messages.
func (c *core) postponed(f func()) bool {
	if c.ours() {
		return false
	}
	b, ok := c.other.Mailbox.(interface{ Postpone(msg any) bool })
	return ok && b.Postpone(&signal{gen: c.gen, run: f})
}
