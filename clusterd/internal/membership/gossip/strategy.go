package gossip

import (
	"math/bits"
	"math/rand/v2"
	"time"

	gossipkind "github.com/pando-go/pando/clusterd/engine/gossip"
	"github.com/pando-go/pando/seedjoin/member"
)

// Strategy chooses the peers that a node gossips to. The engine and the simulated rounds of the
// reference table drive it by the same calls. It is owned by one engine. Anti-entropy reaches the
// nodes that it misses.
type Strategy interface {
	// Aim sets the members after a membership change. all returns them sorted, including this node,
	// and may be called until the next Aim. The strategy keeps the result, so it must not be
	// modified.
	Aim(all func() []member.Node)
	// Changed reports a new digest of the local facts. news holds the changes that originate at
	// this node; it is empty if a peer brought the change.
	Changed(now time.Time, digest uint64, news Facts)
	// Heard handles the note on a peer's message, and returns the messages to send at once. Call it
	// after merging the message's facts and calling Changed.
	Heard(now time.Time, from member.Node, note *Note, news Facts) []Letter
	// Next returns what is to be sent in a round.
	Next(now time.Time, r *rand.Rand) []Letter
	// CatchUp returns what is to be sent between two rounds, when Due says so.
	CatchUp(now time.Time, r *rand.Rand) []Letter
	// Lost tells that a message to a peer was lost, or that it is suspected.
	Lost(now time.Time, peer member.Node)
	// Due returns when CatchUp wants to be called; zero = not before an input.
	Due() time.Time
}

// Letter is a message that a [Strategy] wants sent.
type Letter struct {
	To   member.Node
	Note Note
	News Facts // what to tell
	// Latest replaces News by all recent changes that To has not been sent.
	Latest bool
}

// Note is the header that a strategy adds to a message for the receiver's strategy. Notes of
// another strategy are ignored, so a cluster with mixed strategies works, though less well. The
// zero Note has no effect.
type Note struct {
	Digest uint64   // of the sender's facts; 0 = not told
	Answer bool     // it answers a note, and wants no answer itself
	Peers  uint64   // hash of the list of nodes that Seen is about
	Seen   []uint64 // SeenSet: bits of the nodes that have seen the digest

	Rumour  Rumour        // Delegate: what is handed down; zero = nothing
	Ticket  uint64        // Delegate: of the share; see [Parcel]
	Share   []member.Node // Delegate: whom the receiver is to tell in turn
	Report  Report        // Delegate: how far the sender is with what it was handed; 0 = it hands down
	Missing []member.Node // Delegate: who of the share was not reached
}

// Rumour identifies one batch of news that a node has sent.
type Rumour struct {
	Origin member.Node // who was the first to know
	Number uint64      // counted by the origin, from 1
}

// DefaultFanout is k, the number of peers that are told in one round.
const DefaultFanout = 2

// maxFanout is the most nodes that a share or a note may name. A greater k has the same effect, but
// would make loops long or overflow.
const maxFanout = 1 << 14

// fanoutOf returns the k that a configuration asks for.
func fanoutOf(configured int) int {
	if configured <= 0 {
		return DefaultFanout
	}
	return min(configured, maxFanout)
}

// Config describes a strategy. Self is required; other zero values are good
// defaults for a simulation in rounds. The engine fills in what it knows.
type Config struct {
	Self     member.Node     // whose strategy it is
	Strategy gossipkind.Kind // which one
	Fanout   int             // k: how many peers are told in one round; 0 = DefaultFanout
	Extra    time.Duration   // between extra rounds while few have seen a change; 0 = no extra rounds
	Hop      time.Duration   // Delegate: what a message and its answer may take; 0 = 1 s
	MaxBytes int             // Delegate: about how many bytes a message may have; 0 = any number
	// Paced limits Delegate to k messages a round. The engine leaves it off, so a node forwards at
	// once.
	Paced bool
	// Endless disables the stop rule of Random, Memory and SeenSet, so the caller must stop them.
	// The reference table is measured with it.
	Endless bool
	// Doubt reports whether a peer is unreliable as a relay; nil = none is.
	Doubt func(member.Node) bool
}

// New returns the strategy that cfg asks for.
func New(cfg Config) Strategy {
	cfg.Fanout = fanoutOf(cfg.Fanout)
	if cfg.Hop <= 0 {
		cfg.Hop = time.Second
	}
	switch cfg.Strategy {
	case gossipkind.ByMemory:
		return &Memory{peerSampler{cfg: cfg, skipInformed: true}}
	case gossipkind.ByRandom:
		return &Random{peerSampler{cfg: cfg}}
	case gossipkind.BySeenSet:
		return &SeenSet{cfg: cfg}
	}
	return newDelegate(cfg)
}

// steps returns ⌈log_(k+1) n⌉: how many steps k messages a node a step need at
// least to reach n nodes.
func steps(fanout, n int) int {
	steps := 0
	for reach := 1; reach < n; reach *= fanout + 1 {
		steps++
	}
	return steps
}

// maxSendsPerDigest returns after how many messages about one digest a node stops. That is about
// twice what it takes on average to reach the last node.
func maxSendsPerDigest(fanout, peers int) int { return 2 * fanout * (bits.Len(uint(peers)) + 1) }
