package clusterd

import (
	"cmp"
	"context"
	crand "crypto/rand"
	"encoding/binary"
	"fmt"
	"iter"
	"log/slog"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/core"
	"github.com/pando-go/pando/clusterd/internal/inbox"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/remote/throttle"
	"github.com/pando-go/pando/seedjoin"
)

// The words of membership, as the engine defines them.
type (
	// Member is one member of the cluster as this node sees it.
	Member = engine.Member
	// Event is one change, or a Snapshot of everything.
	Event = engine.Event
	// Snapshot is everything this node knows of its cluster at one moment.
	Snapshot = engine.Snapshot
	// MemberChanged tells a member's new status.
	MemberChanged = engine.MemberChanged
	// ReachabilityChanged tells that a member became unreachable or reachable.
	ReachabilityChanged = engine.ReachabilityChanged
	// LeaderChanged tells the leader that this node derives.
	LeaderChanged = engine.LeaderChanged
	// ViewActive tells that a view is active; placement follows it.
	ViewActive = engine.ViewActive
	// SelfRemoved tells that this node is no longer a member.
	SelfRemoved = engine.SelfRemoved
	// IslandDetected tells that another cluster of the same name lives.
	IslandDetected = engine.IslandDetected
)

// View is what a node tells its user of the cluster.
type View struct {
	ClusterID string   // lower-case hexadecimal; "" before this node has joined
	Leader    string   // address; "" while unknown
	Converged bool     // the newest view known here is active
	Members   []Member // sorted by address; without removed members
	Branch    uint64   // grows when the cluster goes on without a quorum, see Node.Recover; 0 before
}

// Node is one running cluster node. Its methods may be called from any
// goroutine.
type Node struct {
	cfg     Config
	log     *slog.Logger
	address string // the one that the cluster knows; the same for every incarnation
	bound   string // what is listened on, with the port that was really bound
	sys     *actor.System
	life    atomic.Pointer[incarnation] // changes when the node rejoins, by the loop
	inbox   *inbox.Inbox
	hub     *hub
	clock   *clock
	fence   *fence

	installed
	membership
	admission
	ending

	described atomic.Pointer[Description] // by Describe; nil = as cfg says
	givenUp   atomic.Bool                 // an operator gave up the data that services keep here; set by the loop
	rejoining atomic.Bool                 // the loop is between two incarnations, and takes nothing from the inbox
	finalized atomic.Uint32               // the version of the protocol that is; 0 = 1. It never falls
	met       atomic.Pointer[encounter]   // nil = no other cluster was heard of, or it has merged with this one
}

// installed is what the services and the configuration have put into a node. It is fixed
// once the node has started, before there is any goroutine.
type installed struct {
	started     bool
	kinds       []string
	terms       []seedjoin.Setting // compared with those of whoever joins
	published   map[string]string  // pairs of Meta that are the services'
	attached    []*attachment
	lookout     lookout
	leaseWorker *leaseWorker // nil = no lease outside the cluster
}

// membership is what the loop knows of this node's way into its cluster and out of it. The
// loop alone reads and writes it.
type membership struct {
	core     *core.Core
	rng      *rand.Rand
	wake     time.Time       // when the core's Tick is due
	encoded  []byte          // room for the next packet
	stores   seedjoin.Stores // the data that services keep here, without what was given up
	yields   int             // how often the data was given up
	contacts seedjoin.Seeds  // what Discovery found last
	common   uint32          // the newest version of the protocol that all members of the last view speak

	upSince time.Time                  // when this incarnation became Up; zero = it is not
	retries int                        // rejoins in a row that did not last
	apart   map[member.Node]brokenLink // by its other end
	leaving bool                       // Leave was asked for
	orderly bool                       // it has left in order
	asked   bool                       // services were told that the node leaves
	over    bool                       // nothing is left to wait for
	held    bool                       // the services were last told that the fence holds
	pausing bool                       // so says the log

	dropped     uint64    // the control packets that the log tells of
	toldDropped time.Time // when it last did
}

// admission is what Ready tells of the present incarnation.
type admission struct {
	mu    sync.Mutex
	up    chan struct{} // closed once it is Up
	note  core.Note     // the newest reason why it is not Up yet
	noted time.Time     // when that was told
}

