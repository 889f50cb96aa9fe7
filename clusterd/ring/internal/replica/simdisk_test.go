package replica

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// This file is the simulator's disk: what it holds, how long it takes, and how it fails.

// disk is what a process has stored.
type disk struct {
	identity *ringpb.Identity
	states   map[int]*ringpb.State
	entries  *memoryRows
	flipped  map[string]bool // positions whose entries have changed by themselves
	stamps   map[int64]bool  // of all entries that were ever stored
	capacity int             // in entries; 0 = no limit
	reads    int             // after so many entries it cannot be read for a while; less than 1 = it can
}

func newDisk() disk {
	return disk{states: map[int]*ringpb.State{}, entries: &memoryRows{}, flipped: map[string]bool{}, stamps: map[int64]bool{}}
}

func (d *disk) positions(from, to string) (all []string) {
	for pos := range d.entries.between(from, to, false) {
		all = append(all, pos)
	}
	return all
}

func (d *disk) store(rec Record) {
	switch {
	case rec.Identity != nil:
		d.identity = rec.Identity
	case rec.Position != "":
		d.entries.set(rec.Position, rec.Entry)
		d.stamps[rec.Entry.GetTime()] = true
		delete(d.flipped, rec.Position)
	default:
		d.states[rec.Range] = rec.State
	}
}

func (d *disk) load(m *Machine) error {
	d.reads = 0 // who cannot read it does not start
	if d.identity == nil {
		return nil
	}
	if err := m.Load(Record{Identity: d.identity}); err != nil {
		return err
	}
	for i, s := range d.states {
		if err := m.Load(Record{Range: i, State: s}); err != nil {
			return err
		}
	}
	var err error
	readErr := d.Range("", LastPosition, false, func(pos string, e *ringpb.Entry) bool {
		err = m.Load(Record{Position: pos, Entry: e})
		return err == nil
	})
	return cmp.Or(readErr, err)
}

// measure tells the machine the room on its disk.
func (p *proc) measure(now time.Time) {
	const entryBytes = 1000
	switch {
	case !p.w.smallDisks || len(p.m.batches.inflight) > 0:
	case p.disk.capacity == 0:
		p.m.SetSpace(now, 0, math.MaxInt64)
	default:
		used := len(p.disk.positions("", LastPosition))
		p.m.SetSpace(now, int64(used*entryBytes), int64(max(p.disk.capacity-used, 0)*entryBytes))
	}
}

// flip has the disk change an entry.
func (p *proc) flip() {
	if positions := p.disk.positions("", LastPosition); len(positions) > 0 {
		p.disk.flipped[positions[p.w.rng.IntN(len(positions))]] = true
	}
}

var errUnreadable = errors.New("the disk cannot be read")

// Range implements Disk.
func (d *disk) Range(from, to string, back bool, f func(pos string, e *ringpb.Entry) bool) error {
	for pos, e := range d.entries.between(from, to, back) {
		if d.reads == 1 {
			return errUnreadable
		}
		if d.reads--; d.flipped[pos] {
			e = nil
		}
		if !f(pos, e) {
			break
		}
	}
	return nil
}

// unread makes the disk fail for a while after so many entries.
func (p *proc) unread(reads int, during time.Duration) {
	p.disk.reads = reads
	p.w.after(during, p.readable)
}

func (p *proc) readable() { p.disk.reads = 0 }

// later calls do after a delay, unless the process has crashed by then. Without a delay it does so now.
func (p *proc) later(d time.Duration, do func()) {
	if d == 0 {
		do()
		return
	}
	run := p.run
	p.w.after(d, func() {
		if p.run == run {
			do()
		}
	})
}

// latency returns the time until a disk operation takes effect, or from then until it is reported.
func (w *world) latency() time.Duration {
	if w.diskLatency == 0 {
		return 0
	}
	return w.between(0, w.diskLatency) >> w.rng.IntN(6)
}

