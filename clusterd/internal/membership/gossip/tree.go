package gossip

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/clusterd/internal/primitives/pqueue"
	"github.com/pando-go/pando/seedjoin/member"
)

// Tree broadcasts a payload (load) to an audience without duplicates. A node splits the nodes that
// it must reach into k+1 shares. It delegates k shares to k children and repeats that with the
// last. This reaches n nodes in ⌈log_(k+1) n⌉ steps and n-1 messages.
//
// A child sends one report when its whole share is done, which takes another n-1 messages. The
// report lists the nodes that were not reached, and so proves that all others were. Until then the
// parent is responsible for the share. After a timeout it retransmits, and later splits the share
// among the remaining nodes. So a child that dies delays its subtree but does not lose it.
//
// Two more reports limit that delay. Begun confirms a large share on receipt, so its loss is
// noticed after one hop instead of the subtree's timeout. Partial is sent once a node waits only
// for late children, so one dead node does not hold back the results of the others.
//
// K identifies a load and P is its type. The caller must detect a load that arrives twice. The zero
// Tree is not usable.
type Tree[K comparable, P any] struct {
	cfg        TreeConfig
	tasks      map[origin[K]]*task[K, P]
	done       []*task[K, P]              // the finished tasks, oldest first, kept to answer retransmissions
	children   map[uint64]*child[K, P]    // of all tasks, by ticket
	timers     pqueue.Queue[*child[K, P]] // the children by deadline
	rtt        rttEstimator
	queued     []*task[K, P] // Paced: the tasks that have unassigned nodes
	lastTicket uint64
	outbox     []Parcel[K, P]
}

// TreeConfig describes a [Tree].
type TreeConfig struct {
	// Self orders the audience along the ring (package reach) from this node, unless the cluster is
	// small enough for a full mesh. Shares are then arcs. For any origin, a node forwards to the
	// distances n/(k+1), n/(k+1)², … and their multiples up to k. So it uses the same k·log₍k+1₎ n
	// connections for all loads. Zero means a random order, in which each load opens n new ones.
	Self   member.Node
	Fanout int           // k; 0 = DefaultFanout
	Hop    time.Duration // what one message there and its answer may take, if nobody is busy; required
	// Steady fixes the timeout at Hop, even when recent answers took longer. It suits a caller that
	// needs low latency and begins one load at a time.
	Steady bool
	// Paced makes a node send k messages in each call of Next, as the literature
	// counts rounds; else everything goes out at once.
	Paced bool
	// Confirm is how many nodes a share may have without being confirmed on
	// receipt; 0 = DefaultConfirm, negative = each share is.
	Confirm int
	// MaxShare is the approximate limit on the bytes of node names in a share; 0 = none. A node
	// that reaches it sends more and smaller shares.
	MaxShare int
	// Doubt reports whether a node is unreliable as a relay; nil = none is. Such a node gets the
	// load but no share.
	Doubt func(member.Node) bool
	// InTransitUntil is asked when a share times out. A later time postpones that, since the load may
	// still be on the link; nil = never.
	InTransitUntil func(to member.Node, ticket uint64) time.Time
}

// Parcel is a message that a [Tree] wants sent: a load with a share, or a
// report.
type Parcel[K comparable, P any] struct {
	To      member.Node
	Key     K
	Ticket  uint64        // of the share, assigned by its sender; a report returns it
	Load    P             // zero in a report
	Share   []member.Node // whom the receiver is to serve
	Report  Report        // 0 in a load
	Missing []member.Node // in a partial or final report: who of the share was not reached
}

// Report tells how far the sender is with a share.
type Report uint8

// The reports. The zero Report is none.
const (
	Begun   Report = 1 + iota // it has the share, and works on it
	Partial                   // all but Missing are reached, and it works on those
	Final                     // all but Missing are reached, and it has given those up
)

// task is a share that this node took over from a parent, or a whole audience.
type task[K comparable, P any] struct {
	origin      origin[K]
	load        P
	size        int           // of the share
	unassigned  []member.Node // not handed on yet; may share memory with others: never written to
	children    []*child[K, P]
	missing     []member.Node // given up
	partialSent bool          // the parent was sent a Partial report
	queued      bool          // it is in Tree.queued
	expiresAt   time.Time     // finished: when it may be forgotten; else zero
}

// origin tells where a share comes from. One parent may hand a node several
// shares of one load, after it took others back.
type origin[K comparable] struct {
	key    K
	parent member.Node // zero = this node began it
	ticket uint64
}

