package clusterd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/membership/wire"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/member"
)

// stopTimeout bounds how long services, actors and connections may take to
// stop when the node ends.
const stopTimeout = 5 * time.Second

// minStopTimeout is the time that a service gets to close its store, even if earlier services have
// used up stopTimeout.
const minStopTimeout = time.Second

// loop owns the core and the services. It ends when the node is removed, has
// left, or is told to halt.
func (n *Node) loop() {
	defer n.tearDown()
	n.wake = n.clock.now() // the first Tick starts the core
	n.stranded = newStranded()
	var timer inbox.Timer
	for due := timer.After(0); ; {
		select { // other wake-ups poke the inbox, since each case costs time
		case <-n.inbox.Ready():
		case <-due:
		}
		n.cfg.Harness.Gate.Wait()
		if n.halted() {
			return
		}
		for _, item := range n.inbox.Take() {
			n.step(time.Now(), item)
		}
		now := time.Now()
		n.logDroppedPackets(now)
		n.reportHandshakes()
		n.tick(now)
		n.seeds.update(n.core.Seeds())
		if n.processReady(now) && !n.rejoin() || n.exitLoop {
			return
		}
		now = time.Now() // a rejoin takes its time
		clock := n.clock.now()
		n.checkFence(now, clock)
		n.checkReady(now)
		n.checkStranded(now)
		due = timer.After(n.nextTick(now, clock))
	}
}

// halted reports whether the loop is to end at once.
func (n *Node) halted() bool { return isClosed(n.halt) || isClosed(n.cfg.Harness.Killed) }

// step dispatches one item of the inbox.
func (n *Node) step(now time.Time, item any) {
	switch item := item.(type) {
	case packet:
		n.handlePacket(item)
	case sendFailed:
		n.handleSendFailed(item)
	case command:
		item.done <- n.handleCommand(item.input)
	case leaveRequest:
		n.beginLeave()
	case phaseDone:
		n.handlePhaseDone(item.phase)
	case claimResult:
		n.handleClaimResult(item)
	case seedjoin.Seeds:
		n.contacts = item
		n.updateContacts()
	case protocolRequired:
		n.handleProtocolRequired(uint32(item))
	case dataReport:
		n.handleDataReport(item)
	case tickRequest:
		if a := n.attachment(item.service); a != nil {
			a.tickAt = now
		}
	case serviceDrained:
		n.markDrained(item.service)
	case ping:
		close(item)
	}
}

// handleCommand passes the input of a command to the core.
func (n *Node) handleCommand(in core.Input) error {
	if _, ok := in.(membership.Describe); ok {
		in = membership.Describe{Info: n.info()}
	}
	return n.stepCore(in)
}

// stepCore steps the core with the clock that includes sleep.
func (n *Node) stepCore(in core.Input) error { return n.core.Step(n.clock.now(), in) }

func (n *Node) handlePacket(p packet) {
	if p.to != n.self().UID {
		return // queued before a rejoin: what it grants the former incarnation is stale
	}
	if p.service == strandedService {
		n.stranded.stopped[p.from] = true
		return
	}
	if p.service == finishedService {
		n.finished.add(p.from, p.payload)
		return
	}
	if p.service == lossService {
		n.budget.NoteLossOf(p.from.Address, p.from.UID)
		return
	}
	if p.service != memberService {
		if a := n.attachment(p.service); a != nil {
			a.service.Receive(p.from, p.payload)
		}
		return
	}
	in, err := wire.Decode(p.from, p.payload)
	if err == nil {
		err = n.screen(in)
	}
	if err != nil {
		n.log.Debug("control packet refused", "from", p.from, "error", err)
	}
}

// screen passes a packet to the core, unless the gatekeeper holds it back.
func (n *Node) screen(p *core.Packet) error {
	if p.Process != 0 && n.gatekeeper != nil && !n.gatekeeper.Screen(p) {
		return nil
	}
	return n.stepCore(p)
}

