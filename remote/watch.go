package remote

import (
	"cmp"
	"fmt"
	"strings"
	"unicode/utf8"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/endpoint"
	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/wire"
)

// watchKey names a watch between this node and a peer by the two ids.
type watchKey struct{ watcher, watchee string }

// watch is a local actor's watch on an actor of the peer. Only the code that removes it from peer.watching
// sends Terminated, which therefore arrives exactly once.
type watch struct {
	pid *pa.PID // with the address that the watcher used
	uid uint64  // the incarnation that is watched; 0: the first that answers
	// number distinguishes it from an earlier watch with the same key, whose Terminated may be in transit.
	number uint64
}

// watch begins a watch of a local actor on pid. It is idempotent.
func (p *peer) watch(pid, watcher *pa.PID) error {
	if address, _ := p.r.sys.Portable(watcher); address != p.r.self.Address || !checkID(watcher.Id) {
		return fmt.Errorf("%w: the watcher is not on this node, or its id cannot be sent", actor.ErrNotPortable)
	}
	if !checkID(pid.Id) { // no actor has such an id
		p.r.sendLocalSystem(watcher.Id, &pa.Terminated{Who: pid, Why: pa.TerminatedReason_NotFound})
		return nil
	}
	id, uid, _ := actor.CutUID(pid.Id)
	gone, err := p.addWatching(watchKey{watcher.Id, id}, pid, uid)
	if gone {
		p.r.sendLocalSystem(watcher.Id, &pa.Terminated{Who: pid, Why: pa.TerminatedReason_AddressTerminated})
	}
	return err
}

func checkID(id string) bool {
	return id != "" && len(id) <= wire.MaxText && utf8.ValidString(id)
}

// addWatching records a watch on an actor of incarnation uid, or of the current one if uid is 0. gone
// reports that this incarnation was removed.
func (p *peer) addWatching(key watchKey, pid *pa.PID, uid uint64) (gone bool, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.forgotten {
		return false, errForgotten
	}
	uid = cmp.Or(uid, p.uid())
	if uid != 0 && p.endpoint.HasEnded(uid) {
		return true, nil
	}
	if w, ok := p.watching[key]; ok {
		w.pid = pid // see route.KeepsWatchedPID
		p.watching[key] = w
		return false, nil
	}
	if p.watching == nil {
		p.watching = make(map[watchKey]watch)
	}
	p.watching[key] = watch{pid, uid, p.r.lastWatch.Add(1)}
	for _, s := range p.streams {
		delete(s.held, key) // it belongs to an earlier watch, perhaps of another actor with this name
	}
	if uid >= p.uid() { // a later incarnation must not get the watch, which would never be canceled
		p.pushWatch(key)
	}
	return false, nil
}

// pushWatch sends a Watch, whose Terminated ends all watches made with this key so far. p.mu is held.
func (p *peer) pushWatch(key watchKey) {
	p.control.pushSystem(systemMessage{op: remotepb.System_OP_WATCH, target: key.watchee, other: key.watcher, watch: p.r.lastWatch.Load()})
}

// renewWatchesLocked sends the watches on the present incarnation once more. p.mu is held.
func (p *peer) renewWatchesLocked() {
	for k, w := range p.watching {
		if w.uid == p.uid() {
			p.pushWatch(k)
		}
	}
}

// unwatch ends a watch of a local actor.
func (p *peer) unwatch(pid, watcher *pa.PID) error {
	id, _, _ := actor.CutUID(pid.Id)
	key := watchKey{watcher.Id, id}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.forgotten {
		return errForgotten
	}
	w, ok := p.watching[key]
	if !ok {
		return nil
	}
	delete(p.watching, key)
	if w.uid >= p.uid() {
		p.control.pushSystem(systemMessage{op: remotepb.System_OP_UNWATCH, target: id, other: watcher.Id})
	}
	return nil
}

// redirectWatches adapts the watches to a change of the node at the address. Those that were made before
// its owner was known are for the owner. It returns the watches that have ended, since their node is no
// longer reached through this alias. p.mu is held.
func (p *peer) redirectWatches(change endpoint.Change) (gone map[watchKey]watch) {
	switch {
	case change.Kind == endpoint.Identified || change.Kind == endpoint.Corrected:
		for k, w := range p.watching {
			if w.uid == change.Old.UID {
				w.uid = p.uid()
				p.watching[k] = w
			}
		}
	case change.Kind == endpoint.Redirected && change.Old.Address != p.address:
		return p.takeWatching(func(uid uint64) bool { return uid == change.Old.UID })
	}
	return nil
}

// takeWatching removes and returns the watches on some incarnations. p.mu is held.
func (p *peer) takeWatching(which func(uid uint64) bool) map[watchKey]watch {
	taken := make(map[watchKey]watch)
	for k, w := range p.watching {
		if which(w.uid) {
			taken[k] = w
			delete(p.watching, k)
		}
	}
	return taken
}

