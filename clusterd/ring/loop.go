package ring

import (
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// restartLoop replaces a goroutine that is blocked in a read of the store.
func (s *service) restartLoop() {
	s.machine.ReportUnreadable()
	s.Loop(s.turn)
}

// turn drives the machine. Whatever has come while the disk was busy is stored at once.
func (s *service) turn() (wait time.Duration, keepRunning bool) {
	s.machine.SetWallClock(s.Now(), time.Now())
	if s.disk.writing != nil && s.disk.pollWrite() {
		s.batch = nil
		s.machine.ReportStored()
	}
	if s.disk.readable() {
		s.machine.ReportReadable()
	}
	s.updateReachability()
	s.manageSpace()
	for s.items = append(s.items, s.Inbox.Take()...); len(s.items) > 0; {
		item := s.items[0]
		s.items = s.items[1:]
		switch in := item.(type) {
		case func(now time.Time):
			in(s.Now())
		case *ringpb.Packet:
			s.receive(in)
			for _, p := range in.Bundled {
				s.receive(p)
			}
		}
		if s.machine.BatchFull() && !s.givenUp {
			s.advance()
		}
	}
	if s.givenUp {
		s.sendIdentityToOtherRing()
	} else {
		s.advance()
	}
	if s.leaving && (s.givenUp || s.shutdown || s.mayStop()) {
		s.leaving = false
		s.Node.Drained(serviceName)
	}
	s.publishStatus()
	return s.nextTickAt.Sub(s.Now()), true
}

// advance ticks the machine if that is due, stores its records, and then sends its messages.
func (s *service) advance() {
	if now := s.Now(); !now.Before(s.nextTickAt) {
		s.nextTickAt = time.Time{}
		s.machine.Tick(now)
	}
	rd := s.machine.Ready()
	if !s.persist(rd) {
		s.machine.ReportStall(s.Now())
		rd = s.machine.Ready()
	}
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
		s.Log.Info("the ring waits for other members before this node stops", "members", slices.Sorted(maps.Keys(members)))
	}
	return false
}

// receive takes a message of another store.
func (s *service) receive(p *ringpb.Packet) {
	if p.To != s.store || s.givenUp {
		return
	}
	if err := s.machine.Receive(s.Now(), p); err != nil {
		s.Log.Debug("message of the ring refused", "from", p.From, "error", err)
	}
}

// updateReachability tells the machine who can be reached.
func (s *service) updateReachability() {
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
	if changed {
		s.view.Members = members
		s.machine.SetView(now, s.view)
	}
}

// persist stores records durably. It returns false on a fault or timeout; the packets and results of
// the same Ready must then not be sent.
func (s *service) persist(rd replica.Ready) bool {
	if rd.Damaged > 0 {
		s.Log.Error("the disk has damaged data of the ring, which other nodes replace", "places", rd.Damaged)
	}
	if s.cfg.Store == nil {
		return true
	}
	// Another node may know of the finalization first, and send new entries.
	upgrade := !s.wideStore && s.disk.writing == nil && (s.checkFinalized() == nil || needsWideFormat(rd.Records))
	if len(rd.Records) == 0 && !upgrade {
		return true
	}
	b := &batch{records: rd.Records, upgrade: upgrade}
	s.wideStore = s.wideStore || upgrade
	if !s.disk.write(func() error { return b.writeTo(s.cfg.Store) }) {
		s.batch = b
		return false
	}
	s.machine.ReportStored()
	return true
}

// send sends what the machine has to say, to other nodes and to the program.
func (s *service) send(rd replica.Ready) {
	if s.disk.writing == nil { // else it may not be stored yet
		if err := s.reportIdentity(); err != nil {
			s.Log.Debug("the node has stopped", "error", err)
		}
	}
	if s.protocol.Load() >= wideProtocol {
		rd.Packets = bundleReads(rd.Packets)
	}
	for _, p := range rd.Packets {
		if address, member := s.addresses[p.To]; member {
			s.Send(address, p)
		}
	}
	for _, res := range rd.Results {
		s.pending[res.ID] <- res
		delete(s.pending, res.ID)
	}
}
