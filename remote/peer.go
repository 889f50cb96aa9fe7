package remote

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/endpoint"
	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/tunnel"
	"github.com/pando-go/pando/remote/internal/wire"
)

// maxStreams limits the streams of one peer, which has one per lane for each alias of this node's address
// that it dials.
const maxStreams = 256

// peer is what this node knows of an address: the incarnation that is there, the lanes to it and the
// watches in both directions. Each address has one until it is forgotten. So does each alias: another
// address that leads to the same node.
//
// Locks are taken in the order incarnationMu, mu, lane, queue, Remote.
type peer struct {
	r       *Remote
	address string
	name    *hostname // nil unless the address is dialed by name
	route   *route
	users   []*userQueue // the actor lanes, then the dedicated ones
	control *controlQueue
	quota   *quota // shared by the user lanes
	drops   dropCounters
	replies replyLog

	spawns atomic.Int64 // spawn requests of this peer in progress
	busy   atomic.Bool  // its recent batches had several messages: see updateBusy

	ownSpawns spawnQueue

	overflowWarningDue atomic.Int64 // in nanoseconds since Remote.startedAt

	tunnel        atomic.Pointer[tunnel.Tunnel] // nil unless a tunnel is open
	tunnelDialing chan struct{}                 // a lock, held while a tunnel is dialled

	incarnationMu sync.Mutex // held during a change of incarnation, until the old one is cleaned up

	mu         sync.Mutex
	forgotten  bool
	lastUsedAt time.Time      // when the peer was created, or an inbound connection last ended
	endpoint   endpoint.State // which node is at the address
	streams    map[streamKey]*stream
	watching   map[watchKey]watch  // watches of local actors on the peer's actors
	watchers   map[watchKey]uint64 // watches of the peer's actors on local ones, with their numbers
}

// streamKey identifies one sequence of numbered frames from a peer.
type streamKey struct {
	lane    remotepb.Lane
	index   uint32
	dialled string
}

// stream is the receiver's state of one such sequence. The sequence numbers and partial belong to
// the goroutine that reads conn; the next reader waits for it to end.
type stream struct {
	batchSeq, systemSeq atomic.Uint64
	partial             wire.Reassembler
	reading             chan struct{} // a lock, held by the reader
	hasHeld             atomic.Bool   // held is not empty

	conn *inbound                    // under peer.mu
	held map[watchKey]heldTerminated // under peer.mu
}

// newPeer is called under r.mu.
func newPeer(r *Remote, address string) *peer {
	p := &peer{r: r, address: address, endpoint: endpoint.New(address), lastUsedAt: time.Now(), tunnelDialing: make(chan struct{}, 1), quota: newQuota(r.cfg.QueueBytes, &r.bursts)}
	p.name = newHostname(p)
	p.ownSpawns.slots = make(chan struct{}, maxPeerSpawns)
	p.route = &route{succession: r.succession, address: address}
	p.route.p.Store(p)
	// The peer may remember sequence numbers from before this node forgot it. Starting at the elapsed
	// nanoseconds skips past them, because no lane sends a frame per nanosecond.
	first := uint64(time.Since(r.startedAt))
	for i := range min(r.cfg.UserLanes, maxActorLanes) {
		p.addUserLane(i, first)
	}
	for i := range dedicatedLaneNames {
		p.addUserLane(callLane+i, first)
	}
	c := newLane(p, remotepb.Lane_LANE_CONTROL, 0)
	p.control = &controlQueue{l: c, idle: true}
	p.control.system.seq, p.control.system.lastWritten = first, first
	c.queue = p.control
	return p
}

func (p *peer) addUserLane(index int, firstSeq uint64) {
	l := newLane(p, remotepb.Lane_LANE_USER, uint32(index))
	q := newUserQueue(l, firstSeq)
	l.queue = q
	p.users = append(p.users, q)
}

// lanes returns the control lane and the user lanes.
func (p *peer) lanes() []*lane {
	all := []*lane{p.control.l}
	for _, q := range p.users {
		all = append(all, q.l)
	}
	return all
}