// notifyAddressTerminated tells local watchers that the node of the watched actor is gone.
func (r *Remote) notifyAddressTerminated(watches map[watchKey]watch) {
	for k, w := range watches {
		r.sendLocalSystem(k.watcher, &pa.Terminated{Who: w.pid, Why: pa.TerminatedReason_AddressTerminated})
	}
}

// sendTerminated tells a watcher on the peer that a local actor is gone.
func (p *peer) sendTerminated(watcher *pa.PID, m *pa.Terminated) error {
	_, id := p.r.sys.Portable(m.Who)
	key := watchKey{watcher.Id, id}
	p.mu.Lock()
	defer p.mu.Unlock() // held until the message is queued, or the peer could be forgotten in between
	number, ok := p.watchers[key]
	delete(p.watchers, key)
	if !ok {
		return nil // it has unwatched, or its incarnation is gone
	}
	q := p.queueFor(key.watcher)
	t := pendingTerminated{p.uid(), systemMessage{
		op: remotepb.System_OP_TERMINATED, target: key.watcher, other: key.watchee, why: uint32(m.Why), lane: q.l.index, watch: number,
	}}
	if q.orderTerminated(&t) {
		p.control.pushSystem(t.message)
	}
	return nil
}

// pendingTerminated is a Terminated that must follow the user messages sent to the watcher before
// it. It is sent once the last of them has a sequence number, and carries that number.
type pendingTerminated struct {
	uid     uint64 // the incarnation that watches
	message systemMessage
}

// orderTerminated queues t behind the messages that wait for its receiver. If none wait, it returns
// true: the caller sends t, which then names the last frame in flight.
func (q *userQueue) orderTerminated(t *pendingTerminated) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if f := q.flows.byReceiver[receiverOf(t.message.target)]; f != nil {
		last := &f.items[len(f.items)-1]
		if last.t != nil {
			last.t.terminations = append(last.t.terminations, *t)
		} else {
			last.b.terminations = append(last.b.terminations, *t)
		}
		return false
	}
	if n := len(q.open); n > 0 {
		q.open[n-1].terminations = append(q.open[n-1].terminations, *t)
		return false
	}
	if len(q.window.frames) > 0 {
		t.message.after = q.window.seq
	}
	return true
}

// pushTerminated sends a Terminated to the incarnation that it is for.
func (p *peer) pushTerminated(t pendingTerminated) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.uid() == t.uid && !p.endpoint.IsRemoved() {
		p.control.pushSystem(t.message)
	}
}

// heldTerminated is a Terminated that came before the last user message that its
// actor had sent to the watcher.
type heldTerminated struct {
	after uint64
	why   pa.TerminatedReason
	watch uint64 // the highest watch number that it ends
}

