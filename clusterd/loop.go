package clusterd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/core"
	"github.com/pando-go/pando/clusterd/internal/wire"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/remote/throttle"
	"github.com/pando-go/pando/seedjoin"
)

// stopTimeout bounds how long services, actors and connections may take to
// stop when the node ends.
const stopTimeout = 5 * time.Second

// stopLeast is what a service gets to close its store, though one before it has used that time up.
const stopLeast = time.Second

// loop owns the core and the services. It ends when the node is removed, has
// left, or is told to halt.
func (n *Node) loop() {
	defer n.finish()
	n.wake = n.clock.now() // the first Tick starts the core
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select { // what else ends the wait pokes the inbox: each case costs time
		case <-n.inbox.Ready():
		case <-timer.C:
		}
		n.cfg.Harness.Gate.Wait()
		if n.halted() {
			return
		}
		for _, item := range n.inbox.Take() {
			n.step(time.Now(), item)
		}
		now := time.Now()
		n.tellDropped(now)
		n.tick(now)
		if n.carryOut(now) && !n.rejoin() || n.over {
			return
		}
		now = time.Now() // a rejoin takes its time
		clock := n.clock.now()
		n.watchFence(now, clock)
		timer.Reset(n.nextTick(now, clock))
	}
}

// halted reports whether the loop is to end at once.
func (n *Node) halted() bool { return isClosed(n.halt) || isClosed(n.cfg.Harness.Killed) }

// step dispatches one item of the inbox.
func (n *Node) step(now time.Time, item any) {
	switch item := item.(type) {
	case packet:
		n.receive(item)
	case sendFailed:
		n.sendFailed(item)
	case command:
		item.done <- n.obey(item.input)
	case leave:
		n.beginLeave()
	case phaseOver:
		n.phaseOver(item.phase)
	case claimAnswer:
		n.claimAnswered(item)
	case seedjoin.Seeds:
		n.contacts = item
		n.tellContacts()
	case kept:
		n.keeps(item)
	case poked:
		if a := n.attachment(item.service); a != nil {
			a.tick = now
		}
	case drained:
		n.drain(item.service)
	case ping:
		close(item)
	}
}

// obey passes the input of a command on to the core.
func (n *Node) obey(in core.Input) error {
	if _, ok := in.(engine.Describe); ok {
		in = engine.Describe{Info: n.info()}
	}
	return n.tellCore(in)
}

// tellCore has the core take an input, by the clock that goes on during sleep.
func (n *Node) tellCore(in core.Input) error { return n.core.Step(n.clock.now(), in) }

func (n *Node) receive(p packet) {
	if p.to != n.self().UID {
		return // it waited through a rejoin: what it gives the former incarnation, others have by now
	}
	if p.service != memberService {
		if a := n.attachment(p.service); a != nil {
			a.service.Receive(p.from, p.payload)
		}
		return
	}
	in, err := wire.Decode(p.from, p.payload)
	if err == nil {
		err = n.tellCore(in)
	}
	if err != nil {
		n.log.Debug("control packet refused", "from", p.from, "error", err)
	}
}

func (n *Node) sendFailed(f sendFailed) {
	if f.service != memberService {
		if a := n.attachment(f.service); a != nil {
			a.service.SendFailed(f.to, f.payload, f.err)
		}
		return
	}
	if f.from != n.self().UID {
		return // it waited through a rejoin, and would count as a fresh vote for forming a cluster
	}
	in := core.SendFailed{To: f.to, Nobody: errors.Is(f.err, remote.ErrNobody)}
	// Whoever is stopping refuses nobody: it will be gone in a moment.
	if refused := (*remote.RefusedError)(nil); errors.As(f.err, &refused) && refused.Code != remote.CodeClosing {
		in.Refused, in.Exceed = refused.Text, refused.Exceed
	}
	if unknown := (*net.DNSError)(nil); errors.As(f.err, &unknown) && n.upSince.IsZero() {
		n.log.Warn("address cannot be looked up", "to", f.to.Address, "error", unknown)
	}
	if err := n.tellCore(in); err != nil {
		n.log.Debug("failed send ignored", "to", f.to, "error", err)
	}
}

// tick passes time on to the core and to the services that wait for it.
func (n *Node) tick(now time.Time) {
	if t := n.clock.now(); !n.wake.IsZero() && !t.Before(n.wake) {
		if late := t.Sub(n.wake); late > n.cfg.Timing.LeaseFor/2 {
			n.log.Warn("heartbeats are late: this node was held up", "by", late.Round(time.Millisecond))
		}
		n.core.Tick(t)
	}
	for _, a := range n.attached {
		if !a.tick.IsZero() && !now.Before(a.tick) {
			a.tick = a.service.Tick(now)
		}
	}
}

// nextTick is how long the loop may sleep. The core has a clock of its own.
func (n *Node) nextTick(now, clock time.Time) time.Duration {
	wait := time.Hour
	sooner := func(due, now time.Time) {
		if !due.IsZero() {
			wait = min(wait, due.Sub(now))
		}
	}
	sooner(n.wake, clock)
	if n.held {
		sooner(n.core.Lease().Until, clock)
	}
	for _, a := range n.attached {
		sooner(a.tick, now)
	}
	return max(wait, 0)
}

