package placement

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/seedjoin/member"
)

// coordinator is the state of a view's coordinator. It collects the claims of all hosts, issues the
// unclaimed tokens and plans the placement. It ends with the view.
type coordinator struct {
	peers           []*peer                 // all hosts, this node included, and members that fetched plans
	byNode          map[member.Node]*peer   // an index of peers
	claimed         map[string]*slotset.Set // by kind
	plans           map[string]Plan         // the newest, by kind; none before all have answered
	planNumber      uint32                  // the number of the latest plan
	loadCheckedAt   time.Time               // when the loads were compared last
	lastReportAt    time.Time               // when the last report came
	upgradeDeadline time.Time               // when to rebalance despite mixed versions; zero = no upgrade
	timer           retryTimer
}

// peer is the coordinator's record of a member and of the answers that it owes.
type peer struct {
	member.Node
	isHost        bool                    // false if it only fetches plans: the final plan does not wait for it
	hasClaims     bool                    // it has answered the inventory
	loading       bool                    // it is asked again until it has loaded
	pendingIssues map[string]*slotset.Set // by kind
	pendingPlans  map[string]bool         // kinds whose newest plan it has not carried out
	loads         map[string]receivedLoad // by kind
	pins          map[string]receivedPins // by kind
}

func (c *coordinator) addPeer(n member.Node, hosts, answered bool) *peer {
	p := &peer{n, hosts, answered, false, map[string]*slotset.Set{}, map[string]bool{}, map[string]receivedLoad{}, map[string]receivedPins{}}
	for kind := range c.plans { // order: a set
		p.pendingPlans[kind] = true
	}
	c.peers, c.byNode[n] = append(c.peers, p), p
	return p
}

// peer returns the peer for n, or nil.
func (c *coordinator) peer(n member.Node) *peer { return c.byNode[n] }

func (c *coordinator) awaitsAnswers() bool {
	return slices.ContainsFunc(c.peers, func(p *peer) bool {
		return !p.hasClaims || p.loading || len(p.pendingIssues)+len(p.pendingPlans) > 0
	})
}

// nextTick returns when tick is due; zero for never.
func (c *coordinator) nextTick() time.Time {
	if c.awaitsAnswers() {
		return c.timer.at
	}
	return c.upgradeDeadline
}

// tick resends what is unanswered. If nothing is, it ends a rolling upgrade at its deadline.
func (c *coordinator) tick(now time.Time, m *Machine) {
	switch at := c.nextTick(); {
	case at.IsZero() || now.Before(at):
	case c.awaitsAnswers():
		c.broadcastPending(now, m)
	default:
		c.upgradeDeadline = time.Time{}
		c.replan(now, m, m.targetOf)
	}
}

// replan starts a new plan for each kind whose target has changed.
func (c *coordinator) replan(now time.Time, m *Machine, targetOf func(group []string) []Span) {
	for _, group := range m.kindGroups() {
		for i, target := range m.targetsAroundPins(now, group, targetOf(group)) {
			if !slices.Equal(target, c.plans[group[i]].Target) {
				c.startPlan(m, group[i], target)
			}
		}
	}
	c.timer.reset()
	c.broadcastPending(now, m)
}

// receive handles a message from a member of this view.
func (c *coordinator) receive(now time.Time, m *Machine, from member.Node, b Body) error {
	p := c.peer(from)
	if _, fetches := b.(FetchPlans); fetches && p == nil {
		p = c.addPeer(from, false, true)
	}
	if p == nil {
		return ErrStale
	}
	switch b := b.(type) {
	case Claims:
		c.handleClaims(now, m, p, b)
	case IssueAck:
		delete(p.pendingIssues, b.Kind)
	case PlanAck:
		c.handlePlanAck(now, m, p, b)
	case Pins:
		c.handlePins(now, m, p, b)
	case FetchPlans: // later plans of this view are sent without a request
		c.sendPending(m, p)
	}
	return nil
}

// handleClaims takes a host's first answer to the inventory. Later ones can only report that it has loaded.
func (c *coordinator) handleClaims(now time.Time, m *Machine, p *peer, b Claims) {
	switch {
	case !p.hasClaims:
		p.hasClaims, p.loading = true, b.Loading
		c.addClaims(m, b)
		c.finishInventory(now, m)
	case p.loading && !b.Loading:
		p.loading = false
		if len(c.plans) > 0 {
			c.replan(now, m, m.targetOf)
		}
	}
}

// startInventory asks all hosts for their claims. Other members never held a token.
func (m *Machine) startInventory(now time.Time) {
	c := &coordinator{
		byNode: map[member.Node]*peer{}, claimed: map[string]*slotset.Set{}, plans: map[string]Plan{}, loadCheckedAt: now,
	}
	if m.view.hasMixedVersions() {
		c.upgradeDeadline = now.Add(upgradeTimeout)
	}
	m.coordinator = c
	for _, o := range m.view.Members {
		if len(o.Kinds) > 0 {
			c.addPeer(o.Node, true, o.Node == m.cfg.Self)
		}
	}
	c.peer(m.cfg.Self).loading = m.loading
	m.reportPins(now, m.kinds...)
	c.addClaims(m, m.ownClaims())
	c.broadcastPending(now, m)
	c.finishInventory(now, m)
}

// broadcastPending calls sendPending for each peer and sets the retry timer.
func (c *coordinator) broadcastPending(now time.Time, m *Machine) {
	for _, p := range c.peers {
		c.sendPending(m, p)
	}
	c.timer.backOff(now, m.cfg.Retry)
}