// The limits on a tree's retries and memory.
const (
	maxTries   = 3    // how often a load is sent to a node that does not answer
	maxReports = 8    // how many reports a child may send before its final one
	maxTasks   = 1024 // beyond it a node reports that it serves nobody
	maxDone    = 256

	nodeSize = 14 // bytes of a node in a message, beside its address
)

// DefaultConfirm is how large a share may be that is not confirmed on receipt.
const DefaultConfirm = 16

// NewTree returns a tree without loads.
func NewTree[K comparable, P any](cfg TreeConfig) *Tree[K, P] {
	cfg.Fanout = fanoutOf(cfg.Fanout)
	cfg.Confirm = cmp.Or(cfg.Confirm, DefaultConfirm)
	if cfg.Doubt == nil {
		cfg.Doubt = func(member.Node) bool { return false }
	}
	return &Tree[K, P]{cfg: cfg, rtt: rttEstimator{minimum: cfg.Hop, fixed: cfg.Steady}, tasks: map[origin[K]]*task[K, P]{}, children: map[uint64]*child[K, P]{}}
}

// Begin broadcasts a load to an audience, in the configured order. This node must have no broadcast
// with that key in flight. audience is not kept.
func (t *Tree[K, P]) Begin(now time.Time, key K, load P, audience []member.Node, r *rand.Rand) {
	k := &task[K, P]{origin: origin[K]{key: key}, load: load, size: len(audience)}
	t.tasks[k.origin] = k
	for _, n := range audience {
		if t.cfg.Doubt(n) {
			t.assignShare(now, k, n, nil)
		} else {
			k.unassigned = append(k.unassigned, n)
		}
	}
	if t.cfg.Self.IsZero() || len(k.unassigned) < reach.All {
		r.Shuffle(len(k.unassigned), func(i, j int) { k.unassigned[i], k.unassigned[j] = k.unassigned[j], k.unassigned[i] })
	} else {
		reach.Sort(t.cfg.Self, k.unassigned)
	}
	t.advance(now, k)
}

// Take takes over a share from a parent. A repeated share is only answered with a report. An empty
// share, as most are, is answered at once and not remembered.
func (t *Tree[K, P]) Take(now time.Time, parent member.Node, key K, ticket uint64, load P, share []member.Node) {
	from := origin[K]{key, parent, ticket}
	if len(share) == 0 {
		t.report(from, Final, nil)
		return
	}
	if k := t.tasks[from]; k != nil {
		if k.expiresAt.IsZero() {
			t.report(from, Begun, nil)
		} else {
			t.report(from, Final, k.missing)
		}
		return
	}
	k := &task[K, P]{origin: from, load: load, size: len(share), unassigned: share}
	if t.Len() >= maxTasks {
		k.unassigned, k.missing = nil, share
	}
	t.tasks[from] = k
	if len(k.unassigned) > t.cfg.Confirm {
		t.report(from, Begun, nil)
	}
	t.advance(now, k)
}

// Hear handles a report and returns the nodes that it newly shows to be reached.
func (t *Tree[K, P]) Hear(now time.Time, from member.Node, key K, ticket uint64, missing []member.Node, report Report) (reached []member.Node) {
	c := t.children[ticket]
	if c == nil {
		t.rtt.observeReclaimed(now, ticket, report)
		return nil
	}
	if c.node != from || c.task.origin.key != key {
		return nil
	}
	if !c.reported {
		t.rtt.observe(now, c.sentShare(), report, c.tries > 1)
		c.reported, reached = true, append(reached, c.node)
	}
	if report != Begun {
		c.unreached, reached = splitMissing(c.unreached, set(missing), reached)
	}
	c.tries = 1
	c.reports++
	switch {
	case report == Final:
		c.task.missing = append(c.task.missing, c.unreached...)
		t.removeChild(c)
	case c.reports > maxReports:
		t.reclaim(now, c)
	default:
		c.late = c.late || report == Partial
		hops := t.hops(len(c.unreached) + 1)
		if c.late { // it tries each of them as often as anybody may be tried
			hops += maxTries
		}
		t.setDeadline(c, now, hops)
	}
	t.advance(now, c.task)
	return reached
}

// splitMissing returns the nodes that are in missing, and appends the others to reached.
func splitMissing(nodes []member.Node, missing map[member.Node]bool, reached []member.Node) (left, all []member.Node) {
	for _, n := range nodes {
		if missing[n] {
			left = append(left, n)
		} else {
			reached = append(reached, n)
		}
	}
	return left, reached
}

