package remote

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"
	"unicode/utf8"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/remote/internal/creds"
	"github.com/pando-go/pando/remote/internal/endpoint"
	"github.com/pando-go/pando/remote/internal/wire"
)

// Node is one incarnation at an address. UID 0 matches any incarnation.
type Node struct {
	Address string // host:port
	UID     uint64 // increases each time a node starts at the address
}

// system is what a Remote needs of [actor.System].
type system interface {
	Name() string
	Address() string
	UID() uint64
	Proto() *pa.ActorSystem
	Memory() *proclimit.Gauge
	DeliverWith(id string, from *pa.PID, header map[string]string, msg any)
	DeliverAnswer(node string, id []byte, from *pa.PID, header map[string]string, msg any)
	inlet(id string) inlet
	Portable(pid *pa.PID) (address, id string)
	IncarnationEnded(address string, uid uint64)
	IncarnationRemoved(address string, uid uint64)
	SetAskTarget(asker, to *pa.PID)
	SuppressesDeadLetter(to *pa.PID, msg any) bool
	DeadLetter(to, from *pa.PID, msg any, reason error)
	SpawnKind(kind, id, name string) (*pa.PID, error)
	Reach(id string) actor.Reach
	Exposed(name string) bool
	BindRefs(v any) error
	SetCodec(check func(any, bool) error, encode func([]byte, any) (string, []byte, error), decode func(string, []byte) (any, error))
}

// inlet delivers messages to one local id.
type inlet interface {
	Deliver(from *pa.PID, header map[string]string, msg any)
}

// systemAdapter adapts an actor.System to the system interface.
type systemAdapter struct {
	*actor.System
	actor.ServiceHandle
}

func (a systemAdapter) inlet(id string) inlet { return a.Inlet(id) }

// Remote connects one actor system to other nodes. Create it with [Listen].
type Remote struct {
	sys        system
	self       Node
	startedAt  time.Time
	cfg        Config
	log        *slog.Logger
	ln         net.Listener // nil if this node cannot be dialed
	count      counters
	codecs     codecs
	succession *succession
	relayed    *relayedWatches
	lastWatch  atomic.Uint64 // the number of the newest watch of a local actor
	bursts     atomic.Int64  // the bytes that all peers hold beyond their quotas
	credentials
	exposure *exposure // shared across Reopen, like the actors

	chunks       sync.Pool     // of *chunk
	scratch      sync.Pool     // *[]byte for payloads
	spawns       chan struct{} // a token for each spawn that runs
	flushWake    chan struct{} // signalled when something was sent or acknowledged
	closeStarted chan struct{} // closed when Close begins
	done         chan struct{} // closed when Close is complete
	wg           sync.WaitGroup

	mu       sync.Mutex
	closing  bool // Close has been called
	stopped  bool // no more goroutines may start
	services map[string]Service
	knownPeers
	inboundConns
}

// knownPeers holds the state of other nodes. Remote.mu guards all fields except recent.
type knownPeers struct {
	recent          atomic.Pointer[peer] // caches the last lookup in peers
	peers           map[string]*peer
	aliases         map[*peer]struct{} // the peers whose node advertises a different address
	sweepAt         int                // the number of peers that triggers the next sweep
	sentToForgotten uint64             // user messages that were sent to peers that are forgotten
	tombstones      map[string]tombstone
}

// maxSpawns limits the concurrent spawn requests from all peers, and maxPeerSpawns those from one peer.
const (
	maxSpawns     = 64
	maxPeerSpawns = 16
)

// Listen connects sys to other nodes. It takes ownership of ln, registers an address resolver and
// starts accepting connections. Call it before sys sends any message. The address and UID of sys
// are advertised to peers, even if ln is bound to a different address. The returned error lists
// every invalid setting in cfg.
func Listen(sys *actor.System, ln net.Listener, cfg Config) (*Remote, error) {
	return listen(systemAdapter{sys, sys.ServiceHandle()}, ln, cfg)
}

