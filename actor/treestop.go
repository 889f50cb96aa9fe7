package actor

import (
	"context"
	"hash/maphash"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// The actors of a tree may give each other work, so none of them stops before the whole tree has finished. The
// actor that was asked to stop waits for that in passes, like a leaving node (see queuecheck.go). A message does
// not name its sender, and a tree may never come to rest, so the passes also end once they find nothing new.

const (
	// steadyTime is how long passes continue that find nothing new, or that exceed maxPasses. They follow quick
	// work that visits an actor several times, or takes many steps.
	steadyTime = 250 * time.Millisecond
	// maxQuickPasses ends the passes among handlers that take no time, as in virtual time.
	maxQuickPasses = 1024
	// floodMargin is by how many messages a backlog may more than double in one pass.
	floodMargin = 1000
	// maxFanOut is how many messages for its descendants one message to the root is taken to explain.
	maxFanOut = 16
)

// treeStop is the state of those passes.
type treeStop struct {
	root  *core
	ctx   context.Context // see stopContext
	probe *progressProbe

	waiters sync.Map      // *stopWaiter by the *core of each descendant that was checked
	open    atomic.Int32  // the checks of this pass that have not ended
	workers atomic.Uint64 // identifies the set of actors that have work in this pass: the sum of their hashes
	backlog atomic.Int64  // the messages of those that have more than a steady load explains
	stalled atomic.Bool   // callbacks have made no progress for drainTimeout

	// Owned by the root.
	ended       bool
	earlier     []uint64  // the value of workers after each pass
	peak        int64     // the highest backlog so far
	idle        int       // the passes in a row without work; some mailboxes cannot be held, so one is no proof
	steady      int       // the passes in a row that have found nothing new
	steadySince time.Time // when the first of them began
	load        treeLoad  // at the start of this pass
	handled     int       // how many messages the root has handled in this pass
	flooded     bool      // the root refuses messages, some of which may be results
	lostResults bool      // it has refused one
}

// treeLoad is what a scan has found.
type treeLoad struct {
	own, below int  // the messages that are queued for the root, and for its descendants
	busy       bool // a descendant has work
}

// passEnd is the system message with which the last check of a pass wakes the root.
type passEnd struct{}

func (c *core) beginTreeStop() {
	d := c.x.drain
	d.tree = &treeStop{root: c, ctx: c.stopContext(), probe: &d.probe}
	d.admits = allMessages
	d.tree.beginPass()
}

// awaitsTree reports whether the actor's passes are under way.
func (c *core) awaitsTree() bool {
	return c.isDraining() && c.x.drain.tree != nil && !c.x.drain.tree.ended
}

// beginPass checks each actor that has work, or ends the passes if none has.
func (t *treeStop) beginPass() {
	c := t.root
	t.open.Add(1)
	load, isAtRest := t.scan(c)
	if isAtRest {
		t.handled = 0
		t.end()
		return
	}
	if t.isFlood(load) { // each further pass would take longer than the last
		t.flooded, c.x.drain.admits = true, noMessages
	}
	t.load, t.handled = load, 0
	if c.phase == running && c.hasWork() {
		t.noteWork(c)
		t.check(c)
	}
	t.endCheck()
}

// isFlood reports whether messages arrive at the root much faster than the tree handles them. Busy descendants explain
// any backlog of the root, and a backlog of theirs that is out of proportion to the root's messages.
func (t *treeStop) isFlood(now treeLoad) bool {
	last := t.load
	if now.below > 2*last.below+floodMargin && now.below <= t.handled*maxFanOut {
		return true
	}
	return t.handled > 0 && !last.busy && now.own > 2*last.own+floodMargin
}

// scan checks the descendants of c that have work. Those do the same for their own descendants. It holds the idle ones
// until it has seen all, so that no message can pass it by.
func (t *treeStop) scan(c *core) (load treeLoad, isAtRest bool) {
	var held []acquirer
	isAtRest = true
	for next := c.childCells(nil); len(next) > 0; {
		child := next[len(next)-1]
		next = next[:len(next)-1]
		if box := child.acquire(); box != nil {
			if held = append(held, box); !child.hasWork() {
				child.muteTimers()
				next = child.childCells(next)
				continue
			}
		}
		isAtRest = false
		if child.loadFunc()() > 0 {
			load.below, load.busy = load.below+child.queue().UserMessageCount(), true
			t.noteWork(child)
		}
		t.check(child)
	}
	if c.phase == running { // the mailbox of a stopping entity moves with it
		c.muteTimers()
		load.own, isAtRest = c.queue().UserMessageCount(), isAtRest && !c.hasWork()
	}
	for _, box := range held {
		box.Release()
	}
	return load, isAtRest
}

var workerSeed = maphash.MakeSeed()

func (t *treeStop) noteWork(c *core) {
	t.workers.Add(maphash.Comparable(workerSeed, c))
	if n := c.queue().UserMessageCount(); n > steadyQueue {
		t.backlog.Add(int64(n))
	}
}

func (t *treeStop) check(c *core) {
	t.open.Add(1)
	q := &treeCheck{core: c, withAsks: true, tree: t, owed: math.MaxInt}
	q.after = q.proceed
	c.postSystem(q)
}

func (t *treeStop) endCheck() {
	if t.open.Add(-1) == 0 {
		t.root.postSystem(passEnd{})
	}
}

// handlePassEnd begins the next pass, or continues the stop.
func (c *core) handlePassEnd() {
	if !c.awaitsTree() || c.x.drain.tree.open.Load() > 0 {
		return
	}
	t := c.x.drain.tree
	if t.needsPass() {
		t.beginPass()
	} else {
		t.end()
	}
	switch {
	case !t.ended:
	case c.phase == stopping:
		c.drainChildren()
	default:
		c.repeatStopRequest()
	}
}

func (t *treeStop) end() { t.ended, t.root.x.drain.admits = true, noMessages }

// hasTraffic reports whether messages kept arriving at the root. It would pass further ones to stopped children. t
// may be nil.
func (t *treeStop) hasTraffic() bool { return t != nil && (t.handled > 0 || t.flooded) }

// needsPass evaluates a pass. Work advances if this set of actors has not had work before, or has a backlog that has
// stopped growing. One that keeps growing comes from senders that do not stop.
func (t *treeStop) needsPass() bool {
	workers := t.workers.Swap(0)
	if t.idle++; workers != 0 {
		t.idle = 0
	}
	backlog := t.backlog.Swap(0)
	isFinite := backlog > 0 && backlog <= t.peak+t.peak/8 // a scan may count a message twice as it moves on
	t.peak = max(t.peak, backlog)
	advances := isFinite || !slices.Contains(t.earlier, workers)
	t.earlier = append(t.earlier, workers)
	isLate := len(t.earlier) >= maxPasses
	if t.steady++; advances && !isLate {
		t.steady, t.steadySince = 0, time.Now()
	}
	isSteady := (t.steady >= steadyPasses || isLate) && time.Since(t.steadySince) >= steadyTime
	return len(t.earlier) < maxQuickPasses && t.idle < steadyPasses && !isSteady && !t.stalled.Load()
}

// leftWork reports whether work was lost during the passes. t may be nil.
func (t *treeStop) leftWork() bool {
	if t == nil {
		return false
	}
	for _, waiter := range t.waiters.Range {
		if waiter.(*stopWaiter).leftWork() {
			return true
		}
	}
	return t.lostResults || t.stalled.Load()
}

// treeCheck is the system message that follows the work of one actor through a pass. It is owned by that actor.
type treeCheck struct {
	queueCheck
	tree       *treeStop
	owed       int       // the fewest messages and asks that have waited for callbacks
	progressAt time.Time // when owed was set
}

func (q *treeCheck) run() {
	c, t := q.core, q.tree
	if c != t.root && c.phase != stopped {
		waiter := &stopWaiter{ctx: t.ctx, done: make(chan struct{})}
		if _, has := t.waiters.LoadOrStore(c, waiter); !has {
			c.addStopWaiter(waiter)
		}
	}
	if c.phase >= stopping {
		t.endCheck()
	} else {
		q.queueCheck.run()
	}
}

// proceed is called once the queued messages are handled. It waits for the callbacks that they have left.
func (q *treeCheck) proceed(owed int) {
	c, t := q.core, q.tree
	if owed > 0 && c.x != nil && c.awaitsCallbacks() {
		if owed < q.owed {
			q.owed, q.progressAt = owed, time.Now()
		}
		if waited := time.Since(q.progressAt); waited < drainTimeout {
			t.probe.answered.Store(true) // this wait has its own limit
			time.AfterFunc(pollInterval(waited), func() { c.postSystem(q) })
			return
		}
		t.stalled.Store(true)
	}
	if c != t.root {
		t.scan(c)
	}
	t.endCheck()
}

// childCells appends the actor's children, except those that run under protoactor's own context.
func (c *core) childCells(to []*core) []*core {
	if c.x == nil {
		return to
	}
	for _, pid := range c.x.children.Values() {
		if child := c.sys.coreOf(pid); child != nil {
			to = append(to, child)
		}
	}
	return to
}

// hasWork reports whether the actor has queued messages, or waits for callbacks.
func (c *core) hasWork() bool {
	return c.queue().UserMessageCount() > 0 || c.x != nil && c.awaitsCallbacks()
}

// muteTimers keeps ticks from prolonging the passes.
func (c *core) muteTimers() {
	if c.x != nil && c.x.timers != nil {
		c.x.timers.muted = true
	}
}

// skipsTicks reports whether the actor's timers are muted, and neither its stash nor a caller may depend on them.
func (c *core) skipsTicks() bool {
	return c.x != nil && c.x.timers != nil && c.x.timers.muted && !c.stash.hasMessages() && c.x.pending.replies.Load() == 0
}