// counters returns the counters of the outbound lane that corresponds to c. If the peer has more lanes than
// this node, the extra ones are counted in the last actor lane.
func (p *peer) counters(c *inbound) *laneCounters {
	if c.lane != remotepb.Lane_LANE_USER {
		return p.control.l.stats
	}
	return p.queueAt(c.index).stats
}

// drainUsers drains the queues of all user lanes; refuse is for [userQueue.refuseAll].
func (p *peer) drainUsers(reason, refuse error) (deadLetter func()) {
	var all []func()
	for _, q := range p.users {
		q.refuseAll(refuse)
		all = append(all, q.drain(reason))
	}
	return func() {
		for _, f := range all {
			f()
		}
	}
}

// uid returns the current incarnation, or 0. p.mu is held.
func (p *peer) uid() uint64 { return p.endpoint.Current().UID }

// current returns the node to which the address leads.
func (p *peer) current() endpoint.Node {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.endpoint.Current()
}

// confirmedLocation returns the IP address at which a dial has reached the address's owner, if any.
func (p *peer) confirmedLocation() endpoint.Location {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.endpoint.Confirmed()
}

// hasUID reports whether uid is the peer's current incarnation.
func (p *peer) hasUID(uid uint64) bool { return p.current().UID == uid }

// isBusy reports whether a connection other than the control lane's leads to the current node.
func (p *peer) isBusy() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.isConnected() || slices.ContainsFunc(p.users, func(q *userQueue) bool { return q.l.isConnected() })
}

// handleWelcome records the node that has answered a dial. It returns an error if c must not be used.
func (p *peer) handleWelcome(c *outbound) error {
	n, ip, busy := c.node(), p.name.dialedIP(c), p.isBusy()
	removed, before := p.r.removedUID(n.Address), p.confirmedLocation()
	change, finish := p.observe(func(s *endpoint.State) endpoint.Change { return s.Answered(n, ip, busy) })
	switch change.Kind {
	case endpoint.Outdated:
		return &IncarnationError{Address: p.address, Want: change.Newest, Got: n.UID}
	case endpoint.Foreign:
		return &wrongNodeError{p.address, n.Address}
	}
	finish()
	if p.confirmedLocation() != before {
		locator{p.r}.announce(p)
	}
	p.remove(endpoint.Node{Address: n.Address, UID: removed}) // if p is an alias, it may not know of the removal yet
	if n.UID <= removed && c.l.kind == remotepb.Lane_LANE_USER {
		return fmt.Errorf("%w: %s", actor.ErrNodeRemoved, p.address)
	}
	return nil
}

// step passes an input to the endpoint, and keeps the Remote's tables in step with it. p.mu is held.
func (p *peer) step(input func(*endpoint.State) endpoint.Change) endpoint.Change {
	before := p.endpoint
	change := input(&p.endpoint)
	if p.forgotten || p.endpoint.Current() == before.Current() {
		return change
	}
	p.r.mu.Lock()
	defer p.r.mu.Unlock()
	if !p.endpoint.IsAlias() {
		delete(p.r.aliases, p)
		return change
	}
	p.r.aliases[p] = struct{}{}
	if change.Kind == endpoint.Redirected && !before.IsAlias() { // the owner may return, and resend messages
		p.r.tombstones[p.address] = tombstone{endpoint: before, since: time.Now(), expired: true, streams: p.takeStreams()}
	}
	return change
}

