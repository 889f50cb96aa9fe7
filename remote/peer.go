package remote

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor"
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
	route   *route
	users   []*userQueue // the actor lanes, then the dedicated ones
	control *controlQueue
	quota   *quota // shared by the user lanes
	drops   dropCounters
	replies replyLog

	spawns atomic.Int64 // spawn requests of this peer in progress
	busy   atomic.Bool  // its recent batches had several messages: see updateBusy

	secretRefusals     atomic.Uint32 // selects the join secret to try next
	overflowWarningDue atomic.Int64  // in nanoseconds since Remote.startedAt

	tunnel        atomic.Pointer[tunnel.Tunnel] // nil unless a tunnel is open
	tunnelDialing chan struct{}                 // a lock, held while a tunnel is dialled

	incarnationMu sync.Mutex // held during a change of incarnation, until the old one is cleaned up

	mu          sync.Mutex
	forgotten   bool
	lastUsedAt  time.Time // when the peer was created, or an inbound connection last ended
	uid         uint64    // the newest incarnation known; 0: none
	previousUID uint64    // the incarnation known before that; 0: none
	removedUID  uint64    // this incarnation, and all before it, are removed members
	canonical   string    // the address that the node advertises, or "" if unknown
	streams     map[streamKey]*stream
	watching    map[watchKey]watch  // watches of local actors on the peer's actors
	watchers    map[watchKey]uint64 // watches of the peer's actors on local ones, with their numbers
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
	p := &peer{r: r, address: address, lastUsedAt: time.Now(), tunnelDialing: make(chan struct{}, 1), quota: newQuota(r.cfg.QueueBytes)}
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

// hasUID reports whether uid is the peer's current incarnation.
func (p *peer) hasUID(uid uint64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.uid == uid
}

// isAt reports whether the peer is the node at a canonical address.
func (p *peer) isAt(address string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.address == address || p.canonical == address
}

