// Package gossip spreads membership facts between nodes. It stores a node's facts, and chooses the peers that
// receive each update. The public package engine/gossip names the strategies.
//
// [Table] holds records and reachability rows, and maintains their digest cheaply. A [Strategy] decides
// which peers receive which updates. [Delegate] passes each update down a [Tree], while [Memory], [Random]
// and [SeenSet] pick peers at random in each round. Anti-entropy repairs whatever the strategy misses, and
// starts by comparing digests:
//
//	A → B  digest                  equal: done
//	B → A  digests of Buckets      (64 of them)
//	A → B  the buckets that differ, and the hashes of A's facts in them
//	B → A  the facts that A lacks, and the hashes of those that B lacks
//	A → B  those
//
// A strategy is driven by its owner, which brings the clock and the messages:
//
//	s := gossip.New(gossip.Config{Self: self})
//	s.Aim(func() []member.Node { return all })
//	s.Changed(now, table.Digest(), news)
//	for _, letter := range s.Next(now, rng) {
//		// send letter.News and letter.Note to letter.To
//	}
//
// Broadcasts of the engine travel a [Tree] of their own. clusterd/internal/membership/gossip/protocol.md draws it and
// compares the strategies.
//
// # Concurrency
//
// Tables, trees and strategies are plain values, each for one goroutine. What
// they hand out is immutable and may be shared.
//
// # Not promised
//
// A strategy alone may fail to reach a node, because messages get lost and retries are limited. However,
// every node that a [Tree] reports as reached was reached.
package gossip
