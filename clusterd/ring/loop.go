package ring

import (
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// turn is one iteration of the event loop: it gives the machine all pending input, and acts on the
// output. It never waits for the disk.
func (s *service) turn() (wait time.Duration, keepRunning bool) {
	s.machine.SetWallClock(s.Now(), time.Now())
	s.updateView()
	s.checkDisk()
	for _, item := range s.Inbox.Take() {
		s.handle(item)
	}
	if s.givenUp {
		s.sendIdentityToOtherRing()
	} else {
		s.advance()
	}
	if s.leaving && (s.givenUp || s.shutdown || s.mayStop()) {
		s.leaving = false
		s.Node.ServiceHandle().Drained(serviceName)
	}
	s.publishStatus()
	wait = s.nextTickAt.Sub(s.Now())
	if d := s.disk; d != nil && (d.reading || d.writing) {
		wait = min(wait, checkDiskEvery)
	}
	return wait, true
}

// handle dispatches one item of the inbox.
func (s *service) handle(item any) {
	switch in := item.(type) {
	case func(now time.Time):
		in(s.Now())
	case *ringpb.Packet:
		s.receive(in)
		for _, p := range in.Bundled {
			s.receive(p)
		}
	case readsDone:
		s.disk.reading = false
		s.machine.ReportRead(s.Now(), in)
	case *batch:
		s.finishWrite(in)
	}
}

// checkDiskEvery is how often an otherwise idle loop checks a read or write that is in flight.
const checkDiskEvery = 100 * time.Millisecond

// checkDisk tells the machine about faults, timeouts and free space.
func (s *service) checkDisk() {
	d := s.disk
	if d == nil {
		return
	}
	if d.reading && d.reader.monitor.fault() != "" {
		s.machine.ReportUnreadable()
	}
	if !d.writing {
		s.reportSpace()
	} else if d.writes.fault() != "" {
		s.machine.ReportStall()
	}
}

// advance ticks the machine if that is due, starts its reads and writes, and sends its messages.
func (s *service) advance() {
	if now := s.Now(); !now.Before(s.nextTickAt) {
		s.nextTickAt = time.Time{}
		s.machine.Tick(now)
	}
	rd := s.machine.Ready()
	s.startIO(rd)
	if s.nextTickAt.IsZero() || rd.Wake.Before(s.nextTickAt) {
		s.nextTickAt = rd.Wake
	}
	s.send(rd)
}

// waitLogEvery is how often a node that stops logs for whom it still waits.
const waitLogEvery = 3 * time.Second

// mayStop reports whether others can do without this node.
func (s *service) mayStop() bool {
	handsOff := s.cfg.Store == nil
	if s.disk.fault() != "" || s.machine.MayStop(handsOff) {
		return true
	}
	if now := s.Now(); now.Sub(s.waitLoggedAt) >= waitLogEvery {
		members := map[string]bool{}
		for store := range s.machine.StopBlockers(handsOff) {
			members[s.addresses[store]] = true
		}
		s.waitLoggedAt = now
		s.Log.Info("ring is waiting for other members before this node stops", "members", slices.Sorted(maps.Keys(members)))
	}
	return false
}

// receive takes a message of another store.
func (s *service) receive(p *ringpb.Packet) {
	if p.To != s.store || s.givenUp {
		return
	}
	if err := s.machine.Receive(s.Now(), p); err != nil {
		s.Log.Debug("rejected ring message", "from", p.From, "error", err)
	}
}

// updateView tells the machine which members can be reached, and whether they may create a ring.
func (s *service) updateView() {
	const every = 100 * time.Millisecond
	now := s.Now()
	if now.Sub(s.reachCheckedAt) < every {
		return
	}
	first := s.reachCheckedAt.IsZero()
	s.reachCheckedAt = now
	reached := map[string]bool{}
	for _, m := range s.Node.View().Members {
		reached[m.Address] = m.Reachable
	}
	members, changed := slices.Clone(s.view.Members), first
	for i := range members {
		if r := reached[s.addresses[members[i].Store]]; members[i].Reachable != r {
			members[i].Reachable, changed = r, true
		}
	}
	if forbids := s.whyNotCreate() != ""; changed || forbids != s.view.ForbidsNewRing {
		s.view.Members, s.view.ForbidsNewRing = members, forbids
		s.machine.SetView(now, s.view)
	}
}

// startIO hands the machine's reads and records to the disk.
func (s *service) startIO(rd replica.Ready) {
	if rd.Damaged > 0 {
		s.Log.Error("found corrupt ring data; repairing it from other replicas", "places", rd.Damaged)
	}
	if len(rd.Reads) > 0 {
		s.disk.read(rd.Reads)
	}
	if len(rd.Records) > 0 {
		s.write(&batch{records: rd.Records})
	}
}

// write starts to write a batch, and upgrades the store's format first if that is due.
func (s *service) write(b *batch) {
	b.upgrade, s.oldFormat = s.oldFormat, false
	s.disk.write(b)
}

// finishWrite gives the machine the outcome of a write.
func (s *service) finishWrite(b *batch) {
	if b.noRoom {
		s.writeRest()
		return
	}
	s.disk.writing = false
	s.reportSpace()
	s.machine.ReportStored(s.Now())
}

// send delivers the machine's packets to other nodes, and its results to their callers.
func (s *service) send(rd replica.Ready) {
	if err := s.reportIdentity(); err != nil {
		s.Log.Debug("cannot report ring identity", "error", err)
	}
	for _, p := range bundlePackets(rd.Packets) {
		if address, member := s.addresses[p.To]; member {
			s.Send(address, p)
		}
	}
	for _, res := range rd.Results {
		s.pending[res.ID] <- res
		delete(s.pending, res.ID)
	}
}