// write stores a batch. A process that crashes before that is reported may or may not have the batch.
func (p *proc) write(records []Record) {
	w := p.w
	if w.aimed {
		p.disturbMove(records)
	}
	if p.refuses && records[0].Entry != nil {
		p.refuses, p.stalls = false, w.between(1, time.Second)
	}
	store := func() {
		for _, rec := range records {
			p.disk.store(rec)
		}
	}
	finish := func() {
		store()
		p.later(w.latency(), func() { p.step(p.m.ReportStored) })
	}
	stall := p.stalls
	if p.stalls = 0; stall == 0 {
		p.later(p.syncTime+w.latency(), finish)
		return
	}
	if w.rng.IntN(2) == 0 {
		store() // only the sync hangs or fails
	}
	p.later(w.latency(), func() {
		p.step(func(now time.Time) {
			if p.m.ReportStall(); w.smallDisks {
				records = p.m.ReportNoRoom(now)
			}
		})
		p.later(stall, finish)
	})
}

// read executes reads, or only the first ones. Writes may finish before and after the disk is read.
func (p *proc) read(reads []DiskRead) {
	w := p.w
	if w.diskLatency > 0 && w.rng.IntN(4) == 0 {
		reads = reads[:1+w.rng.IntN(len(reads))]
	}
	p.later(w.latency(), func() {
		results, err := execute(reads, &p.disk)
		if err != nil {
			p.step(func(time.Time) { p.m.ReportUnreadable() })
			p.later(200*time.Millisecond, func() { p.read(reads) })
			return
		}
		p.later(p.readTime+w.latency(), func() { p.step(func(now time.Time) { p.m.ReportRead(now, results) }) })
	})
}

func execute(reads []DiskRead, d Disk) (results []DiskResult, err error) {
	for _, r := range reads {
		res, err := r.Execute(d)
		if err != nil {
			return nil, err
		}
		results = append(results, res)
	}
	return results, nil
}

// varyDisks gives a run random disk latencies, caches and batch sizes.
func (w *world) varyDisks() {
	w.diskLatency = []time.Duration{0, 10 * time.Millisecond, 50 * time.Millisecond, 150 * time.Millisecond}[w.rng.IntN(4)]
	w.cache, w.batchBytes = w.rng.IntN(3)*3000, w.rng.IntN(2)*10
}

// checkDurable fails the run if a packet vouches for something that its sender has not stored.
func (p *proc) checkDurable(packet *ringpb.Packet) {
	d, ok := &p.disk, true
	s := d.states[int(packet.Range)]
	filled, ahead := s.GetFilledPhase() >= packet.Phase, s.GetCopies().GetPhase() > packet.Phase
	var entries []*ringpb.Entry
	switch b := packet.Body.(type) {
	case *ringpb.Packet_WriteReply:
		r := b.WriteReply
		ok = filled && (r.Refused || r.Time == 0 || d.stamps[r.Time])
	case *ringpb.Packet_ReadReply:
		ok, entries = filled, b.ReadReply.Entries
	case *ringpb.Packet_FetchReply:
		entries = b.FetchReply.Entries
	case *ringpb.Packet_Sums:
		ok = s.GetCopies().GetPhase() >= packet.Phase
	case *ringpb.Packet_Promise:
		ok = ahead || compareBallots(s.GetPromised(), b.Promise.Ballot) >= 0
	case *ringpb.Packet_Accepted:
		ok = ahead || compareBallots(s.GetAccepted(), b.Accepted.Ballot) >= 0
	case *ringpb.Packet_PurgeVote:
		ok = ahead || s.GetClosedUpTo() >= b.PurgeVote.Time
	case *ringpb.Packet_Handshake:
		ok = b.Handshake.Identity == nil || d.identity != nil
	case *ringpb.Packet_Progress:
		for i, state := range b.Progress.States {
			ok = ok && (state != isFilled || d.states[i].GetFilledPhase() >= b.Progress.Phases[i])
		}
	}
	for _, e := range entries {
		ok = ok && d.stamps[e.Time]
	}
	if !ok && p.w.off == (rules{}) {
		p.w.fail("%s sends %v before that is durable", p.name, packet)
	}
}

