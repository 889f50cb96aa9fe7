package gossiper

import (
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/engine/gossip"
	"github.com/pando-go/pando/clusterd/engine/internal/detector"
	"github.com/pando-go/pando/clusterd/engine/internal/viewchain"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/message"
)

// Config describes a gossiper. All fields are required.
type Config struct {
	Interval time.Duration // between two rounds
	Strategy gossip.Config
	Rand     *rand.Rand
	Clock    *detector.Clock
	Table    *gossip.Table
	Views    *viewchain.Chain // their numbers go with each digest and delta
	Peers    Peers
	Send     func(to member.Node, b message.Body)
}

// Peers are the others that know the cluster. Their owner keeps them.
type Peers interface {
	// Present returns how many they are.
	Present() int
	// Anybody draws one of them; there is one.
	Anybody() member.Node
	// Everybody returns them and this node, sorted by address.
	Everybody() []member.Node
	// Progress returns how far n was told; nil for who is none of the others.
	Progress(n member.Node) *Progress
}

// Progress is how far one peer was told of the changes of the table. The zero value is
// that of one who knows nothing.
type Progress struct {
	told   uint64 // the last change that was sent to it
	before uint64 // told, before the last message
}

// UpToDate returns the progress of a peer that needs to hear of later changes only.
func UpToDate(t *gossip.Table) Progress { return Progress{t.Seq(), t.Seq()} }

// Gossiper is the gossip of one node. Create it with [New].
type Gossiper struct {
	cfg      Config
	table    *gossip.Table
	strategy gossip.Strategy // nil until Start

	next    time.Time   // round
	mixing  time.Time   // until then digests go to anybody: facts were seen to differ
	rested  uint64      // the digest of the facts when the last round had no news; 0 = it had some
	compare member.Node // a peer that was seen to know other facts or a newer view; zero = nobody
}

// New returns a gossiper that takes nothing but [Gossiper.Announce] and
// [Gossiper.PeersChanged] until it is started, and does nothing for these.
func New(cfg Config) *Gossiper { return &Gossiper{cfg: cfg, table: cfg.Table} }

// Start begins the rounds: the node is a member.
func (g *Gossiper) Start() {
	g.next = g.now().Add(time.Duration(g.cfg.Rand.Int64N(int64(g.cfg.Interval)))) // so that nodes do not act in step
	g.strategy = gossip.New(g.cfg.Strategy)
	g.PeersChanged()
}

// PeersChanged tells that somebody came or went.
func (g *Gossiper) PeersChanged() {
	if g.strategy != nil {
		g.strategy.Aim(g.cfg.Peers.Everybody)
	}
}

// Announce brings facts of which this node is the first to know to everybody.
func (g *Gossiper) Announce(f gossip.Facts) {
	if g.strategy != nil {
		g.strategy.Changed(g.now(), g.table.Digest(), f)
	}
}

// Lost tells that n is probably gone: news go round it.
func (g *Gossiper) Lost(n member.Node) { g.strategy.Lost(g.now(), n) }

// SendFailed tells that the last message to a peer did not arrive.
func (g *Gossiper) SendFailed(n member.Node, p *Progress) {
	p.told = p.before
	g.Lost(n)
}

// Tick does a round if one is due, and what the strategy has to do between two.
func (g *Gossiper) Tick() {
	if !g.now().Before(g.next) {
		g.round()
	}
	if due := g.strategy.Due(); !due.IsZero() && !g.now().Before(due) {
		g.post(g.strategy.CatchUp(g.now(), g.cfg.Rand))
	}
}

// Due returns when [Gossiper.Tick] is due for a round and for the strategy; zero = not by
// itself. A round that will have nothing to tell waits for the next heartbeats, so that a
// node at rest wakes for these alone.
func (g *Gossiper) Due() (round, strategy time.Time) {
	switch now := g.now(); {
	case g.rested == g.table.Digest() && g.compare.IsZero() && !now.Before(g.mixing):
	case g.next.Before(now):
		round = now
	default:
		round = g.next
	}
	return round, g.strategy.Due()
}