// Lost reports that a message to a node was lost, or that the node is suspected. Its shares time
// out at once.
func (t *Tree[K, P]) Lost(now time.Time, n member.Node) {
	for _, c := range t.timers.All() {
		if c.node != n {
			continue
		}
		t.setDeadline(c, now, 0)
		if len(c.share) > 0 {
			c.tries = maxTries + 1 // do not retry an unreachable node
		}
	}
}

// Drop forgets all loads that match, whether they are finished or not.
func (t *Tree[K, P]) Drop(match func(K) bool) {
	for from, k := range t.tasks { // order: each goes by itself
		if !match(from.key) {
			continue
		}
		for _, c := range slices.Clone(k.children) {
			t.removeChild(c)
		}
		delete(t.tasks, from)
	}
	dropped := func(k *task[K, P]) bool { return match(k.origin.key) }
	t.done = slices.DeleteFunc(t.done, dropped)
	t.queued = slices.DeleteFunc(t.queued, dropped)
	t.outbox = slices.DeleteFunc(t.outbox, func(p Parcel[K, P]) bool { return match(p.Key) })
}

// Serving reports whether this node has begun a load that is still on its way.
func (t *Tree[K, P]) Serving(key K) bool { return t.tasks[origin[K]{key: key}] != nil }

// Len returns how many loads are on their way from here.
func (t *Tree[K, P]) Len() int { return len(t.tasks) - len(t.done) }

// Next handles the timeouts and returns what is to be sent.
func (t *Tree[K, P]) Next(now time.Time) []Parcel[K, P] {
	t.pruneDone(now)
	var moved []*task[K, P]
	for t.timers.Len() > 0 && !now.Before(t.timers.First().deadline) {
		c := t.timers.First()
		if t.extendDeadline(now, c) {
			continue
		}
		moved = append(moved, c.task)
		if c.tries < t.maxTriesFor(c) {
			c.late = true
			t.sendShare(now, c, 1)
		} else {
			t.reclaim(now, c)
		}
	}
	for _, k := range moved {
		if k.expiresAt.IsZero() {
			t.advance(now, k)
		}
	}
	moved, t.queued = t.queued, nil
	for _, k := range moved {
		k.queued = false
		t.divide(now, k)
		t.advance(now, k)
	}
	return t.Flush()
}

// Flush returns what is to be sent after an input.
func (t *Tree[K, P]) Flush() []Parcel[K, P] {
	out := t.outbox
	t.outbox = nil
	return out
}

// Due returns when Next has something to do; zero = not before an input.
func (t *Tree[K, P]) Due() time.Time {
	if t.timers.Len() == 0 {
		return time.Time{}
	}
	return t.timers.First().deadline
}

// advance assigns a task's remaining nodes to children. It reports to the parent when the task is
// finished, or waits only for late children.
func (t *Tree[K, P]) advance(now time.Time, k *task[K, P]) {
	for !t.cfg.Paced && len(k.unassigned) > 0 {
		t.divide(now, k)
	}
	switch {
	case len(k.unassigned) > 0:
		if !k.queued {
			k.queued = true
			t.queued = append(t.queued, k)
		}
	case len(k.children) == 0:
		t.finish(now, k)
	case !k.partialSent && !slices.ContainsFunc(k.children, func(c *child[K, P]) bool { return !c.late }):
		k.partialSent = true
		missing := slices.Clone(k.missing)
		for _, c := range k.children {
			if !c.reported {
				missing = append(missing, c.node)
			}
			missing = append(missing, c.unreached...)
		}
		t.report(k.origin, Partial, missing)
	}
}

// divide makes one step: k+1 shares of nearly equal size, one of them kept.
func (t *Tree[K, P]) divide(now time.Time, k *task[K, P]) {
	fanout := t.cfg.Fanout
	group := len(k.unassigned) + 1
	keep := max(1, group/(fanout+1)) - 1
	others := k.unassigned[keep:]
	k.unassigned = k.unassigned[:keep:keep]
	for i := range fanout {
		part := others[len(others)*i/fanout : len(others)*(i+1)/fanout]
		for len(part) > 0 {
			size := t.countFitting(part)
			head, share := t.chooseRelay(part[:size:size])
			t.assignShare(now, k, head, share)
			part = part[size:]
		}
	}
}

