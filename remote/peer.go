package remote

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/tunnel"
	"github.com/pando-go/pando/remote/internal/wire"
)

// maxStreams is how many streams one peer may have: its lanes times the
// spellings of this node's address that it dials.
const maxStreams = 256

// peer is what this node knows of an address: the incarnation that is there,
// the lanes to it and the watches in both directions. There is one for each
// address, or spelling of it, until it is forgotten.
//
// Locks are taken in the order turn, mu, lane, queue, Remote.
type peer struct {
	r       *Remote
	address string
	route   *route
	users   []*userQueue // by lane
	control *controlQueue
	quota   *quota // of the user lanes
	drops   dropCounters

	spawns atomic.Int64 // requests of this peer that are carried out
	many   atomic.Bool  // its last batch had more than one message

	unproved atomic.Uint32 // how often a join secret of this node was of no use there

	tunnel  atomic.Pointer[tunnel.Tunnel] // nil: none, or there is none now
	digging chan struct{}                 // holds one while one is made

	turn sync.Mutex // held from one incarnation to the next, until the old is cleared away

	mu        sync.Mutex
	forgotten bool
	used      time.Time // when a connection of it ended, or it was made
	uid       uint64    // the newest incarnation known; 0: none
	former    uint64    // the incarnation known before that; 0: none
	removed   uint64    // this incarnation, and all before it, are removed members
	canonical string    // what the node itself says its address is; "" = unknown
	streams   map[streamKey]*stream
	watching  map[watchKey]watch  // local watchers of actors there
	watchers  map[watchKey]uint64 // watchers there of local actors, with the number of the watch
}

// streamKey names one of the sequences of numbers that a peer sends.
type streamKey struct {
	lane    remotepb.Lane
	index   uint32
	dialled string
}

// stream is how far one such sequence has arrived. Its numbers and what is
// partial belong to the goroutine that reads conn; the next reader waits for
// it to end.
type stream struct {
	batch, system atomic.Uint64
	partial       wire.Partial
	reading       chan struct{} // holds one while somebody reads
	holds         atomic.Bool   // held is not empty

	conn *inbound               // under peer.mu
	held map[watchKey]heldWatch // under peer.mu
}

// newPeer is called under r.mu.
func newPeer(r *Remote, address string) *peer {
	p := &peer{r: r, address: address, used: time.Now(), digging: make(chan struct{}, 1), quota: &quota{limit: int64(r.cfg.QueueBytes)}}
	p.route = &route{succession: r.succession, address: address}
	p.route.p.Store(p)
	// What was sent before the address was forgotten, the node there may
	// remember: numbers go on above those, since no lane takes one each nanosecond.
	first := uint64(time.Since(r.began))
	for i := range r.cfg.UserLanes {
		l := newLane(p, remotepb.Lane_LANE_USER, uint32(i))
		q := newUserQueue(l, first)
		l.src = q
		p.users = append(p.users, q)
	}
	c := newLane(p, remotepb.Lane_LANE_CONTROL, 0)
	p.control = &controlQueue{l: c, idle: true}
	p.control.system.seq, p.control.system.taken = first, first
	c.src = p.control
	return p
}

// lanes returns the control lane and the user lanes.
func (p *peer) lanes() []*lane {
	all := []*lane{p.control.l}
	for _, q := range p.users {
		all = append(all, q.l)
	}
	return all
}

// userFor returns the queue for a receiver. Answers to asks share one: each is
// the only message to its receiver, so there is no order to keep, and together
// they fill batches.
func (p *peer) userFor(id string) *userQueue {
	if len(p.users) == 1 || strings.HasPrefix(id, askPrefix) {
		return p.users[0]
	}
	return p.users[xxhash.Sum64String(receiverOf(id))%uint64(len(p.users))]
}

// receiverOf returns what all ids of one receiver have in common, whose messages must stay in
// order. The UID does not count. Of a service's id, which begins with "$", only what follows
// the last "//" does: before it a service writes what changes from message to message.
func receiverOf(id string) string {
	if id != "" && id[0] == '$' {
		id = id[max(0, strings.LastIndex(id, "//")):]
	}
	id, _, _ = actor.CutUID(id)
	return id
}

