package clusterd

import (
	"cmp"
	"context"
	crand "crypto/rand"
	"encoding/binary"
	"errors"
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
	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/mailbox"
	"github.com/pando-go/pando/remote"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/member"
)

// The membership types of package engine.
type (
	// Member is one member of the cluster as this node sees it.
	Member = engine.Member
	// Event is a membership change, or a Snapshot of the whole membership.
	Event = engine.Event
	// Snapshot is everything this node knows of its cluster at one moment.
	Snapshot = engine.Snapshot
	// MemberChanged reports a member's new status.
	MemberChanged = engine.MemberChanged
	// ReachabilityChanged reports that a member became unreachable or reachable.
	ReachabilityChanged = engine.ReachabilityChanged
	// LeaderChanged reports that this node considers a different member the leader.
	LeaderChanged = engine.LeaderChanged
	// ViewActive reports that a view is active; placement follows it.
	ViewActive = engine.ViewActive
	// SelfRemoved reports that this node is no longer a member.
	SelfRemoved = engine.SelfRemoved
	// SeparateClusterDetected reports another running cluster of the same name.
	SeparateClusterDetected = engine.IslandDetected
)

// View is the cluster as one node sees it.
type View struct {
	// ClusterID identifies the cluster, in lower-case hexadecimal. It is "" before this node has
	// joined.
	ClusterID string
	// Leader is the leader's address, or "" if it is unknown.
	Leader string
	// Converged reports whether the newest view that this node knows is active.
	Converged bool
	// Members lists the members by address. Removed members are omitted.
	Members []Member
	// Branch starts at 0 and increases whenever the cluster continues without a quorum; see
	// [Node.Recover].
	Branch uint64
}

// Node is one running cluster node. Its methods may be called from any
// goroutine.
type Node struct {
	cfg          Config
	log          *slog.Logger
	address      string // the one that the cluster knows; the same for every incarnation
	boundAddress string // what is listened on, with the port that was really bound
	sys          *actor.System
	incarnation  atomic.Pointer[incarnation] // replaced by the loop when the node rejoins
	inbox        *inbox.Inbox
	hub          *eventHub
	clock        *clock
	fence        *fence
	seeds        knownSeeds
	shardPool    *mailbox.Pool // see ServiceHandle.ShardOptions; nil if a test supplies the dispatcher

	installed
	loopState
	readiness
	stopState

	description  atomic.Pointer[Description]     // set by Describe; nil = as in cfg
	dataGivenUp  atomic.Bool                     // an operator gave up the services' data; set by the loop
	clusterData  atomic.Pointer[seedjoin.Stores] // see ClusterHasData; set by the loop
	loading      atomic.Bool                     // see Loading; set by the loop
	loadedAt     atomic.Pointer[time.Time]       // when this incarnation was first Up and not loading, or nil; set by the loop
	rejoining    atomic.Bool                     // the loop is between incarnations and does not read the inbox
	finalized    atomic.Uint32                   // the finalized protocol version of the latest view; set by the loop
	required     atomic.Uint32                   // the version that stored data or a view has required; 0 = none. It never decreases
	otherCluster atomic.Pointer[clusterSighting] // nil = none was seen, or it has merged with this one
	dataConflict atomic.Pointer[dataConflict]    // the latest one, or nil; set by the loop
}

// installed is what the services and the configuration have put into a node. It is fixed
// once the node has started, before there is any goroutine.
type installed struct {
	started         bool
	kinds           []string
	serviceSettings []seedjoin.Setting // compared with those of joining nodes
	serviceMeta     map[string]string  // the pairs of Meta that services published
	attached        []*attachment
	gatekeeper      core.Gatekeeper       // nil if no service is one
	clientWait      func(context.Context) // nil if the node has no gateway
	discovery       discoveryWatcher
	leaseWorker     *leaseWorker // nil = no lease outside the cluster
}

// loopState is owned by the loop goroutine.
type loopState struct {
	core           *core.Core
	rng            *rand.Rand
	wake           time.Time       // when the core's Tick is due
	encodeBuf      []byte          // reused for the next packet
	stores         seedjoin.Stores // the data that services keep here, without what was given up
	dataGeneration int             // how often the data was given up
	contacts       seedjoin.Seeds  // what Discovery found last
	commonProtocol uint32          // the newest version that all members of the last view speak

	upSince        time.Time                  // when this incarnation became Up; zero = it is not
	rejoinAttempts int                        // consecutive rejoins without stableUptime between them
	brokenLinks    map[member.Node]brokenLink // by its other end
	leaving        bool                       // Leave was requested
	stranded       stranded
	leftGracefully bool
	draining       bool // the services were asked to hand over
	exitLoop       bool // the loop ends without waiting for a removal
	leaseValid     bool // as last reported to the services
	fenceLogged    bool // the loss of the lease was logged, its return not yet

	dropsLogged   uint64 // the count of dropped control packets when last logged
	dropsLoggedAt time.Time
}