// holdTerminated delays a Terminated until the user messages before it have arrived, and reports whether it
// did. The number of local watches bounds how many are held.
func (p *peer) holdTerminated(c *inbound, key watchKey, m *remotepb.System) bool {
	if m.After == 0 || !p.r.isWatching(p.address, key) {
		return false
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.stream(streamKey{remotepb.Lane_LANE_USER, m.Lane, c.dialled})
	if s == nil {
		return false
	}
	s.hasHeld.Store(true) // before batchSeq is read: see advanceStream
	if s.batchSeq.Load() >= m.After {
		s.hasHeld.Store(len(s.held) > 0)
		return false
	}
	if s.held == nil {
		s.held = make(map[watchKey]heldTerminated)
	}
	s.held[key] = heldTerminated{m.After, pa.TerminatedReason(m.Why), max(m.Watch, s.held[key].watch)}
	return true
}

// isWatching reports whether a local actor watches one at address.
func (r *Remote) isWatching(address string, key watchKey) bool {
	for _, p := range r.peersAt(address) {
		p.mu.Lock()
		_, ok := p.watching[key]
		p.mu.Unlock()
		if ok {
			return true
		}
	}
	return false
}

// advanceStream records that a stream was handled up to seq, and delivers each Terminated that was
// held for that.
func (p *peer) advanceStream(s *stream, seq uint64) {
	s.batchSeq.Store(seq)
	if !s.hasHeld.Load() {
		return
	}
	p.mu.Lock()
	due := map[watchKey]heldTerminated{}
	for k, h := range s.held {
		if h.after <= seq {
			due[k] = h
			delete(s.held, k)
		}
	}
	s.hasHeld.Store(len(s.held) > 0)
	p.mu.Unlock()
	for k, h := range due {
		p.r.notifyTerminated(p.address, k, h.why, h.watch)
	}
}

// dropWatchers ends watches of the peer's actors on local actors. It must not cause dead letters, because
// p.incarnationMu is held.
func (p *peer) dropWatchers(watchers map[watchKey]uint64) {
	for k := range watchers {
		if pid, process, ok := p.r.localProcess(k.watchee); ok {
			process.SendSystemMessage(pid, &pa.Unwatch{Watcher: &pa.PID{Address: p.address, Id: k.watcher}})
		}
	}
}

// handleSystem handles a system message that came through the connection c.
func (p *peer) handleSystem(c *inbound, m *remotepb.System) error {
	if !checkID(m.Target) || m.Op != remotepb.System_OP_STOP && !checkID(m.Other) {
		return wire.Malformed("system message with an id that is empty, too long or not UTF-8")
	}
	relayed := m.Op != remotepb.System_OP_STOP && isRelayedActor(m.Target) // the client checks its exposure
	if m.Op != remotepb.System_OP_TERMINATED && !relayed {                 // a watcher need not be exposed
		if err := p.r.checkExposed(m.Target); err != nil {
			p.rejectSystem(m, err)
			return nil
		}
	}
	switch m.Op {
	case remotepb.System_OP_WATCH:
		p.handleWatch(c, m)
	case remotepb.System_OP_UNWATCH:
		p.handleUnwatch(watchKey{m.Other, m.Target})
	case remotepb.System_OP_TERMINATED:
		if key := (watchKey{m.Target, m.Other}); !p.holdTerminated(c, key, m) {
			p.r.notifyTerminated(p.address, key, pa.TerminatedReason(m.Why), m.Watch)
		}
	case remotepb.System_OP_STOP:
		p.r.sendLocalSystem(m.Target, &pa.Stop{})
	}
	return nil // ignore the ops of later releases
}

func (p *peer) handleWatch(c *inbound, m *remotepb.System) {
	added, full := p.addWatcher(c, watchKey{m.Other, m.Target}, m.Watch)
	if full {
		p.r.log.Error("watch refused: limit reached", "from", p.address, "limit", p.r.cfg.MaxWatches,
			"remedy", "raise remote.Config.MaxWatches, or watch fewer actors")
		p.rejectSystem(m, actor.ErrMailboxFull)
	}
	if added {
		p.r.sendLocalSystem(m.Target, &pa.Watch{Watcher: &pa.PID{Address: p.address, Id: m.Other}})
	}
}

func (p *peer) addWatcher(c *inbound, key watchKey, number uint64) (added, full bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.uid != p.uid() || p.endpoint.IsRemoved() {
		return false, false
	}
	if _, renewed := p.watchers[key]; !renewed && len(p.watchers) >= p.r.cfg.MaxWatches {
		return false, true
	}
	if p.watchers == nil {
		p.watchers = make(map[watchKey]uint64)
	}
	p.watchers[key] = max(number, p.watchers[key]) // watches sent to different aliases may arrive out of order
	if p.isTunnelled() {
		p.control.l.wake() // see hasTunnelledWatches
	}
	return true, false
}

func (p *peer) handleUnwatch(key watchKey) {
	p.mu.Lock()
	delete(p.watchers, key)
	p.mu.Unlock()
	p.r.sendLocalSystem(key.watchee, &pa.Unwatch{Watcher: &pa.PID{Address: p.address, Id: key.watcher}})
}

// notifyTerminated tells a local watcher that an actor at address has stopped, if its watch still exists
// and has a number of at most upTo.
func (r *Remote) notifyTerminated(address string, key watchKey, why pa.TerminatedReason, upTo uint64) {
	for _, p := range r.peersAt(address) {
		p.mu.Lock()
		w, ok := p.watching[key]
		if ok = ok && w.uid == p.uid() && w.number <= upTo; ok {
			delete(p.watching, key)
		}
		p.mu.Unlock()
		if ok {
			r.sendLocalSystem(key.watcher, &pa.Terminated{Who: w.pid, Why: why})
		}
	}
}

// sendLocalSystem hands a system message to a local actor.
func (r *Remote) sendLocalSystem(id string, m any) {
	pid, process, _ := r.localProcess(id)
	process.SendSystemMessage(pid, m)
}

// localProcess finds the actor or the asker with an id. If there is none, the process makes dead
// letters.
func (r *Remote) localProcess(id string) (_ *pa.PID, _ pa.Process, ok bool) {
	registry := r.sys.Proto().ProcessRegistry
	pid := &pa.PID{Address: registry.Address, Id: id}
	if isRelayedActor(id) {
		return pid, r.relayed, true
	}
	if corr, asker := strings.CutPrefix(id, askPrefix); asker {
		pid.Address, pid.Id = strings.TrimSuffix(askPrefix, "/"), corr
	}
	process, ok := registry.Get(pid)
	return pid, process, ok
}
