package replica

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/rtt"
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
	off             rules // parts of the protocol that a test takes out

	// Disk must hold the records of each Ready once ReportStored is called. Nil: all is in memory.
	Disk Disk
	// Cache is how many bytes of entries stay in memory with a Disk.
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
}

// leader is the store that proposes who the copies are: the same for all who know a view.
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

// Ready is the output of a [Machine]. The caller must store Records durably before it sends Packets or
// returns Results.
type Ready struct {
	Records []Record
	Packets []*ringpb.Packet
	Results []Result
	Wake    time.Time // when Tick is due
	Damaged int       // corrupt entries or leaves found; other copies repair them
}

// ErrMalformed is returned for an invalid packet or record.
var ErrMalformed = errors.New("malformed")

// Machine is the state machine of one store in the ring.
type Machine struct {
	cfg            Config
	now            time.Time
	wallOffset     time.Duration // wall clock minus now; values expire by the wall clock
	clock          int64         // hybrid logical clock
	node           uint64        // random per process; distinguishes its stamps, ballots and requests
	identity       *ringpb.Identity
	identities     map[string]*ringpb.Handshake // the answers in this view
	ranges         []*keyRange
	view           View
	members        map[string]Member
	zone           string               // of this store
	foreign        map[string]bool      // stores of another ring
	awaySince      map[string]time.Time // stores of ranges that are no members, and since when
	stopView       uint64               // the view in which this store learned that its node stops; 0 = it does not
	ops            map[uint64]*operation
	inflightBytes  int                         // bytes of the values in ops
	windows        map[string]*window          // by store
	lastReplies    map[string]lastReply        // by store
	finished       []*operation                // their results go into the next Ready
	lastFinished   []*operation                // their results were in the last Ready
	stalled        bool                        // the disk accepts no writes: see ReportStall
	unreadable     bool                        // the disk cannot be read: see ReportUnreadable
	peerProgress   map[string]*ringpb.Progress // the last progress of each peer: see stillFilled
	lead           leader
	purges         purgeCycle
	nextRoundAt    time.Time // when the next comparisons are due
	rounds         int
	progressDue    bool // the leader needs this store's progress
	progressSentAt time.Time
	copiesKnownAt  time.Time // until then the known copies may be stale
	pulls          int
	rtt            rtt.Estimator
	local          []*ringpb.Packet // to this store itself
	dirty          []int            // ranges whose state has to be stored
	scans          []*keyRange      // ranges queued for a scan
	sweeps         []*sweep         // running, in order
	waitingSweeps  []*sweep         // they start in the next round
	changedBytes   int              // of the old and new values in out.Records
	disk           *onDisk          // nil = all is in memory
	space          space
	scrubs         int // leaves whose entries were read again
	out            Ready
}

// New returns a machine without data or a view. [Machine.Load] restores stored data.
func New(cfg Config) *Machine {
	cfg.GCGrace = cmp.Or(cfg.GCGrace, 10*time.Minute)
	cfg.ReplaceAfter = cmp.Or(cfg.ReplaceAfter, time.Minute)
	cfg.digestThreshold, cfg.moves = cmp.Or(cfg.digestThreshold, digestThreshold), cmp.Or(cfg.moves, maxMoves)
	cfg.page = cmp.Or(cfg.page, pageRows)
	if cfg.off.keep {
		cfg.GCGrace = time.Second
	}
	m := &Machine{
		cfg: cfg, node: cfg.Rand.Uint64(), members: map[string]Member{}, foreign: map[string]bool{}, peerProgress: map[string]*ringpb.Progress{}, awaySince: map[string]time.Time{},
		windows: map[string]*window{}, lastReplies: map[string]lastReply{},
		ops: map[uint64]*operation{}, identities: map[string]*ringpb.Handshake{}, ranges: make([]*keyRange, cmp.Or(cfg.ranges, Ranges)),
	}
	if cfg.Disk != nil {
		m.disk = &onDisk{disk: cfg.Disk, recent: cache{limit: cfg.Cache}}
	}
	for i := range m.ranges {
		r := &keyRange{id: i, rangeCount: len(m.ranges), state: &ringpb.State{Copies: &ringpb.Copies{}}, rows: &memoryRows{}}
		m.ranges[i] = r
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
			r.rows.set(rec.Position, rec.Entry)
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
		clear(m.identities)
		clear(m.lastReplies)
		m.lead = leader{since: now, progress: map[string]*ringpb.Progress{}, proposals: map[int]*proposal{}}
		m.progressDue = true
	}
	m.view = v
	m.updateMembers()
	m.deliverLocal()
}