// tellDropped tells of control packets that found the inbox full, once a minute.
func (n *Node) tellDropped(now time.Time) {
	dropped := n.inbox.Dropped()
	if dropped == n.dropped || now.Sub(n.toldDropped) < throttle.Window {
		return
	}
	n.log.Warn("control packets dropped: this node does not keep up with what others send", "packets", dropped-n.dropped)
	n.dropped, n.toldDropped = dropped, now
}

// carryOut does what the core asks for until it asks for nothing more. It
// reports whether this node is no longer a member.
func (n *Node) carryOut(now time.Time) (removed bool) {
	for {
		rd := n.core.Ready()
		n.wake = rd.Wake
		n.fence.set(n.core.Lease()) // before packets may tell others that it is given up
		for _, p := range rd.Packets {
			n.send(p)
		}
		for _, c := range rd.Claims {
			n.leaseWorker.put(c)
		}
		for _, note := range rd.Notes {
			n.take(now, note)
		}
		for _, e := range rd.Events {
			n.precede(now, e)
		}
		known := n.core.Snapshot()
		n.hub.publish(rd.Events, known)
		n.followLinks(now, &known)
		for _, e := range rd.Events {
			removed = n.apply(now, e) || removed
		}
		if removed || len(rd.Events) == 0 { // nothing else tells the core anything
			return removed
		}
	}
}

// roomSize is how much room is kept for the next packet: nearly all are heartbeats.
const roomSize = 1 << 10

func (n *Node) send(p *core.Packet) {
	payload, err := wire.Append(n.encoded[:0], p)
	if err != nil {
		n.log.Error("control packet cannot be encoded", "to", p.To, "error", err)
		return
	}
	n.Post(p.To, memberService, payload)
	if cap(payload) <= roomSize {
		n.encoded = payload
	}
}

// outdated is when a refusal that did not come again is no longer why this node waits:
// it is told every 30 s while it lasts.
const outdated = time.Minute

// take logs a note and keeps it for Ready, which rather tells of a refusal than
// of the waiting that follows it.
func (n *Node) take(now time.Time, note core.Note) {
	if note.Orderly {
		n.log.Info("member replaced", "by", note.By, "why", note.Text)
		return
	}
	n.mu.Lock()
	if note.Refused || !n.note.Refused || now.Sub(n.noted) > outdated {
		n.note, n.noted = note, now
	}
	n.mu.Unlock()
	if note.Alarm {
		n.log.Error("another cluster of the same name", "by", note.By, "why", note.Text)
		return
	}
	if note.Refused {
		n.log.Warn("refused", "by", note.By, "why", note.Text)
		return
	}
	n.log.Warn("waiting", "for", note.By, "why", note.Text)
}

// precede does what must be done before users hear of an event. Who sees a view finds
// the services following it: what is sent to an entity then goes to its new home, and
// not to a member that the view removed.
func (n *Node) precede(now time.Time, e engine.Event) {
	switch e := e.(type) {
	case engine.MemberChanged:
		if e.Previous == 0 && e.Member.Status != member.Removed {
			n.life.Load().remote.Known(remote.Node(e.Member.Node))
		}
	case engine.ViewActive:
		n.viewActive(now, e)
	case engine.SelfRemoved:
		n.life.Load().removed.Store(true)
		n.lower()
	}
}

// apply lets the parts of the node follow one event.
func (n *Node) apply(now time.Time, e engine.Event) (removed bool) {
	switch e := e.(type) {
	case engine.MemberChanged:
		n.memberChanged(now, e)
	case engine.ReachabilityChanged:
		n.log.Info("reachability changed", "member", e.Member.Address, "reachable", e.Member.Reachable)
	case engine.LeaderChanged:
		n.log.Info("leader changed", "leader", e.Leader)
	case engine.IslandDetected:
		n.met.Store(&encounter{e, now})
	case engine.ClusterShutdown:
		n.log.Info("the whole cluster is shutting down")
		n.beginLeave()
		go n.endWithin(n.cfg.LeaveTimeout + n.cfg.Timing.Leave)
	case engine.SelfRemoved:
		n.lower() // again: an event just before this one may have told that the node was Up
		n.selfRemoved(e)
		return true
	}
	return false
}

func (n *Node) memberChanged(now time.Time, e engine.MemberChanged) {
	m := e.Member
	if met := n.met.Load(); met != nil && e.Previous == 0 && m.Address == met.event.By {
		n.met.Store(nil) // it has come over; if its cluster lives on, other members tell of it
	}
	if m.Status == member.Removed {
		if hadLeft(e) {
			n.sys.HandedOver(m.Address, m.UID)
		}
		n.life.Load().remote.Removed(remote.Node(m.Node))
	}
	if m.Status == member.Removed && !hadLeft(e) {
		n.log.Warn("member removed without leaving", "member", m.Address, "uid", fmt.Sprintf("%x", m.UID), "status", m.Status.String(), "cause", e.Cause)
	} else {
		n.log.Info("member changed", "member", m.Address, "status", m.Status.String())
	}
	switch {
	case m.Node != n.self():
	case m.Status == member.Up:
		n.raise(now)
	case m.Status == member.Leaving: // the services have the view by now
		n.askToDrain(now)
	}
}

