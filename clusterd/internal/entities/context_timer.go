package entities

import (
	"fmt"
	"time"
	"unicode/utf8"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/caps"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// maxName bounds the bytes of a timer's name.
const maxName = 512

// At sets a timer, which is stored with the changes of this message.
func (c *Context) At(t time.Time, name string, msg proto.Message) error {
	switch {
	case len(name) > maxName || !utf8.ValidString(name):
		return fmt.Errorf("durable: the name of a timer has at most %d bytes of UTF-8", maxName)
	case msg == nil || !c.entity.Accepts(msg):
		return fmt.Errorf("durable: timer: kind %s does not accept %T", c.Kind(), msg)
	}
	data, err := proto.Marshal(msg)
	if err != nil {
		return fmt.Errorf("durable: timer: %w", err)
	}
	if err := c.checkTimerLimits(name); err != nil && !c.run.rt.cfg.without.bounds {
		c.fault = err
		return err
	}
	c.removeSuccessor(name)
	switch e := c.entity; {
	case e.started: // the other cases are in Started
	case c.hasDueTimer(name):
		if !t.After(time.Now()) {
			return nil
		}
		name += shardstate.SuccessorSuffix
	case e.backoff != nil:
		t = e.backoff.due(name, t)
	}
	timer := &durablepb.Timer{Name: name, Due: shardstate.Nanos(t), Type: string(proto.MessageName(msg)), Data: data}
	c.run.timers.Number(timer)
	c.timers.Stage(c.entity.rec, timer)
	return nil
}

// hasDueTimer reports whether a stored timer is due, and this message has not changed it.
func (c *Context) hasDueTimer(name string) bool {
	t, ok := c.entity.rec.Timer(name)
	return ok && t.Due <= time.Now().UnixNano() && !c.timers.Changed(name)
}

// errTimers is the ErrFull of an entity that has all its timers. That may last forever.
var errTimers = fmt.Errorf("%w: an entity has at most %d timers", ErrFull, shardstate.MaxTimers)

// checkTimerLimits returns an error if setting this timer would exceed the limit of the entity or of its
// shard.
func (c *Context) checkTimerLimits(name string) error {
	rec := c.entity.rec
	if _, old := rec.Timer(name); !old && !c.timers.Changed(name) && !c.fitsCaps(caps.Counts{Timers: c.timers.Growth() + 1}) {
		return ErrFull
	}
	if !c.timers.Fits(rec, name) {
		return errTimers
	}
	return nil
}

// Cancel removes the timer of a name, if there is one. Its message does not come any more.
func (c *Context) Cancel(name string) {
	c.timers.Remove(c.entity.rec, name)
	c.removeSuccessor(name)
}

// removeSuccessor cancels a timer's successor. Outside Started only a stored one can exist.
func (c *Context) removeSuccessor(name string) {
	if _, stored := c.entity.rec.Timer(name + shardstate.SuccessorSuffix); stored || !c.entity.started {
		c.timers.Remove(c.entity.rec, name+shardstate.SuccessorSuffix)
	}
}
