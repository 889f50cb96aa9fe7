package replica

import (
	"cmp"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/primitives/rtt"
	"github.com/pando-go/pando/clusterd/internal/storage/identity"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Config describes a [Machine].
type Config struct {
	Self   string // this store's name, for as long as it keeps its data
	Copies int    // of each range, the same on all nodes
	Expect int    // how many stores there must be before a new ring is formed
	Rand   *rand.Rand
	// GCGrace is the minimum lifetime of a tombstone. 0 = 10 min.
	GCGrace time.Duration
	// ReplaceAfter is how long a store may be out of the view before it is replaced. 0 = 1 min.
	ReplaceAfter time.Duration

	ranges          int   // instead of Ranges: few make simulations quick
	digestThreshold int   // instead of digestThreshold: nothing is large in simulations
	moves           int   // instead of maxMoves: few ranges have to wait for each other, too
	page            int   // instead of pageRows: small ranges have several pages, too
	batchBytes      int   // instead of maxBatchBytes: small batches fill up, too
	off             rules // parts of the protocol that a test takes out

	// Volatile means that nothing is stored: Ready has no Records, and no message waits for them.
	Volatile bool
	// OnDisk means that entries are read back through Ready.Reads instead of all staying in memory.
	OnDisk bool
	// Cache is how many bytes of entries stay in memory with OnDisk.
	Cache int
}

// Member is a store as the active view has it.
type Member struct {
	Store     string
	Address   string
	Zone      string
	HandsOff  bool // it leaves, and its data must move to other stores
	Stopping  bool // its node stops, whether it hands off or not
	Reachable bool
}

// View is the active view of the cluster.
type View struct {
	Number  uint64
	Members []Member // in one order everywhere
	// ForbidsNewRing means that these members may only continue a committed ring, since others may have data.
	ForbidsNewRing bool
}

// leader is the store that proposes who the replicas are: the same for all who know a view.
func (v *View) leader() string {
	for _, n := range v.Members {
		if !n.HandsOff {
			return n.Store
		}
	}
	return ""
}

// Record is a change to be stored: the identity, the entry at a position, or the state of a range.
type Record struct {
	Identity *ringpb.Identity
	Position string
	Entry    *ringpb.Entry // nil = remove the entry
	Range    int
	State    *ringpb.State

	old       *ringpb.Entry // what Entry replaces
	continues bool          // it belongs to the same mutation as the previous record
	swept     bool          // a sweep made it, and would not do so again
}

// Ready is the output of a [Machine]. Its parts are independent of each other: the machine itself holds
// back whatever depends on records that are not durable yet.
type Ready struct {
	// Records is a batch to store atomically. The next one follows only after [Machine.ReportStored].
	Records []Record
	// Reads are to be executed in order. The next ones follow only after [Machine.ReportRead].
	Reads []DiskRead
	// Packets may be sent immediately.
	Packets []*ringpb.Packet
	// Results may be returned to their callers immediately.
	Results []Result
	// Wake is when Tick is due.
	Wake time.Time
	// Damaged counts the corrupt entries or leaves that were found. Other replicas repair them.
	Damaged int
}

// ErrMalformed is returned for an invalid packet or record.
var ErrMalformed = errors.New("malformed")

// Machine is the state machine of one store in the ring.
type Machine struct {
	clocks
	topology
	cfg Config
	// coordinator runs the requests of this node's callers.
	coordinator *coordinator
	// ranges holds every range of the ring in token order, including those without a replica here.
	ranges []*keyRange

	// identity is the ring's identity, or nil. Once committed, it never changes.
	identity *ringpb.Identity
	// agreement holds each store's reply to the leader's handshake in the active view.
	agreement *identity.Round[string, *ringpb.Identity]
	// view is the active view, without the stores in foreign.
	view View
	// foreign is the set of stores that belong to another ring.
	foreign map[string]bool
	// awaySince holds, for each current or previous replica outside the view, when it was first missed.
	awaySince map[string]time.Time
	// stopView is the view in which this store learned that its node is stopping, or 0 if it is not.
	stopView uint64
	// drainUntil is when this store's drain ends.
	drainUntil time.Time
	// lead is the state of the leader's role. It is reset in every view.
	lead leader
	// progressDue is set when the leader needs a new progress report from this store.
	progressDue bool
	// progressSentAt is when the latest report was sent to the leader.
	progressSentAt time.Time

	// disk provides the entries of all ranges. It is nil unless Config.OnDisk is set.
	disk *onDisk
	// batches tracks the changes that are not durable, and the packets that wait for them.
	batches batches
	// tasks holds the work that waits for a disk read or for room in the open batch.
	tasks taskQueue
	// hints holds the writes at Any that this store has yet to make durable.
	hints []*hint
	// space estimates the free space on the disk.
	space space
	// stalled is set from ReportStall until ReportStored. There are no tasks in the meantime.
	stalled bool
	// unreadable is set from ReportUnreadable until ReportRead. There are no tasks in the meantime.
	unreadable bool

	// rounds counts the rounds of periodic work, which normally start once per second.
	rounds int
	// nextRoundAt is when the next round is due.
	nextRoundAt time.Time
	// pulls is the number of ranges with a pull in progress. It never exceeds maxPulls.
	pulls int
	// rtt estimates the round-trip time of a Fetch.
	rtt rtt.Estimator
	// purges is the current cycle of tombstone purges.
	purges purgeCycle
	// scans is the queue of ranges to scan. No range appears twice.
	scans []*keyRange
	// sweeps is the queue of running sweeps, and waitingSweeps holds those that join it in the next round.
	sweeps, waitingSweeps []*sweep
	// scrubs counts the leaves that were scrubbed, and so determines the next one.
	scrubs int

	// local holds the packets that this store has sent to itself. It is empty between inputs.
	local []*ringpb.Packet
	// out accumulates the next Ready.
	out Ready
}

// New returns a machine without data or a view. [Machine.Load] restores stored data.
func New(cfg Config) *Machine {
	cfg.GCGrace = cmp.Or(cfg.GCGrace, 10*time.Minute)
	cfg.ReplaceAfter = cmp.Or(cfg.ReplaceAfter, time.Minute)
	cfg.digestThreshold, cfg.moves = cmp.Or(cfg.digestThreshold, digestThreshold), cmp.Or(cfg.moves, maxMoves)
	cfg.page, cfg.batchBytes = cmp.Or(cfg.page, pageRows), cmp.Or(cfg.batchBytes, maxBatchBytes)
	if cfg.off.keep {
		cfg.GCGrace = time.Second
	}
	m := &Machine{
		cfg: cfg, node: cfg.Rand.Uint64(), batches: batches{open: 1},
		self: cfg.Self, members: map[string]Member{}, peerProgress: map[string]*ringpb.Progress{},
		foreign: map[string]bool{}, awaySince: map[string]time.Time{}, agreement: identity.NewRound[string](identityOf),
		ranges: make([]*keyRange, cmp.Or(cfg.ranges, Ranges)),
	}
	m.coordinator = newCoordinator(cfg, &m.clocks, &m.topology)
	if cfg.OnDisk {
		m.disk = &onDisk{recent: cache{limit: cfg.Cache}}
	}
	for i := range m.ranges {
		r := &keyRange{rangeInfo: rangeInfo{i, len(m.ranges), &ringpb.State{Copies: &ringpb.Copies{}}}, rows: &memoryRows{}}
		m.ranges[i], m.layout = r, append(m.layout, &r.rangeInfo)
		if m.disk != nil {
			r.rows = m.disk
		}
	}
	return m
}

// Load restores a stored record, and must precede all other calls. A position without an entry marks a
// corrupt one.
func (m *Machine) Load(rec Record) error {
	switch {
	case rec.Identity != nil:
		m.identity = rec.Identity
	case rec.Position != "" && rec.Entry == nil && m.disk != nil:
		m.disk.damaged = append(m.disk.damaged, rec.Position)
	case rec.Position != "" && rec.Entry != nil:
		r := m.rangeOf(rec.Position)
		r.count(rec.Position, rec.Entry, 1)
		if m.disk == nil {
			r.rows.put(rec.Position, rec.Entry, 0)
		}
		m.observe(writeTime(rec.Entry))
		m.scheduleSweep(r, rec.Position, nil, rec.Entry)
	case rec.State != nil && rec.Range < len(m.ranges) && rec.State.Copies != nil:
		m.ranges[rec.Range].state, m.ranges[rec.Range].promisedUpTo = rec.State, rec.State.PromisedUpTo
		m.observe(max(rec.State.ClosedUpTo, rec.State.PromisedUpTo))
	default:
		return ErrMalformed
	}
	return nil
}

// ID is the identity of the ring, 0 before there is one.
func (m *Machine) ID() uint64 {
	if !m.identity.GetCommitted() {
		return 0
	}
	return m.identity.Id
}

// StoredID is like ID, but returns 0 until the identity is durable.
func (m *Machine) StoredID() uint64 {
	if !m.isDurable(m.batches.lastIdentity) {
		return 0
	}
	return m.ID()
}

// SetView sets the active view, or updates its reachability. The number may decrease: a store outlives
// its cluster, and the next one counts from 1.
func (m *Machine) SetView(now time.Time, v View) {
	m.now = now
	if m.view.Number == 0 {
		m.refreshCopies()
	}
	if v.Number < m.view.Number {
		clear(m.peerProgress) // their views would pass for later ones
	}
	if v.Number != m.view.Number {
		m.agreement = identity.NewRound[string](identityOf)
		m.coordinator.viewChanged()
		m.lead = leader{since: now, progress: map[string]*ringpb.Progress{}, proposals: map[int]*proposal{}}
		m.progressDue = true
	}
	m.view = v
	m.updateMembers()
	m.deliverLocal()
}

// refreshCopies asks the leader for the current replicas, since this store's may be stale.
func (m *Machine) refreshCopies() { m.progressDue, m.copiesKnownAt = true, m.now.Add(2*time.Second) }

// updateMembers rebuilds members from the view. It omits stores of another ring, which an operator
// has given up.
func (m *Machine) updateMembers() {
	m.view.Members = slices.DeleteFunc(slices.Clone(m.view.Members), func(n Member) bool { return m.foreign[n.Store] })
	clear(m.members)
	for _, n := range m.view.Members {
		m.members[n.Store] = n
		if n.Store == m.cfg.Self {
			m.zone = n.Zone
		}
	}
	if !m.members[m.cfg.Self].Stopping {
		m.stopView = 0
	} else if m.stopView == 0 {
		m.stopView = m.view.Number
	}
}

// Receive handles a packet from another store.
func (m *Machine) Receive(now time.Time, p *ringpb.Packet) error {
	m.now = now
	err := m.receive(p)
	m.deliverLocal()
	return err
}

// tickEvery is how often requests and repairs are looked at.
const tickEvery = 50 * time.Millisecond

// Tick runs the timeouts and periodic work that are due.
func (m *Machine) Tick(now time.Time) {
	m.now = now
	m.coordinator.tick()
	if !now.Before(m.nextRoundAt) {
		m.beginRound()
	}
	if m.ID() != 0 && (m.progressDue || m.lead.moving) && now.Sub(m.progressSentAt) >= 4*tickEvery {
		m.sendProgressToLeader()
		m.plan()
	}
	if !m.diskDown() {
		m.sweepNextPage()
		m.scanNextPage()
		m.fill()
	}
	m.deliverLocal()
}

// beginRound does what is due each second.
func (m *Machine) beginRound() {
	m.nextRoundAt = m.now.Add(time.Second)
	if m.ID() == 0 && len(m.view.Members) >= m.cfg.Expect {
		m.nextRoundAt = m.now.Add(tickEvery) // the program waits for the ring
	}
	m.rounds++
	if !m.stalled {
		m.broadcastIdentity()
	}
	if m.ID() == 0 {
		return
	}
	m.pruneBallots()
	m.trackAwayStores()
	m.gossipProgress()
	m.plan()
	if !m.diskDown() {
		m.resumePulls()
		m.sendCompares()
		m.beginSweeps()
		m.beginPurges()
		m.scrub()
	}
}

// Ready returns and clears the pending output.
func (m *Machine) Ready() Ready {
	records := m.startWrite()
	m.deliverLocal()
	if len(records) == 0 { // tasks may have waited for a new batch
		records = m.startWrite()
	}
	m.finishHints()
	out := m.out
	m.out, out.Records, out.Reads, out.Wake = Ready{}, records, m.startReads(), m.nextWake()
	return out
}

// nextWake returns when Tick is due.
func (m *Machine) nextWake() time.Time {
	switch pageDue := len(m.scans) > 0 && !m.tasks.scanning || len(m.sweeps) > 0 && !m.tasks.sweeping; {
	case pageDue && !m.diskDown():
		return m.now.Add(time.Millisecond)
	case !m.coordinator.isIdle(), len(m.batches.inflight) > 0, m.pulls > 0, m.progressDue, m.lead.moving,
		slices.ContainsFunc(m.ranges, m.needsFill):
		return m.now.Add(tickEvery)
	}
	return m.nextRoundAt
}

// SetWallClock sets the wall-clock time, by which values expire.
func (m *Machine) SetWallClock(now, wall time.Time) {
	m.wallOffset = time.Duration(wall.UnixNano() - now.UnixNano())
}