func (n *Node) handleSendFailed(f sendFailed) {
	if f.service != memberService {
		if a := n.attachment(f.service); a != nil {
			a.service.SendFailed(f.to, f.payload, f.err)
		}
		return
	}
	if f.from != n.self().UID {
		return // it waited through a rejoin, and would count as a fresh vote for forming a cluster
	}
	if errors.Is(f.err, remote.ErrLost) && n.isSeeking() {
		return // the next probe dials again, and shows whether that seed still runs
	}
	in := core.SendFailed{To: f.to, Nobody: errors.Is(f.err, remote.ErrNobody)}
	// A peer that is closing does not count as a refusal: it will be gone in a moment.
	if refused := (*remote.RefusedError)(nil); errors.As(f.err, &refused) && refused.Code != remote.CodeClosing {
		in.Refused, in.Exceed = refused.Text, refused.Exceed
	}
	if err := n.stepCore(in); err != nil {
		n.log.Debug("failed send ignored", "to", f.to, "error", err)
	}
}

// isSeeking reports whether this incarnation has yet to be admitted to a cluster.
func (n *Node) isSeeking() bool { return n.upSince.IsZero() && len(n.core.Snapshot().Members) == 0 }

// reportHandshakes tells a core that seeks a cluster which control lanes have connected since the last
// call. It follows the inbox, so that an earlier failure cannot cancel a connection that is open.
func (n *Node) reportHandshakes() {
	if !n.isSeeking() {
		return
	}
	inc := n.incarnation.Load()
	counts := map[string]uint64{}
	for _, p := range inc.remote.PeerStats() {
		if counts[p.Address] = p.Lanes[0].Connects; counts[p.Address] > inc.handshakes[p.Address] {
			_ = n.stepCore(seedjoin.Connected{Address: p.Address}) // never refused
		}
	}
	inc.handshakes = counts
}

