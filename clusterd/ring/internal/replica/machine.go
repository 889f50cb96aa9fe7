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

	ranges  int   // instead of Ranges: few make simulations quick
	unasked int   // instead of maxUnasked: nothing is large in simulations
	moves   int   // instead of maxMoves: few ranges have to wait for each other, too
	page    int   // instead of pageRows: small ranges have several pages, too
	off     rules // parts of the protocol that a test takes out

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
	cfg        Config
	now        time.Time
	ahead      time.Duration // of the wall clock, which somebody may set: values expire by it
	clock      int64         // the newest time that was given or heard of
	node       uint64        // drawn with each start: tells the stamps, ballots and questions of this process from others
	identity   *ringpb.Identity
	identities map[string]*ringpb.Census // the answers in this view
	ranges     []*keyRange
	view       View
	members    map[string]Member
	zone       string               // of this store
	foreign    map[string]bool      // stores of another ring
	gone       map[string]time.Time // stores of ranges that are no members, and since when
	stopping   uint64               // the view in which this store learned that its node stops; 0 = it does not
	ops        map[uint64]*operation
	writing    int                      // bytes of values in them
	ending     []*operation             // their results come with the next Ready,
	ended      []*operation             // or came with the last one
	stalled    bool                     // the disk takes nothing: see Stall
	unread     bool                     // it cannot be read
	heard      map[string]*ringpb.Table // how far others were last time: see stillFilled
	lead       leader
	purges     purgeCycle
	round      time.Time // when the next comparisons are due
	rounds     int
	tableDue   bool      // the leader should know how far this store is
	told       time.Time // when it was told
	learnedBy  time.Time // when this store knows who the copies are
	pulls      int
	rtt        rtt.Estimator
	local      []*ringpb.Packet // to this store itself
	dirty      []int            // ranges whose state has to be stored
	passes     []*keyRange      // those that wait to be read
	disk       *onDisk          // nil = all is in memory
	scrubs     int              // leaves whose entries were read again
	out        Ready
}

// New returns a machine that has what Load is given, and no view.
func New(cfg Config) *Machine {
	cfg.Keep = cmp.Or(cfg.Keep, 10*time.Minute)
	cfg.Away = cmp.Or(cfg.Away, time.Minute)
	cfg.unasked, cfg.moves = cmp.Or(cfg.unasked, maxUnasked), cmp.Or(cfg.moves, maxMoves)
	cfg.page = cmp.Or(cfg.page, pageRows)
	if cfg.off.keep {
		cfg.Keep = time.Second
	}
	m := &Machine{
		cfg: cfg, node: cfg.Rand.Uint64(), members: map[string]Member{}, foreign: map[string]bool{}, heard: map[string]*ringpb.Table{}, gone: map[string]time.Time{},
		ops: map[uint64]*operation{}, identities: map[string]*ringpb.Census{}, ranges: make([]*keyRange, cmp.Or(cfg.ranges, Ranges)),
	}
	if cfg.Disk != nil {
		m.disk = &onDisk{disk: cfg.Disk, recent: cache{limit: cfg.Cache}}
	}
	for i := range m.ranges {
		r := &keyRange{id: i, of: len(m.ranges), state: &ringpb.State{Copies: &ringpb.Copies{}}, rows: &memoryRows{}}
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
		m.observe(when(rec.Entry))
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
		m.learnCopies()
	}
	if v.Number < m.view.Number {
		clear(m.heard) // their views would pass for later ones
	}
	if v.Number != m.view.Number {
		clear(m.identities)
		m.lead = leader{since: now, tables: map[string]*ringpb.Table{}, rounds: map[int]*proposal{}}
		m.tableDue = true
	}
	m.view = v
	m.followMembers()
	m.deliverLocal()
}

// learnCopies has the leader tell who the copies are now: this store may know those of long ago.
func (m *Machine) learnCopies() { m.tableDue, m.learnedBy = true, m.now.Add(2*time.Second) }

// followMembers leaves out stores with the data of another ring: an operator has given it up.
func (m *Machine) followMembers() {
	m.view.Members = slices.DeleteFunc(slices.Clone(m.view.Members), func(n Member) bool { return m.foreign[n.Store] })
	clear(m.members)
	for _, n := range m.view.Members {
		m.members[n.Store] = n
		if n.Store == m.cfg.Self {
			m.zone = n.Zone
		}
	}
	if !m.members[m.cfg.Self].Ending {
		m.stopping = 0
	} else if m.stopping == 0 {
		m.stopping = m.view.Number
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
		m.disk.written()
	}
}

func (m *Machine) receive(p *ringpb.Packet) error {
	if p.From == "" || int(p.Range) >= len(m.ranges) {
		return ErrMalformed
	}
	switch b := p.Body.(type) {
	case *ringpb.Packet_Census:
		if !m.stalled {
			return m.hearIdentity(p, b.Census)
		}
		return nil
	case nil:
		return ErrMalformed
	}
	if id := m.ID(); id == 0 || p.Ring != id {
		return nil // whoever is behind is told by askIdentities
	}
	if m.diskOut() && needsDisk(m.ranges[p.Range], p) {
		return nil
	}
	switch b := p.Body.(type) {
	case *ringpb.Packet_Table:
		return m.hearTable(p, b.Table)
	case *ringpb.Packet_Copies:
		return m.hearCopies(p, b.Copies)
	case *ringpb.Packet_Compare:
		return m.hearCompare(p, b.Compare)
	}
	return m.hearRange(m.ranges[p.Range], p)
}