// readiness is the state behind Ready, for the current incarnation.
type readiness struct {
	mu      sync.Mutex
	up      chan struct{} // closed once it is Up
	ready   chan struct{} // closed once Ready may return; only the loop closes or replaces it
	note    core.Note     // the newest reason why it is not Up yet
	notedAt time.Time     // when note was set
}

// stopState coordinates the end of a node.
type stopState struct {
	phases      phases
	background  sync.WaitGroup // phases that run beside the loop
	leaveCalled chan struct{}  // closed once Leave was called
	leaveOnce   sync.Once
	halt        chan struct{} // closed to end the loop at once
	haltOnce    sync.Once
	loopDone    chan struct{} // closed when the loop has ended
	done        chan struct{} // closed when everything has
	err         error         // nil after a requested stop; set by the loop, read once done is closed
	handOffErr  error         // see handOffError; read once done is closed

	budget        *leavetime.Budget
	leaveFailure  error // the fault that began the leave, or nil; read once leaveCalled is closed
	entitiesStuck bool  // stopEntitiesIfLast timed out; read once the phases have ended
	finished      finishedRounds
	unfinishedErr error // see awaitActors; owned by the current phase
	unsentErr     error // see flushSendQueues; owned by the current phase
	ranAllPhases  bool  // no halt has skipped or canceled a hook; read once done is closed
}

// incarnation is a node's membership under one UID, from joining to removal.
type incarnation struct {
	self    member.Node
	remote  *remote.Remote // nil during Install
	removed atomic.Bool    // the engine's snapshots do not show the node's own removal

	knowsEarlierRemovals bool // see applyEarlierRemovals; owned by the loop goroutine

	handshakes map[string]uint64 // see reportHandshakes; owned by the loop goroutine
}

// self is the incarnation that this node is now.
func (n *Node) self() member.Node { return n.incarnation.Load().self }

// Start binds cfg.Listen, installs the services and begins joining the cluster. It returns as soon
// as the node is listening; use [Node.Ready] to wait until it is a member. ctx applies only to this
// call. If cfg is invalid, the error lists all of its problems.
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

// boundAddress is Listen with the port that was really bound.
func (c *Config) boundAddress(ln net.Listener) (string, error) {
	host, port, err := net.SplitHostPort(c.Listen)
	if err != nil || port != "0" {
		return c.Listen, err
	}
	_, port, err = net.SplitHostPort(ln.Addr().String())
	return net.JoinHostPort(host, port), err
}

func newNode(cfg Config, ln net.Listener) (*Node, error) {
	bound, err := cfg.boundAddress(ln)
	if err != nil {
		return nil, fmt.Errorf("clusterd: %w", err)
	}
	address := cmp.Or(cfg.Advertise, bound)
	n := &Node{
		cfg:          cfg,
		address:      address,
		boundAddress: bound,
		log:          proclimit.Logger(cfg.Logger).With("node", address),
		inbox:        newInbox(),
		clock:        newClock(),
		serviceMeta:  map[string]string{},
		rng:          newRand(),
		up:           make(chan struct{}),
		ready:        make(chan struct{}),
		leaveCalled:  make(chan struct{}),
		halt:         make(chan struct{}),
		loopDone:     make(chan struct{}),
		done:         make(chan struct{}),
	}
	n.fence = &fence{clock: n.clock}
	uid := member.NextUID(time.Now(), 0, n.rng.Uint64())
	n.incarnation.Store(&incarnation{self: member.Node{Address: address, UID: uid}})
	n.hub = newEventHub(engine.Snapshot{Self: n.self()})
	n.sys, err = actor.NewSystem(actor.Config{
		Name: cfg.Name, Address: address, UID: uid, Logger: cfg.Logger.With("node", address), Dispatcher: cfg.Harness.Dispatcher,
		Tracer: cfg.Tracer, Small: cfg.Harness.Small,
	})
	if err != nil {
		return nil, fmt.Errorf("clusterd: %w", err)
	}
	n.sys.Proto().Extensions.Register(extension{n})
	if cfg.Harness.Dispatcher == nil {
		n.shardPool = mailbox.NewPool(0, 0) // its workers start when they are needed
	}
	n.budget = leavetime.Install(n.sys, cfg.LeaveTimeout, cfg.Timing.Heartbeat)
	n.registerDiscoveryHealth()
	n.registerDataHealth()
	if err := n.assemble(ln); err != nil {
		ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
		defer cancel()
		n.closeInbox()
		n.release(ctx)
		n.abortServices()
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
		if c, ok := s.(core.Commander); ok {
			c.SetCommand(n.command)
		}
		if err := s.Install(n); err != nil {
			return fmt.Errorf("clusterd: install %T: %w", s, err)
		}
	}
	for _, a := range n.attached {
		if s, ok := a.service.(core.Checker); ok {
			if err := s.CheckInstalled(); err != nil {
				return fmt.Errorf("clusterd: %w", err)
			}
		}
	}
	n.republish()
	n.beginLoading()
	c, err := n.newCore(n.self(), core.RejoinState{})
	if err != nil {
		return fmt.Errorf("clusterd: %w", err)
	}
	n.core = c
	transport, err := n.cfg.transport()
	if err != nil {
		return fmt.Errorf("clusterd: %w", err)
	}
	transport.Dial, transport.DialRemembered, transport.Logger = n.cfg.Harness.Dial, n.cfg.Harness.DialRemembered, n.cfg.Logger
	r, err := remote.Listen(n.sys, ln, transport)
	if err != nil {
		return fmt.Errorf("clusterd: %w", err)
	}
	n.incarnation.Store(&incarnation{self: n.self(), remote: r})
	n.registerHandlers(r)
	return nil
}

