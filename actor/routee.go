package actor

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/cespare/xxhash/v2"
)

// routee is one of those that a router shares messages out to. It is owned by the
// router.
type routee struct {
	ref  Ref[any]
	text string     // of the ref
	hash uint64     // its place in a consistent hash
	load func() int // of its mailbox; nil if that cannot be seen
	slot int        // in a pool

	retirement *retirement // nil in a group
}

// messageCounter is a mailbox of any kind.
type messageCounter interface{ UserMessageCount() int }

// refAs claims that an actor accepts another type.
func refAs[B, A any](r Ref[A]) Ref[B] { return Ref[B]{RefData: r.RefData} }

func newRoutee(ref Ref[any], place string) *routee {
	r := &routee{ref: ref, text: ref.String(), hash: xxhash.Sum64String(place)}
	if c := ref.RefData.sys.coreOf(ref.PID()); c != nil {
		r.ref.RefData.cell, r.load = c, c.loadFunc()
	}
	return r
}

// loadFunc returns a function that counts the actor's messages, including the current one if the mailbox
// knows of it.
func (c *core) loadFunc() func() int {
	if c.hasDefaultMailbox() {
		return c.box.Load
	}
	if b, ok := c.custom.Mailbox.(loadReporter); ok {
		return b.Load
	}
	return c.custom.UserMessageCount
}

// mailboxLen is the number of messages that the routee has yet to finish.
func (r *routee) mailboxLen() int {
	if r.load == nil {
		return math.MaxInt
	}
	return r.load()
}

// pool is what a router needs to replace routees.
type pool[M any] struct {
	new   func() Behavior[M]
	opts  []SpawnOption
	slots []slot
}

// slot is a position in a pool. It outlives its routee, so a replacement gets the same keys.
type slot struct {
	startedAt  time.Time // of the present routee
	earlyStops int       // consecutive routees that stopped early or failed to spawn
	spawned    int       // routees so far, also before the router was restarted
}

// nextName never repeats a name, so that nothing meant for a routee reaches another.
func (s *slot) nextName(i int) string {
	s.spawned++
	if s.spawned == 1 {
		return strconv.Itoa(i + 1)
	}
	return fmt.Sprintf("%d-%d", i+1, s.spawned)
}

// spawnRoutee starts the routee of an empty slot.
func (p *pool[M]) spawnRoutee(c *Context[any], r *router[M], i int) {
	shared := &retirement{spawnedAt: time.Now()}
	retires := optionFunc(func(o *spawnConfig) { o.retirement = shared })
	ref, err := Spawn(c, p.slots[i].nextName(i), p.new, append(slices.Clip(p.opts), retires)...)
	if err != nil {
		if !errors.Is(err, ErrStopped) {
			c.cell.core.logError("router cannot start a routee", err, "slot", i+1)
			p.retryLater(c, i)
		}
		return
	}
	to := newRoutee(refAs[any](ref), strconv.Itoa(i+1))
	to.slot, to.retirement, p.slots[i].startedAt = i, shared, time.Now()
	r.add(to)
	c.Watch(ref)
}

// replaceRoutee refills the slot of a routee that other code has stopped. It does so at once, unless its routees
// keep stopping without a message.
func (p *pool[M]) replaceRoutee(c *Context[any], r *router[M], old *routee) {
	i, s := old.slot, &p.slots[old.slot]
	if old.retirement.used.Load() || time.Since(s.startedAt) >= failureResetAfter {
		s.earlyStops = 0
	}
	if s.earlyStops == 0 {
		s.earlyStops++
		p.spawnRoutee(c, r, i)
	} else {
		p.retryLater(c, i)
	}
}

// retryLater tries again after a pause that doubles.
func (p *pool[M]) retryLater(c *Context[any], i int) {
	s := &p.slots[i]
	s.earlyStops++
	c.After(Backoff{}.delay(s.earlyStops-1), &refill{i})
}