func listen(sys system, ln net.Listener, cfg Config) (*Remote, error) {
	cfg, cfgErr := cfg.withDefaults()
	self := Node{Address: sys.Address(), UID: sys.UID()}
	if !wire.CheckAddress(self.Address) || self.UID == 0 {
		return nil, fmt.Errorf("remote: address %q with UID %d cannot be reached by other nodes", self.Address, self.UID)
	}
	creds, err := cfg.loadCredentials(self.Address, ln)
	if err := errors.Join(cfgErr, err); err != nil {
		return nil, fmt.Errorf("remote: config: %w", err)
	}
	r := newRemote(sys, self, ln, cfg, creds, &exposure{names: make(map[string]struct{}), senders: make(map[string]struct{})})
	r.Expose(cfg.Expose...)
	currentRegistry().logRefused(r.log)
	r.succession = &succession{}
	r.succession.current.Store(r)
	sys.Proto().ProcessRegistry.RegisterAddressResolver(r.succession.resolve)
	sys.Proto().ProcessRegistry.Add(barrierProcess{sys.Proto().DeadLetter, r.succession}, barrierID)
	r.startLoops()
	return r, nil
}

// startLoops starts the goroutines that run until Close.
func (r *Remote) startLoops() {
	if r.ln != nil {
		r.startGoroutine(r.acceptLoop)
	}
	if r.tls != nil {
		r.startGoroutine(func() { creds.Watch(r.tls, r.log, r.closeStarted) })
	}
}

func newRemote(sys system, self Node, ln net.Listener, cfg Config, creds credentials, exposure *exposure) *Remote {
	r := &Remote{
		sys: sys, self: self, startedAt: time.Now(), cfg: cfg, log: cfg.Logger.With("node", self.Address), ln: ln,
		credentials: creds, exposure: exposure,
		spawns:       make(chan struct{}, maxSpawns),
		flushWake:    make(chan struct{}, 1),
		closeStarted: make(chan struct{}),
		done:         make(chan struct{}),
		services:     make(map[string]Service),
		codecs:       codecs{list: cfg.Codecs, sys: sys},
		peers:        make(map[string]*peer), aliases: make(map[*peer]struct{}), tombstones: make(map[string]tombstone), sweepAt: 64,
		conns: make(map[net.Conn]connClass), perTunnel: make(map[net.Conn]int), perHost: make(map[string]*hostCounts),
	}
	sys.SetCodec(r.codecs.checkType, r.codecs.encode, func(typ string, data []byte) (any, error) { return r.codecs.decoder(typ)(data, false) })
	r.services[removalsService] = Service{Receive: r.handleRemoval, Failed: r.retryRemoval}
	r.services[locationsService] = Service{Receive: locator{r}.receive}
	r.relayed = &relayedWatches{Process: sys.Proto().DeadLetter, r: r, watchers: make(map[string]*pa.PIDSet)}
	r.chunks.New = func() any { return new(chunk) }
	r.scratch.New = func() any { b := make([]byte, 0, 512); return &b }
	return r
}

// startGoroutine runs f in a goroutine that Close waits for. It returns false, without running f, once
// Close has stopped everything.
func (r *Remote) startGoroutine(f func()) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.stopped {
		return false
	}
	r.wg.Go(f)
	return true
}