// countFitting returns how many nodes of a part fit into one share and its head.
func (t *Tree[K, P]) countFitting(part []member.Node) int {
	if t.cfg.MaxShare == 0 {
		return len(part)
	}
	bytes := 0
	for i, n := range part[1:] {
		bytes += len(n.Address) + nodeSize
		if bytes > t.cfg.MaxShare {
			return i + 1
		}
	}
	return len(part)
}

// chooseRelay splits a part into its first reliable node and the share that this node is to serve.
func (t *Tree[K, P]) chooseRelay(part []member.Node) (head member.Node, share []member.Node) {
	i := max(0, slices.IndexFunc(part, func(n member.Node) bool { return !t.cfg.Doubt(n) }))
	if i == 0 {
		return part[0], part[1:len(part):len(part)]
	}
	return part[i], slices.Concat(part[:i], part[i+1:])
}

func (t *Tree[K, P]) assignShare(now time.Time, k *task[K, P], n member.Node, share []member.Node) {
	c := t.addChild(&child[K, P]{task: k, node: n, share: share, unreached: share})
	hops := t.hops(len(share) + 1)
	if len(share) > t.cfg.Confirm {
		hops = 1
	}
	t.sendShare(now, c, hops)
}

func (t *Tree[K, P]) sendShare(now time.Time, c *child[K, P], hops int) {
	c.tries++
	if c.firstSentAt.IsZero() {
		c.firstSentAt = now
	}
	t.setDeadline(c, now, hops)
	t.outbox = append(t.outbox, Parcel[K, P]{To: c.node, Key: c.task.origin.key, Ticket: c.ticket, Load: c.task.load, Share: c.share})
}

// hops is how many a group of nodes may take: the way down, a step each, and the
// reports on the way up.
func (t *Tree[K, P]) hops(group int) int { return 2*steps(t.cfg.Fanout, group) + 1 }

// extendDeadline moves a child's deadline if the round-trip estimate has grown enough since it was
// set, or its load is in transit, and reports whether it did.
func (t *Tree[K, P]) extendDeadline(now time.Time, c *child[K, P]) bool {
	if late := c.waitingSince.Add(time.Duration(c.hops) * t.rtt.timeout()); now.Before(late) {
		t.setDeadline(c, c.waitingSince, c.hops)
		return true
	}
	if t.cfg.InTransitUntil != nil && c.hops > 0 { // not after Lost
		if until := t.cfg.InTransitUntil(c.node, c.ticket); until.After(now) {
			c.deadline = until
			t.timers.Set(c)
			return true
		}
	}
	return false
}

// reclaim takes back what a child has not served. If it never answered, it
// gets one more chance to be told at all, without a share.
func (t *Tree[K, P]) reclaim(now time.Time, c *child[K, P]) {
	t.removeChild(c)
	if !c.reported {
		t.rtt.addReclaimed(c.sentShare())
	}
	switch {
	case c.reported:
	case len(c.share) > 0 && c.tries < maxTries:
		t.sendShare(now, t.addChild(&child[K, P]{task: c.task, node: c.node, tries: c.tries, late: true}), 1)
	default:
		c.task.missing = append(c.task.missing, c.node)
	}
	c.task.unassigned = slices.Concat(c.task.unassigned, c.unreached)
}

// finish reports to the parent, and remembers that for as long as it may ask
// again.
func (t *Tree[K, P]) finish(now time.Time, k *task[K, P]) {
	if k.origin.parent.IsZero() {
		delete(t.tasks, k.origin)
		return
	}
	t.report(k.origin, Final, k.missing)
	var none P
	k.load, k.unassigned, k.children, k.expiresAt = none, nil, nil, now.Add(time.Duration((maxTries+1)*t.hops(k.size+1))*t.rtt.timeout())
	t.done = append(t.done, k)
	t.pruneDone(now)
}

// pruneDone drops the finished tasks that have expired, and the oldest beyond maxDone.
func (t *Tree[K, P]) pruneDone(now time.Time) {
	for len(t.done) > maxDone || len(t.done) > 0 && !now.Before(t.done[0].expiresAt) {
		delete(t.tasks, t.done[0].origin)
		t.done[0] = nil
		t.done = t.done[1:]
	}
}

// report tells the parent of a share how far this node is with it.
func (t *Tree[K, P]) report(of origin[K], report Report, missing []member.Node) {
	if !of.parent.IsZero() {
		t.outbox = append(t.outbox, Parcel[K, P]{To: of.parent, Key: of.key, Ticket: of.ticket, Report: report, Missing: missing})
	}
}
