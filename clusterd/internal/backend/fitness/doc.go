// Package fitness decides whether a host should serve shards. A host is unfit if it started without types
// that the cluster stores, or if its clock is far from those of the other hosts. It then leaves its shards
// to fit hosts, but serves if there are none. A new host takes no shards from older ones until it has checked
// both, and has copied the replicated data. Nothing here affects safety: the backends ensure that a shard
// has one primary, whatever the hosts believe about each other.
//
// Each host judges itself. It periodically sends a probe to every other host, and both the probe and its
// reply carry the sender's [Verdict].
//
// # Clocks
//
// A peer reads its clock after the probe was sent and before the reply arrives. Each exchange therefore
// yields an interval that contains the offset between the two clocks. Delays and pauses only widen the
// interval, and a peer counts as far only if all of it exceeds [MaxSkew].
//
// A host becomes skewed when a majority of all hosts is far from it, and recovers when a majority,
// including itself, is near. Without either majority it keeps its verdict. So of two hosts that disagree,
// neither gives up its shards, unless a third one has settled the question before.
//
// A [Table] has no I/O, clock or goroutines, and is not safe for concurrent use. Package monitor runs it.
package fitness