// ending is how a node ends.
type ending struct {
	phases     phases
	background sync.WaitGroup // phases that run beside the loop
	parting    chan struct{}  // closed once Leave was called
	partOnce   sync.Once
	halt       chan struct{} // closed to end the loop at once
	haltOnce   sync.Once
	looped     chan struct{} // closed when the loop has ended
	done       chan struct{} // closed when everything has
	err        error         // why it ends, nil if it was asked to; by the loop, and to be read once done is closed
}

// incarnation is one life of a node in its cluster: from joining to removal.
type incarnation struct {
	self    member.Node
	remote  *remote.Remote // nil during Install
	removed atomic.Bool    // the engine's snapshots stay as they were before that
}

// self is the incarnation that this node is now.
func (n *Node) self() member.Node { return n.life.Load().self }

// Start binds cfg.Listen, installs the services and begins to join. It returns
// as soon as the node listens; Ready waits until it is a member. ctx bounds
// this call only. A faulty cfg is reported whole, every fault at once.
func Start(ctx context.Context, cfg Config) (*Node, error) {
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	cfg = cfg.withDefaults()
	ln, err := cfg.listen(ctx)
	if err != nil {
		return nil, err
	}
	n, err := newNode(cfg, ln)
	if err != nil {
		ln.Close()
		return nil, err
	}
	return n, nil
}

// listen binds the node's port.
func (c *Config) listen(ctx context.Context) (net.Listener, error) {
	listen := c.Harness.Listen
	if listen == nil {
		listen = func(address string) (net.Listener, error) {
			return (&net.ListenConfig{}).Listen(ctx, "tcp", address)
		}
	}
	ln, err := listen(c.Listen)
	if err != nil {
		return nil, fmt.Errorf("clusterd: listen on %s: %w", c.Listen, err)
	}
	return ln, nil
}

// bound is Listen with the port that was really bound.
func (c *Config) bound(ln net.Listener) (string, error) {
	host, port, err := net.SplitHostPort(c.Listen)
	if err != nil || port != "0" {
		return c.Listen, err
	}
	_, port, err = net.SplitHostPort(ln.Addr().String())
	return net.JoinHostPort(host, port), err
}

func newNode(cfg Config, ln net.Listener) (*Node, error) {
	bound, err := cfg.bound(ln)
	if err != nil {
		return nil, fmt.Errorf("clusterd: %w", err)
	}
	address := cmp.Or(cfg.Advertise, bound)
	n := &Node{
		cfg:        cfg,
		address:    address,
		bound:      bound,
		log:        throttle.Logger(cfg.Logger).With("node", address),
		inbox:      newInbox(),
		clock:      newClock(),
		installed:  installed{published: map[string]string{}},
		membership: membership{rng: newRand()},
		admission:  admission{up: make(chan struct{})},
		ending: ending{
			parting: make(chan struct{}), halt: make(chan struct{}), looped: make(chan struct{}), done: make(chan struct{}),
		},
	}
	n.fence = &fence{clock: n.clock}
	uid := member.NextUID(time.Now(), 0, n.rng.Uint64())
	n.life.Store(&incarnation{self: member.Node{Address: address, UID: uid}})
	n.hub = newHub(engine.Snapshot{Self: n.self()})
	n.sys, err = actor.NewSystem(actor.Config{
		Name: cfg.Name, Address: address, UID: uid, Logger: cfg.Logger.With("node", address), Dispatcher: cfg.Harness.Dispatcher,
		Tracer: cfg.Tracer, Small: cfg.Harness.Small,
	})
	if err != nil {
		return nil, fmt.Errorf("clusterd: %w", err)
	}
	n.sys.Proto().Extensions.Register(extension{n})
	if err := n.assemble(ln); err != nil {
		ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
		defer cancel()
		n.closeInbox()
		n.end(ctx)
		return nil, err
	}
	n.started = true
	n.startDiscovery()
	n.startLeaseWorker()
	go n.loop()
	if killed := n.cfg.Harness.Killed; killed != nil {
		go func() {
			<-killed
			n.inbox.Poke()
		}()
	}
	return n, nil
}

