// Package gossip names the strategies by which nodes spread membership changes. Set clusterd.Config.Gossip to a
// [Kind], which should be the same on all nodes.
//
// clusterd/internal/membership/gossip/protocol.md compares the strategies.
package gossip

import "fmt"

// Kind names a strategy.
type Kind uint8

// The strategies.
const (
	// ByDelegate, the default, passes each update down a tree of members. It sends the fewest messages in
	// large clusters.
	ByDelegate Kind = iota
	// ByMemory picks peers at random, but skips those that this node knows to have the update.
	ByMemory
	// ByRandom picks peers at random in each round.
	ByRandom
	// BySeenSet sends along which nodes have seen the update, and picks only among the others.
	BySeenSet
)

// String returns the name of the strategy in lower case.
func (k Kind) String() string {
	if int(k) < len(kinds) {
		return kinds[k]
	}
	return fmt.Sprintf("strategy(%d)", uint8(k))
}

var kinds = [...]string{"delegate", "memory", "random", "seenset"}

// ParseKind returns the strategy of a name; "" is the default.
func ParseKind(name string) (Kind, error) {
	for i, k := range kinds {
		if name == k {
			return Kind(i), nil
		}
	}
	if name == "" {
		return ByDelegate, nil
	}
	return 0, fmt.Errorf("gossip: unknown strategy %q, want one of %v", name, kinds)
}