// hearRange takes a message about a range whose copies both sides know alike.
func (m *Machine) hearRange(r *keyRange, p *ringpb.Packet) error {
	if p.Phase != r.phase() && !(m.cfg.off.phase && p.Id != 0) {
		m.send(p.From, r, &ringpb.Packet_Copies{Copies: r.state.Copies})
		return nil
	}
	switch b := p.Body.(type) {
	case *ringpb.Packet_Prepare:
		return m.prepare(r, p, b.Prepare)
	case *ringpb.Packet_Promise:
		m.promised(r, p, b.Promise)
	case *ringpb.Packet_Accept:
		return m.accept(r, p, b.Accept)
	case *ringpb.Packet_Accepted:
		m.accepted(r, p, b.Accepted)
	case *ringpb.Packet_Write:
		return m.write(r, p, b.Write)
	case *ringpb.Packet_Written:
		m.written(p, b.Written)
	case *ringpb.Packet_List:
		return m.list(r, p, b.List)
	case *ringpb.Packet_Listed:
		return m.listed(p, b.Listed)
	case *ringpb.Packet_Mend:
		return m.readRepair(r, p, b.Mend)
	case *ringpb.Packet_Mended:
		m.readRepaired(p, b.Mended)
	case *ringpb.Packet_Sums:
		return m.beginPull(r, p, b.Sums)
	case *ringpb.Packet_Fetch:
		return m.fetch(r, p, b.Fetch)
	case *ringpb.Packet_Found:
		return m.found(r, p, b.Found)
	case *ringpb.Packet_Leftover:
		if m.serves(r) && r.pull == nil {
			m.askSums(r, p.From, ringpb.Purpose_TAKE_OVER)
		}
	case *ringpb.Packet_Taken:
		m.handedOff(r, p, b.Taken)
	case *ringpb.Packet_Close:
		m.close(r, p, b.Close)
	case *ringpb.Packet_Closed:
		m.closed(r, p, b.Closed)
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
	m.resend()
	if !now.Before(m.round) {
		m.beginRound()
	}
	if m.ID() != 0 && (m.tableDue || m.lead.moving) && now.Sub(m.told) >= 4*tickEvery {
		m.tellLeader()
		m.plan()
	}
	if !m.diskOut() {
		m.readOn()
		m.fill()
	}
	m.deliverLocal()
}

// beginRound does what is due each second.
func (m *Machine) beginRound() {
	m.round = m.now.Add(time.Second)
	if m.ID() == 0 && len(m.view.Members) >= m.cfg.Expect {
		m.round = m.now.Add(tickEvery) // the program waits for the ring
	}
	m.rounds++
	if !m.stalled {
		m.askIdentities()
	}
	if m.ID() == 0 {
		return
	}
	m.watchStores()
	m.tellTable()
	m.plan()
	if !m.diskOut() {
		m.compare()
		m.beginPurges()
		m.scrub()
	}
}

// Ready hands over what there is to do.
func (m *Machine) Ready() Ready {
	if m.stalled {
		out := Ready{Packets: m.out.Packets, Results: m.out.Results, Wake: m.now.Add(tickEvery)}
		m.out.Packets, m.out.Results, m.ending = nil, nil, nil
		return out
	}
	slices.Sort(m.dirty)
	for _, i := range slices.Compact(m.dirty) {
		m.out.Records = append(m.out.Records, Record{Range: i, State: m.ranges[i].state})
	}
	out := m.out
	m.dirty, m.out = nil, Ready{}
	m.ending, m.ended = nil, m.ending
	out.Wake = m.round
	if len(m.ops) > 0 || m.pulls > 0 || m.tableDue || m.lead.moving || slices.ContainsFunc(m.ranges, m.needsFill) {
		out.Wake = m.now.Add(tickEvery)
	}
	if len(m.passes) > 0 && !m.unread {
		out.Wake = m.now.Add(time.Millisecond)
	}
	return out
}

// send sends a message about a range to a store, which may be this one.
func (m *Machine) send(to string, r *keyRange, body ringpb.Body) {
	m.post(&ringpb.Packet{To: to, Range: uint32(r.id), Phase: r.phase()}, body)
}

// answer sends the answer to a request.
func (m *Machine) answer(p *ringpb.Packet, r *keyRange, body ringpb.Body) {
	if m.newlyDamaged(r) {
		return // it may lack something
	}
	m.post(&ringpb.Packet{To: p.From, Range: p.Range, Phase: r.phase(), Id: p.Id, Round: p.Round}, body)
}

func (m *Machine) post(p *ringpb.Packet, body ringpb.Body) {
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

// stamp returns a time that is never given twice, and later than all that was heard of.
func (m *Machine) stamp() int64 {
	m.clock = max(m.clock+1, m.now.UnixNano())
	return m.clock
}

// SetWall tells what the wall clock shows.
func (m *Machine) SetWall(now, wall time.Time) {
	m.ahead = time.Duration(wall.UnixNano() - now.UnixNano())
}

// wall returns the time by which values expire.
func (m *Machine) wall() int64 { return m.now.Add(m.ahead).UnixNano() }

func (m *Machine) observe(t int64) { m.clock = max(m.clock, t) }

// change replaces the state of a range.
func (m *Machine) change(r *keyRange, f func(s *ringpb.State)) {
	r.state = proto.CloneOf(r.state)
	f(r.state)
	m.dirty = append(m.dirty, r.id)
}