// assemble installs the services, then opens the port.
func (n *Node) assemble(ln net.Listener) error {
	for _, s := range n.cfg.Services {
		if err := s.Install(n); err != nil {
			return fmt.Errorf("clusterd: install %T: %w", s, err)
		}
	}
	c, err := n.newCore(n.self(), core.Heir{})
	if err != nil {
		return fmt.Errorf("clusterd: %w", err)
	}
	n.core = c
	transport := n.cfg.transport()
	transport.Dial, transport.Logger = n.cfg.Harness.Dial, n.cfg.Logger
	r, err := remote.Listen(n.sys, ln, transport)
	if err != nil {
		return fmt.Errorf("clusterd: %w", err)
	}
	n.life.Store(&incarnation{self: n.self(), remote: r})
	n.letIn(r)
	return nil
}

// newCore makes the membership of one incarnation.
func (n *Node) newCore(self member.Node, former core.Heir) (*core.Core, error) {
	if former.GivenUp {
		n.giveUpData()
	}
	cfg := &n.cfg
	info, settings := n.info(), slices.Concat(cfg.settings(), n.terms)
	if err := checkTold(info, settings); err != nil {
		return nil, err
	}
	return core.New(core.Config{
		Config: engine.Config{
			Self: self, Info: info, Rand: n.rng, Timing: cfg.timing(), Downing: cfg.downing(),
			MinMembers: cfg.MinMembers, MinByRole: cfg.MinByRole, Gossip: cfg.Gossip, Fanout: cfg.GossipFanout,
			FinalizeUpgrades: cfg.FinalizeUpgrades,
		},
		Join: seedjoin.Config{
			Name: cfg.Name, Stores: n.stores, Settings: settings, Versions: n.versions(),
			Seeds: cfg.Seeds, Symmetric: cfg.Symmetric || cfg.Discovery.Source != nil, Expect: cfg.Expect,
			// The operator's word is for this start: whoever rejoins has been in a cluster.
			FoundAlone: cfg.FoundAlone && (former.Exceed == 0 || len(cfg.Seeds) == 0 && cfg.Discovery.Source == nil),
			ReportOnly: cfg.ReportIslands,
		},
		Former: former,
	})
}

// letIn lets the packets of an incarnation in.
func (n *Node) letIn(r *remote.Remote) {
	n.handle(r, memberService)
	for _, a := range n.attached {
		n.handle(r, a.name)
	}
}

// handle lets a service's packets into the inbox.
func (n *Node) handle(r *remote.Remote, service string) {
	uid := n.self().UID
	r.Handle(service, remote.Service{
		Receive: func(from remote.Node, payload []byte) {
			n.inbox.Put(packet{service, member.Node(from), uid, payload}, 1)
		},
		Failed: func(to remote.Node, payload []byte, err error) {
			n.inbox.Put(sendFailed{service, uid, member.Node(to), payload, err}, 1)
		},
	})
}

// Expose adds to Config.Expose. Any goroutine, also a service during Install.
func (n *Node) Expose(names ...string) {
	if !n.started { // during Install
		n.cfg.Expose = append(n.cfg.Expose, names...)
		return
	}
	n.life.Load().remote.Expose(names...)
}

// newRand seeds the generator of the protocol cores; they draw from nothing else.
func newRand() *rand.Rand {
	var seed [16]byte
	crand.Read(seed[:]) // never fails
	return rand.New(rand.NewPCG(binary.LittleEndian.Uint64(seed[:8]), binary.LittleEndian.Uint64(seed[8:])))
}

// Ready waits until this node is Up; while it rejoins after a removal, until it
// is Up again. It returns a *RefusedError when ctx ends while the cluster
// refuses this node, a *WaitingError when ctx ends before, and Err or
// ErrStopped when the node has ended.
func (n *Node) Ready(ctx context.Context) error {
	n.mu.Lock()
	up := n.up
	n.mu.Unlock()
	select {
	case <-up:
	case <-n.done:
	case <-ctx.Done():
	}
	switch { // of several, select takes any
	case isClosed(n.done):
		return n.ended()
	case isClosed(up):
		return nil
	}
	return n.whyNotUp(context.Cause(ctx))
}

