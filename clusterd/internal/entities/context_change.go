package entities

import (
	"bytes"
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// change is what a message did to an entity in the form that is stored; nil if it
// did nothing. It is computed before anything of it is made known, so an error
// leaves the entity as it was.
func (c *Context) change() (*durablepb.Change, error) {
	ch, err := c.changeState()
	timers := c.timers.List()
	if c.deleted {
		timers = nil
	}
	if err != nil || len(timers)+len(c.sends) == 0 && c.taken == nil {
		return ch, err
	}
	if ch == nil {
		ch = &durablepb.Change{Kind: c.Kind(), Id: c.ID()}
	}
	ch.Timers, ch.Sends, ch.Taken = timers, c.sends, c.taken
	return ch, nil
}

func (c *Context) changeState() (*durablepb.Change, error) {
	e := c.entity
	if c.deleted {
		c.parts = (parts{})
		if e.rec == nil {
			return nil, nil
		}
		return &durablepb.Change{Kind: c.Kind(), Id: c.ID(), Delete: true}, nil
	}
	switch b := e.Behavior.(type) {
	case Stateful:
		if c.unchanged {
			return nil, nil
		}
		state, frame, err := commitlog.EncodeState(b.State())
		if err != nil {
			return nil, fmt.Errorf("durable: state: %w", err)
		}
		if e.hasState(state) {
			return nil, nil
		}
		c.frame = frame
		return &durablepb.Change{Kind: c.Kind(), Id: c.ID(), Replace: true, State: state}, nil
	case Sourced:
		if len(c.events) == 0 {
			return nil, nil
		}
		ch := &durablepb.Change{Kind: c.Kind(), Id: c.ID(), Events: c.events}
		c.changeSourced(b, ch)
		return ch, nil
	}
	return nil, nil
}

// hasState tells whether a Stateful would start with this state.
func (e *liveEntity) hasState(state []byte) bool {
	if e.rec == nil || e.rec.State == nil {
		return len(state) == 0 && !e.hasDefaults
	}
	return bytes.Equal(state, e.rec.State)
}
