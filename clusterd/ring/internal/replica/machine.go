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
	// Keep is how long a tombstone stays at least. 0 = 10 min.
	Keep time.Duration
	// Away is how long a store may be no member before others take its place. 0 = 1 min.
	Away time.Duration

	ranges          int   // instead of Ranges: few make simulations quick
	digestThreshold int   // instead of digestThreshold: nothing is large in simulations
	moves           int   // instead of maxMoves: few ranges have to wait for each other, too
	page            int   // instead of pageRows: small ranges have several pages, too
	off             rules // parts of the protocol that a test takes out

	// Disk has what Ready has handed out, once Stored is called. Nil: all is in memory.
	Disk Disk
	// Cache is how many bytes of entries stay in memory with a Disk.
	Cache int
}

// Member is a store as the active view has it.
type Member struct {
	Store     string
	Address   string
	Zone      string
	Leaving   bool // it hands over what it has
	Ending    bool // its node stops, whether it hands over or not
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
		if !n.Leaving {
			return n.Store
		}
	}
	return ""
}

// Record is a change to be stored: the identity, what is in a place, or else the state of a
// range.
type Record struct {
	Identity *ringpb.Identity
	Place    string
	Entry    *ringpb.Entry // nil: there is none any more
	Range    int
	State    *ringpb.State
}

// Ready is what the shell of a [Machine] has to do: first to store Records, durably, then
// the rest.
type Ready struct {
	Records []Record
	Packets []*ringpb.Packet
	Results []Result
	Wake    time.Time // when Tick is due
	Damaged int       // places where the disk was found to have changed something: others are asked
}

// ErrMalformed is returned for what no machine sends.
var ErrMalformed = errors.New("malformed")

// Machine is the part of one store in the ring. See the package for what it does.
type Machine struct {
	cfg           Config
	now           time.Time
	wallOffset    time.Duration // wall clock minus now; values expire by the wall clock
	clock         int64         // hybrid logical clock
	node          uint64        // random per process; distinguishes its stamps, ballots and requests
	identity      *ringpb.Identity
	identities    map[string]*ringpb.Census // the answers in this view
	ranges        []*keyRange
	view          View
	members       map[string]Member
	zone          string               // of this store
	foreign       map[string]bool      // stores of another ring
	awaySince     map[string]time.Time // stores of ranges that are no members, and since when
	stopView      uint64               // the view in which this store learned that its node stops; 0 = it does not
	ops           map[uint64]*operation
	inflightBytes int                      // bytes of the values in ops
	finished      []*operation             // their results go into the next Ready
	lastFinished  []*operation             // their results were in the last Ready
	stalled       bool                     // the disk accepts no writes: see Stall
	unreadable    bool                     // the disk cannot be read: see Unread
	peerTables    map[string]*ringpb.Table // the last table of each peer: see stillFilled
	lead          leader
	purges        purgeCycle
	nextRoundAt   time.Time // when the next comparisons are due
	rounds        int
	tableDue      bool // the leader needs this store's table
	tableSentAt   time.Time
	copiesKnownAt time.Time // until then the known copies may be stale
	pulls         int
	rtt           rtt.Estimator
	local         []*ringpb.Packet // to this store itself
	dirty         []int            // ranges whose state has to be stored
	scans         []*keyRange      // ranges queued for a scan
	disk          *onDisk          // nil = all is in memory
	scrubs        int              // leaves whose entries were read again
	out           Ready
}

