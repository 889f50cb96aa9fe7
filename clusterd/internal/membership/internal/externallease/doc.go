// Package externallease keeps one lease that is held outside the cluster, for the strategies that
// are [downing.Leased]: it takes the place of the quorum, since the sides of a partition need not
// have a voter in common.
//
// Its holder is the source of every other lease. It counts from the moment at which it
// sent the request, by its own clock; nobody else gets the lease before
// TTL·(1+ρ)/(1−ρ) after it was last renewed. What members hold is passed on from it by
// heartbeats, and so ends before the holder's own: a side without the holder pauses by
// itself.
//
// Only the holder decides views. Mutual exclusion is not enough: a later holder must know what the
// former one decided, though they may never have met. So each decision is noted beside the lease
// before it counts: see [Note]. Whoever gets the lease and reads a note that is ahead of what it
// has acknowledged gives the lease back: somebody else must go on. Terms of a holder begin with the
// number of its grant, which grows with each change of the holder, so a note is higher than all
// that a former holder proposed.
//
//	h.AcquireOrRenew(now, stamp, acked)   // acquires the lease, or renews it when that is due
//	done, due := h.Confirm(now, stamp, n) // whether a decision is noted
//	claims := h.Claims()                  // what is to be carried out; the answers go to Granted and Denied
package externallease
