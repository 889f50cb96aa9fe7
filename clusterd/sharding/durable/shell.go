package durable

import (
	"context"
	crand "crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/inbox"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
	"github.com/pando-go/pando/clusterd/sharding/internal/router"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
)

// shell drives the groups of this node: one goroutine around one select. The
// protocol is multiraft.Machine; the shell carries packets, writes, snapshots and
// committed commands between it, the other nodes, the disk and the homes.
type shell struct {
	svc    *service
	host   bool           // this node keeps shards
	alone  func(proposal) // takes the place of the groups, see RunAlone; nil on a node
	self   uint64         // this store's id in its groups; 0 = none
	inbox  *inbox.Inbox
	disk   *disk // nil unless host
	quit   chan struct{}
	ended  chan struct{}
	locals []localShard

	protocol atomic.Uint32 // the version of the cluster's protocol whose records may be stored here; the goroutine writes

	leases
	published

	// Owned by the goroutine.
	runs
	layout          layout
	stored          []multiraft.Stored // until there is a machine
	unreadable      []multiraft.Broken // of these, whose snapshots cannot be read
	machine         *multiraft.Machine // nil until the store has its identity
	wake            time.Time          // when its Tick is due
	shardsStopped   bool               // the machine was stopped, and cannot start again in this process
	duplicate       bool               // another member uses a store of the same id
	stallRecheck    time.Time          // when to look whether the disk is well again
	snapshots       snapshotQueue
	membership      membership
	bootstrap       bootstrap
	recovery        recovery
	planner         planner
	health          health
	leaving         leave
	nextPeriodic    time.Time // when the shell's own timer is due
	startupDeadline time.Time // when to stop waiting for the first primaries

	nextOverloadReport time.Time
	reportedUnknown    map[storedType]bool // the stored types and kinds that have been logged as unknown
}

// leases are what homes ask before they handle or answer anything. Any goroutine.
type leases struct {
	base  time.Time
	ends  []atomic.Int64 // by shard: of its lease, after base; 0 = none
	disks []shardDisks   // by shard that this node leads
}

// shardDisks is the state of the majority of a shard's disks. See multiraft.Room.
type shardDisks struct{ full, critical, unwritable atomic.Bool }

// mayServe reports whether the lease of a shard that this node leads holds now.
func (l *leases) mayServe(shard int) bool {
	return int64(time.Since(l.base)) < l.ends[shard].Load()
}

// isFull tells whether the disks of a shard that this node leads have no room.
func (l *leases) isFull(shard int) bool { return l.disks[shard].full.Load() }

// isReadOnly reports whether they refuse even deletions.
func (l *leases) isReadOnly(shard int) bool { return l.disks[shard].unwritable.Load() }

// published is the state that other goroutines read.
type published struct {
	diskStats   atomic.Pointer[diskStats] // nil before the first measurement
	startupDone atomic.Bool               // the wait for the first primaries is over
	noRoute     []atomic.Bool             // by shard: no member is known to be its primary

	mu               sync.Mutex
	rows             []multiraft.Row   // by shard; under mu
	lost             []time.Time       // by shard: since when this node is its last known primary, and leads it no more; under mu
	routes           []uint64          // by shard: the other store that its messages go to, 0 = none; under mu
	plannedPrimaries []uint64          // by shard: the planned primary, 0 = none; under mu
	addresses        map[uint64]string // addresses by id; under mu
	status           Status            // under mu
}

// localShard is a shard on this node.
type localShard struct {
	replica atomic.Pointer[replica] // nil: none here
	home    *home                   // made when this node is first its primary

	// Owned by the goroutine.
	role     multiraft.RoleChange
	run      uint64               // what the home runs; 0 = nothing
	lastRun  uint64               // that began here
	unacked  int                  // proposals without an Ack
	own      []*durablepb.Command // of the run, in the log and not yet applied
	closing  bool                 // a proposal was refused: the run ends when unacked is 0
	progress progress
	planned  []uint64           // who is to have a replica, by the newest plan
	row      multiraft.Row      // that was made known last as this node's own
	applied  uint64             // index of the newest command
	size     int                // of the state, in bytes
	incoming *incomingSnapshot  // nil: no snapshot is on its way here
	handling *Context           // the call that was in progress at the last check
	since    time.Time          // when that call was first seen
	queue    router.QueueSample // the home's queue at the last check
}