// counters returns those of the peer's lane that is c's counterpart. A peer may
// have more lanes than this node; the last one counts for those beyond.
func (p *peer) counters(c *inbound) *laneCounters {
	if c.lane != remotepb.Lane_LANE_USER {
		return p.control.l.stats
	}
	return p.users[min(int(c.index), len(p.users)-1)].stats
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

// is reports whether uid is the incarnation that is there.
func (p *peer) is(uid uint64) bool {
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

// connect opens a connection for a lane and meets the incarnation that answers.
func (p *peer) connect(ctx context.Context, l *lane) (*outbound, error) {
	c, err := p.r.open(ctx, p.address, l)
	if err != nil {
		return nil, err
	}
	if err := p.answered(c.welcome, l.kind); err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

func (p *peer) answered(w *remotepb.Welcome, kind remotepb.Lane) error {
	removed := p.r.removedAt(w.Address)
	if newest, ok := p.meet(w.Uid); !ok {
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
	p.remove(removed) // news if this is another spelling of the address
	if w.Uid <= removed && kind == remotepb.Lane_LANE_USER {
		return fmt.Errorf("%w: %s", actor.ErrNodeRemoved, p.address)
	}
	return nil
}

// meet notes which incarnation is at the address. A newer one ends all that was
// agreed with the old: connections, sequences, queues and the watches that the
// old one held. Watches on its actors stay until it is removed. An older one is
// not ok; newest is what is known.
func (p *peer) meet(uid uint64) (newest uint64, ok bool) {
	newest, ok, deadLetter := p.turnTo(uid)
	deadLetter()
	if ok && p.isTunnelled() { // nobody removes a client, and a client may have missed the removal of a node
		gone, _ := p.turnOff(uid - 1)
		p.r.tellRemoved(gone)
	}
	return newest, ok
}

func (p *peer) turnTo(uid uint64) (newest uint64, ok bool, deadLetter func()) {
	p.turn.Lock()
	defer p.turn.Unlock()
	p.mu.Lock()
	old := p.uid
	if uid <= old {
		p.mu.Unlock()
		return old, uid == old, func() {}
	}
	p.former = old
	p.setUID(uid)
	awaited := old <= p.removed && p.r.refusal() == nil // what waits came after the removal
	conns, watchers := p.unmeet(old, uid)
	p.mu.Unlock()
	if old == 0 {
		return uid, true, func() {}
	}
	p.r.log.Info("new incarnation", "member", p.address, "uid", fmt.Sprintf("%x", uid), "old", fmt.Sprintf("%x", old))
	for _, l := range p.lanes() {
		l.drop(uid)
	}
	closeAll(conns)
	p.purge(watchers)
	if awaited {
		return uid, true, func() {}
	}
	return uid, true, p.drainUsers(fmt.Errorf("%w: %s restarted", actor.ErrNodeRemoved, p.address), nil)
}

// unmeet takes out what belongs to the incarnation old. p.mu is held.
func (p *peer) unmeet(old, uid uint64) (conns []*inbound, watchers map[watchKey]uint64) {
	if old == 0 {
		for k, w := range p.watching {
			if w.uid == 0 {
				w.uid = uid
				p.watching[k] = w
			}
		}
		return nil, nil
	}
	p.control.reset() // what is pushed once p.mu is free is for the new one
	p.rewatch()       // refs may have named the new one before it was met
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
func (p *peer) remove(uid uint64) {
	gone, deadLetter := p.turnOff(uid)
	deadLetter()
	p.r.tellRemoved(gone)
	p.forgetIf(p.r.cfg.ForgetAfter)
}

func (p *peer) turnOff(uid uint64) (gone map[watchKey]watch, deadLetter func()) {
	p.turn.Lock()
	defer p.turn.Unlock()
	p.mu.Lock()
	if uid <= p.removed {
		p.mu.Unlock()
		return nil, func() {}
	}
	p.removed = uid
	gone = p.takeWatching(uid)
	if p.uid > uid {
		p.mu.Unlock()
		return gone, func() {}
	}
	conns := p.inbounds(func(k streamKey) bool { return k.lane == remotepb.Lane_LANE_USER || p.uid < uid })
	if p.uid < uid { // the streams are those of an incarnation before it
		p.streams = nil
		p.setUID(uid)
	}
	watchers := p.watchers
	p.watchers = nil
	p.mu.Unlock()
	for _, q := range p.users {
		q.l.drop(0)
	}
	closeAll(conns)
	p.control.reset()
	p.purge(watchers)
	return gone, p.drainUsers(actor.ErrNodeRemoved, p.r.refusal())
}

// refusal is why user messages to a removed member are refused. A client queues them: nobody
// dials it to tell of the next incarnation, so it has to dial itself.
func (r *Remote) refusal() error {
	if r.ln == nil {
		return nil
	}
	return actor.ErrNodeRemoved
}

// livesDespite reports whether the incarnation that is known still answers at the address,
// though a caller says that he followed it: two nodes advertise one address then, and would
// end each other's connections by turns. It dials only while connections of the known one
// stand, since those of a process that has ended are closed. Who cannot be asked is dead.
func (p *peer) livesDespite(follower uint64) bool {
	p.mu.Lock()
	known := p.uid
	stand := known != 0 && known < follower && len(p.inbounds(anyStream)) > 0
	p.mu.Unlock()
	if !stand || p.isTunnelled() {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), p.r.cfg.HandshakeTimeout/5)
	defer cancel()
	question := newLane(p, remotepb.Lane_LANE_USER, wire.MaxLanes-1) // takes no stream from others
	c, err := p.r.open(ctx, p.address, question)
	if err != nil {
		return false
	}
	c.Close()
	return c.welcome.Uid == known
}

// enter lets a connection of the peer in: it becomes the reader of its stream.
// before is the reader that it replaces. The error is errForgotten or a denial.
func (p *peer) enter(c *inbound) (before *inbound, err error) {
	newest, ok := p.meet(c.uid)
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.forgotten:
		return nil, errForgotten
	case !ok || c.uid != p.uid:
		newest = max(newest, p.uid)
		d := denyUID(newest, "UID %d at %s was followed by UID %d; start the node there with a higher one", c.uid, p.address, newest)
		d.late = c.uid == p.former
		return nil, d
	case c.uid <= p.removed && c.lane == remotepb.Lane_LANE_USER:
		return nil, deny(CodeRemoved, "%s with UID %d was removed from the cluster; it can join again with a new UID", p.address, c.uid)
	}
	s := p.stream(c.streamKey)
	if s == nil {
		return nil, deny(CodeBusy, "too many lanes, or spellings of this node's address")
	}
	before, s.conn, c.stream, c.stats = s.conn, c, s, p.counters(c)
	for _, l := range p.lanes() {
		l.retry() // it can be reached, or soon
	}
	return before, nil
}

// stream returns the stream of a key, new if need be; nil if there are too
// many. p.mu is held.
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

// exit ends what enter began.
func (p *peer) exit(c *inbound) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.stream.conn == c {
		c.stream.conn = nil
	}
	p.used = time.Now()
}