// hadLeft reports whether a removed member had asked to leave and handed over.
func hadLeft(e engine.MemberChanged) bool {
	return e.Cause == member.CauseLeft.String() || e.Previous == member.Exiting
}

// raise notes that this incarnation is Up, which it becomes once.
func (n *Node) raise(now time.Time) {
	if !n.upSince.IsZero() {
		return
	}
	n.upSince = now
	n.mu.Lock()
	defer n.mu.Unlock()
	close(n.up)
	n.note = core.Note{}
}

// viewActive hands a view to the services, which move what they place.
func (n *Node) viewActive(now time.Time, v engine.ViewActive) {
	n.followProtocol(v)
	n.hub.identify(n.core.Snapshot().Identity)
	for _, a := range n.attached {
		a.service.ViewActive(v)
		a.tick = now
	}
}

// askToDrain has the services hand over. Before the cluster has its least number of members
// they get no view, and have nothing to hand over.
func (n *Node) askToDrain(now time.Time) {
	if n.asked {
		return
	}
	n.asked = true
	open := n.core.Snapshot().Open
	for _, a := range n.attached {
		if !open {
			a.drained = true
			continue
		}
		a.service.Leaving()
		a.tick = now
	}
	n.drain("") // where nothing hands over
}

// drain notes that a service has handed over. When all have, the next phase
// begins, after which the core is told.
func (n *Node) drain(service string) {
	if a := n.attachment(service); a != nil {
		a.drained = true
	}
	for _, a := range n.attached {
		if !a.drained {
			return
		}
	}
	if !n.phases.reached(HandedOver) { // entered again, it would be over while its tasks run
		n.enterPhase(HandedOver)
	}
}

func (n *Node) selfRemoved(e engine.SelfRemoved) {
	switch {
	case n.leaving && e.Cause != member.CauseLeft.String() && !n.phases.reached(HandedOver):
		n.log.Warn("removed from the cluster before it had handed over everything", "cause", e.Cause)
		n.fail(ErrRemoved)
	case n.leaving, e.Cause == member.CauseLeft.String(): // the latter when all were told to stop
		n.leaving, n.orderly = true, true
		n.log.Info("left the cluster")
	case n.cfg.StopWhenRemoved:
		n.log.Error("removed from the cluster", "cause", e.Cause)
		n.fail(ErrRemoved)
	default:
		n.log.Warn("removed from the cluster; joining again under a new UID", "uid", fmt.Sprintf("%x", n.self().UID), "cause", e.Cause)
	}
}

// fail keeps the first reason why the node ends.
func (n *Node) fail(err error) { n.err = cmp.Or(n.err, err) }

// lastPhases runs the last phase; a node that is cut short has none. In a shutdown of the
// cluster, or between a removal and the next life, a node is out of it before it has come to
// the others: they are made up for.
func (n *Node) lastPhases() {
	if n.halted() {
		return
	}
	ctx, cancel := n.untilHalt()
	defer cancel()
	p := AfterLeave
	if n.orderly {
		p = BeforeLeave
	}
	for ; p < phaseCount; p++ {
		if tasks := n.phases.begin(p); len(tasks) > 0 {
			n.runTasks(ctx, p, tasks)
		}
	}
}

// finish stops everything that Start began, in the reverse order.
func (n *Node) finish() {
	n.closeInbox()
	n.dropFence() // nothing hosted begins any more
	n.background.Wait()
	n.lastPhases()
	end := time.Now().Add(stopTimeout)
	ctx, cancel := context.WithDeadline(context.Background(), end)
	defer cancel()
	for _, a := range n.attached {
		own, cancel := context.WithTimeout(context.Background(), max(time.Until(end), stopLeast))
		a.service.Stop(own)
		cancel()
	}
	if err := n.life.Load().remote.Close(ctx); err != nil {
		n.log.Warn("connections did not close in time", "error", err)
	}
	n.end(ctx)
}

// closeInbox refuses what waits for the loop, and all that comes later.
func (n *Node) closeInbox() {
	close(n.looped)
	for _, item := range n.inbox.Close() {
		if c, ok := item.(command); ok {
			c.done <- ErrStopped
		}
	}
}

// end stops the actors and releases whoever waits for the node. A Start that fails
// half-way ends so too.
func (n *Node) end(ctx context.Context) {
	if err := n.sys.Close(ctx); err != nil {
		n.log.Warn("actors did not stop in time", "error", err)
	}
	n.stopDiscovery(ctx)
	n.leaseWorker.stop(ctx) // last: it has worked meanwhile, and its store may take all the time
	n.hub.end()
	close(n.done)
}