// whyNotUp tells who refuses this node, or for what it waits; cause is why nobody waits
// for it any longer, or nil.
func (n *Node) whyNotUp(cause error) error {
	switch {
	case isClosed(n.looped):
		return &WaitingError{For: "this node is out of its cluster, and is about to end", Cause: cause}
	case n.rejoining.Load():
		return &WaitingError{For: "this node was removed from its cluster, and is about to join again", Cause: cause}
	}
	if why := n.admitted(); why != "" {
		return &WaitingError{For: why, Cause: cause}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.note.Refused {
		return &RefusedError{By: n.note.By, Reason: n.note.Text}
	}
	why := n.note.String()
	if fault := n.lookout.failed(); fault != "" {
		why = strings.TrimPrefix(why+"; "+fault, "; ")
	}
	return &WaitingError{For: why, Cause: cause}
}

// admitted tells for what this node waits once a cluster has let it in; "" = none has.
func (n *Node) admitted() string {
	s := n.hub.snapshot()
	i := slices.IndexFunc(s.Members, func(m Member) bool { return m.Node == n.self() })
	if i < 0 {
		return ""
	}
	why := fmt.Sprintf("a cluster has let this node in, where it is %s among %d members", s.Members[i].Status, len(s.Members))
	if n.cfg.MinMembers > len(s.Members) {
		return fmt.Sprintf("%s; nobody more becomes Up before there are %d (MinMembers)", why, n.cfg.MinMembers)
	}
	for _, l := range s.BrokenLinks {
		if other, ok := n.farEnd(l); ok {
			return fmt.Sprintf("%s; its link to %s is broken, and it becomes Up when that works", why, other.Address)
		}
	}
	return why + "; it becomes Up by a view, which takes a quorum, and the members of each role that MinByRole asks for"
}

// System is the node's actor system.
func (n *Node) System() *actor.System { return n.sys }

// Timing is the node's timing, for services whose own clocks must fit it.
func (n *Node) Timing() engine.Timing { return n.cfg.timing() }

// Self is this node as a member; its Status is 0 before it has joined, and Removed once it knows
// that it is out. Its UID changes when the node rejoins after a removal.
func (n *Node) Self() Member {
	life := n.life.Load()
	m := n.member(life.self)
	if life.removed.Load() {
		m.Status = member.Removed
	}
	return m
}

// member is an incarnation of this node as the newest snapshot has it.
func (n *Node) member(self member.Node) Member {
	for _, m := range n.hub.snapshot().Members {
		if m.Node == self {
			return m
		}
	}
	now := n.config(n.described.Load())
	return Member{Node: self, Reachable: true, Info: now.info(n.kinds)}
}

// View is what this node knows of its cluster now. After a removal it is what the node knew last,
// itself included, until it rejoins; [Node.Self] tells that it is out. The list of members is the
// caller's; the lists within a member's Info are shared, and must not be changed.
func (n *Node) View() View {
	s := n.hub.snapshot()
	return View{
		ClusterID: s.Identity.Cluster.String(),
		Leader:    s.Leader,
		Converged: s.Converged,
		Members:   slices.Clone(s.Members),
		Branch:    s.Identity.Branch,
	}
}

// Events returns a Snapshot, then every change in the order in which it
// happened here, until ctx ends or the node has ended. A reader that falls far
// behind gets a new Snapshot in place of what it missed; it never holds up the
// node. Lists of members are the reader's, as with [Node.View].
func (n *Node) Events(ctx context.Context) iter.Seq[Event] { return n.hub.events(ctx) }

// encounter is the newest sign of another cluster of the same name.
type encounter struct {
	event IslandDetected
	at    time.Time
}

// OtherCluster returns what this node has heard in the last minute of another cluster of
// the same name: see IslandDetected. It is forgotten once this node joins anew, or the member
// that told of it joins this cluster. Any goroutine.
func (n *Node) OtherCluster() (e IslandDetected, ok bool) {
	met := n.met.Load()
	if met == nil || time.Since(met.at) > outdated {
		return e, false
	}
	return met.event, true
}

// Done is closed when the node has ended: it left, was closed, or was removed
// and does not rejoin (see Config.StopWhenRemoved).
func (n *Node) Done() <-chan struct{} { return n.done }

// Err tells why the node has ended, once Done is closed: nil when it left or
// was closed, ErrRemoved when it was removed.
func (n *Node) Err() error {
	if !isClosed(n.done) {
		return nil
	}
	return n.err
}
