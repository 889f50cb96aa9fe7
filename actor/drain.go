package actor

import (
	"context"
	"errors"
	"math"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// A typed actor that reaches a stop request may have set work aside or passed it on. It then drains, and
// still supervises and runs its callbacks. First it waits until its tree is idle (see treestop.go). Next it
// refuses messages, and waits for the callbacks that its stash or an ask depends on. Then it passes the request on
// to its children. After each step it repeats the request to itself, behind the results that have arrived.

const (
	// drainTimeout bounds a wait for callbacks without progress, since background work may run until it is
	// canceled. It also bounds an entity's wait for children that finish no message.
	drainTimeout = 5 * time.Second
	// drainCheckInterval is how often an entity checks that its children may continue.
	drainCheckInterval = 100 * time.Millisecond
)

var errUnfinished = errors.New("actor: stopped, but it or a descendant has left queued work unfinished")

// drain is the state of a graceful stop that has to wait.
type drain struct {
	deadline time.Time
	owed     int                     // the fewest messages and asks that have waited for callbacks
	timer    *time.Timer             // posts drainCheck
	repeated bool                    // the repeated stop request is in the mailbox
	children map[*pa.PID]*stopWaiter // those that were asked to stop; nil during the wait for callbacks
	probe    progressProbe           // for the descendants of an entity
	tree     *treeStop               // nil if the actor has no children, or an ancestor has waited for them
	admits   admission
}

// admission says which messages a draining actor handles.
type admission uint8

const (
	noMessages  admission = iota
	tellsOnly             // its children are stopping, and may send last results
	allMessages           // its descendants are working
)

// progressProbe is the system message with which an entity finds out whether its descendants work through their
// queues. An actor receives it only between two handlers.
type progressProbe struct{ answered atomic.Bool }

// drainCheck is the system message of drain.timer.
type drainCheck struct{}

// parentsRequest is the system message with which a parent asks a child to stop behind its queue.
type parentsRequest struct{ waiter *stopWaiter }

func (c *core) isDraining() bool { return c.x != nil && c.x.drain != nil }

// drainsChildren reports whether the stop request was passed on.
func (c *core) drainsChildren() bool { return c.isDraining() && c.x.drain.children != nil }

// admit reports whether a draining actor handles a message from its mailbox.
func (c *core) admit(msg any) bool {
	bare, from := unwrapEnvelope(msg)
	if !isUserMessage(bare) {
		return true
	}
	d := c.x.drain
	admitsAsks := d.admits == allMessages && !c.config.isRouter // routees do not wait for their router
	if !from.isEmpty() && !admitsAsks {
		return false
	}
	if t := d.tree; t != nil {
		if !t.ended {
			t.handled++
		}
		t.lostResults = t.lostResults || t.flooded
	}
	return d.admits != noMessages
}

// postponeStop handles a stop request, and reports whether the actor has to wait. An untyped actor
// does not, as in protoactor.
func (c *core) postponeStop() bool {
	if c.x == nil || c.h.actor() != nil {
		return false
	}
	if c.x.drain == nil {
		if !c.awaitsCallbacks() && c.x.children.Empty() {
			return false
		}
		c.beginDrain(drainTimeout)
		if !c.x.children.Empty() && (c.stopWaiters == nil || !c.stopWaiters.settled) {
			c.beginTreeStop()
		}
	}
	d := c.x.drain
	d.repeated = false
	if c.awaitsTree() {
		return true
	}
	if d.children == nil && c.awaitsCallbacks() {
		if owed := c.stash.len() + c.x.pending.owedReplies(); owed < d.owed {
			d.owed, d.deadline = owed, time.Now().Add(drainTimeout)
			d.timer.Reset(drainTimeout)
		}
		if time.Now().Before(d.deadline) {
			return true
		}
	}
	c.drainChildren()
	return !c.x.children.Empty()
}

func (c *core) beginDrain(firstCheck time.Duration) {
	c.x.drain = &drain{deadline: time.Now().Add(drainTimeout), owed: math.MaxInt}
	c.x.drain.timer = time.AfterFunc(firstCheck, func() { c.postSystem(drainCheck{}) })
}

// awaitsCallbacks reports whether a callback or timer may yet unstash messages or answer an ask.
func (c *core) awaitsCallbacks() bool {
	p := &c.x.pending
	return c.stash.hasMessages() && (p.callbacks > 0 || c.x.timers != nil) || p.owedReplies() > 0
}

// drainChildren passes the stop request on to the children that do not have it yet.
func (c *core) drainChildren() {
	d := c.x.drain
	isFirst := d.children == nil
	if isFirst {
		d.children = map[*pa.PID]*stopWaiter{}
		if !c.config.isRouter && !d.tree.hasTraffic() {
			d.admits = tellsOnly
		}
	}
	if c.phase == running { // a stopping entity handles no ticks, and takes its timers along
		c.x.timers.stop()
		c.x.timers = nil
	}
	ctx := c.stopContext()
	for _, pid := range c.x.children.Values() {
		if d.children[pid] != nil {
			continue
		}
		if !isFirst { // further messages could start children without end
			d.admits = noMessages
		}
		d.children[pid] = &stopWaiter{ctx: ctx, done: make(chan struct{}), settled: true}
		if child := c.sys.coreOf(pid); child != nil {
			child.postSystem(parentsRequest{d.children[pid]})
		} else if c.sys.isRegistered(pid.Id) || !c.sys.isLocal(pid) {
			c.sys.send(pid, poisonMessage)
		}
	}
}

// stopContext returns the context of the latest caller of Stop. If nobody waits, it is done, so that a
// child that cannot start gives up: see stopIsDue.
func (c *core) stopContext() context.Context {
	if c.stopWaiters != nil {
		return c.stopWaiters.ctx
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

// handleParentsRequest is [Stop] as a parent calls it. A failed actor without messages need not restart
// first.
func (c *core) handleParentsRequest(t *stopWaiter) {
	c.addStopWaiter(t)
	switch {
	case c.phase == stopped:
	case c.failed && !c.stash.hasMessages() && c.queue().UserMessageCount() == 0 && c.x.children.Empty():
		c.postSystem(stopMessage)
	default:
		c.postUser(poisonMessage)
		c.superviseItself()
	}
}

// repeatStopRequest makes a draining actor decide again whether it has to wait.
func (c *core) repeatStopRequest() {
	if c.isDraining() && !c.x.drain.repeated && c.phase == running && !c.awaitsTree() {
		c.x.drain.repeated = true
		c.postUser(poisonMessage)
	}
}

// afterCallback is called when a callback or a timer's message has been handled.
func (c *core) afterCallback() {
	if c.isDraining() && !c.drainsChildren() {
		c.repeatStopRequest()
	}
}

func (c *core) isPlannedEntityStop() bool {
	if c.phase != stopping || c.failed {
		return false
	}
	e := c.entity()
	return e != nil && e.StopIsPlanned()
}

// handleDrainCheck ends a wait whose time is over.
func (c *core) handleDrainCheck() {
	switch {
	case !c.isDraining():
	case c.phase != stopping:
		c.repeatStopRequest()
	case c.childrenMayContinue():
		c.probeChildren(&c.x.drain.probe)
		c.x.drain.timer.Reset(drainCheckInterval)
	default:
		c.stopChildren()
	}
}

// childrenMayContinue reports whether a stopping entity still waits for its children.
func (c *core) childrenMayContinue() bool {
	d := c.x.drain
	if d.probe.answered.Swap(false) {
		d.deadline = time.Now().Add(drainTimeout)
	}
	return c.isPlannedEntityStop() && time.Now().Before(d.deadline) && !c.entity().StopIsOverdue()
}

func (c *core) probeChildren(p *progressProbe) {
	for _, child := range c.childCells(nil) {
		child.postSystem(p)
	}
}

// answerProbe answers if the actor has messages to handle, or waits for callbacks, which has its own limit.
// Otherwise its children may.
func (c *core) answerProbe(p *progressProbe) {
	if c.canReceive() && !c.drainsChildren() && (c.isDraining() || c.queue().UserMessageCount() > 0) {
		p.answered.Store(true)
	} else {
		c.probeChildren(p)
	}
}

// noteDropped records what becomes of a message in the mailbox of an actor that has stopped.
func (c *core) noteDropped(msg any) {
	if q, ok := msg.(*queueEnd); ok && q.after != nil {
		q.after(0)
	}
	if t := c.stopWaiters; t != nil {
		bare, _ := unwrapEnvelope(msg)
		if _, ok := bare.(*pa.PoisonPill); ok {
			t.reached = true
		} else if !t.reached && isUserMessage(bare) {
			t.unfinished = true
		}
	}
}

// endDrain records whether the actor or one of its children leaves work unfinished.
func (c *core) endDrain() {
	unfinished := c.stash.hasMessages() || c.x != nil && c.x.pending.owedReplies() > 0
	if c.isDraining() {
		c.x.drain.timer.Stop()
		if c.x.drain.childrenLeftWork() {
			unfinished = true
			c.reportUnfinishedChildren()
		}
	}
	if unfinished && c.stopWaiters != nil {
		c.stopWaiters.unfinished = true
	}
}

func (d *drain) childrenLeftWork() bool {
	for _, t := range d.children { // order: any of them is enough
		if t.leftWork() {
			return true
		}
	}
	return d.tree.leftWork()
}

func (c *core) reportUnfinishedChildren() {
	if e := c.entity(); e != nil {
		e.ReportUnfinishedChildren()
	}
}
