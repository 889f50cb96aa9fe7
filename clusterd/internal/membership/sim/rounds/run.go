package rounds

import (
	gossipkind "github.com/pando-go/pando/clusterd/engine/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/seedjoin/member"
)

// Run spreads one piece of news. The same seed and number give the same run.
func Run(s Setup, seed, number uint64) Result {
	w := newWorld(s, seed, number)
	if kind, ok := s.Way.strategy(); ok {
		newCluster(w, kind).run()
	} else if s.Way == Memberlist {
		memberlist(w)
	} else {
		hopByHop(w)
	}
	return w.result()
}

// cluster runs one gossip.Strategy for each node.
type cluster struct {
	*world
	strategies []gossip.Strategy // nil until the node is informed
	kind       gossipkind.Kind
	all        []member.Node
	inflight   []envelope // answers that arrive in the next round
}

type envelope struct {
	from int
	gossip.Letter
}

func newCluster(w *world, kind gossipkind.Kind) *cluster {
	t := &cluster{world: w, strategies: make([]gossip.Strategy, w.Nodes), kind: kind, all: allNodes(w.Nodes)}
	t.startStrategy(0, news)
	return t
}

// startStrategy gives a node that has just heard the news its strategy. Before that
// it would have had nothing to do.
func (t *cluster) startStrategy(i int, fresh gossip.Facts) {
	s := gossip.New(gossip.Config{
		Self:     nodeOf(i),
		Strategy: t.kind,
		Fanout:   t.Fanout,
		Paced:    true,
		Endless:  true,
	})
	s.Aim(func() []member.Node { return t.all })
	s.Changed(clock(t.round), 1, fresh)
	t.strategies[i] = s
}

// maxRounds limits a run that does not end by itself.
const maxRounds = 10_000

// run continues until all nodes are informed or, for a strategy that stops by itself, until it stops.
func (t *cluster) run() {
	omniscient := t.Way == Random || t.Way == Memory || t.Way == Recall || t.Way == SeenSet && t.Dead+t.Fatal > 0
	for t.round < maxRounds {
		t.round++
		letters := t.send()
		t.deliverAll(letters)
		if t.informed == t.live && omniscient {
			return
		}
		if t.informed == t.live && t.Way == SeenSet && t.res.Silence == 0 && t.res.Total == 0 {
			t.res.Total = t.res.Messages // the count when all are informed; swapped below
		}
		if len(letters) == 0 && len(t.inflight) == 0 && t.idle() {
			break
		}
	}
	t.res.Silence = t.round - 1
	if t.Way == SeenSet {
		t.res.Messages, t.res.Total = t.res.Total, t.res.Messages
		return
	}
	t.repair()
	t.res.Total = t.res.Messages
}

// send collects the messages of this round: those of the strategies, and the reports that the last
// round triggered.
func (t *cluster) send() []envelope {
	letters := t.inflight
	t.inflight = nil
	for i, s := range t.strategies {
		if s == nil || !t.alive[i] {
			continue
		}
		for _, l := range s.Next(clock(t.round), t.rng) {
			letters = append(letters, envelope{i, l})
		}
	}
	return letters
}

// deliverAll delivers the messages of a round, then their answers. Messages that the answers
// trigger wait for the next round.
func (t *cluster) deliverAll(letters []envelope) {
	var answers []envelope
	for _, m := range letters {
		answers = append(answers, t.deliver(m)...)
	}
	for _, m := range answers {
		t.inflight = append(t.inflight, t.deliver(m)...)
	}
}

func (t *cluster) deliver(m envelope) (answers []envelope) {
	to := indexOf(m.To)
	if !t.transmit(to) {
		return nil
	}
	carries := m.Latest || len(m.News.Rows) > 0
	fresh := carries && t.learn(to)
	if fresh {
		t.startStrategy(to, gossip.Facts{})
	}
	if t.Way != Memory { // Memory remembers only the peers that it has sent to
		for _, l := range t.strategies[to].Heard(clock(t.round), nodeOf(m.from), &m.Note, m.News) {
			answers = append(answers, envelope{to, l})
		}
	}
	if fresh && t.fatal[to] {
		t.crash(to)
	}
	return answers
}

// idle reports whether no strategy waits for anything.
func (t *cluster) idle() bool {
	for i, s := range t.strategies {
		if s != nil && t.alive[i] && !s.Due().IsZero() {
			return false
		}
	}
	return true
}
