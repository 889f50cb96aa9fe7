package homes

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/slots"
)

// coordinator is what the coordinator of a view does: it asks all what they claim, issues
// what nobody claims, and plans where everything ought to be. It ends with the
// view.
type coordinator struct {
	peers   []*peer               // who hosts anything, this node too, and who has fetched plans
	byNode  map[member.Node]*peer // the same
	claimed map[string]*slots.Set // by kind
	plans   map[string]Plan       // the newest, by kind; none before all have answered
	number  uint32                // of the last plan
	checked time.Time             // when the loads were compared last
	heard   time.Time             // when the last report came
	rollEnd time.Time             // when to balance though versions are mixed; zero = they are not, or it is done
	timer   timer
}

// peer is a member that the coordinator asks, gives tokens and tells its plans, each until
// it has answered.
type peer struct {
	member.Node
	hosts     bool                  // one that fetched plans need not settle
	answered  bool                  // the inventory
	issued    map[string]*slots.Set // by kind
	unsettled map[string]bool       // kinds whose newest plan it has not carried out
	loads     map[string]usage      // by kind
}

func (c *coordinator) join(n member.Node, hosts, answered bool) *peer {
	p := &peer{n, hosts, answered, map[string]*slots.Set{}, map[string]bool{}, map[string]usage{}}
	for kind := range c.plans { // order: a set
		p.unsettled[kind] = true
	}
	c.peers, c.byNode[n] = append(c.peers, p), p
	return p
}

// peer returns a member; nil if it is none that the coordinator deals with.
func (c *coordinator) peer(n member.Node) *peer { return c.byNode[n] }

func (c *coordinator) busy() bool {
	return slices.ContainsFunc(c.peers, func(p *peer) bool { return !p.answered || len(p.issued)+len(p.unsettled) > 0 })
}

// wake returns when tick is due; zero for never.
func (c *coordinator) wake() time.Time {
	if c.busy() {
		return c.timer.at
	}
	return c.rollEnd
}

// tick sends again what is not answered, or, at rest, ends a roll that has lasted too long.
func (c *coordinator) tick(now time.Time, m *Machine) {
	switch at := c.wake(); {
	case at.IsZero() || now.Before(at):
	case c.busy():
		c.send(now, m)
	default:
		c.rollEnd = time.Time{}
		c.replan(now, m, m.targetOf)
	}
}

// replan makes the next plan of each group of kinds that gets another target.
func (c *coordinator) replan(now time.Time, m *Machine, targetOf func(group []string) []Span) {
	for _, group := range m.groups() {
		if target := targetOf(group); !slices.Equal(target, c.plans[group[0]].Target) {
			for _, kind := range group {
				c.plan(m, kind, target)
			}
		}
	}
	c.timer.reset()
	c.send(now, m)
}

// receive takes what members of this view send its coordinator.
func (c *coordinator) receive(now time.Time, m *Machine, from member.Node, b Body) error {
	p := c.peer(from)
	if _, fetches := b.(Fetch); fetches && p == nil {
		p = c.join(from, false, true)
	}
	if p == nil {
		return ErrStale
	}
	switch b := b.(type) {
	case Claims:
		if !p.answered {
			p.answered = true
			c.add(m, b)
			c.close(now, m)
		}
	case Issued:
		delete(p.issued, b.Kind)
	case Planned:
		c.settle(now, m, p, b)
	case Fetch: // newer plans of this view follow unasked
		c.ask(m, p)
	}
	return nil
}

// takeInventory asks all that host anything. A member that hosts nothing never held a token.
func (m *Machine) takeInventory(now time.Time) {
	c := &coordinator{
		byNode: map[member.Node]*peer{}, claimed: map[string]*slots.Set{}, plans: map[string]Plan{}, checked: now,
	}
	if m.view.mixed() {
		c.rollEnd = now.Add(rollWait)
	}
	m.coordinator = c
	for _, o := range m.view.Members {
		if len(o.Kinds) > 0 {
			c.join(o.Node, true, o.Node == m.cfg.Self)
		}
	}
	c.add(m, m.ownClaims())
	c.send(now, m)
	c.close(now, m)
}

// send asks, issues and plans again.
func (c *coordinator) send(now time.Time, m *Machine) {
	for _, p := range c.peers {
		c.ask(m, p)
	}
	c.timer.sent(now, m.cfg.Retry)
}

// ask sends a member all that it has not answered.
func (c *coordinator) ask(m *Machine, p *peer) {
	if p.Node == m.cfg.Self {
		return
	}
	if !p.answered {
		m.send(p.Node, Inventory{})
	}
	for _, t := range m.tables {
		if s := p.issued[t.name]; s != nil {
			m.send(p.Node, Issue{Kind: t.name, Slots: s})
		}
		if p.unsettled[t.name] {
			m.send(p.Node, c.plans[t.name])
		}
	}
}