func newShell(svc *service, host bool) (*shell, error) {
	n := svc.cfg.Shards
	sh := &shell{
		svc: svc, host: host, inbox: inbox.New(), quit: make(chan struct{}), ended: make(chan struct{}),
		locals:    make([]localShard, n),
		leases:    leases{base: time.Now(), ends: make([]atomic.Int64, n), disks: make([]shardDisks, n)},
		published: published{noRoute: make([]atomic.Bool, n), rows: make([]multiraft.Row, n), lost: make([]time.Time, n), routes: make([]uint64, n), plannedPrimaries: make([]uint64, n)},
		runs:      runs{lead: map[int]struct{}{}, unhealthy: map[int]struct{}{}},
		planner:   planner{sets: svc.numberedShards(), departed: map[uint64]bool{}}, layout: layout{current: map[uint32]snapshotID{}},

		membership: newMembership(), reportedUnknown: map[storedType]bool{},
	}
	if host {
		if err := sh.open(); err != nil {
			return nil, err
		}
		sh.bootstrap.keepsData = svc.node.KeepsData
		sh.status.Waiting, sh.bootstrap.tooFewHosts = "it has not counted the other nodes yet", true
	}
	return sh, nil
}

// open reads the store, and gives it an id if it is new.
func (sh *shell) open() error {
	s := sh.svc.cfg.Store
	protocol, err := protocolOf(s)
	if err == nil {
		err = sh.svc.node.RequireProtocol(protocol)
	}
	if err != nil {
		return err
	}
	l, err := load(s)
	if err != nil {
		return err
	}
	if l.node == 0 && len(l.stored) > 0 {
		return errors.New("the store has shards but no id: it is damaged, or its restore did not end; restore into a new one")
	}
	if l.node == 0 {
		l.node = randomID()
		if err := writeNow(s, store.Put(keyNode, nodeID(l.node))); err != nil {
			return err
		}
	}
	if ch := l.identity; ch != nil && int(ch.GetShards()) != sh.svc.cfg.Shards {
		return fmt.Errorf("the store has %d shards and Config.Shards is %d: they cannot be changed", ch.GetShards(), sh.svc.cfg.Shards)
	}
	sh.protocol.Store(protocol)
	if c, ok := s.(store.Copied); ok {
		sh.recovery.copied = c.Copied()
	}
	sh.self, sh.layout, sh.stored, sh.bootstrap.identity = l.node, l.layout, l.stored, l.identity
	for _, st := range l.stored {
		if err := sh.loadSnapshot(st); err != nil { // the other shards have no part in it
			sh.unreadable = append(sh.unreadable, multiraft.Broken{Shard: st.Shard, Err: err})
		}
	}
	return nil
}

// loadSnapshot gives a shard the state of its stored snapshot.
func (sh *shell) loadSnapshot(st multiraft.Stored) error {
	if int(st.Shard) >= len(sh.locals) || st.Snapshot.Index == 0 {
		return nil // it was destroyed
	}
	return sh.install(multiraft.Install{Shard: st.Shard, SnapshotMeta: st.Snapshot})
}

// randomID draws the id of a store: neither 0 nor one of the numbers that Raft keeps
// for itself.
func randomID() uint64 {
	var b [8]byte
	crand.Read(b[:]) // never fails
	return binary.BigEndian.Uint64(b[:])&(1<<62-1) | 1
}

// start begins to run, once the node has all its services.
func (sh *shell) start() {
	if sh.host {
		sh.disk = newDisk(sh.svc.cfg.Store, sh.diskFault, sh.publishDiskStats)
		sh.dropOrphanedParts()
	}
	go sh.loop()
}

func (sh *shell) propose(p proposal) {
	if sh.alone != nil {
		sh.alone(p)
		return
	}
	sh.put(p)
}

func (sh *shell) replica(shard int) *replica { return sh.locals[shard].replica.Load() }