// untilClose returns a context that is canceled when Close begins.
func (r *Remote) untilClose() (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		select {
		case <-r.closeStarted:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}

// lookupPeer returns the peer of an address, nil if there is none.
func (r *Remote) lookupPeer(address string) *peer {
	if p := r.recent.Load(); p != nil && p.address == address {
		return p
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.peers[address]
	if p != nil {
		r.recent.Store(p)
	}
	return p
}

// ensurePeer returns the peer for an address, creating it if needed. It returns nil if there are too many.
func (r *Remote) ensurePeer(address string) *peer { return r.ensurePeerUpTo(r.cfg.MaxPeers, address) }

func (r *Remote) ensurePeerUpTo(limit int, address string) *peer {
	if p := r.lookupPeer(address); p != nil {
		return p
	}
	r.maybeSweep()
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.peers[address]
	if p == nil && len(r.peers) < limit {
		p = newPeer(r, address)
		if t, ok := r.tombstones[address]; ok && !t.expired {
			p.endpoint = t.endpoint
			p.restoreStreamsLocked()
		}
		if p.endpoint.IsRemoved() { // restore the effect of markRemoved
			for _, q := range p.users {
				q.refuseErr = r.removedPeerErr()
			}
		}
		r.peers[address] = p
		if r.stopped {
			p.close()
		}
	}
	return p
}

// maybeSweep forgets unused peers before one is added, if there are enough for a sweep.
func (r *Remote) maybeSweep() {
	r.mu.Lock()
	n, at := len(r.peers), r.sweepAt
	r.mu.Unlock()
	switch {
	case n >= r.cfg.MaxPeers:
		r.sweep(min(unusedAtLimit, r.cfg.ForgetAfter))
	case n >= at:
		r.sweep(r.cfg.ForgetAfter)
	}
}

// ensureValidPeer is ensurePeer for an unchecked address. It returns nil if that is invalid.
func (r *Remote) ensureValidPeer(address string) *peer {
	if !wire.CheckAddress(address) {
		return nil
	}
	return r.ensurePeer(address)
}

func (r *Remote) allPeers() []*peer {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Collect(maps.Values(r.peers))
}

// peersAt returns the peer for an address, and the peers for its aliases.
func (r *Remote) peersAt(address string) []*peer {
	var at []*peer
	if p := r.lookupPeer(address); p != nil {
		at = append(at, p)
	}
	r.mu.Lock()
	aliases := slices.Collect(maps.Keys(r.aliases))
	r.mu.Unlock()
	for _, p := range aliases {
		if p.address != address && p.current().Address == address {
			at = append(at, p)
		}
	}
	return at
}

// removedUID returns the highest UID removed at an address.
func (r *Remote) removedUID(address string) uint64 {
	r.mu.Lock()
	p, t := r.peers[address], r.tombstones[address]
	r.mu.Unlock()
	if p != nil {
		p.mu.Lock()
		t.endpoint = p.endpoint
		p.mu.Unlock()
	} else if t.expired {
		return 0
	}
	_, _, removed := t.endpoint.Owner()
	return removed
}

// Service is the receiving end of one kind of control message.
type Service struct {
	// Receive is called with each message, in the order of posting for each peer, on the
	// connection's goroutine: it must not block. It may retain the payload.
	Receive func(from Node, payload []byte)
	// Failed is called with a posted message that certainly or probably did
	// not arrive: ErrNobody, *RefusedError, *IncarnationError, ErrLost,
	// ErrQueueFull or another error. It must not block. It is never called
	// from within Post, nor after Close.
	Failed func(to Node, payload []byte, err error)
}

// Handle registers s under the given name. Messages for an unregistered name are counted and
// dropped, so call Handle before other nodes learn about this one.
func (r *Remote) Handle(service string, s Service) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.services[service] = s
}

func (r *Remote) service(name string) (Service, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s, ok := r.services[name]
	return s, ok
}

// Post sends a control message. It never blocks. to.UID 0 matches any node at that address, even
// this node under an alias. A message for an unreachable peer fails after one connection attempt.
// The payload is copied.
func (r *Remote) Post(to Node, service string, payload []byte) {
	m := &post{uid: to.UID, service: service}
	p := r.ensureValidPeer(to.Address)
	if p == nil {
		r.log.Error("control message dropped: invalid address or too many peers", "to", to.Address, "service", service,
			"remedy", "find the code that sends to nonexistent addresses, or raise MaxPeers")
		r.count.controlDropped.Add(1)
		return
	}
	if len(service) > wire.MaxText || len(payload) > r.cfg.MaxMessage {
		m.err = fmt.Errorf("%w: %s: %d bytes, limit %d", ErrTooLarge, service, len(payload), r.cfg.MaxMessage)
	} else if !utf8.ValidString(service) {
		m.err = fmt.Errorf("remote: service name %q is not UTF-8", service)
	}
	if m.err != nil {
		m.payload = bytes.Clone(payload)
		p.control.fail(m)
		return
	}
	m.frame = wire.AppendControl(make([]byte, 0, wire.ControlHead+len(service)+len(payload)), service, payload)
	m.payload = m.frame[len(m.frame)-len(payload):]
	for p != nil && !p.control.push(m) { // the peer was just forgotten
		p = r.ensureValidPeer(to.Address)
	}
}

// Known records which incarnation is the member at an address. A higher UID than before ends the
// session with the older incarnation.
func (r *Remote) Known(n Node) {
	if n.UID == 0 || n == r.self || !wire.CheckAddress(n.Address) {
		return
	}
	r.ensurePeer(n.Address)
	for _, p := range r.peersAt(n.Address) {
		change, finish := p.observe(func(s *endpoint.State) endpoint.Change { return s.Known(endpoint.Node(n)) })
		if !change.Refused() {
			r.runBriefly(finish)
		}
	}
}

// Removed records that a member was removed permanently. Watchers of its actors get Terminated,
// pending asks to it fail, and messages queued for it become dead letters. Its watches are dropped
// and its user messages are refused. Control messages still pass in both directions. All older
// incarnations at the address count as removed too. Without this call, a peer that has ever
// responded is redialed for as long as anything is pending for it.
//
// If decoding the dead letters takes longer than 100 ms, they and the notifications follow in the background.
func (r *Remote) Removed(n Node) {
	if n.UID == 0 || n == r.self || !wire.CheckAddress(n.Address) {
		return
	}
	r.ensurePeerUpTo(math.MaxInt, n.Address) // ignore MaxPeers, since this peer becomes a tombstone
	// A removal of "all before the current incarnation" is not forwarded: a client that has yet to meet
	// the current one would drop the messages that it has queued for it.
	forward := true
	peers := r.peersAt(n.Address)
	finish := make([]func(), len(peers))
	for i, p := range peers {
		p.mu.Lock()
		if newest, previous, _ := p.endpoint.Owner(); p.address == n.Address && newest == n.UID+1 && previous != n.UID {
			forward = false
		}
		p.mu.Unlock()
		finish[i] = p.beginRemove(endpoint.Node(n))
	}
	r.runBriefly(func() {
		for i, p := range peers {
			finish[i]()
			if p.address != n.Address {
				r.sys.IncarnationRemoved(p.address, n.UID)
			}
		}
		r.sys.IncarnationRemoved(n.Address, n.UID)
		if forward {
			r.postRemovalToClients(n)
		}
	})
}

// deadLetterWait is how long Known and Removed wait for the dead letters of a send queue.
const deadLetterWait = 100 * time.Millisecond

// runBriefly waits for f for up to deadLetterWait, and then lets it finish in the background. Decoding a full
// send queue can take seconds, during which the caller has to send heartbeats.
func (r *Remote) runBriefly(f func()) {
	done := make(chan struct{})
	if !r.startGoroutine(func() { defer close(done); f() }) {
		f()
		return
	}
	timer := time.NewTimer(deadLetterWait)
	defer timer.Stop()
	select {
	case <-done:
	case <-timer.C:
	}
}

// Close stops r and waits for its goroutines; a second call waits for the first. It first flushes
// user and control messages to reachable peers, and returns ctx's error if ctx is done before the
// flush completes. Remaining user messages become dead letters, as do those sent more than a second
// into the flush.
func (r *Remote) Close(ctx context.Context) error {
	r.mu.Lock()
	if r.closing {
		r.mu.Unlock()
		<-r.done
		return nil
	}
	r.closing = true
	r.mu.Unlock()
	defer close(r.done)
	close(r.closeStarted)
	if r.ln != nil {
		r.ln.Close()
	}
	err := r.flush(ctx)
	r.stop()
	r.wg.Wait()
	for _, p := range r.allPeers() {
		p.drainUsers(errStopped, errStopped)()
	}
	return err
}

// stop ends all connections and lanes.
func (r *Remote) stop() {
	r.mu.Lock()
	r.stopped = true
	for c := range r.conns {
		c.Close()
	}
	r.mu.Unlock()
	for _, p := range r.allPeers() {
		p.close()
	}
}

func (p *peer) close() {
	p.control.close()
	p.stopAccepting()
	for _, l := range p.lanes() {
		l.close()
	}
	if t := p.tunnel.Load(); t != nil {
		t.Close()
	}
}

// stopAccepting refuses further user messages. Queued ones are kept.
func (p *peer) stopAccepting() {
	for _, q := range p.users {
		q.refuseAll(errStopped)
	}
}

// closeGrace is how long a flush still accepts user messages, such as last answers. Without a limit
// a steady sender would keep it from ending.
const closeGrace = time.Second

// flush waits until each lane is empty, or cannot connect.
func (r *Remote) flush(ctx context.Context) error {
	for _, p := range r.allPeers() {
		p.control.requestAcks()
	}
	grace := time.NewTicker(closeGrace) // it repeats for peers that are added later
	defer grace.Stop()
	for r.hasUnflushed() {
		select {
		case <-grace.C:
			for _, p := range r.allPeers() {
				p.stopAccepting()
			}
		case <-r.flushWake:
		case <-ctx.Done():
			return fmt.Errorf("remote: close: %w", errors.Join(ctx.Err(), context.Cause(ctx)))
		}
	}
	return nil
}

func (r *Remote) hasUnflushed() bool {
	for _, p := range r.allPeers() {
		if !p.control.empty() && !p.control.l.down.Load() {
			return true
		}
		for _, q := range p.users {
			if !q.empty() && !q.l.down.Load() {
				return true
			}
		}
	}
	return false
}

// wakeFlush makes flush check the queues again.
func (r *Remote) wakeFlush() { signal(r.flushWake) }

// signal sends on a channel of capacity 1, without blocking.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