// observe records which node is at the address. If that replaces another, it ends the old one's
// connections, streams, queued messages and watches. Watches on an old incarnation's actors stay until it
// is removed. Unless the change is refused, call finish to report what was lost.
func (p *peer) observe(input func(*endpoint.State) endpoint.Change) (_ endpoint.Change, finish func()) {
	p.incarnationMu.Lock()
	defer p.incarnationMu.Unlock()
	p.mu.Lock()
	change := p.step(input)
	n, removed := p.endpoint.Current(), p.endpoint.IsRemoved()
	gone := p.redirectWatches(change)
	var conns []*inbound
	var watchers map[watchKey]uint64
	if change.Replaced() {
		p.control.reset()      // messages pushed after p.mu is released are for the new node
		p.renewWatchesLocked() // a watch may have named it before this node knew it
		conns = p.inbounds(anyStream)
		watchers, p.watchers, p.streams = p.watchers, nil, nil
	}
	if change.Kind == endpoint.Identified || change.Kind == endpoint.Corrected {
		p.restoreStreams()
	}
	p.mu.Unlock()
	deadLetter := func() {}
	if change.Replaced() {
		p.dropOutbound(change, n)
		closeAll(conns)
		p.dropWatchers(watchers)
		deadLetter = p.dropQueued(change, removed)
	}
	return change, func() {
		deadLetter()
		p.r.notifyAddressTerminated(gone)
		if p.isTunnelled() { // the cluster never removes a client, and a client may have missed a node's removal
			gone, _ := p.markRemoved(endpoint.Node{Address: n.Address, UID: n.UID - 1})
			p.r.notifyAddressTerminated(gone)
		}
	}
}

// dropOutbound closes the connections to the node that n has replaced.
func (p *peer) dropOutbound(change endpoint.Change, n endpoint.Node) {
	for _, l := range p.lanes() {
		l.dropConn(n)
	}
	if change.Kind == endpoint.Restarted {
		p.r.log.Info("new incarnation", "member", p.address, "uid", fmt.Sprintf("%x", n.UID), "old", fmt.Sprintf("%x", change.Old.UID))
		return
	}
	p.r.log.Info("address has changed nodes", "address", p.address, "from", change.Old.Address, "to", n.Address)
	if t := p.tunnel.Swap(nil); t != nil {
		t.Close()
	}
}

// dropQueued drains the messages for a node that was replaced. removed says whether the new one is removed.
func (p *peer) dropQueued(change endpoint.Change, removed bool) (deadLetter func()) {
	if change.OldRemoved && p.r.removedPeerErr() == nil { // any queued messages were sent after the removal
		return func() {}
	}
	p.r.sys.IncarnationEnded(p.address, change.Old.UID) // its connections are closed, and none to its successor is open yet
	reason := fmt.Errorf("%w: %s restarted", actor.ErrNodeRemoved, p.address)
	if change.Kind != endpoint.Restarted {
		reason = fmt.Errorf("%w: %s no longer leads to %s", actor.ErrNodeRemoved, p.address, change.Old.Address)
	}
	if removed {
		return p.drainUsers(reason, p.r.removedPeerErr())
	}
	return p.drainUsers(reason, nil)
}

// inbounds returns the connections of some streams. p.mu is held.
func (p *peer) inbounds(which func(streamKey) bool) []*inbound {
	var conns []*inbound
	for k, s := range p.streams {
		if s.conn != nil && which(k) {
			conns = append(conns, s.conn)
		}
	}
	return conns
}

func anyStream(streamKey) bool { return true }

func closeAll(conns []*inbound) {
	for _, c := range conns {
		c.Close()
	}
}

// remove notes that n, and all incarnations before it, are removed members.
func (p *peer) remove(n endpoint.Node) { p.beginRemove(n)() }

// beginRemove is like remove, but leaves the dead letters and notifications to the function that it returns.
func (p *peer) beginRemove(n endpoint.Node) (finish func()) {
	gone, deadLetter := p.markRemoved(n)
	return func() {
		deadLetter()
		p.r.notifyAddressTerminated(gone)
		p.forgetIfUnused(p.r.cfg.ForgetAfter)
	}
}

func (p *peer) markRemoved(n endpoint.Node) (gone map[watchKey]watch, deadLetter func()) {
	p.incarnationMu.Lock()
	defer p.incarnationMu.Unlock()
	p.mu.Lock()
	change := p.endpoint.Removed(n)
	if change.Kind != endpoint.Unchanged {
		gone = p.takeWatching(p.endpoint.HasEnded)
	}
	if change.Kind != endpoint.Ended {
		p.mu.Unlock()
		return gone, func() {}
	}
	superseded := change.Old.UID < n.UID // the streams belong to an earlier incarnation
	conns := p.inbounds(func(k streamKey) bool { return k.lane == remotepb.Lane_LANE_USER || superseded })
	if superseded {
		p.streams = nil
	}
	if change.Old.UID == 0 {
		p.restoreStreams()
	}
	watchers := p.watchers
	p.watchers = nil
	p.mu.Unlock()
	for _, q := range p.users {
		q.l.dropConn(endpoint.Node{})
	}
	closeAll(conns)
	p.control.reset()
	p.dropWatchers(watchers)
	p.r.sys.IncarnationEnded(p.address, change.Old.UID)
	return gone, p.drainUsers(actor.ErrNodeRemoved, p.r.removedPeerErr())
}