func (c *coordinator) add(m *Machine, list Claims) {
	for _, claim := range list.Kinds {
		if c.claimed[claim.Kind] == nil {
			c.claimed[claim.Kind] = new(slots.Set)
		}
		c.claimed[claim.Kind].Union(claim.Slots)
		if t := m.table(claim.Kind); t != nil {
			m.learn(t, claim.Now)
		}
	}
}

// close issues what nobody claims, and plans, once all have answered.
func (c *coordinator) close(now time.Time, m *Machine) {
	if slices.ContainsFunc(c.peers, func(p *peer) bool { return !p.answered }) {
		return
	}
	for _, group := range m.groups() {
		target := m.targetOf(group)
		for _, kind := range group {
			free := slots.All()
			if claimed := c.claimed[kind]; claimed != nil {
				free.Subtract(claimed)
			}
			c.issue(m, kind, free, target)
			c.plan(m, kind, target)
		}
	}
	c.timer.reset()
	c.send(now, m)
}

// issue gives the free slots of a kind to those who are to have them.
func (c *coordinator) issue(m *Machine, kind string, free *slots.Set, target []Span) {
	for _, r := range target {
		s := new(slots.Set)
		s.AddRange(r.First, r.Last)
		if s.Intersect(free); s.Empty() {
			continue
		}
		p := c.peer(r.Node)
		if p.issued[kind] == nil {
			p.issued[kind] = new(slots.Set)
		}
		p.issued[kind].Union(s)
	}
	for _, p := range c.peers {
		s := p.issued[kind]
		if s == nil {
			continue
		}
		if p.Node == m.cfg.Self {
			delete(p.issued, kind)
			m.take(kind, s)
			continue
		}
		for first, last := range s.Ranges() {
			m.learn(m.table(kind), []Span{{first, last, p.Node, issued(m.view.Number)}})
		}
	}
}

// plan makes the next plan of a kind and begins to follow it.
func (c *coordinator) plan(m *Machine, kind string, target []Span) {
	t := m.table(kind)
	c.number++
	c.plans[kind] = Plan{Kind: kind, Number: c.number, Now: t.runs(slots.All()), Target: target}
	for _, o := range c.peers {
		o.unsettled[kind] = true
	}
	m.adopt(t, c.plans[kind])
}

// take makes this node the holder of slots issued in the active view.
func (m *Machine) take(kind string, s *slots.Set) {
	k := m.kind(kind)
	if k == nil {
		return // the member record says so, the configuration does not
	}
	free := s.Clone()
	free.Subtract(k.custody(m.out))
	if got := m.acquire(k, free, issued(m.view.Number)); !got.Empty() {
		m.act(Run{Kind: kind, Slots: got})
	}
}

// ownClaims tells what this node claims in the active view.
func (m *Machine) ownClaims() Claims {
	var list Claims
	for _, k := range m.kinds {
		if !k.claimed.Empty() {
			list.Kinds = append(list.Kinds, Claim{k.name, k.claimed.Clone(), k.table.runs(&k.claimed)})
		}
	}
	return list
}

// issue takes tokens from the coordinator of the active view, and of no other: who
// was given them in an older view may have handed them on since.
func (m *Machine) issue(from member.Node, b Issue) error {
	if m.drained {
		return ErrStale
	}
	if m.kind(b.Kind) == nil || b.Slots == nil {
		return ErrKind
	}
	m.take(b.Kind, b.Slots)
	m.send(from, Issued{Kind: b.Kind})
	return nil
}

// settle takes a member's word on how far it is with a plan. When all hosts
// have what they ought to have, one more plan, by which nothing moves, tells
// everybody where everything is, if the last one said otherwise. A slot that
// stopped and stays has a new epoch, though it did not move.
func (c *coordinator) settle(now time.Time, m *Machine, p *peer, b Planned) {
	last, ok := c.plans[b.Kind]
	if !ok || b.Number != last.Number || b.Left > 0 {
		return
	}
	delete(p.unsettled, b.Kind)
	t := m.table(b.Kind)
	m.learn(t, b.Now)
	waits := func(p *peer) bool { return p.hosts && p.unsettled[b.Kind] }
	if p.hosts && !slices.ContainsFunc(c.peers, waits) && !slices.Equal(t.runs(slots.All()), last.Now) {
		c.plan(m, b.Kind, last.Target)
		for _, p := range c.peers {
			if p.Node != m.cfg.Self {
				m.send(p.Node, c.plans[b.Kind])
			}
		}
		c.timer.soon(now, m.cfg.Retry)
	}
}
