package rounds

import (
	"fmt"

	gossipkind "github.com/pando-go/pando/clusterd/engine/gossip"
)

// Way is a dissemination strategy.
type Way uint8

// These are the strategies. The letters are those of the reference table in
// clusterd/internal/membership/gossip/protocol.md.
const (
	Random     Way = iota // (a) k random peers per round, until all nodes are informed
	Memory                // (b) like Random, but never the same peer twice
	Recall                // (b2) like Memory, but also skips the peers that sent the update
	SeenSet               // (c) only peers outside the seen set that each message carries
	HopByHop              // (e) delegation, each share confirmed on receipt
	Delegate              // (d) delegation, each share confirmed when it is served: what the engine does
	Memberlist            // (m) hashicorp/memberlist's broadcast, at its defaults
)

// String returns the letter and the name.
func (w Way) String() string {
	names := [...]string{"(a) random", "(b) memory", "(b2) recall", "(c) seenset", "(e) hop by hop", "(d) delegate", "(m) memberlist"}
	if int(w) < len(names) {
		return names[w]
	}
	return fmt.Sprintf("way(%d)", uint8(w))
}

// Setup describes one run.
type Setup struct {
	Way    Way
	Nodes  int // n, the dead included; node 0 has the news
	Fanout int // k; ignored by Memberlist, which has 3

	Loss  float64 // fraction of the messages that are lost
	Dead  float64 // fraction of the nodes that are dead, but still on all member lists
	Fatal float64 // fraction of the nodes that crash once they have the news and have sent their first answers
}

// Result holds the counts of one run.
type Result struct {
	Rounds   int // rounds until all live nodes are informed
	Messages int // all messages until then or, if the strategy stops by itself, until it stops
	Silence  int // rounds until nobody sends any more; 0 = the way does not stop by itself
	Total    int // messages until then
	Live     int // nodes that are alive at the end
	Untold   int // live nodes that were not informed when the strategy stopped
	Repairs  int // anti-entropy messages needed to inform those; included in Messages
}

// strategy returns the strategy of a way that has one.
func (w Way) strategy() (gossipkind.Kind, bool) {
	switch w {
	case Random:
		return gossipkind.ByRandom, true
	case Memory, Recall:
		return gossipkind.ByMemory, true
	case SeenSet:
		return gossipkind.BySeenSet, true
	case Delegate:
		return gossipkind.ByDelegate, true
	}
	return 0, false
}