// refreshCopies asks the leader for the current copies, since this store's may be stale.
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

// deliverLocal handles what the store has sent to itself.
func (m *Machine) deliverLocal() {
	for len(m.local) > 0 {
		p := m.local[0]
		m.local = m.local[1:]
		if err := m.receive(p); err != nil {
			panic(fmt.Sprintf("ring: own message: %v", err))
		}
	}
	m.repairDamage()
}

// ReportStored reports that the records of the last Ready are on the disk.
func (m *Machine) ReportStored() {
	m.stalled = false
	if m.disk != nil {
		m.disk.clearPending()
		for _, rec := range m.out.Records { // changes made during a stall
			if rec.Position != "" {
				m.disk.set(rec.Position, rec.Entry)
			}
		}
	}
}

func (m *Machine) receive(p *ringpb.Packet) error {
	if p.From == "" || int(p.Range) >= len(m.ranges) {
		return ErrMalformed
	}
	switch b := p.Body.(type) {
	case *ringpb.Packet_Handshake:
		if !m.stalled {
			return m.handleHandshake(p, b.Handshake)
		}
		return nil
	case nil:
		return ErrMalformed
	}
	if id := m.ID(); id == 0 || p.Ring != id {
		return nil // whoever is behind is told by broadcastIdentity
	}
	if m.diskDown() && needsDisk(m.ranges[p.Range], p) {
		return nil
	}
	switch b := p.Body.(type) {
	case *ringpb.Packet_Progress:
		return m.handleProgress(p, b.Progress)
	case *ringpb.Packet_Copies:
		return m.handleCopies(p, b.Copies)
	case *ringpb.Packet_Compare:
		return m.handleCompare(p, b.Compare)
	}
	return m.handleRangeMessage(m.ranges[p.Range], p)
}

// handleRangeMessage dispatches a message about one range. A sender in another epoch gets this
// store's copies instead.
func (m *Machine) handleRangeMessage(r *keyRange, p *ringpb.Packet) error {
	if p.Phase != r.epoch() && !(m.cfg.off.epoch && p.Id != 0) {
		m.send(p.From, r, &ringpb.Packet_Copies{Copies: r.state.Copies})
		return nil
	}
	switch b := p.Body.(type) {
	case *ringpb.Packet_Prepare:
		return m.handlePrepare(r, p, b.Prepare)
	case *ringpb.Packet_Promise:
		m.handlePromise(r, p, b.Promise)
	case *ringpb.Packet_Accept:
		return m.handleAccept(r, p, b.Accept)
	case *ringpb.Packet_Accepted:
		m.handleAccepted(r, p, b.Accepted)
	case *ringpb.Packet_Write:
		return m.handleWrite(r, p, b.Write)
	case *ringpb.Packet_WriteReply:
		m.handleWriteReply(p, b.WriteReply)
	case *ringpb.Packet_Read:
		return m.handleRead(r, p, b.Read)
	case *ringpb.Packet_ReadReply:
		return m.handleReadReply(p, b.ReadReply)
	case *ringpb.Packet_ReadRepair:
		return m.handleReadRepair(r, p, b.ReadRepair)
	case *ringpb.Packet_ReadRepairAck:
		m.handleReadRepairAck(p, b.ReadRepairAck)
	case *ringpb.Packet_Sums:
		return m.handleSums(r, p, b.Sums)
	case *ringpb.Packet_Fetch:
		return m.handleFetch(r, p, b.Fetch)
	case *ringpb.Packet_FetchReply:
		return m.handleFetchReply(r, p, b.FetchReply)
	case *ringpb.Packet_HandOff:
		if m.serves(r) && r.pull == nil {
			m.requestSums(r, p.From, ringpb.Purpose_HAND_OFF)
		}
	case *ringpb.Packet_HandOffAck:
		m.handleHandOffAck(r, p, b.HandOffAck)
	case *ringpb.Packet_PreparePurge:
		m.handlePreparePurge(r, p, b.PreparePurge)
	case *ringpb.Packet_PurgeVote:
		m.handlePurgeVote(r, p, b.PurgeVote)
	case *ringpb.Packet_Purge:
		m.handlePurge(r, b.Purge)
	default:
		return ErrMalformed
	}
	return nil
}

