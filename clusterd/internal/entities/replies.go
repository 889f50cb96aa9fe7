package entities

import (
	"cmp"
	"fmt"
	"math"
	"runtime/debug"
	"slices"
	"sort"
)

// outputs holds the replies and callbacks that wait for their messages to reach a level.
type outputs struct {
	// asked is the number of the newest command that was proposed at each level.
	asked [levels]uint64
	// reached is the number of the newest command that has reached each level.
	reached [levels]uint64
	// pending is sorted by command and then by arrival. Every command in it is above reached.
	pending [levels][]pendingReply
	// waiting is the number of messages that wait at any level.
	waiting int
	// order numbers the waiting messages across levels.
	order int
}

// pendingReply is a message whose outputs wait until seq is safe.
type pendingReply struct {
	seq   uint64
	own   uint64 // the message's own command, not after seq; 0 = it has none
	order int
	call  *call
	out   []output
}

// hold emits a message's outputs, in order, once their level is reached. own is the message's
// command, 0 if it has none.
func (sa *shardActor) hold(e *entity, level Level, m *call, own uint64, out []output) {
	seq := e.lastSeq
	if e.holdSeq > sa.reached[e.holdLevel] { // earlier ones still wait
		level, seq = stronger(level, e.holdLevel), max(seq, e.holdSeq)
	}
	if level != Async && seq > sa.reached[level] && seq > sa.asked[level] {
		sa.reserve(level, 0) // nobody has asked yet when it reaches this level
		seq = sa.seq
	}
	if seq <= sa.reached[level] {
		sa.emit(out)
		return
	}
	e.holdSeq, e.holdLevel = seq, level
	sa.order++
	queue := sa.pending[level] // a read may wait for an earlier command than others that came before it
	at := sort.Search(len(queue), func(i int) bool { return queue[i].seq > seq })
	sa.pending[level] = slices.Insert(queue, at, pendingReply{seq, own, sa.order, m, out})
	sa.waiting++
}

// holdForNextRun holds a message like one whose command the log never accepts. So endRun returns
// it to the router, behind the earlier ones.
func (sa *shardActor) holdForNextRun(m *call) {
	sa.order++
	sa.pending[Async] = append(sa.pending[Async], pendingReply{seq: math.MaxUint64, order: sa.order, call: m})
}

// advance records progress and releases the outputs whose level is reached.
func (sa *shardActor) advance(p Progress) {
	if p.Applied > sa.applied {
		n := min(int(p.Applied-sa.applied), len(sa.inflight))
		sa.applied = p.Applied
		sa.turns.feed.advance(p.Applied)
		for _, w := range sa.inflight[:n] {
			sa.bytes -= w.bytes
			sa.charge(-w.cost)
		}
		sa.inflight = sa.inflight[n:]
	}
	sa.reached[Async] = max(sa.reached[Async], p.Accepted)
	sa.reached[Quorum] = max(sa.reached[Quorum], p.Quorum)
	sa.reached[All] = max(sa.reached[All], p.All)
	for _, l := range [levels]Level{Async, Quorum, All} { // an entity's later outputs wait at stronger ones
		sa.release(l)
	}
}

func (sa *shardActor) release(l Level) {
	q := sa.pending[l]
	n := 0
	for n < len(q) && q[n].seq <= sa.reached[l] {
		sa.emit(q[n].out)
		q[n] = pendingReply{}
		n++
	}
	sa.waiting -= n
	if sa.pending[l] = q[n:]; len(sa.pending[l]) == 0 {
		sa.pending[l] = nil
	}
}

func (sa *shardActor) emit(out []output) {
	for _, o := range out {
		switch {
		case o.writeSpan != nil:
			o.endTrace(nil)
		case o.then != nil:
			sa.runCallback(&Context{entity: o.by}, o.then)
		case o.fail != nil:
			sa.rt.refuse(o.to, o.fail)
		default:
			sa.rt.answer(o.to, o.answer)
		}
	}
}

// runCallback calls what a behavior gave to Context.Then.
func (sa *shardActor) runCallback(c *Context, f func()) {
	sa.guardOnGoroutine(c, f, func(reason any) {
		sa.rt.log.Error("callback of a durable entity panicked", "kind", c.Kind(), "id", c.ID(), "panic", fmt.Sprint(reason), "stack", string(debug.Stack()))
	})
}

// returnUnfinished disposes of the messages of a run that has ended. Commands that the log had
// accepted may commit or not, so their callers get ErrUnknownOutcome. The others never will and had no
// outputs yet, so the next run handles their messages again, here or elsewhere.
func (sa *shardActor) returnUnfinished() {
	var again []pendingReply
	for l := range sa.pending {
		for _, x := range sa.pending[l] {
			if x.own > sa.reached[Async] || x.own == 0 && x.seq > sa.reached[Async] {
				again = append(again, x)
				continue
			}
			sa.failUnknownOutcome(x.out)
		}
		sa.pending[l] = nil
	}
	sa.waiting = 0
	slices.SortFunc(again, func(a, b pendingReply) int { return cmp.Compare(a.order, b.order) })
	for _, x := range again {
		sa.returnToRouter(x.call)
	}
	for lane := range sa.backlog {
		for _, m := range sa.backlog[lane] {
			sa.returnToRouter(m)
		}
		sa.backlog[lane] = nil
	}
}

// failUnknownOutcome answers the callers of these outputs with ErrUnknownOutcome.
func (sa *shardActor) failUnknownOutcome(out []output) {
	for _, o := range out {
		o.endTrace(ErrUnknownOutcome)
		if o.to != nil {
			sa.rt.refuse(o.to, ErrUnknownOutcome)
		}
	}
}