// far is one in how many rounds has a digest to anybody while nothing is seen to differ.
const far = 64

// round sends the news to some peers, and a digest to whom this node was seen to differ
// from, which finds whatever the news did not reach.
func (g *Gossiper) round() {
	now := g.now()
	g.next = now.Add(g.cfg.Interval)
	if g.rested = g.table.Digest(); g.cfg.Peers.Present() == 0 {
		return
	}
	g.Announce(gossip.Facts{})
	if news := g.strategy.Next(now, g.cfg.Rand); len(news) > 0 {
		g.rested = 0
		g.post(news)
	}
	if now.Before(g.mixing) || g.cfg.Rand.IntN(far) == 0 {
		g.SendDigest(g.cfg.Peers.Anybody())
	}
	if !g.compare.IsZero() {
		g.SendDigest(g.compare)
		g.compare = member.Node{}
	}
}

// OnDelta takes note of facts that came, after they were merged.
func (g *Gossiper) OnDelta(from member.Node, d *message.Delta) {
	g.Agrees(from, d.Facts)
	g.Announce(gossip.Facts{})
	g.post(g.strategy.Heard(g.now(), from, &d.Note, gossip.Facts{Records: d.Records, Rows: d.Rows}))
}

// OnAside reads what gossip says without facts.
func (g *Gossiper) OnAside(from member.Node, a *message.Aside) {
	g.post(g.strategy.Heard(g.now(), from, &a.Note, gossip.Facts{}))
}

// post sends what the strategy wants sent.
func (g *Gossiper) post(letters []gossip.Letter) {
	for i := range letters {
		l := &letters[i]
		switch {
		case l.Latest:
			g.tell(l.To, l.Note)
		case len(l.News.Records)+len(l.News.Rows) > 0:
			g.send(l.To, []gossip.Facts{l.News}, l.Note)
		default:
			g.cfg.Send(l.To, &message.Aside{Note: l.Note})
		}
	}
}

// tell sends a peer what has changed since it was last told.
func (g *Gossiper) tell(n member.Node, note gossip.Note) {
	p := g.cfg.Peers.Progress(n)
	if p == nil {
		return
	}
	parts := g.table.Since(p.told)
	if len(parts) == 0 {
		g.cfg.Send(n, &message.Aside{Note: note})
		return
	}
	p.before, p.told = p.told, g.table.Seq()
	g.send(n, parts, note)
}

// SendAll sends a joiner everything that is known.
func (g *Gossiper) SendAll(to member.Node) {
	g.SendFacts(to, g.table.All()...)
	if p := g.cfg.Peers.Progress(to); p != nil {
		p.told = g.table.Seq()
	}
}

// SendFacts sends facts at once, a message for each part.
func (g *Gossiper) SendFacts(to member.Node, parts ...gossip.Facts) { g.send(to, parts, gossip.Note{}) }

// maxAhead is how many bytes of facts go to one peer at once, which must fit into the
// transport's queue; what is left over is found by a later round.
const maxAhead = 512 << 10

// send sends facts, the note with the last of them: whoever reads it has all that goes with it.
func (g *Gossiper) send(to member.Node, parts []gossip.Facts, note gossip.Note) {
	parts = parts[:min(len(parts), max(1, maxAhead/g.cfg.Strategy.MaxBytes))]
	for i, f := range parts {
		d := g.Delta(f)
		if i == len(parts)-1 {
			d.Note = note
		}
		g.cfg.Send(to, d)
	}
}

// Delta returns the message that tells facts, and sums up what else this node knows.
func (g *Gossiper) Delta(f gossip.Facts) *message.Delta {
	v := g.cfg.Views
	return &message.Delta{Facts: g.table.Digest(), View: v.Decided.Number, Active: v.ActiveNumber(), Records: f.Records, Rows: f.Rows}
}

func (g *Gossiper) now() time.Time { return g.cfg.Clock.Now() }