func (sh *shell) loop() {
	defer close(sh.ended)
	var timer inbox.Timer
	for due := timer.After(0); ; {
		select {
		case <-sh.quit:
			return
		case <-sh.inbox.Ready():
		case <-due:
		}
		runtime.Gosched() // homes that are about to propose then share the packets and the write
		for _, item := range sh.inbox.Take() {
			sh.step(time.Now(), item)
		}
		now := time.Now()
		sh.tick(now)
		sh.drainReady(now)
		sh.publishLeases()
		sh.startSnapshots(now)
		due = timer.After(sh.nextWake().Sub(now))
	}
}

// step dispatches one item of the inbox.
func (sh *shell) step(now time.Time, item any) {
	switch in := item.(type) {
	case viewChanged:
		sh.handleView(now, in)
	case controlPacket:
		sh.handleControl(now, in)
	case groupPacket:
		free, keep := sh.freeSpace()
		sh.input(now, multiraft.Receive{From: in.from, Data: in.payload, Free: free, KeepFree: keep})
	case proposal:
		sh.handleProposal(now, in)
	case batchWritten:
		sh.input(now, multiraft.Persisted{Batch: in.batch})
	case diskStats:
		sh.handleDiskStats(now, in)
	case snapshotWritten:
		sh.handleSnapshotWritten(now, in)
	case identityWritten:
		in.answer()
	case dataGivenUp:
		sh.bootstrap.giveUp(in)
	case protocolWritten:
		sh.protocol.Store(max(sh.protocol.Load(), in.protocol))
	case transferRequest:
		in.done <- sh.handleTransfer(now, in)
	case leaving:
		sh.leaving = leave{requested: true, awaitHomesUntil: in.deadline.Add(-in.deadline.Sub(now) / 5), view: sh.membership.view}
		sh.nextPeriodic = now
	case removed:
		sh.leaving, sh.planner.seenView = leave{}, 0
		sh.forgetRows(0) // the next cluster may be another one, with other data
		sh.membership.forgetLeaves()
	}
}

// diskStalled reports whether the disk hangs, or has failed for the time of a lease. The node then drops
// out of its groups until the disk recovers, so that its shards get other primaries. A disk that is
// only full does not count: the groups know of it, and the node still supports their leaders.
func (sh *shell) diskStalled() bool {
	return sh.disk != nil && !sh.health.local.refuses && sh.disk.stuck(sh.svc.timing.LeaseFor)
}

// input steps the machine. A refused input is only logged.
func (sh *shell) input(now time.Time, in multiraft.Input) {
	if sh.machine == nil {
		return
	}
	if _, packet := in.(multiraft.Receive); packet && sh.diskStalled() {
		return
	}
	if err := sh.machine.Step(now, in); err != nil {
		sh.svc.log.Debug("durable input refused", "input", fmt.Sprintf("%T", in), "error", err)
	}
}

// tick does what is due.
func (sh *shell) tick(now time.Time) {
	if sh.machine != nil && !sh.wake.IsZero() && !now.Before(sh.wake) {
		if sh.diskStalled() {
			sh.stallRecheck = now.Add(sh.svc.timing.Heartbeat)
		} else {
			sh.machine.Tick(now)
		}
	}
	sh.retryRuns(now)
	sh.awaitPrimaries(now)
	if !now.Before(sh.nextPeriodic) {
		sh.nextPeriodic = now.Add(sh.svc.timing.Retry)
		sh.bootstrapStep(now)
		sh.checkRecovery(now)
		sh.publishLag()
		sh.rebroadcastIfDue(now)
		sh.reportHealth(now)
		sh.manageSpace(now)
		sh.checkBlocked(now)
		sh.reportOverload(now)
		sh.reportUnknownStored()
		sh.replan(now)
		sh.reportDrained(now)
	}
}

func (sh *shell) nextWake() time.Time {
	next := sh.nextPeriodic
	if sh.machine != nil && !sh.wake.IsZero() && sh.wake.Before(next) {
		next = sh.wake
		if next.Before(sh.stallRecheck) {
			next = sh.stallRecheck
		}
	}
	if len(sh.unhealthy) > 0 && sh.recheck.Before(next) {
		next = sh.recheck
	}
	return next
}