// tickEvery is how often requests and repairs are looked at.
const tickEvery = 50 * time.Millisecond

// Tick runs the timeouts and periodic work that are due.
func (m *Machine) Tick(now time.Time) {
	m.now = now
	m.tickWindows()
	m.tickOps()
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

// BatchFull reports whether the caller should store the pending records before it gives more input.
// A small write to a wide row rewrites all of it, so the size of the input does not bound their memory.
func (m *Machine) BatchFull() bool {
	const maxBatch = 8 << 20
	return m.changedBytes >= maxBatch && !m.stalled
}

// Ready returns and clears the pending output.
func (m *Machine) Ready() Ready {
	if m.stalled {
		out := Ready{Packets: m.out.Packets, Results: m.out.Results, Wake: m.now.Add(tickEvery)}
		m.out.Packets, m.out.Results, m.finished = nil, nil, nil
		return out
	}
	slices.Sort(m.dirty)
	for _, i := range slices.Compact(m.dirty) {
		m.out.Records = append(m.out.Records, Record{Range: i, State: m.ranges[i].state})
	}
	out := m.out
	m.dirty, m.out, m.changedBytes = nil, Ready{}, 0
	m.finished, m.lastFinished = nil, m.finished
	out.Wake = m.nextRoundAt
	if len(m.ops) > 0 || m.pulls > 0 || m.progressDue || m.lead.moving || slices.ContainsFunc(m.ranges, m.needsFill) {
		out.Wake = m.now.Add(tickEvery)
	}
	if len(m.scans)+len(m.sweeps) > 0 && !m.unreadable {
		out.Wake = m.now.Add(time.Millisecond)
	}
	return out
}

// send sends a message about a range to a store, which may be this one.
func (m *Machine) send(to string, r *keyRange, body ringpb.Body) {
	m.sendPacket(&ringpb.Packet{To: to, Range: uint32(r.id), Phase: r.epoch()}, body)
}

func (m *Machine) sendReply(p *ringpb.Packet, r *keyRange, body ringpb.Body) {
	if m.newlyDamaged(r) {
		return // the reply may be incomplete
	}
	m.sendPacket(&ringpb.Packet{To: p.From, Range: p.Range, Phase: r.epoch(), Id: p.Id, Round: p.Round}, body)
}

func (m *Machine) sendPacket(p *ringpb.Packet, body ringpb.Body) {
	p.From, p.Ring = m.cfg.Self, m.ID()
	p.Body = body
	_, member := m.members[p.To]
	switch {
	case p.To == m.cfg.Self:
		m.local = append(m.local, p)
	case member:
		m.out.Packets = append(m.out.Packets, p)
	}
}

// stamp advances the hybrid logical clock and returns a unique time.
func (m *Machine) stamp() int64 {
	m.clock = max(m.clock+1, m.now.UnixNano())
	return m.clock
}

// SetWallClock sets the wall-clock time, by which values expire.
func (m *Machine) SetWallClock(now, wall time.Time) {
	m.wallOffset = time.Duration(wall.UnixNano() - now.UnixNano())
}

// wall returns the time by which values expire.
func (m *Machine) wall() int64 { return m.now.Add(m.wallOffset).UnixNano() }

func (m *Machine) observe(t int64) { m.clock = max(m.clock, t) }

// updateState applies f to a clone of a range's state and marks it to be stored.
func (m *Machine) updateState(r *keyRange, f func(s *ringpb.State)) {
	r.state = proto.CloneOf(r.state)
	f(r.state)
	m.dirty = append(m.dirty, r.id)
}
