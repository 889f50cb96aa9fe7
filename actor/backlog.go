package actor

import (
	"reflect"
	"time"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/mailbox"
)

const (
	minBacklog      = 500 // a shorter mailbox has caught up
	backlogInterval = time.Second
	burstSamples    = 5 // growth during the first samples counts as a burst
)

// backlog samples the length of a long mailbox until it has caught up, and logs each time it doubles.
// Other actors need no state and no timer.
type backlog struct {
	actor    *core
	box      *mailbox.Box
	samples  int
	baseline int // the peak of the initial burst, or the length at the last warning
}

// Package mailbox finds this method by type assertion.
var _ interface{ WatchBacklog(*mailbox.Box) } = (*core)(nil)

// WatchBacklog is called by a mailbox that has become long. Any goroutine may call it.
func (c *core) WatchBacklog(box *mailbox.Box) {
	if _, watched := c.sys.backlogged.LoadOrStore(c, nil); !watched {
		b := &backlog{actor: c, box: box}
		time.AfterFunc(backlogInterval, b.sample)
	}
}

func (b *backlog) sample() {
	b.samples++
	switch c, n := b.actor, b.box.UserMessageCount(); {
	case n < minBacklog || c.sys.closed.Load():
		c.sys.backlogged.Delete(c)
		return
	case b.samples <= burstSamples:
		b.baseline = max(b.baseline, n)
	case n >= 2*b.baseline:
		b.baseline = n
		c.sys.throttled.Warn("actor mailbox keeps growing", append(c.mailboxAttrs(), "messages", n,
			"remedy", "use a pool, slow the senders down, or bound the mailbox")...)
	}
	time.AfterFunc(backlogInterval, b.sample)
}

// warnOfDrops logs that the mailbox is full. It skips repetitions itself, which costs the sender
// much less than a line that the throttled log discards.
func (c *core) warnOfDrops() {
	if _, warned := c.sys.dropping.LoadOrStore(c, nil); !warned {
		c.sys.throttled.Warn("actor mailbox drops messages", append(c.mailboxAttrs(),
			"remedy", "unless you intend to shed load, slow the senders down, raise the bound of the mailbox, or give the process more memory if it is near its limit")...)
		time.AfterFunc(proclimit.Window, func() { c.sys.dropping.Delete(c) })
	}
}

// mailboxAttrs includes the message type, because the ref of an anonymous actor says little.
func (c *core) mailboxAttrs() []any {
	attrs := []any{"actor", c.sys.format(c.self())}
	if typed, ok := c.h.(interface{ messageType() reflect.Type }); ok {
		attrs = append(attrs, "accepts", typed.messageType().String())
	}
	return attrs
}

func (*cell[M]) messageType() reflect.Type { return reflect.TypeFor[M]() }