// tick passes time on to the core and to the services that wait for it.
func (n *Node) tick(now time.Time) {
	if t := n.clock.now(); !n.wake.IsZero() && !t.Before(n.wake) {
		if late := t.Sub(n.wake); late > n.cfg.Timing.LeaseFor/2 {
			n.log.Warn("heartbeats are late because this node stalled", "by", late.Round(time.Millisecond),
				"remedy", "give the process more CPU, look for a service that blocks, or use a slower Timing")
		}
		n.core.Tick(t)
	}
	for _, a := range n.attached {
		if !a.tickAt.IsZero() && !now.Before(a.tickAt) {
			a.tickAt = a.service.Tick(now)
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
	if n.leaseValid {
		sooner(n.core.Lease().Until, clock)
	}
	if len(n.stranded.running) > 0 {
		sooner(n.stranded.giveUpAt, now)
	}
	for _, a := range n.attached {
		sooner(a.tickAt, now)
	}
	return max(wait, 0)
}

// logDroppedPackets logs how many control packets the full inbox dropped, once a minute at most.
func (n *Node) logDroppedPackets(now time.Time) {
	dropped := n.inbox.Dropped()
	if dropped == n.dropsLogged || now.Sub(n.dropsLoggedAt) < proclimit.Window {
		return
	}
	n.log.Warn("control packets dropped because this node is overloaded", "packets", dropped-n.dropsLogged,
		"remedy", "give the process more CPU, look for a service that blocks, or use a slower Timing")
	n.dropsLogged, n.dropsLoggedAt = dropped, now
}

// processReady handles the core's output until there is none left. It reports whether this node is
// no longer a member.
func (n *Node) processReady(now time.Time) (removed bool) {
	for {
		rd := n.core.Ready()
		n.wake = rd.Wake
		n.fence.noteClusterEnd(rd.Events)
		n.fence.set(n.core.Lease()) // before packets announce that the lease is given up
		for _, p := range rd.Packets {
			n.send(p)
		}
		for _, c := range rd.Claims {
			n.leaseWorker.enqueue(c)
		}
		for _, note := range rd.Notes {
			n.recordNote(now, note)
		}
		if rd.DataConflict != "" {
			n.dataConflict.Store(&dataConflict{rd.DataConflict, now})
		}
		for _, e := range rd.Events {
			n.beforePublish(now, e)
		}
		if len(rd.Events) > 0 {
			n.clusterData.Store(new(n.core.ClusterStores()))
		}
		known := n.core.Snapshot()
		n.hub.publish(rd.Events, known)
		n.logBrokenLinks(now, &known)
		for _, e := range rd.Events {
			removed = n.afterPublish(now, e) || removed
		}
		if removed || len(rd.Events) == 0 { // only event handlers step the core again
			n.applyEarlierRemovals(known.Members)
			return removed
		}
	}
}

// applyEarlierRemovals reports to the transport, once there is an active view, the incarnations that
// were removed before this node joined. No event names them, so watches and asks would never end.
func (n *Node) applyEarlierRemovals(members []Member) {
	inc := n.incarnation.Load()
	if inc.knowsEarlierRemovals || len(members) == 0 {
		return
	}
	view := n.core.InspectViews().Active
	if view == nil {
		return
	}
	inc.knowsEarlierRemovals = true
	for _, t := range view.Removed {
		if t.Address != n.address {
			inc.remote.Removed(remote.Node(t.Node))
		}
	}
	for _, m := range members { // a view has no tombstones for its members' predecessors
		if m.Address != n.address {
			inc.remote.Removed(remote.Node{Address: m.Address, UID: m.UID - 1})
		}
	}
}

// maxEncodeBuf is the largest buffer that is kept for reuse: nearly all packets are heartbeats.
const maxEncodeBuf = 1 << 10

func (n *Node) send(p *core.Packet) {
	if p.Join != nil && n.gatekeeper != nil {
		p.Process = n.gatekeeper.Process()
	}
	payload, err := wire.Append(n.encodeBuf[:0], p)
	if err != nil {
		n.log.Error("cannot encode control packet", "to", p.To, "error", err,
			"remedy", "make sure that Meta, Zone and Version are valid UTF-8")
		return
	}
	n.ServiceHandle().Post(p.To, memberService, payload)
	if cap(payload) <= maxEncodeBuf {
		n.encodeBuf = payload
	}
}

// reportTTL is how long a refusal or the sighting of another cluster stays current. A refusal is
// reported again every 30 s while it lasts.
const reportTTL = time.Minute

// recordNote logs a note and keeps it for Ready. A recent refusal takes precedence over the notes
// of waiting that follow it.
func (n *Node) recordNote(now time.Time, note core.Note) {
	if note.Routine {
		n.log.Info("member replaced", "by", note.By, "why", note.Text)
		return
	}
	n.mu.Lock()
	if note.Refused || !n.note.Refused || now.Sub(n.notedAt) > reportTTL {
		n.note, n.notedAt = note, now
	}
	n.mu.Unlock()
	if note.Alarm {
		n.log.Error("found another cluster of the same name", "by", note.By, "why", note.Text)
		return
	}
	if note.Refused {
		n.log.Warn("refused", "by", note.By, "why", note.Text)
		return
	}
	note = n.reword(note)
	n.log.Warn("waiting", "for", note.By, "why", note.Text)
}

// beforePublish applies the effects of an event that must precede its delivery to users. Services
// get a view first, so a user who sees it and sends to an entity reaches the new home, not a
// removed member.
func (n *Node) beforePublish(now time.Time, e engine.Event) {
	switch e := e.(type) {
	case engine.MemberChanged:
		if e.Previous == 0 && e.Member.Status != member.Removed {
			n.incarnation.Load().remote.Known(remote.Node(e.Member.Node))
		}
	case engine.ViewActive:
		n.handleViewActive(now, e)
	case engine.SelfRemoved:
		n.incarnation.Load().removed.Store(true)
		n.markNotUp()
	}
}

// afterPublish applies the remaining effects of an event.
func (n *Node) afterPublish(now time.Time, e engine.Event) (removed bool) {
	switch e := e.(type) {
	case engine.MemberChanged:
		n.handleMemberChanged(now, e)
	case engine.ReachabilityChanged:
		n.log.Info("reachability changed", "member", e.Member.Address, "reachable", e.Member.Reachable)
	case engine.LeaderChanged:
		n.log.Info("leader changed", "leader", e.Leader)
	case SeparateClusterDetected:
		n.otherCluster.Store(&clusterSighting{e, now})
	case engine.ClusterShutdown:
		n.log.Info("the whole cluster is shutting down")
		n.beginLeave()
		go n.leaveWithin(n.cfg.LeaveTimeout + n.cfg.Timing.Leave)
	case engine.SelfRemoved:
		n.markNotUp() // again: an earlier event of this batch may have marked the node Up
		n.handleSelfRemoved(e)
		return true
	}
	return false
}

func (n *Node) handleMemberChanged(now time.Time, e engine.MemberChanged) {
	m := e.Member
	if other := n.otherCluster.Load(); other != nil && e.Previous == 0 && m.Address == other.event.By {
		n.otherCluster.Store(nil) // it joined us; if its cluster lives on, other members report it
	}
	if m.Status == member.Removed {
		if leftGracefully(e) {
			n.sys.ServiceHandle().NodeHandedOff(m.Address, m.UID)
		}
		n.incarnation.Load().remote.Removed(remote.Node(m.Node))
	}
	if m.Status == member.Removed && !leftGracefully(e) {
		n.log.Warn("member removed without leaving", "member", m.Address, "uid", fmt.Sprintf("%x", m.UID), "status", m.Status.String(), "cause", e.Cause,
			"remedy", "run pandoctl why with its address for the reason")
	} else {
		n.log.Info("member changed", "member", m.Address, "status", m.Status.String())
	}
	switch {
	case m.Node != n.self():
	case m.Status == member.Up:
		if m.UpNumber == 1 && n.upSince.IsZero() {
			n.log.Info("formed a new cluster", "cluster", n.View().ClusterID)
		}
		n.markUp(now)
	case m.Status == member.Leaving: // the services have the view by now
		n.startDrain(now)
	}
}

// leftGracefully reports whether a removed member had asked to leave and handed over.
func leftGracefully(e engine.MemberChanged) bool {
	return e.Cause == member.CauseLeft.String() || e.Previous == member.Exiting
}

// markUp records that this node is Up, once for each incarnation.
func (n *Node) markUp(now time.Time) {
	if !n.upSince.IsZero() {
		return
	}
	n.upSince = now
	n.mu.Lock()
	defer n.mu.Unlock()
	close(n.up)
	n.note = core.Note{}
}

// handleViewActive hands a view to the services, which move what they place.
func (n *Node) handleViewActive(now time.Time, v engine.ViewActive) {
	n.updateProtocol(v)
	n.hub.setIdentity(n.core.Snapshot().Identity)
	n.stranded.setView(v, n.self())
	n.notifyCallees()
	for _, a := range n.attached {
		a.service.ViewActive(v)
		a.tickAt = now
	}
	if n.draining {
		n.markDrained("") // the view may have ended the wait for stranded entities
	}
}

// startDrain asks the services to hand over. Until the cluster has its minimum of members they get
// no view, and have nothing to hand over.
func (n *Node) startDrain(now time.Time) {
	if n.draining {
		return
	}
	known := n.core.Snapshot()
	if !known.Shutdown {
		n.budget.SetOverdue(now.Add(max(n.cfg.LeaveTimeout, n.cfg.Timing.Leave)))
	}
	n.draining, n.stranded.giveUpAt = true, n.strandedDeadline(now)
	for _, a := range n.attached {
		if !known.Open {
			a.drained = true
			continue
		}
		a.service.Leaving()
		a.tickAt = now
	}
	n.markDrained("") // in case no service has to hand over
}

// markDrained records that a service has handed over. When all have, and no stranded entity runs, phase
// HandedOver begins. After it the core gets membership.Drained.
func (n *Node) markDrained(service string) {
	if a := n.attachment(service); a != nil {
		a.drained = true
	}
	for _, a := range n.attached {
		if !a.drained {
			return
		}
	}
	if len(n.stranded.running) == 0 && !n.phases.reached(HandedOver) { // a second entry would send phaseDone while the tasks run
		n.enterPhase(HandedOver)
	}
}

func (n *Node) handleSelfRemoved(e engine.SelfRemoved) {
	switch {
	case n.leaving && e.Cause != member.CauseLeft.String() && !n.phases.reached(HandedOver):
		n.log.Warn("removed from the cluster before the hand-off finished", "cause", e.Cause,
			"remedy", "check the network, or raise LeaveTimeout; keep this node's directory until no replica is missing")
		n.fail(ErrRemoved)
	case n.leaving, e.Cause == member.CauseLeft.String(): // the latter in a cluster shutdown
		n.leaving, n.leftGracefully = true, true
		n.log.Info("left the cluster")
	case n.cfg.StopWhenRemoved:
		n.log.Error("removed from the cluster", "cause", e.Cause)
		n.fail(ErrRemoved)
	default:
		n.log.Warn("removed from the cluster; rejoining under a new UID", "uid", fmt.Sprintf("%x", n.self().UID), "cause", e.Cause)
	}
}

// fail keeps the first reason why the node ends.
func (n *Node) fail(err error) { n.err = cmp.Or(n.err, err) }

// runRemainingPhases runs AfterLeave, unless the node was halted. A node that leaves in a cluster
// shutdown or during a rejoin is out before it reaches the earlier phases, so these run here too.
func (n *Node) runRemainingPhases() {
	ctx, cancel := n.haltContext()
	defer cancel()
	n.budget.SetOverdue(time.Time{})
	p, flushed := AfterLeave, n.phases.reached(HandedOver)
	if n.leftGracefully {
		p = BeforeLeave
	}
	for ; p < phaseCount && !n.halted(); p++ {
		if p == AfterLeave {
			if n.leaving && n.err == nil && !flushed && !n.entitiesStuck {
				n.awaitActors(ctx, leavetime.Half) // for what the entities have told them when they stopped
				n.stopSpawnedActors(ctx)
			}
			n.budget.Exit(ErrStopped)
		}
		if tasks := n.phases.begin(p); len(tasks) > 0 {
			n.runTasks(ctx, p, tasks)
		}
	}
	n.ranAllPhases = !n.halted()
}

// tearDown stops everything that Start began, in the reverse order.
func (n *Node) tearDown() {
	n.closeInbox()
	n.revokeLease() // nothing hosted begins any more
	n.background.Wait()
	n.runRemainingPhases()
	end := time.Now().Add(stopTimeout)
	if n.entitiesStuck { // they have had their time
		end = time.Now().Add(minStopTimeout)
	}
	ctx, cancel := context.WithDeadline(context.Background(), end)
	defer cancel()
	for _, a := range n.attached {
		own, cancel := context.WithTimeout(context.Background(), max(time.Until(end), minStopTimeout))
		a.service.Stop(own)
		cancel()
	}
	n.handOffErr = n.handOffError()
	if err := n.incarnation.Load().remote.Close(ctx); err != nil {
		n.log.Warn("connections did not close in time", "error", err)
	}
	n.release(ctx)
}

// closeInbox refuses what waits for the loop, and all that comes later.
func (n *Node) closeInbox() {
	close(n.loopDone)
	for _, item := range n.inbox.Close() {
		if c, ok := item.(command); ok {
			c.done <- ErrStopped
		}
	}
}

// release stops the actors and the workers, and unblocks those who wait for the node. A Start that
// fails half-way calls it too.
func (n *Node) release(ctx context.Context) {
	if err := n.sys.Close(ctx); err != nil {
		n.log.Warn("actors did not stop in time", "error", err,
			"remedy", "give the blocking calls of handlers a timeout, or run them with actor.Go")
	}
	if n.shardPool != nil {
		_ = n.shardPool.Shutdown(ctx) // closing the system has reported an actor that still blocks a worker
	}
	n.stopDiscovery(ctx)
	n.leaseWorker.stop(ctx) // last, since its store may use up the timeout
	n.hub.close()
	close(n.done)
}