// newCore makes the membership of one incarnation.
func (n *Node) newCore(self member.Node, former core.RejoinState) (*core.Core, error) {
	if former.GivenUp {
		n.giveUpData()
	}
	cfg := &n.cfg
	info, settings := n.info(), slices.Concat(cfg.settings(), n.serviceSettings)
	if err := checkEncodable(info, settings); err != nil {
		return nil, err
	}
	info.Finalized = n.required.Load()
	return core.New(core.Config{
		Self: self, Info: info, Rand: n.rng, Timing: cfg.timing(), Downing: cfg.downing(),
		MinMembers: cfg.MinMembers, MinByRole: cfg.MinByRole, Gossip: cfg.Gossip, Fanout: cfg.GossipFanout,
		FinalizeUpgrades: cfg.FinalizeUpgrades,
		Join: seedjoin.Config{
			Name: cfg.Name, Stores: n.stores, Settings: settings, Versions: n.versions(),
			Seeds: cfg.Seeds, Symmetric: cfg.Symmetric || cfg.Discovery.Source != nil, Expect: cfg.Expect,
			// FoundAlone applies to the first start only, unless the node has no seeds to ask.
			FoundAlone: cfg.FoundAlone && (former.Exceed == 0 || len(cfg.Seeds) == 0 && cfg.Discovery.Source == nil),
			ReportOnly: cfg.ReportIslands,
		},
		Former: former,
	})
}

// registerHandlers routes the control packets of an incarnation's transport to the inbox.
func (n *Node) registerHandlers(r *remote.Remote) {
	n.registerHandler(r, memberService)
	n.registerHandler(r, strandedService)
	n.registerHandler(r, finishedService)
	n.registerHandler(r, lossService)
	for _, a := range n.attached {
		n.registerHandler(r, a.name)
	}
}