// diverged reports a range whose sum does not match its disk, as after a change based on a stale read.
func (w *world) diverged() error {
	for _, p := range w.running() {
		for _, r := range p.m.ranges {
			stored := keyRange{rangeInfo: r.rangeInfo}
			for pos, e := range p.disk.entries.between(r.leafStart(0), r.leafStart(leaves), false) {
				stored.count(pos, e, 1)
			}
			if stored.sum != r.sum {
				return fmt.Errorf("range %d: %s counts %d entries, but has stored %s", r.id, p.name, r.n, p.dump(r))
			}
		}
	}
	return nil
}

// entry returns what a process has stored for a key.
func (p *proc) entry(key string) *ringpb.Entry { return p.disk.entries.get(keyPosition(key)) }

// dump describes what a process has stored of a range.
func (p *proc) dump(r *keyRange) string {
	var lines []string
	for _, e := range p.disk.entries.between(r.leafStart(0), r.leafStart(leaves), false) {
		lines = append(lines, fmt.Sprintf("%s=%q@%d.%x %t", e.Key, e.Value, e.Time, e.Node, e.Deleted))
	}
	return fmt.Sprintf("[%s] low watermark %d closed %d", strings.Join(lines, "; "), r.state.LowWatermark, r.state.ClosedUpTo)
}

// runNow runs f as a task, outside the queue, and executes its reads immediately.
func (m *Machine) runNow(d Disk, f func()) {
	t := &task{run: f}
	for m.attempt(t); len(t.reads.missing) > 0; m.attempt(t) {
		res, err := DiskRead{t.reads.missing}.Execute(d)
		if err != nil {
			panic(err)
		}
		m.disk.accept(&t.reads, res)
	}
}

// mergeNow merges an entry, and returns what the machine then has in its place.
func (m *Machine) mergeNow(d Disk, r *keyRange, e *ringpb.Entry) (held *ringpb.Entry) {
	m.runNow(d, func() {
		if r.readForMerge(e); !m.mustLoad() {
			held = m.merge(r, e)
		}
	})
	return held
}

// readAll makes a process read a whole range, and so find any corrupt entry.
func (p *proc) readAll(r *keyRange) {
	p.m.runNow(&p.disk, func() { r.readPage(query{from: r.leafStart(0), to: r.leafStart(leaves)}, checkRows) })
}

// reader is a disk without latency for a single machine. It counts the entries that are read, and the
// damage that the machine reports.
type reader struct {
	*disk
	n, damaged int
}

func (d *reader) Range(from, to string, back bool, f func(pos string, e *ringpb.Entry) bool) error {
	return d.disk.Range(from, to, back, func(pos string, e *ringpb.Entry) bool { d.n++; return f(pos, e) })
}

// drain performs a machine's reads and writes until it has no more, and returns its combined output.
func (d *reader) drain(m *Machine) (all Ready) {
	for {
		rd := m.Ready()
		all.Records, all.Packets = append(all.Records, rd.Records...), append(all.Packets, rd.Packets...)
		all.Results, all.Wake = append(all.Results, rd.Results...), rd.Wake
		all.Damaged, d.damaged = all.Damaged+rd.Damaged, d.damaged+rd.Damaged
		if len(rd.Records)+len(rd.Reads) == 0 {
			return all
		}
		if len(rd.Records) > 0 {
			for _, rec := range rd.Records {
				d.store(rec)
			}
			m.ReportStored(m.now)
		}
		if results, err := execute(rd.Reads, d); err != nil {
			panic(err)
		} else if len(results) > 0 {
			m.ReportRead(m.now, results)
		}
	}
}

// ask gives a machine a request for range 0 from another store, and returns the reply.
func (d *reader) ask(m *Machine, body ringpb.Body) (reply *ringpb.Packet) {
	m.members["peer"] = Member{Store: "peer"}
	if err := m.Receive(m.now, &ringpb.Packet{From: "peer", Ring: m.ID(), Phase: m.ranges[0].epoch(), Body: body}); err != nil {
		panic(err)
	}
	m.scanNextPage()
	return d.drain(m).Packets[0]
}