// sendPending sends a peer the inventory request, tokens and plans that it has not answered.
func (c *coordinator) sendPending(m *Machine, p *peer) {
	if p.Node == m.cfg.Self {
		return
	}
	if !p.hasClaims || p.loading {
		m.send(p.Node, Inventory{})
	}
	for _, t := range m.tables {
		if s := p.pendingIssues[t.name]; s != nil {
			m.send(p.Node, Issue{Kind: t.name, Slots: s})
		}
		if p.pendingPlans[t.name] {
			m.send(p.Node, c.plans[t.name])
		}
	}
}

func (c *coordinator) addClaims(m *Machine, list Claims) {
	for _, claim := range list.Kinds {
		if c.claimed[claim.Kind] == nil {
			c.claimed[claim.Kind] = new(slotset.Set)
		}
		c.claimed[claim.Kind].Union(claim.Slots)
		if t := m.table(claim.Kind); t != nil {
			m.mergeRoutes(t, claim.Current)
		}
	}
}

// finishInventory issues the unclaimed tokens and starts the plans, once all hosts have sent their claims.
func (c *coordinator) finishInventory(now time.Time, m *Machine) {
	if slices.ContainsFunc(c.peers, func(p *peer) bool { return !p.hasClaims }) {
		return
	}
	for _, group := range m.kindGroups() {
		for i, target := range m.targetsAroundPins(now, group, m.targetOf(group)) {
			kind, free := group[i], slotset.All()
			if claimed := c.claimed[kind]; claimed != nil {
				free.Subtract(claimed)
			}
			c.issueTokens(m, kind, free, target)
			c.startPlan(m, kind, target)
		}
	}
	c.timer.reset()
	c.broadcastPending(now, m)
}

// issueTokens assigns the unclaimed slots of a kind to their planned owners.
func (c *coordinator) issueTokens(m *Machine, kind string, free *slotset.Set, target []Span) {
	for _, r := range target {
		s := new(slotset.Set)
		s.AddRange(r.First, r.Last)
		s.Intersect(free)
		if s.Empty() {
			continue
		}
		p := c.peer(r.Node)
		if p.pendingIssues[kind] == nil {
			p.pendingIssues[kind] = new(slotset.Set)
		}
		p.pendingIssues[kind].Union(s)
	}
	for _, p := range c.peers {
		s := p.pendingIssues[kind]
		if s == nil {
			continue
		}
		if p.Node == m.cfg.Self {
			delete(p.pendingIssues, kind)
			m.acquireIssued(kind, s)
			continue
		}
		for first, last := range s.Ranges() {
			m.mergeRoutes(m.table(kind), []Span{{first, last, p.Node, issueEpoch(m.view.Number)}})
		}
	}
}

// startPlan makes the next plan of a kind and begins to follow it.
func (c *coordinator) startPlan(m *Machine, kind string, target []Span) {
	t := m.table(kind)
	c.planNumber++
	c.plans[kind] = Plan{Kind: kind, Number: c.planNumber, Current: t.spans(slotset.All()), Target: target}
	for _, o := range c.peers {
		o.pendingPlans[kind] = true
	}
	m.adoptPlan(t, c.plans[kind])
}

// acquireIssued makes this node the holder of slots issued in the active view.
func (m *Machine) acquireIssued(kind string, s *slotset.Set) {
	k := m.kind(kind)
	if k == nil {
		return // the member record lists the kind, but this node is not configured for it
	}
	free := s.Clone()
	free.Subtract(k.custody(m.outgoing))
	if got := m.acquire(k, free, issueEpoch(m.view.Number)); !got.Empty() {
		m.emit(Run{Kind: kind, Slots: got})
	}
}

// ownClaims returns this node's claims for the active view.
func (m *Machine) ownClaims() Claims {
	list := Claims{Loading: m.loading}
	for _, k := range m.kinds {
		if !k.claimed.Empty() {
			list.Kinds = append(list.Kinds, Claim{k.name, k.claimed.Clone(), k.table.spans(&k.claimed)})
		}
	}
	return list
}

// handleIssue accepts tokens from the coordinator of the active view only. Tokens issued in an
// older view may have been handed on since.
func (m *Machine) handleIssue(from member.Node, b Issue) error {
	if m.drained {
		return ErrStale
	}
	if m.kind(b.Kind) == nil || b.Slots == nil {
		return ErrKind
	}
	m.acquireIssued(b.Kind, b.Slots)
	m.releaseNext(m.kind(b.Kind)) // a later plan may have overtaken the issue
	m.send(from, IssueAck{Kind: b.Kind})
	return nil
}

// handlePlanAck records that a member has completed a plan. When all hosts have, and the table
// differs from the one in that plan, a further plan without moves distributes it. A slot that
// stopped and stays has a new epoch, though it did not move.
func (c *coordinator) handlePlanAck(now time.Time, m *Machine, p *peer, b PlanAck) {
	last, ok := c.plans[b.Kind]
	if !ok || b.Number != last.Number || b.Left > 0 {
		return
	}
	delete(p.pendingPlans, b.Kind)
	t := m.table(b.Kind)
	m.mergeRoutes(t, b.Current)
	waits := func(p *peer) bool { return p.isHost && p.pendingPlans[b.Kind] }
	if p.isHost && !slices.ContainsFunc(c.peers, waits) && !slices.Equal(t.spans(slotset.All()), last.Current) {
		c.startPlan(m, b.Kind, last.Target)
		for _, p := range c.peers {
			if p.Node != m.cfg.Self {
				m.send(p.Node, c.plans[b.Kind])
			}
		}
		c.timer.retrySoon(now, m.cfg.Retry)
	}
}
