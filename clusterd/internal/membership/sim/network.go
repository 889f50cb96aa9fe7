package sim

import (
	"fmt"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// A link within these limits justifies no removal and no second cluster.
const (
	maxHealthyLoss  = 0.05
	maxHealthyDelay = 50 * time.Millisecond
)

// maxHealthyLag is how slow a node may be before that justifies its removal.
const maxHealthyLag = 100 * time.Millisecond

// bad reports whether a link may cost a node its membership.
func (l Link) bad() bool { return l.Loss > maxHealthyLoss || l.Max > maxHealthyDelay }

// suspicionsNeeded is how many members must suspect another to make it unreachable, except in a
// tiny cluster. A node that has lost fewer links is still healthy.
const suspicionsNeeded = 3

// poorlyConnected reports whether network faults justify removing n: enough members may suspect it.
// The threshold is one more than the fewest peers that any member reaches, and at most
// suspicionsNeeded. For a joiner, which is in no view yet, one bad link is enough.
func (s *Sim) poorlyConnected(n *node) bool {
	if s.unreliable() {
		return true
	}
	peers, needed := s.nodes[1:], 1
	if v := s.newestViewWith(n); v != nil {
		peers = s.nodesOf(v)
		needed = suspicionsNeeded
		for _, o := range peers {
			if o != n && o.running() {
				needed = min(needed, 1+s.countReachable(o, peers))
			}
		}
	}
	suspecters := 0
	for _, o := range peers {
		if s.maySuspect(o, n, peers) {
			suspecters++
		}
	}
	return suspecters >= needed
}

// indirectProbes is how many helpers get a ping-req about a silent node.
const indirectProbes = 3

// maySuspect reports whether o may suspect n: their link is cut, and indirect probes may fail too,
// because packets are lost or all chosen helpers lack a link to n.
func (s *Sim) maySuspect(o, n *node, peers []*node) bool {
	if !s.cutOff(o, n) {
		return false
	}
	reach, fail := 0, 0
	for _, h := range peers {
		switch {
		case h == o || h == n || !h.running() || h.frozen || s.cutOff(o, h):
		case s.cutOff(h, n):
			fail++
		default:
			reach++
		}
	}
	return reach == 0 || fail >= indirectProbes || s.cfg.Link.Loss > 0
}

// countReachable returns how many of peers node n can hear.
func (s *Sim) countReachable(n *node, peers []*node) (count int) {
	for _, o := range peers {
		if o != n && o.running() && !o.frozen && !s.cutOff(o, n) {
			count++
		}
	}
	return count
}

// cutOff reports whether the link between two nodes is cut, one way or both.
func (s *Sim) cutOff(a, b *node) bool { return s.isCut(a.id, b.id) || s.isCut(b.id, a.id) }

// newestViewWith returns the newest decided view that lists node n, nil if none does. A survivor of
// a recovery is in the last view of each of its branches.
func (s *Sim) newestViewWith(n *node) (newest *memberstate.View) {
	var branch member.Identity
	for id, c := range s.oracle.chains { // order: the greatest is taken
		if v := c.views[len(c.views)-1]; inView(v, n.self) && (newest == nil || id.Compare(branch) > 0) {
			newest, branch = v, id
		}
	}
	return newest
}

func (s *Sim) nodesOf(v *memberstate.View) []*node {
	list := make([]*node, 0, len(v.Members))
	for i := range v.Members {
		if id := idOf(v.Members[i].Address); id != 0 {
			list = append(list, s.node(id))
		}
	}
	return list
}

// markDisturbed marks every poorly connected node as one that may be removed.
func (s *Sim) markDisturbed() {
	if len(s.cuts)+len(s.filters) == 0 {
		return
	}
	for _, n := range s.nodes[1:] {
		n.disturbed = n.disturbed || s.poorlyConnected(n)
	}
}

// pair is one direction between two nodes.
type pair struct{ from, to int }

// Cut stops all packets between every node of a and every node of b, both ways. Senders notice it only by a
// timeout.
func (s *Sim) Cut(a, b []int) {
	s.CutOneWay(a, b)
	s.CutOneWay(b, a)
}

// CutOneWay stops all packets from the nodes of a to those of b.
func (s *Sim) CutOneWay(a, b []int) {
	s.recordAction("cut %v > %v", a, b)
	for _, from := range a {
		for _, to := range b {
			if from != to {
				s.node(from)
				s.node(to)
				if !s.isCut(from, to) {
					s.cuts[pair{from, to}] = s.now
				}
			}
		}
	}
	s.markDisturbed()
}

// Heal ends all cuts, and a script's delay, lose and dns commands.
func (s *Sim) Heal() {
	s.recordAction("heal")
	if s.filtersHeartbeats() {
		s.graceUntil = s.now + faultGrace
	}
	s.startFaultGrace()
	clear(s.cuts)
	s.filters = nil
	s.repairResolvers(s.nodes[1:])
}

// HealBetween ends the cuts between the nodes of a and those of b, both ways.
func (s *Sim) HealBetween(a, b []int) {
	s.recordAction("heal %v | %v", a, b)
	s.startFaultGrace()
	for _, from := range a {
		for _, to := range b {
			delete(s.cuts, pair{from, to})
			delete(s.cuts, pair{to, from})
		}
	}
}

// faultGrace is how long after its end a network fault still justifies a second cluster.
const faultGrace = 10 * time.Second

// startFaultGrace is called before cuts heal. For a while they still justify a second cluster, and
// a link that was broken for long justifies the removal of its ends.
func (s *Sim) startFaultGrace() {
	for p := range s.cuts { // order: all get the same value
		s.node(p.from).cutGraceUntil, s.node(p.to).cutGraceUntil = s.now+faultGrace, s.now+faultGrace
	}
	for _, n := range s.nodes[1:] {
		n.disturbed = n.disturbed || s.linkBrokenTooLong(n)
	}
}

// linkBrokenTooLong reports whether a link of node n has been broken for so long that one of its ends may
// be removed. It allows for a fast clock.
func (s *Sim) linkBrokenTooLong(n *node) bool {
	mend := s.timing().Mend
	if mend == 0 {
		return false
	}
	for p, since := range s.cuts { // order: any match gives the same result
		if (p.from == n.id || p.to == n.id) && s.now-since >= mend*9/10 {
			return true
		}
	}
	return false
}

// SetLink gives one direction between two nodes its own quality.
func (s *Sim) SetLink(from, to int, l Link) { s.links[pair{from, to}] = l }

// SetLinks gives all links the same quality from now on.
func (s *Sim) SetLinks(l Link) {
	s.recordAction("links %v to %v, loss %g, duplicate %g, reorder %g", l.Min, l.Max, l.Loss, l.Duplicate, l.Reorder)
	if l.bad() || s.cfg.Link.bad() {
		s.graceUntil = s.now + faultGrace
		s.startFaultGrace()
	}
	s.cfg.Link = l
	clear(s.links)
	if l.bad() {
		for _, n := range s.nodes[1:] {
			n.disturbed = true
		}
	}
}

// send puts a packet on its way.
func (s *Sim) send(from *node, p *core.Packet) {
	s.packets++
	if s.size != nil {
		s.bytes += uint64(s.size(p))
	}
	to := idOf(p.To.Address)
	if to == 0 {
		s.reportSendFailed(from, core.SendFailed{To: p.To, Nobody: true}, s.cfg.Link.Max)
		return
	}
	if s.names {
		s.sendByName(from, s.node(to), p)
		return
	}
	s.transmit(from, to, p)
}

// transmit passes a packet over the link to node to.
func (s *Sim) transmit(from *node, to int, p *core.Packet) {
	link := s.link(from.id, to)
	if link.Loss > 0 && s.rng.Float64() < link.Loss {
		return
	}
	switch late := s.filterDelay(from.id, to, p); late {
	case never:
		return
	case 0:
		s.dispatch(from, to, p, link.Min, link)
	default: // later packets overtake it
		s.push(event{at: s.now + link.Min + late, kind: evDeliver, from: from.id, to: to, packet: p, extra: s.seal(p)})
	}
	if link.Duplicate > 0 && s.rng.Float64() < link.Duplicate {
		late := time.Duration(s.rng.Int64N(int64(100*link.Max) + 1))
		s.push(event{at: s.now + late, kind: evDeliver, from: from.id, to: to, packet: p, extra: s.seal(p)})
	}
}

// dispatch queues the arrival: in order on its link, unless it may overtake.
func (s *Sim) dispatch(from *node, to int, p *core.Packet, delay time.Duration, link Link) {
	if link.Max > link.Min {
		delay += time.Duration(s.rng.Int64N(int64(link.Max - link.Min)))
	}
	at := s.now + delay + s.lag(s.node(to))
	if link.Reorder == 0 || s.rng.Float64() >= link.Reorder {
		at = from.inOrder(to, s.now, at)
	}
	s.push(event{at: at, kind: evDeliver, from: from.id, to: to, packet: p, extra: s.seal(p)})
}

// inOrder returns the arrival time of a packet: at, or later if it would overtake an earlier packet to the
// same node. It tracks only the few packets in transit.
func (n *node) inOrder(to int, now, at time.Duration) time.Duration {
	kept := n.arrivals[:0]
	for _, a := range n.arrivals {
		switch {
		case a.to == to:
			at = max(at, a.at)
		case a.at > now:
			kept = append(kept, a)
		}
	}
	n.arrivals = append(kept, arrival{to, at})
	return at
}

// seal records a packet's hash, with Config.Sealed, to detect later writes.
func (s *Sim) seal(p *core.Packet) *eventExtra {
	if !s.cfg.Sealed {
		return nil
	}
	return &eventExtra{seal: hashOf(p)}
}

func hashOf(p *core.Packet) uint64 { return xxhash.Sum64String(contentOf(p)) }

func (s *Sim) link(from, to int) Link {
	if len(s.links) > 0 {
		if l, ok := s.links[pair{from, to}]; ok {
			return l
		}
	}
	return s.cfg.Link
}

func (s *Sim) isCut(from, to int) bool {
	if len(s.cuts) == 0 {
		return false
	}
	_, cut := s.cuts[pair{from, to}]
	return cut
}

// arrive hands a packet over, or lets its sender know why that is impossible.
func (s *Sim) arrive(from, to *node, p *core.Packet) {
	switch back := s.link(to.id, from.id).Max; {
	case s.isCut(from.id, to.id):
		s.reportSendFailed(from, core.SendFailed{To: p.To}, s.cfg.Timeout)
	case !to.running():
		s.refuse(to, from, core.SendFailed{To: p.To, Nobody: !s.names}, back) // with names, only a dial is refused
	case from.name != to.name:
		s.refuse(to, from, core.SendFailed{To: p.To, Refused: wrongName(from, to)}, back)
	case p.To.UID != 0 && p.To.UID != to.self.UID:
		s.refuse(to, from, core.SendFailed{To: p.To}, back)
	default:
		if s.names {
			s.recordReply(to, p)
		}
		s.step(to, p)
	}
}

// wrongName is the reason for which to refuses a node of another cluster.
func wrongName(from, to *node) string {
	return fmt.Sprintf("cluster name is %q here, not %q", to.name, from.name)
}

// refuse reports a failed send on behalf of node to. If the return link is cut, the sender gets a timeout
// instead.
func (s *Sim) refuse(to, from *node, f core.SendFailed, delay time.Duration) {
	if s.isCut(to.id, from.id) {
		f, delay = core.SendFailed{To: f.To}, s.cfg.Timeout
	}
	s.reportSendFailed(from, f, delay)
}

// reportSendFailed tells the sender after delay that a packet did not arrive.
func (s *Sim) reportSendFailed(to *node, f core.SendFailed, delay time.Duration) {
	if to.running() {
		s.push(event{at: s.now + delay, kind: evSendFailed, to: to.id, uid: to.self.UID, extra: &eventExtra{fail: &f}})
	}
}