// publishLeases tells the homes how long they may act, and resumes the messages that have waited
// for a lease.
func (sh *shell) publishLeases() {
	if len(sh.leaseChanged) == 0 {
		return
	}
	now := int64(time.Since(sh.base))
	for _, shard := range sh.leaseChanged {
		if l := &sh.locals[shard]; l.run == 0 || l.closing {
			continue
		}
		disks, critical := &sh.disks[shard], !sh.machine.HasReserve(uint32(shard))
		disks.full.Store(critical || !sh.machine.HasRoom(uint32(shard)))
		disks.critical.Store(critical)
		disks.unwritable.Store(critical && !sh.machine.Writable(uint32(shard)))
		_, end := sh.machine.Lease(uint32(shard))
		until := int64(0)
		if !end.IsZero() {
			until = int64(end.Sub(sh.base))
		}
		if old := sh.ends[shard].Swap(until); old <= now && until > now {
			sh.svc.groups.Resume(shard)
		}
	}
	sh.leaseChanged = sh.leaseChanged[:0]
}

// stop ends the goroutines, if they were started, and closes the store.
func (sh *shell) stop(ctx context.Context, started bool) error {
	close(sh.quit)
	if started {
		<-sh.ended
		sh.snapshots.encoding.Wait()
	}
	for i := range sh.ends {
		sh.ends[i].Store(0)
		sh.endRun(i)
	}
	switch {
	case sh.disk != nil:
		return sh.disk.stop(ctx)
	case sh.host:
		return sh.svc.cfg.Store.Close()
	}
	return nil
}

// diskFault is told by the disk's goroutine.
func (sh *shell) diskFault(err error) {
	sh.mu.Lock()
	sh.status.StoreFault = err
	sh.mu.Unlock()
	if err == nil {
		sh.svc.log.Info("the store can be written again")
		return
	}
	sh.svc.log.Error("the store cannot be written; nothing is acknowledged that needs it", "error", err)
}

// span is the slots of a shard.
func (sh *shell) span() int { return slots.Count / sh.svc.cfg.Shards }

func (sh *shell) firstSlot(shard int) uint16 { return uint16(shard * sh.span()) }

// openMachine starts the groups of what is stored.
func (sh *shell) openMachine(now time.Time, ch *storeIdentity) error {
	t := sh.svc.timing
	_, volatile := sh.svc.cfg.Store.(store.Volatile)
	m, err := multiraft.New(multiraft.Config{
		Self: sh.self, Boot: sh.svc.sys.UID(), Shards: sh.svc.cfg.Shards, Seed: randomID(),
		Standby: sh.svc.cfg.Standby, Copied: sh.recovery.copied, Volatile: volatile,
		Timing: multiraft.Timing{
			Heartbeat: t.Heartbeat, Lease: t.LeaseFor, LeaseOfOthers: t.LeaseOfOthers, Drift: t.Drift, ElectionTimeout: t.Accuse,
		},
		Limits: multiraft.Limits{CommandBytes: maxCommand, OpenBytes: 4 * maxInflightBytes, Open: 2 * maxInflight},
	}, sh.stored)
	if err != nil {
		return err
	}
	sh.machine = m
	sh.svc.createdMs.Store(ch.GetCreatedMs())
	m.Tick(now) // its clock begins
	sh.input(now, sh.health.local.forGroups())
	for _, b := range sh.unreadable {
		sh.input(now, b)
	}
	have := map[uint32]bool{}
	for _, st := range sh.stored {
		sh.reportSize(now, st.Shard)
		have[st.Shard] = true
	}
	sh.stored = nil
	for shard := range sh.svc.cfg.Shards {
		members := firstMembers(ch, shard)
		if have[uint32(shard)] || !slices.Contains(members, sh.self) {
			continue
		}
		err := m.Step(now, multiraft.Create{Shard: uint32(shard), Group: groupID(ch), Members: members})
		if err != nil && !errors.Is(err, multiraft.ErrExists) {
			return err
		}
	}
	return nil
}
