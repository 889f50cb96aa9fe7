// Package downing resolves split brains. It decides which side of a network partition survives.
// Applications only choose a strategy for clusterd.Config.Downing:
// [KeepMajority], [StaticQuorum], [KeepOldest], [KeepReferee], [LeaseMajority] or [DownAll]. [Parse] reads
// one from text.
//
// A [Strategy] is a quorum system over the voters of the last decided view. A side with a quorum
// may decide the next view without the other members, and a side without one waits. Because any two
// quorums share a voter, at most one side stays available.
//
//	strategy, err := downing.Parse("static-quorum:3")
//	if strategy.Quorum(members, reachable) {
//		// this side survives
//	}
//
// All functions are pure.
//
// It is possible that no side survives. A three-way partition can leave every side without a
// quorum, and so can the loss of the node that keep-oldest or keep-referee depends on. All sides
// then pause until the partition heals or an operator intervenes.
package downing
