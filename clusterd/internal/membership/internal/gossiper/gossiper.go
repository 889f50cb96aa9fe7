package gossiper

import (
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/detector"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/viewchain"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/seedjoin/member"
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
	// NumPresent returns how many they are.
	NumPresent() int
	// RandomPeer picks one of them. There must be at least one.
	RandomPeer() member.Node
	// PresentNodes returns them and this node, sorted by address.
	PresentNodes() []member.Node
	// Progress returns which changes n was sent; nil for an unknown node.
	Progress(n member.Node) *Progress
}

// Progress records which changes of the table a peer was sent. The zero value means none.
type Progress struct {
	sentSeq     uint64 // the last change that was sent to it
	prevSentSeq uint64 // sentSeq before the last message
}

// UpToDate returns the progress of a peer that needs to hear of later changes only.
func UpToDate(t *gossip.Table) Progress { return Progress{t.Seq(), t.Seq()} }

// Gossiper is the gossip of one node. Create it with [New].
type Gossiper struct {
	cfg      Config
	table    *gossip.Table
	strategy gossip.Strategy // nil until Start

	nextRoundAt        time.Time
	randomDigestsUntil time.Time   // see startRandomDigests
	idleDigest         uint64      // the digest of the facts when the last round had no news; 0 = it had some
	compareWith        member.Node // a peer that was seen to know other facts or a newer view; zero = nobody
}

// New returns a gossiper. Before Start only [Gossiper.Announce] and [Gossiper.PeersChanged] may be
// called, and they do nothing.
func New(cfg Config) *Gossiper { return &Gossiper{cfg: cfg, table: cfg.Table} }

// Start begins the rounds: the node is a member.
func (g *Gossiper) Start() {
	g.nextRoundAt = g.now().Add(time.Duration(g.cfg.Rand.Int64N(int64(g.cfg.Interval)))) // so that nodes do not act in step
	g.strategy = gossip.New(g.cfg.Strategy)
	g.PeersChanged()
}

// PeersChanged tells that somebody came or went.
func (g *Gossiper) PeersChanged() {
	if g.strategy != nil {
		g.strategy.Aim(g.cfg.Peers.PresentNodes)
	}
}

// Announce gossips facts that originate at this node.
func (g *Gossiper) Announce(f gossip.Facts) {
	if g.strategy != nil {
		g.strategy.Changed(g.now(), g.table.Digest(), f)
	}
}

// ReportUnreachable tells that n is probably gone: news go round it.
func (g *Gossiper) ReportUnreachable(n member.Node) { g.strategy.Lost(g.now(), n) }

// SendFailed tells that the last message to a peer did not arrive.
func (g *Gossiper) SendFailed(n member.Node, p *Progress) {
	p.sentSeq = p.prevSentSeq
	g.ReportUnreachable(n)
}

// Tick does a round if one is due, and what the strategy has to do between two.
func (g *Gossiper) Tick() {
	if !g.now().Before(g.nextRoundAt) {
		g.round()
	}
	if due := g.strategy.Due(); !due.IsZero() && !g.now().Before(due) {
		g.sendLetters(g.strategy.CatchUp(g.now(), g.cfg.Rand))
	}
}

// Due returns when [Gossiper.Tick] is due for a round and for the strategy; zero = not by
// itself. A round that will have nothing to tell waits for the next heartbeats, so that a
// node at rest wakes for these alone.
func (g *Gossiper) Due() (round, strategy time.Time) {
	switch now := g.now(); {
	case g.idleDigest == g.table.Digest() && g.compareWith.IsZero() && !now.Before(g.randomDigestsUntil):
	case g.nextRoundAt.Before(now):
		round = now
	default:
		round = g.nextRoundAt
	}
	return round, g.strategy.Due()
}

// randomDigestEvery is the mean number of rounds between digests to a random peer while no facts
// are seen to differ.
const randomDigestEvery = 64

// round sends the news to some peers, and a digest to a peer whose facts were seen to differ. The
// digest finds whatever the news did not reach.
func (g *Gossiper) round() {
	now := g.now()
	g.nextRoundAt = now.Add(g.cfg.Interval)
	g.idleDigest = g.table.Digest()
	if g.cfg.Peers.NumPresent() == 0 {
		return
	}
	g.Announce(gossip.Facts{})
	if news := g.strategy.Next(now, g.cfg.Rand); len(news) > 0 {
		g.idleDigest = 0
		g.sendLetters(news)
	}
	if now.Before(g.randomDigestsUntil) || g.cfg.Rand.IntN(randomDigestEvery) == 0 {
		g.SendDigest(g.cfg.Peers.RandomPeer())
	}
	if !g.compareWith.IsZero() {
		g.SendDigest(g.compareWith)
		g.compareWith = member.Node{}
	}
}

// OnDelta takes note of facts that came, after they were merged.
func (g *Gossiper) OnDelta(from member.Node, d *message.Delta) {
	g.Agrees(from, d.Facts)
	g.Announce(gossip.Facts{})
	g.sendLetters(g.strategy.Heard(g.now(), from, &d.Note, gossip.Facts{Records: d.Records, Rows: d.Rows}))
}

// OnAside handles a gossip message that carries no facts.
func (g *Gossiper) OnAside(from member.Node, a *message.Aside) {
	g.sendLetters(g.strategy.Heard(g.now(), from, &a.Note, gossip.Facts{}))
}

// sendLetters sends what the strategy wants sent.
func (g *Gossiper) sendLetters(letters []gossip.Letter) {
	for i := range letters {
		l := &letters[i]
		switch {
		case l.Latest:
			g.sendChanges(l.To, l.Note)
		case len(l.News.Records)+len(l.News.Rows) > 0:
			g.send(l.To, []gossip.Facts{l.News}, l.Note)
		default:
			g.cfg.Send(l.To, &message.Aside{Note: l.Note})
		}
	}
}

// sendChanges sends a peer what has changed since it was last told.
func (g *Gossiper) sendChanges(n member.Node, note gossip.Note) {
	p := g.cfg.Peers.Progress(n)
	if p == nil {
		return
	}
	parts := g.table.Since(p.sentSeq)
	if len(parts) == 0 {
		g.cfg.Send(n, &message.Aside{Note: note})
		return
	}
	p.prevSentSeq, p.sentSeq = p.sentSeq, g.table.Seq()
	g.send(n, parts, note)
}

// SendAll sends a joiner everything that is known.
func (g *Gossiper) SendAll(to member.Node) {
	g.SendFacts(to, g.table.All()...)
	if p := g.cfg.Peers.Progress(to); p != nil {
		p.sentSeq = g.table.Seq()
	}
}

// SendFacts sends facts at once, a message for each part.
func (g *Gossiper) SendFacts(to member.Node, parts ...gossip.Facts) { g.send(to, parts, gossip.Note{}) }

// maxBurstBytes is how many bytes of facts go to one peer at once, which must fit into the
// transport's queue; what is left over is found by a later round.
const maxBurstBytes = 512 << 10

// send sends facts, the note with the last of them: whoever reads it has all that goes with it.
func (g *Gossiper) send(to member.Node, parts []gossip.Facts, note gossip.Note) {
	parts = parts[:min(len(parts), max(1, maxBurstBytes/g.cfg.Strategy.MaxBytes))]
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