// New returns a machine that has what Load is given, and no view.
func New(cfg Config) *Machine {
	cfg.Keep = cmp.Or(cfg.Keep, 10*time.Minute)
	cfg.Away = cmp.Or(cfg.Away, time.Minute)
	cfg.digestThreshold, cfg.moves = cmp.Or(cfg.digestThreshold, digestThreshold), cmp.Or(cfg.moves, maxMoves)
	cfg.page = cmp.Or(cfg.page, pageRows)
	if cfg.off.keep {
		cfg.Keep = time.Second
	}
	m := &Machine{
		cfg: cfg, node: cfg.Rand.Uint64(), members: map[string]Member{}, foreign: map[string]bool{}, peerTables: map[string]*ringpb.Table{}, awaySince: map[string]time.Time{},
		ops: map[uint64]*operation{}, identities: map[string]*ringpb.Census{}, ranges: make([]*keyRange, cmp.Or(cfg.ranges, Ranges)),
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

// Load takes back what was stored, before the first other call. A place without an entry is
// one whose entry the disk has changed.
func (m *Machine) Load(rec Record) error {
	switch {
	case rec.Identity != nil:
		m.identity = rec.Identity
	case rec.Place != "" && rec.Entry == nil && m.disk != nil:
		m.disk.damaged = append(m.disk.damaged, rec.Place)
	case rec.Place != "" && rec.Entry != nil:
		r := m.rangeOf(rec.Place)
		r.count(rec.Place, rec.Entry, 1)
		if m.disk == nil {
			r.rows.set(rec.Place, rec.Entry)
		}
		m.observe(writeTime(rec.Entry))
	case rec.State != nil && rec.Range < len(m.ranges) && rec.State.Copies != nil:
		m.ranges[rec.Range].state, m.ranges[rec.Range].promisedUpTo = rec.State, rec.State.Pledged
		m.observe(max(rec.State.Closed, rec.State.Pledged))
	default:
		return ErrMalformed
	}
	return nil
}

// ID is the identity of the ring, 0 before there is one.
func (m *Machine) ID() uint64 {
	if !m.identity.GetOpen() {
		return 0
	}
	return m.identity.Id
}

// Follow takes over the view that is active now, or who of it can be reached. Its number may be
// lower than the last: a store outlives its cluster, and the next one counts from 1.
func (m *Machine) Follow(now time.Time, v View) {
	m.now = now
	if m.view.Number == 0 {
		m.refreshCopies()
	}
	if v.Number < m.view.Number {
		clear(m.peerTables) // their views would pass for later ones
	}
	if v.Number != m.view.Number {
		clear(m.identities)
		m.lead = leader{since: now, tables: map[string]*ringpb.Table{}, proposals: map[int]*proposal{}}
		m.tableDue = true
	}
	m.view = v
	m.updateMembers()
	m.deliverLocal()
}

// refreshCopies asks the leader for the current copies, since this store's may be stale.
func (m *Machine) refreshCopies() { m.tableDue, m.copiesKnownAt = true, m.now.Add(2*time.Second) }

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
	if !m.members[m.cfg.Self].Ending {
		m.stopView = 0
	} else if m.stopView == 0 {
		m.stopView = m.view.Number
	}
}

// Receive takes a message of another store.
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

// Stored tells that the records of the last Ready are on the disk.
func (m *Machine) Stored() {
	m.stalled = false
	if m.disk != nil {
		m.disk.clearPending()
	}
}

func (m *Machine) receive(p *ringpb.Packet) error {
	if p.From == "" || int(p.Range) >= len(m.ranges) {
		return ErrMalformed
	}
	switch b := p.Body.(type) {
	case *ringpb.Packet_Census:
		if !m.stalled {
			return m.handleCensus(p, b.Census)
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
	case *ringpb.Packet_Table:
		return m.handleTable(p, b.Table)
	case *ringpb.Packet_Copies:
		return m.handleCopies(p, b.Copies)
	case *ringpb.Packet_Compare:
		return m.handleCompare(p, b.Compare)
	}
	return m.handleRangeMessage(m.ranges[p.Range], p)
}

// handleRangeMessage dispatches a message about one range. A sender in another phase gets this
// store's copies instead.
func (m *Machine) handleRangeMessage(r *keyRange, p *ringpb.Packet) error {
	if p.Phase != r.phase() && !(m.cfg.off.phase && p.Id != 0) {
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
	case *ringpb.Packet_Written:
		m.handleWritten(p, b.Written)
	case *ringpb.Packet_List:
		return m.handleList(r, p, b.List)
	case *ringpb.Packet_Listed:
		return m.handleListed(p, b.Listed)
	case *ringpb.Packet_Mend:
		return m.handleReadRepair(r, p, b.Mend)
	case *ringpb.Packet_Mended:
		m.handleReadRepairAck(p, b.Mended)
	case *ringpb.Packet_Sums:
		return m.handleSums(r, p, b.Sums)
	case *ringpb.Packet_Fetch:
		return m.handleFetch(r, p, b.Fetch)
	case *ringpb.Packet_Found:
		return m.handleFound(r, p, b.Found)
	case *ringpb.Packet_Leftover:
		if m.serves(r) && r.pull == nil {
			m.requestSums(r, p.From, ringpb.Purpose_TAKE_OVER)
		}
	case *ringpb.Packet_Taken:
		m.handleHandOffAck(r, p, b.Taken)
	case *ringpb.Packet_Close:
		m.handleClose(r, p, b.Close)
	case *ringpb.Packet_Closed:
		m.handleClosed(r, p, b.Closed)
	case *ringpb.Packet_Floor:
		m.raiseWatermark(r, b.Floor)
	default:
		return ErrMalformed
	}
	return nil
}

// tickEvery is how often requests and repairs are looked at.
const tickEvery = 50 * time.Millisecond

// Tick tells that time has passed.
func (m *Machine) Tick(now time.Time) {
	m.now = now
	m.tickOps()
	if !now.Before(m.nextRoundAt) {
		m.beginRound()
	}
	if m.ID() != 0 && (m.tableDue || m.lead.moving) && now.Sub(m.tableSentAt) >= 4*tickEvery {
		m.sendTableToLeader()
		m.plan()
	}
	if !m.diskDown() {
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
	m.trackAwayStores()
	m.gossipTable()
	m.plan()
	if !m.diskDown() {
		m.sendCompares()
		m.beginPurges()
		m.scrub()
	}
}

// Ready hands over what there is to do.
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
	m.dirty, m.out = nil, Ready{}
	m.finished, m.lastFinished = nil, m.finished
	out.Wake = m.nextRoundAt
	if len(m.ops) > 0 || m.pulls > 0 || m.tableDue || m.lead.moving || slices.ContainsFunc(m.ranges, m.needsFill) {
		out.Wake = m.now.Add(tickEvery)
	}
	if len(m.scans) > 0 && !m.unreadable {
		out.Wake = m.now.Add(time.Millisecond)
	}
	return out
}

// send sends a message about a range to a store, which may be this one.
func (m *Machine) send(to string, r *keyRange, body ringpb.Body) {
	m.sendPacket(&ringpb.Packet{To: to, Range: uint32(r.id), Phase: r.phase()}, body)
}

func (m *Machine) sendReply(p *ringpb.Packet, r *keyRange, body ringpb.Body) {
	if m.newlyDamaged(r) {
		return // the reply may be incomplete
	}
	m.sendPacket(&ringpb.Packet{To: p.From, Range: p.Range, Phase: r.phase(), Id: p.Id, Round: p.Round}, body)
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

// SetWall tells what the wall clock shows.
func (m *Machine) SetWall(now, wall time.Time) {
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