// removedPeerErr returns the error for user messages to a removed member. It is nil on a client, which
// queues them: a client cannot be dialed, so it learns of the next incarnation only by dialing.
func (r *Remote) removedPeerErr() error {
	if r.ln == nil {
		return nil
	}
	return actor.ErrNodeRemoved
}

// knownUIDStillAnswers reports whether the known incarnation still answers at its address, though a
// caller claims to have replaced it. Two nodes then advertise one address, and would keep closing
// each other's connections. It dials only while the known one has connections open, since those of
// an ended process are closed. A node that cannot be reached counts as dead.
func (p *peer) knownUIDStillAnswers(claimedUID uint64) bool {
	p.mu.Lock()
	known := p.uid()
	connected := known != 0 && known < claimedUID && len(p.inbounds(anyStream)) > 0
	p.mu.Unlock()
	if !connected || p.isTunnelled() {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), p.r.cfg.HandshakeTimeout/5)
	defer cancel()
	c, err := p.dial(ctx, p.dialLimit(), p.r.cfg.Dial).handshake(ctx, p.probeLane(), 0)
	if err != nil {
		return false
	}
	c.Close()
	return c.welcome.Uid == known
}

// probeLane returns a lane for a connection that only finds out who answers. Its index avoids taking over
// a stream in use.
func (p *peer) probeLane() *lane { return newLane(p, remotepb.Lane_LANE_USER, wire.MaxLanes-1) }

// attach makes an inbound connection the reader of its stream. before is the reader that it
// replaces. The error is errForgotten or a denial.
func (p *peer) attach(c *inbound) (before *inbound, err error) {
	ip := p.name.callerIP(c)
	change, finish := p.observe(func(s *endpoint.State) endpoint.Change { return s.Called(c.uid, ip) })
	if !change.Refused() {
		finish()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	switch newest, previous, removed := p.endpoint.Owner(); {
	case p.forgotten:
		return nil, errForgotten
	case c.uid != newest:
		d := denyUID(newest, "UID %d at %s was superseded by UID %d; restart that node with a higher UID", c.uid, p.address, newest)
		d.justReplaced = c.uid == previous
		return nil, d
	case p.endpoint.IsAlias():
		return nil, deny(CodeBusy, "%s has just led to another node", p.address)
	case c.uid <= removed && c.lane == remotepb.Lane_LANE_USER:
		return nil, deny(CodeRemoved, "%s with UID %d was removed from the cluster; it can join again with a new UID", p.address, c.uid)
	}
	s := p.stream(c.streamKey)
	if s == nil {
		return nil, deny(CodeBusy, "too many lanes, or too many aliases for this node's address")
	}
	before, s.conn, c.stream, c.stats = s.conn, c, s, p.counters(c)
	for _, l := range p.lanes() {
		l.retryNow() // the peer is probably reachable again
	}
	return before, nil
}

// stream returns the stream for a key, creating it if needed. It returns nil if there are too many. p.mu is
// held.
func (p *peer) stream(key streamKey) *stream {
	s := p.streams[key]
	if s == nil && len(p.streams) < maxStreams {
		if p.streams == nil {
			p.streams = make(map[streamKey]*stream)
		}
		s = &stream{reading: make(chan struct{}, 1)}
		p.streams[key] = s
	}
	return s
}

// detach undoes attach.
func (p *peer) detach(c *inbound) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.stream.conn == c {
		c.stream.conn = nil
	}
	p.lastUsedAt = time.Now()
}
