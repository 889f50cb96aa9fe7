// Package downing resolves split brains. It decides which side of a network partition survives, and when
// unreachable members are removed. Applications only choose a strategy for clusterd.Config.Downing:
// [KeepMajority], [StaticQuorum], [KeepOldest], [KeepReferee], [LeaseMajority] or [DownAll]. [Parse] reads
// one from text.
//
// A [Strategy] is a quorum system over the voters of the last decided view. A side with a quorum
// may decide the next view without the other members, and a side without one waits. Because any two
// quorums share a voter, at most one side stays available.
//
//	strategy, err := downing.Parse("static-quorum:3")
//	if strategy.Quorum(view, reachable) {
//		// this side survives
//	}
//
// [Timers] keeps a timer per unreachable member, so that downing waits until reachability is
// stable. [Cover] selects the members to remove when links are broken between members that others
// can still reach.
//
// All functions are pure. Timers is not safe for concurrent use.
//
// It is possible that no side survives. A three-way partition can leave every side without a
// quorum, and so can the loss of the node that keep-oldest or keep-referee depends on. All sides
// then pause until the partition heals or an operator intervenes.
package downing
