package gossip

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// Random is push gossip as in Demers et al. 1987: each round a node sends to k random peers,
// informed or not. It stops after 2k·(log2(n)+1) messages about one digest.
type Random struct{ peerSampler }

// Memory sends each round to k random uninformed peers. A peer is informed if it was sent the
// current digest or showed the same one.
//
// Without a limit that would take n(n-1) messages in all. So a node stops after 2k·(log2(n)+1)
// peers, which covers all in a cluster of up to some 30. Anti-entropy reaches the few that were
// missed.
type Memory struct{ peerSampler }

// peerSampler is what the strategies that draw their peers at random have in common: the nodes,
// which of them are informed, and the schedule of extra rounds.
type peerSampler struct {
	cfg           Config
	skipInformed  bool          // nobody is told twice
	nodes         []member.Node // all, this one too
	digest        uint64
	informed      bitset // indices into nodes; includes this node
	informedCount int
	sent          int // since the digest changed
	rounds        int // since the digest changed
	extraRoundAt  time.Time
}

// Aim implements [Strategy]: it takes over what is known of the nodes that stay.
func (a *peerSampler) Aim(all func() []member.Node) {
	nodes := all()
	informed := newBitset(len(nodes))
	for i, n := range nodes {
		if j, ok := a.find(n); n == a.cfg.Self || ok && a.informed.has(j) {
			informed.add(i)
		}
	}
	a.nodes, a.informed, a.informedCount = nodes, informed, informed.count()
}

// Changed implements [Strategy].
func (a *peerSampler) Changed(now time.Time, digest uint64, _ Facts) {
	if a.setDigest(digest) {
		a.scheduleExtraRound(now)
	}
}

// Heard implements [Strategy].
func (a *peerSampler) Heard(_ time.Time, from member.Node, note *Note, _ Facts) []Letter {
	if a.skipInformed && note.Digest == a.digest {
		a.markInformed(from)
	}
	return nil
}

// Lost implements [Strategy].
func (a *peerSampler) Lost(_ time.Time, peer member.Node) {
	if i, ok := a.find(peer); a.skipInformed && ok && a.informed.has(i) {
		a.informed.remove(i)
		a.informedCount--
	}
}

// Next implements [Strategy].
func (a *peerSampler) Next(now time.Time, r *rand.Rand) []Letter {
	if a.digest == 0 {
		return nil
	}
	drawn := a.sample(min(a.cfg.Fanout, a.sendBudget()), r)
	if a.skipInformed {
		for _, i := range drawn {
			a.informed.add(i)
		}
		a.informedCount += len(drawn)
	}
	a.finishRound(now, len(drawn), a.rounds+1 < steps(a.cfg.Fanout, len(a.nodes)))
	return a.letters(drawn, func() Note { return Note{Digest: a.digest} })
}

// CatchUp implements [Strategy]: an extra round.
func (a *peerSampler) CatchUp(now time.Time, r *rand.Rand) []Letter { return a.Next(now, r) }

// Due implements [Strategy].
func (a *peerSampler) Due() time.Time { return a.extraRoundAt }

func (a *peerSampler) find(n member.Node) (int, bool) {
	return slices.BinarySearchFunc(a.nodes, n, member.Node.Compare)
}

// setDigest reports whether the digest is new, and if so forgets which peers are informed.
func (a *peerSampler) setDigest(digest uint64) bool {
	if digest == a.digest {
		return false
	}
	a.digest, a.sent, a.rounds, a.informedCount = digest, 0, 0, 0
	clear(a.informed)
	a.markInformed(a.cfg.Self)
	return true
}

func (a *peerSampler) markInformed(n member.Node) {
	if i, ok := a.find(n); ok && !a.informed.has(i) {
		a.informed.add(i)
		a.informedCount++
	}
}

// sendBudget is how many more messages the stop rule allows.
func (a *peerSampler) sendBudget() int {
	if a.cfg.Endless {
		return len(a.nodes)
	}
	return maxSendsPerDigest(a.cfg.Fanout, len(a.nodes)-1) - a.sent
}

// sample picks up to n distinct uninformed nodes, uniformly at random. It does not mark them.
func (a *peerSampler) sample(n int, r *rand.Rand) []int {
	free := len(a.nodes) - a.informedCount
	n = min(n, free)
	if n <= 0 {
		return nil
	}
	drawn := make([]int, 0, n)
	if free < len(a.nodes)/2 || n*2 > free { // rejection sampling would take too long
		list := make([]int, 0, free)
		for i := range a.nodes {
			if !a.informed.has(i) {
				list = append(list, i)
			}
		}
		for i := range n {
			j := i + r.IntN(len(list)-i)
			list[i], list[j] = list[j], list[i]
		}
		return append(drawn, list[:n]...)
	}
	for len(drawn) < n {
		if i := r.IntN(len(a.nodes)); !a.informed.has(i) && !slices.Contains(drawn, i) {
			drawn = append(drawn, i)
		}
	}
	return drawn
}

// finishRound counts a round. It schedules an extra one while few nodes have seen the change, which
// means fewer than half.
func (a *peerSampler) finishRound(now time.Time, sent int, few bool) {
	a.sent += sent
	a.rounds++
	a.extraRoundAt = time.Time{}
	if a.cfg.Extra > 0 && few && sent > 0 {
		a.extraRoundAt = now.Add(a.cfg.Extra)
	}
}

// scheduleExtraRound makes the first round after a change come early.
func (a *peerSampler) scheduleExtraRound(now time.Time) {
	if a.cfg.Extra > 0 && a.extraRoundAt.IsZero() && len(a.nodes) > 1 {
		a.extraRoundAt = now.Add(a.cfg.Extra)
	}
}

// letters addresses the latest news to peers.
func (a *peerSampler) letters(drawn []int, note func() Note) []Letter {
	var letters []Letter
	for _, i := range drawn {
		letters = append(letters, Letter{To: a.nodes[i], Latest: true, Note: note()})
	}
	return letters
}