// connect opens a connection for a lane and records the incarnation that answers.
func (p *peer) connect(ctx context.Context, l *lane) (*outbound, error) {
	c, err := p.r.openConn(ctx, p.address, l)
	if err != nil {
		return nil, err
	}
	if err := p.handleWelcome(c.welcome, l.kind); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

func (p *peer) handleWelcome(w *remotepb.Welcome, kind remotepb.Lane) error {
	removed := p.r.removedUID(w.Address)
	if newest, ok := p.observeUID(w.Uid); !ok {
		return &IncarnationError{Address: p.address, Want: newest, Got: w.Uid}
	}
	p.mu.Lock()
	p.canonical = w.Address
	if w.Address != p.address {
		p.r.mu.Lock()
		p.r.aliases[p] = struct{}{}
		p.r.mu.Unlock()
	}
	p.mu.Unlock()
	p.remove(removed) // if p is an alias, it may not know of the removal yet
	if w.Uid <= removed && kind == remotepb.Lane_LANE_USER {
		return fmt.Errorf("%w: %s", actor.ErrNodeRemoved, p.address)
	}
	return nil
}

// observeUID records which incarnation is at the address. A newer one ends the old one's
// connections, streams, queued messages and watches. Watches on the old one's actors stay until it
// is removed. For an older uid, ok is false. newest is the highest UID known.
func (p *peer) observeUID(uid uint64) (newest uint64, ok bool) {
	newest, ok, deadLetter := p.advanceIncarnation(uid)
	if ok {
		p.finishAdvance(uid, deadLetter)
	}
	return newest, ok
}

// finishAdvance reports what was lost with the incarnations before uid.
func (p *peer) finishAdvance(uid uint64, deadLetter func()) {
	deadLetter()
	if p.isTunnelled() { // the cluster never removes a client, and a client may have missed a node's removal
		gone, _ := p.markRemoved(uid - 1)
		p.r.notifyAddressTerminated(gone)
	}
}

func (p *peer) advanceIncarnation(uid uint64) (newest uint64, ok bool, deadLetter func()) {
	p.incarnationMu.Lock()
	defer p.incarnationMu.Unlock()
	p.mu.Lock()
	old := p.uid
	if uid <= old {
		p.mu.Unlock()
		return old, uid == old, func() {}
	}
	p.previousUID = old
	p.setUID(uid)
	awaited := old <= p.removedUID && p.r.removedPeerErr() == nil // any queued messages were sent after the removal
	conns, watchers := p.resetIncarnation(old, uid)
	p.mu.Unlock()
	if old == 0 {
		return uid, true, func() {}
	}
	p.r.log.Info("new incarnation", "member", p.address, "uid", fmt.Sprintf("%x", uid), "old", fmt.Sprintf("%x", old))
	for _, l := range p.lanes() {
		l.dropConn(uid)
	}
	closeAll(conns)
	p.dropWatchers(watchers)
	if awaited {
		return uid, true, func() {}
	}
	p.r.sys.IncarnationEnded(p.address, old) // its connections are closed, and none to its successor is open yet
	return uid, true, p.drainUsers(fmt.Errorf("%w: %s restarted", actor.ErrNodeRemoved, p.address), nil)
}

// resetIncarnation clears the state of the incarnation old, and returns its connections and watchers. p.mu
// is held.
func (p *peer) resetIncarnation(old, uid uint64) (conns []*inbound, watchers map[watchKey]uint64) {
	if old == 0 {
		for k, w := range p.watching {
			if w.uid == 0 {
				w.uid = uid
				p.watching[k] = w
			}
		}
		return nil, nil
	}
	p.control.reset()      // messages pushed after p.mu is released are for the new incarnation
	p.renewWatchesLocked() // a watch may have named the new incarnation before this node knew it
	conns = p.inbounds(anyStream)
	watchers, p.watchers, p.streams = p.watchers, nil, nil
	return conns, watchers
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

// remove notes that uid, and all incarnations before it, are removed members.
func (p *peer) remove(uid uint64) { p.beginRemove(uid)() }

// beginRemove is like remove, but leaves the dead letters and notifications to the function that it returns.
func (p *peer) beginRemove(uid uint64) (finish func()) {
	gone, deadLetter := p.markRemoved(uid)
	return func() {
		deadLetter()
		p.r.notifyAddressTerminated(gone)
		p.forgetIfUnused(p.r.cfg.ForgetAfter)
	}
}

func (p *peer) markRemoved(uid uint64) (gone map[watchKey]watch, deadLetter func()) {
	p.incarnationMu.Lock()
	defer p.incarnationMu.Unlock()
	p.mu.Lock()
	if uid <= p.removedUID {
		p.mu.Unlock()
		return nil, func() {}
	}
	p.removedUID = uid
	gone = p.takeWatching(uid)
	if p.uid > uid {
		p.mu.Unlock()
		return gone, func() {}
	}
	ended := p.uid
	conns := p.inbounds(func(k streamKey) bool { return k.lane == remotepb.Lane_LANE_USER || p.uid < uid })
	if p.uid < uid { // the streams belong to an earlier incarnation
		p.streams = nil
		p.setUID(uid)
	}
	watchers := p.watchers
	p.watchers = nil
	p.mu.Unlock()
	for _, q := range p.users {
		q.l.dropConn(0)
	}
	closeAll(conns)
	p.control.reset()
	p.dropWatchers(watchers)
	p.r.sys.IncarnationEnded(p.address, ended)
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
	known := p.uid
	connected := known != 0 && known < claimedUID && len(p.inbounds(anyStream)) > 0
	p.mu.Unlock()
	if !connected || p.isTunnelled() {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), p.r.cfg.HandshakeTimeout/5)
	defer cancel()
	probe := newLane(p, remotepb.Lane_LANE_USER, wire.MaxLanes-1) // this index avoids taking over a stream in use
	c, err := p.r.openConn(ctx, p.address, probe)
	if err != nil {
		return false
	}
	c.Close()
	return c.welcome.Uid == known
}

// attach makes an inbound connection the reader of its stream. before is the reader that it
// replaces. The error is errForgotten or a denial.
func (p *peer) attach(c *inbound) (before *inbound, err error) {
	newest, ok := p.observeUID(c.uid)
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.forgotten:
		return nil, errForgotten
	case !ok || c.uid != p.uid:
		newest = max(newest, p.uid)
		d := denyUID(newest, "UID %d at %s was superseded by UID %d; restart that node with a higher UID", c.uid, p.address, newest)
		d.justReplaced = c.uid == p.previousUID
		return nil, d
	case c.uid <= p.removedUID && c.lane == remotepb.Lane_LANE_USER:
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