// registerHandler routes one service's packets and send failures to the inbox.
func (n *Node) registerHandler(r *remote.Remote, service string) {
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

// Expose adds names to Config.Expose. A service may also call it during Install.
func (n *Node) Expose(names ...string) {
	if !n.started { // during Install
		n.cfg.Expose = append(n.cfg.Expose, names...)
		return
	}
	n.incarnation.Load().remote.Expose(names...)
}

// newRand seeds the generator of the protocol cores; they draw from nothing else.
func newRand() *rand.Rand {
	var seed [16]byte
	crand.Read(seed[:]) // never fails
	return rand.New(rand.NewPCG(binary.LittleEndian.Uint64(seed[:8]), binary.LittleEndian.Uint64(seed[8:])))
}

// Ready blocks until this node is Up and has copied the cluster's replicated data and
// subscriptions. After a removal, it blocks until both are true again. A cluster with fewer than
// Config.MinMembers members shares no data yet, so in that case Ready waits only until the node is
// Up.
//
// If ctx is done first, Ready returns a [*RefusedError] if the cluster is refusing this node, and a
// [*WaitingError] otherwise. If the node has stopped, it returns the result of [Node.Err], or
// [ErrStopped] if that is nil.
func (n *Node) Ready(ctx context.Context) error {
	n.mu.Lock()
	ready := n.ready
	n.mu.Unlock()
	select {
	case <-ready:
	case <-n.done:
	case <-ctx.Done():
	}
	switch { // select picks at random if several are ready
	case isClosed(n.done):
		return n.stoppedErr()
	case isClosed(ready):
		return nil
	case n.loading.Load() && n.Self().Status == member.Up:
		return &WaitingError{For: "this node is Up, and is copying replicated data and subscriptions", Cause: context.Cause(ctx)}
	}
	return n.whyNotUp(context.Cause(ctx))
}

// whyNotUp returns which node refuses this one, or what it waits for. cause is why the caller
// stopped waiting, or nil.
func (n *Node) whyNotUp(cause error) error {
	switch {
	case isClosed(n.loopDone):
		return &WaitingError{For: "this node is no longer a member and is stopping", Cause: cause}
	case n.rejoining.Load():
		return &WaitingError{For: "this node was removed from its cluster and is about to rejoin", Cause: cause}
	}
	if why := n.whyStillJoining(); why != "" {
		return &WaitingError{For: why, Cause: cause}
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.note.Refused {
		return &RefusedError{By: n.note.By, Reason: n.note.Text}
	}
	why := n.reword(n.note).String()
	if fault := n.discovery.errorText(); fault != "" {
		why = strings.TrimPrefix(why+"; "+fault, "; ")
	}
	return &WaitingError{For: why, Cause: cause}
}

// whyStillJoining returns what an admitted node waits for, or "" if no cluster has admitted it.
func (n *Node) whyStillJoining() string {
	s := n.hub.snapshot()
	i := slices.IndexFunc(s.Members, func(m Member) bool { return m.Node == n.self() })
	if i < 0 {
		return ""
	}
	why := fmt.Sprintf("this node was admitted and is %s in a cluster of %d members", s.Members[i].Status, len(s.Members))
	if n.cfg.MinMembers > len(s.Members) {
		return fmt.Sprintf("%s; no further member becomes Up until there are %d (MinMembers)", why, n.cfg.MinMembers)
	}
	for _, l := range s.BrokenLinks {
		if other, ok := n.linkPeer(l); ok {
			return fmt.Sprintf("%s; its link to %s is broken, and it becomes Up once the link is restored", why, other.Address)
		}
	}
	return why + "; it becomes Up in the next view, which requires a quorum and the members that MinByRole specifies"
}

// System returns the node's actor system.
func (n *Node) System() *actor.System { return n.sys }

// Timing returns the node's membership timing, from which services can derive their own timeouts.
func (n *Node) Timing() engine.Timing { return n.cfg.timing() }

// Self returns this node as a member. Its Status is 0 before the node has joined, and Removed once
// the node has learned of its removal. Its UID changes when the node rejoins.
func (n *Node) Self() Member {
	inc := n.incarnation.Load()
	m := n.member(inc.self)
	if inc.removed.Load() {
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
	now := n.configWith(n.description.Load())
	info := now.info(n.kinds)
	info.Protocol, info.Finalized = n.maxProtocol(), n.required.Load()
	return Member{Node: self, Reachable: true, Info: info}
}

// View returns this node's current view of the cluster. Between a removal and the rejoin it returns
// the last known view, which still includes this node; use [Node.Self] to detect the removal.
// Messages follow a change before the view shows it, so an entity can reply just before its node is
// listed as Up. The caller may modify the Members slice, but not the slices within a member's Info,
// which are shared.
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

// Events yields a [Snapshot] and then every change in the order in which this node observed it,
// until ctx is done or the node stops. A slow reader never blocks the node: if it falls far behind,
// it receives a new Snapshot instead of the missed events. The reader may modify member slices, as
// described at [Node.View].
func (n *Node) Events(ctx context.Context) iter.Seq[Event] { return n.hub.events(ctx) }

// clusterSighting is the latest report of another cluster of the same name.
type clusterSighting struct {
	event SeparateClusterDetected
	at    time.Time
}

// OtherCluster returns the latest report of a separate cluster, if it is at most a minute old. The
// report is discarded when this node rejoins, or when the reported member joins this cluster.
func (n *Node) OtherCluster() (e SeparateClusterDetected, ok bool) {
	other := n.otherCluster.Load()
	if other == nil || time.Since(other.at) > reportTTL {
		return e, false
	}
	return other.event, true
}

// Done returns a channel that is closed when the node has stopped, because it left, was closed, or
// was removed and does not rejoin (see Config.StopWhenRemoved).
func (n *Node) Done() <-chan struct{} { return n.done }

// Err returns [ErrRemoved] if the node stopped because it was removed. After a leave, it
// returns an error if time ran out before the actors had finished their queued work or their messages had
// arrived, or if the Snapshot of an entity failed, so that a state was lost which another node would have taken
// over. That includes "pandoctl leave" and a cluster shutdown, which also fail if they time out before the node has
// finished its work. If the node has left because its disk kept failing, as described in package admin, the error wraps
// that of the disk. Otherwise Err returns nil, as it does while Done is not yet closed.
func (n *Node) Err() error {
	if !isClosed(n.done) {
		return nil
	}
	if isClosed(n.leaveCalled) && n.leaveFailure != nil {
		return errors.Join(n.leaveFailure, n.err, n.handOffErr)
	}
	return cmp.Or(n.err, n.handOffErr)
}
